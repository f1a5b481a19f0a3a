package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Tracks the last write of keys that have no entry, across all caches. A key with an entry has that in its version, so
 * a put costs nothing here: a key is recorded only when it is removed, evicted or expired.
 *
 * <p>Keys are stored as 32-bit hashes in generations, of which the oldest is discarded; the {@link #floor} covers all
 * discarded ones. Collisions and the floor can only refuse a load, never admit one. Confined to the writer thread.
 */
final class WriteHistory {
    static final int KEYS_PER_GENERATION = 12_288;

    /** Each takes 192 KB. */
    static final int MAX_GENERATIONS = 64;

    /** A load that takes longer may be refused. */
    static final long RETENTION_MILLIS = 600_000;

    private static final int SLOTS = 16_384;

    static final int GENERATION_BYTES = SLOTS * (Integer.BYTES + Long.BYTES);

    /** An open-addressing table from hash to timestamp. Only the newest generation changes. */
    static final class Generation {
        private final int[] hashes;
        private final long[] stamps;
        private int size;
        private long newest;

        private Generation() {
            hashes = new int[SLOTS];
            stamps = new long[SLOTS];
        }

        private Generation(Generation from) {
            hashes = from.hashes.clone();
            stamps = from.stamps.clone();
            size = from.size;
            newest = from.newest;
        }

        private int slot(int hash) {
            int slot = hash & (SLOTS - 1);
            while (stamps[slot] != Stamp.ZERO && hashes[slot] != hash) {
                slot = (slot + 1) & (SLOTS - 1);
            }
            return slot;
        }

        private void put(int hash, long stamp) {
            int slot = slot(hash);
            size += stamps[slot] == Stamp.ZERO ? 1 : 0;
            hashes[slot] = hash;
            stamps[slot] = Math.max(stamps[slot], stamp);
            newest = Math.max(newest, stamp);
        }

        /** Returns {@link Stamp#ZERO} for an unknown hash. */
        long stamp(int hash) {
            return stamps[slot(hash)];
        }

        int[] sortedHashes() {
            int[] sorted = new int[size];
            int next = 0;
            for (int slot = 0; slot < SLOTS; slot++) {
                if (stamps[slot] != Stamp.ZERO) {
                    sorted[next++] = hashes[slot];
                }
            }
            Arrays.sort(sorted);
            return sorted;
        }
    }

    private final Deque<Generation> generations = new ArrayDeque<>();
    private long floor;

    /** Returns the timestamp up to which any key may have been written. */
    long floor() {
        return floor;
    }

    long heapBytes() {
        return (long) generations.size() * GENERATION_BYTES;
    }

    void raiseFloor(long stamp) {
        floor = Math.max(floor, stamp);
    }

    /** Records that a key without an entry was last written at this timestamp, which may be long before {@code now}. */
    void record(long cacheId, Bytes key, long written, long now) {
        if (isBeyondRetention(written, now)) {
            raiseFloor(written);
        } else if (written > floor) {
            add(hash(cacheId, key), written);
        }
    }

    /** All generations but the newest are full, so adding a snapshot's keys in its order rebuilds the same ones. */
    void add(int hash, long written) {
        Generation newest = generations.peekLast();
        if (newest == null || newest.size == KEYS_PER_GENERATION) {
            if (generations.size() == MAX_GENERATIONS) {
                dropOldest();
            }
            newest = new Generation();
            generations.add(newest);
        }
        newest.put(hash, written);
    }

    /** Discards generations older than the retention time. */
    void prune(long now) {
        while (!generations.isEmpty() && isBeyondRetention(generations.getFirst().newest, now)) {
            dropOldest();
        }
    }

    private void dropOldest() {
        raiseFloor(generations.removeFirst().newest);
    }

    static boolean isBeyondRetention(long written, long now) {
        return Stamp.millis(now) - Stamp.millis(written) > RETENTION_MILLIS;
    }

    /** Returns whether a key without an entry has certainly not been written after this timestamp. */
    boolean isUnwrittenSince(long cacheId, Bytes key, long stamp) {
        return stamp >= floor && !isRecordedAfter(cacheId, key, stamp);
    }

    /** Returns the earliest timestamp for which {@link #isUnwrittenSince} holds. */
    long lastWrite(long cacheId, Bytes key) {
        int hash = hash(cacheId, key);
        long last = floor;
        for (Generation generation : generations) {
            last = Math.max(last, generation.stamp(hash));
        }
        return last;
    }

    /** Returns whether a retained record of the key has a later timestamp. */
    boolean isRecordedAfter(long cacheId, Bytes key, long stamp) {
        int hash = hash(cacheId, key);
        for (Generation generation : generations) {
            if (generation.newest > stamp && generation.stamp(hash) > stamp) {
                return true;
            }
        }
        return false;
    }

    /** Returns a snapshot of the generations, oldest first, that another thread may read. */
    List<Generation> view() {
        List<Generation> view = new ArrayList<>(generations.size());
        for (Iterator<Generation> all = generations.iterator(); all.hasNext(); ) {
            Generation generation = all.next();
            view.add(all.hasNext() ? generation : new Generation(generation));
        }
        return view;
    }

    /** FNV-1a with a final mix. Part of the snapshot format. */
    private static int hash(long cacheId, Bytes key) {
        long hash = 0xcbf29ce484222325L ^ cacheId;
        for (byte each : key.unwrap()) {
            hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
        }
        return (int) (((hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L) >>> 32);
    }
}
