package io.concordcache.hibernate.store;

/**
 * Remembers when this node's latest accepted loads began. Loads are sent asynchronously, so the next transaction may begin before they
 * are stored, although their rows have not changed since. Thread-safe.
 */
public final class RecentLoads {
    /** Covers the loads that can be queued or in flight. */
    private static final int CAPACITY = 8_192;

    private final long[] versions = new long[CAPACITY];
    private final long[] began = new long[CAPACITY];
    private long count;

    RecentLoads() {}

    synchronized void add(long version, long loadTimestamp) {
        int index = (int) (count++ % CAPACITY);
        versions[index] = version;
        began[index] = loadTimestamp;
    }

    /** Returns true only if the entry with this version comes from a load that began no later than a timestamp. */
    public synchronized boolean beganBy(long version, long timestamp) {
        for (long i = count - 1; i >= Math.max(0, count - CAPACITY); i--) {
            int index = (int) (i % CAPACITY);
            if (versions[index] == version) {
                return began[index] <= timestamp;
            }
        }
        return false;
    }
}
