package io.concordcache.hibernate.region;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the verification of a hit needs from its region. Thread-safe. */
public interface SampledRegion {
    String getName();

    /** Returns the entry by a linearizable read that follows this node's writes. Null does not prove that it is absent. */
    @Nullable
    Entry entry(Bytes key);

    /** The same for a query space, whose version is the time of its last change. */
    @Nullable
    Entry entryOfSpace(String space);

    /** Evicts entries that the database has contradicted, and waits a bounded time. Does nothing in an outage. */
    void evictStale(List<Bytes> keys);
}
