package io.concordcache.hibernate.store;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where this node's latest accepted loads come from. Loads are sent asynchronously, so the next transaction may begin before
 * they are stored, although its snapshot has their rows. Thread-safe.
 */
public final class RecentLoads {
    /** Covers the loads that can be queued or in flight. */
    private static final int CAPACITY = 8_192;

    /**
     * The origin of one load.
     *
     * @param sequence orders this node's loads by when they were queued, from 1
     * @param transaction the sequence number of the first load of the same transaction
     */
    public record Origin(long began, long sequence, long transaction) {}

    private final AtomicLong sequence = new AtomicLong();
    private final long[] versions = new long[CAPACITY];
    private final Origin[] origins = new Origin[CAPACITY];
    private long count;

    RecentLoads() {}

    public long lastSequence() {
        return sequence.get();
    }

    public long nextSequence() {
        return sequence.incrementAndGet();
    }

    synchronized void add(long version, Origin origin) {
        int index = (int) (count++ % CAPACITY);
        versions[index] = version;
        origins[index] = origin;
    }

    /** Returns the origin of the entry with this version, or null. The search ends at a load that was stored before {@code since}. */
    public synchronized @Nullable Origin find(long version, long since) {
        for (long i = count - 1; i >= Math.max(0, count - CAPACITY) && versions[(int) (i % CAPACITY)] >= since; i--) {
            if (versions[(int) (i % CAPACITY)] == version) {
                return origins[(int) (i % CAPACITY)];
            }
        }
        return null;
    }
}
