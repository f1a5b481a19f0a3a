package io.concordcache.hibernate.region;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;

/** What the store knows about the entries that a region has lost. Waits for no response. */
interface RemovalSource {
    /** See {@link EntryReader#clears}. */
    long clears(Bytes prefix);

    /** Returns {@code EVICTED}, {@code EXPIRED} or {@code ABSENT}; see {@link EntryReader#absenceCause}. */
    MissReason absenceCause(Bytes prefix, Bytes key, boolean mayHaveSeenIt);
}
