package io.concordcache.hibernate.transaction;

import io.concordcache.raft.core.value.Bytes;
import java.util.HashMap;
import java.util.Map;

/** What one transaction has learned from its remote reads of one region. Confined to the session's thread. */
public final class RegionReads {
    /** Bounds the memory of a long transaction. */
    static final int MAX_KEYS = 1 << 16;

    /** The result of a prefetch. */
    public enum Prefetch {
        /** The entry has arrived in the near cache, and has not been read yet. */
        ARRIVED,
        /** The near cache did not take the entry, so it is read by itself. */
        READ_ALONE,
        /** The store is not asked again: unless the near cache has the entry, it is a miss. */
        SKIP
    }

    private final Map<Bytes, Prefetch> prefetched = new HashMap<>();
    private boolean wasLastReadAMiss;
    private long roundTrips;
    private boolean isVerified;

    RegionReads() {}

    /** Returns false if a prefetch has failed to bring the entry. */
    public boolean isWorthPrefetching(Bytes key) {
        return prefetched.getOrDefault(key, Prefetch.ARRIVED) == Prefetch.ARRIVED;
    }

    public void record(Bytes key, Prefetch result) {
        if (prefetched.size() >= MAX_KEYS) {
            prefetched.clear();
        }
        prefetched.put(key, result);
    }

    /** Returns true for the first read of an entry that a prefetch has brought. */
    public boolean takeArrival(Bytes key) {
        return !prefetched.isEmpty() && prefetched.remove(key, Prefetch.ARRIVED);
    }

    /** Counts a read that needs the store, and returns its number, from 1. */
    public long countRoundTrip() {
        return ++roundTrips;
    }

    public boolean isFirstRoundTrip() {
        return roundTrips == 1;
    }

    /** Records the result of a single read that the near cache could not serve, whether or not it was sent. */
    public void recordRemoteRead(boolean isHit) {
        wasLastReadAMiss = !isHit;
    }

    public boolean wasLastReadAMiss() {
        return wasLastReadAMiss;
    }

    /** Returns false if a prefetch has settled that the key is a miss. */
    public boolean isWorthAsking(Bytes key) {
        return prefetched.get(key) != Prefetch.SKIP;
    }

    /** Returns true once: the transaction then verifies the region's record of sent loads. */
    public boolean isFirstVerification() {
        boolean isFirst = !isVerified;
        isVerified = true;
        return isFirst;
    }
}
