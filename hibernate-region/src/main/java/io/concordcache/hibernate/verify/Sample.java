package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.access.StaleEntryEvictor;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.HitSampler;
import io.concordcache.hibernate.region.SampledRegion;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Entry;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * A hit that was answered as a miss. Holds no session.
 *
 * @param value decoded from the entry
 * @param isShownByPrimary whether the session's later statements on the primary show all commits that precede the entry
 */
record Sample(HitSampler.Hit hit, Subject subject, Entry entry, Object value, boolean isShownByPrimary) {
    /** What the entry holds. */
    sealed interface Subject {
        /** Returns a name without any key or value. */
        String describe(SampledRegion region);

        /** Returns the roles or query spaces by which changes by plain SQL reach the entry. */
        Set<?> readers();
    }

    /** An entity, a collection or a natural id. */
    record State(Role role, RegionKey key, @Nullable String tenant) implements Subject {
        @Override
        public String describe(SampledRegion region) {
            return role.label();
        }

        @Override
        public Set<?> readers() {
            return Set.of(role);
        }
    }

    /**
     * A query result.
     *
     * @param guardsHoldSince tests its timestamp
     */
    record Result(Set<String> spaces, LongPredicate guardsHoldSince) implements Subject {
        /** Omits the SQL, which may contain literals. */
        @Override
        public String describe(SampledRegion region) {
            return (spaces.isEmpty() ? "a native query without tables" : "a query on " + new TreeSet<>(spaces))
                    + " in region " + region.getName();
        }

        @Override
        public Set<?> readers() {
            return spaces;
        }
    }

    /** Returns whether the connection must show the entry's state, if that is right and still current. */
    boolean isShownTo(TransactionSync transaction) {
        return transaction.view().isOnReplica() ? entry.version() < transaction.loadTimestamp() : isShownByPrimary;
    }

    /** Returns true if linearizable reads prove that no writer has locked the entry since it was sampled. */
    boolean isCurrent() {
        Entry now = hit.region().entry(hit.key());
        return now != null
                && now.version() == entry.version()
                && (!(subject instanceof Result result)
                        || (result.spaces.stream().allMatch(this::isUnchanged)
                                && result.guardsHoldSince.test(QueryCacheInternals.timestamp(value))));
    }

    private boolean isUnchanged(String space) {
        Entry change = hit.region().entryOfSpace(space);
        return change != null && change.version() < QueryCacheInternals.timestamp(value);
    }

    /** Evicts the entry on all nodes, and for an entity also its copies in query results. */
    void evict() {
        if (subject instanceof State state) {
            EntityPersister entity = state.key.entity();
            if (entity != null) {
                StaleEntryEvictor.evictParts(entity, state.key.id(), state.tenant);
            }
        }
        hit.region().evictStale(List.of(hit.key()));
    }
}
