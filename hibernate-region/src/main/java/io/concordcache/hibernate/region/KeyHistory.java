package io.concordcache.hibernate.region;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.store.MissReason;
import java.util.BitSet;

/** Estimates why a key of one role is absent. It keeps one bit for each hash, so keys may be confused. Not thread-safe. */
final class KeyHistory {
    private static final int KEY_BITS = 16;
    private static final int MISS_BITS = 12;

    private final BitSet cached = new BitSet();
    private final BitSet cleared = new BitSet();

    /** The keys that were counted as absent, and whose load has no outcome yet. */
    private final BitSet missed = new BitSet();

    private MissReason lastClear = MissReason.CLEARED;
    private long storeClears;

    void onCached(Bytes key) {
        int index = index(key, KEY_BITS);
        cached.set(index);
        cleared.clear(index);
    }

    void onClear(MissReason reason) {
        cleared.or(cached);
        cached.clear();
        lastClear = reason;
    }

    /** Notices clears by others. If nothing was cached since the last known clear, that one remains the cause. */
    void onStoreClears(long count, MissReason presumed) {
        if (count > storeClears && !cached.isEmpty()) {
            onClear(presumed);
        }
        storeClears = count;
    }

    /** Returns the reason for a miss. A clear explains only the first miss of each key that it has removed. */
    MissReason onAbsent(Bytes key) {
        boolean wasCleared = take(cleared, index(key, KEY_BITS));
        missed.set(index(key, MISS_BITS), !wasCleared);
        return wasCleared ? lastClear : MissReason.ABSENT;
    }

    /** Returns whether the load follows a miss that was counted as absent. */
    boolean onLoadOutcome(Bytes key) {
        return !missed.isEmpty() && take(missed, index(key, MISS_BITS));
    }

    private static boolean take(BitSet bits, int index) {
        boolean wasSet = bits.get(index);
        bits.clear(index);
        return wasSet;
    }

    /** {@link Bytes#hashCode} is not used, so that the spread of consecutive identifiers does not depend on it. */
    private static int index(Bytes key, int bits) {
        long hash = 0;
        for (byte each : key.unwrap()) {
            hash = (hash + each) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> (Long.SIZE - bits));
    }
}
