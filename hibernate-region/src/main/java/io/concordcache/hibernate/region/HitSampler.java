package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.raft.core.value.Bytes;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Turns some hits into misses, and compares them with what Hibernate then loads. Is called on the session's thread. */
public interface HitSampler {
    /** The place of an entry that was hit. */
    record Hit(SampledRegion region, RoleCounters counters, Bytes key, long tag) {}

    /** Returns whether to pass the next hit of a role to one of the methods that sample. */
    boolean isDue(RoleCounters counters);

    /** Returns true if the hit must be answered as a miss. */
    boolean sample(SharedSessionContractImplementor session, Hit hit, Role role, RegionKey key);

    /** The same for the result of the running query, which must be up to date. */
    boolean sampleResult(SharedSessionContractImplementor session, Hit hit);

    /** Returns whether Hibernate has loaded a natural id that was sampled. It offers that only after another miss. */
    boolean awaitsNaturalId(SharedSessionContractImplementor session, Role role, RegionKey key);

    /**
     * Precedes the storing of a load, and returns false if that must be skipped.
     *
     * @param value null if it is not trusted
     */
    boolean onLoad(SharedSessionContractImplementor session, Hit hit, Role role, RegionKey key, @Nullable Object value);

    /** The same for the result of the running query. */
    boolean onResultLoad(SharedSessionContractImplementor session, Object result);

    /** Precedes the eviction of query results because the running statement has returned a newer version of a row. */
    void beforeHealing(SharedSessionContractImplementor session);
}
