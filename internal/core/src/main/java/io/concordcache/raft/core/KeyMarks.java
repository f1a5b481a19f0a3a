package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;

/**
 * Remembers a small number for each key, in bounded memory and only for statistics. Beyond its capacity it forgets keys, but however many
 * it has seen, it mistakes fewer than one new key in a hundred for a known one. Single writer; {@link #get} may run concurrently with it.
 * Internal to Concord.
 */
public final class KeyMarks {
    public static final int NONE = 0;
    public static final int MAX_MARK = 63;

    private static final int MARK_BITS = 6;
    private static final int BUCKET_SIZE = 8;
    private static final int MAX_CAPACITY = 1 << 16;

    private final int capacity;

    /** A slot has the hash of a key above its mark, or is 0. */
    private volatile int[] slots = new int[BUCKET_SIZE];

    private long forgotten;

    /**
     * Creates an empty table, which grows to four bytes for each key of its capacity.
     *
     * @param capacity a power of two, up to 65,536
     */
    public KeyMarks(int capacity) {
        if (Integer.bitCount(capacity) != 1 || capacity > MAX_CAPACITY) {
            throw new IllegalArgumentException("invalid capacity " + capacity);
        }
        this.capacity = capacity;
    }

    /** Returns the key's mark, or {@link #NONE}. */
    public int get(Bytes key) {
        int[] table = slots;
        int index = find(table, hash(key));
        return index < 0 ? NONE : table[index] & MAX_MARK;
    }

    /** Sets a mark from 1 to {@link #MAX_MARK}. */
    public void put(Bytes key, int mark) {
        int hash = hash(key);
        int index = find(slots, hash);
        if (index < 0) {
            index = makeRoom(hash);
        }
        slots[index] = (hash << MARK_BITS) | mark;
    }

    /** Returns the mark that the key had, or {@link #NONE}. */
    public int remove(Bytes key) {
        int index = find(slots, hash(key));
        if (index < 0) {
            return NONE;
        }
        int mark = slots[index] & MAX_MARK;
        slots[index] = 0;
        return mark;
    }

    /** Returns whether a key was ever dropped for lack of room. */
    public boolean hasForgotten() {
        return forgotten > 0;
    }

    private int makeRoom(int hash) {
        int index = findFree(slots, hash);
        while (index < 0 && slots.length < capacity) {
            int[] larger = new int[2 * slots.length];
            for (int slot : slots) {
                if (slot != 0) {
                    larger[findFree(larger, slot >>> MARK_BITS)] = slot;
                }
            }
            slots = larger;
            index = findFree(larger, hash);
        }
        return index >= 0 ? index : bucket(slots, hash) + (int) (forgotten++ % BUCKET_SIZE);
    }

    private static int find(int[] table, int hash) {
        int first = bucket(table, hash);
        for (int index = first; index < first + BUCKET_SIZE; index++) {
            if (table[index] != 0 && (table[index] >>> MARK_BITS) == hash) {
                return index;
            }
        }
        return -1;
    }

    private static int findFree(int[] table, int hash) {
        int first = bucket(table, hash);
        for (int index = first; index < first + BUCKET_SIZE; index++) {
            if (table[index] == 0) {
                return index;
            }
        }
        return -1;
    }

    private static int bucket(int[] table, int hash) {
        return (hash * BUCKET_SIZE) & (table.length - 1);
    }

    /** {@link Bytes#hashCode} is not used, so that the spread of consecutive identifiers does not depend on it. */
    private static int hash(Bytes key) {
        long hash = key.length();
        for (byte each : key.unwrap()) {
            hash = (hash + each) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> (Integer.SIZE + MARK_BITS));
    }
}
