package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Striped per-key change counters: a reader need not read a key again while its revision is unchanged. A write of an absent key changes it too. Several keys
 * share a stripe. Single writer; any thread may read.
 *
 * <p>As in a seqlock, a revision is odd while one of its keys is being changed. It changes before the new state is
 * visible, and a read made at an odd revision cannot be reused.
 */
final class Revisions {
    private static final int SMALLEST = 64;
    private static final int LARGEST = 4096;
    private static final int KEYS_EACH = 4;

    /** Base and stripes only grow, so their sum is unchanged only while both are. */
    private record Counters(long base, AtomicLongArray stripes) {
        int stripe(Bytes key) {
            return key.hashCode() & (stripes.length() - 1);
        }
    }

    private volatile Counters numbers = new Counters(0, new AtomicLongArray(SMALLEST));

    /** Returns the revision of a key; odd while it is being changed. */
    long of(Bytes key) {
        Counters now = numbers;
        return now.base + now.stripes.getAcquire(now.stripe(key));
    }

    /** Called before a key changes; {@code keys} is the size of the cache. */
    void changing(Bytes key, int keys) {
        if (keys > numbers.stripes.length() * KEYS_EACH && numbers.stripes.length() < LARGEST) {
            grow();
        }
        add(key);
    }

    /** Called after a key has changed. */
    void changed(Bytes key) {
        add(key);
    }

    private void add(Bytes key) {
        Counters now = numbers;
        int stripe = now.stripe(key);
        now.stripes.setRelease(stripe, now.stripes.getPlain(stripe) + 1);
    }

    private void grow() {
        Counters now = numbers;
        long highest = 0;
        for (int i = 0; i < now.stripes.length(); i++) {
            highest = Math.max(highest, now.stripes.getPlain(i));
        }
        numbers = new Counters(now.base + highest + 2, new AtomicLongArray(2 * now.stripes.length()));
    }

    /** Called before and after all keys change. */
    void changeAll() {
        numbers = new Counters(numbers.base + 1, numbers.stripes);
    }
}
