package io.concordcache.hibernate.region;

import org.jspecify.annotations.Nullable;

/** Remembers the hashes of recent loads that have found no row. Only a hint: races and collisions may lose or invent one. Thread-safe. */
final class MissingRows {
    private static final int SLOT_BITS = 14;

    /** Null until a row is missing. */
    private volatile int @Nullable [] hashes;

    boolean contains(int hash) {
        int[] known = hashes;
        return known != null && known[slotOf(hash)] == markOf(hash);
    }

    void add(int hash) {
        int[] known = hashes;
        if (known == null) {
            known = new int[1 << SLOT_BITS];
            hashes = known;
        }
        known[slotOf(hash)] = markOf(hash);
    }

    void remove(int hash) {
        int[] known = hashes;
        if (known != null && contains(hash)) {
            known[slotOf(hash)] = 0;
        }
    }

    private static int slotOf(int hash) {
        return (hash * 0x9E3779B9) >>> (Integer.SIZE - SLOT_BITS);
    }

    private static int markOf(int hash) {
        return hash == 0 ? 1 : hash;
    }
}
