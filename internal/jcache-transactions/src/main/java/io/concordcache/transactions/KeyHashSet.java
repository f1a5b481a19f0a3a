package io.concordcache.transactions;

import java.util.Arrays;

/** A set of key hashes that takes at most 256 KB. When that is nearly full, new hashes displace old ones. Not thread-safe. */
final class KeyHashSet {
    private static final int BUCKET_SIZE = 16;
    private static final int MAX_SLOTS = 1 << 16;
    private static final int EMPTY = 0;

    private int[] slots = new int[BUCKET_SIZE];

    void add(int hash) {
        if (hash == EMPTY || contains(hash)) {
            return;
        }
        int free = find(hash, EMPTY);
        if (free < 0 && slots.length < MAX_SLOTS) {
            int[] before = slots;
            slots = new int[2 * before.length];
            Arrays.stream(before).forEach(this::add);
            add(hash);
        } else {
            slots[free < 0 ? hash & (slots.length - 1) : free] = hash;
        }
    }

    boolean contains(int hash) {
        return hash != EMPTY && find(hash, hash) >= 0;
    }

    void remove(int hash) {
        int slot = find(hash, hash);
        if (slot >= 0) {
            slots[slot] = EMPTY;
        }
    }

    /** Returns a slot with the wanted content in the bucket of a hash, or -1. */
    private int find(int hash, int wanted) {
        int first = hash & (slots.length - BUCKET_SIZE);
        for (int slot = first; slot < first + BUCKET_SIZE; slot++) {
            if (slots[slot] == wanted) {
                return slot;
            }
        }
        return -1;
    }
}
