package io.concordcache.raft.near;

/**
 * Decides whether a client caches the values that it writes to one cache. That saves a read, but makes the next write of the key wait for
 * an invalidation, so it continues only while such values are read. Thread-safe.
 */
final class OwnWritePolicy {
    /** How many written values are cached without any being read. */
    private static final int MAX_CREDIT = 1024;

    private static final int READ_REWARD = 32;
    private static final int UNREAD_PENALTY = 32;

    /** Without credit, one in this many writes is cached, to notice when that pays off again. */
    private static final int PROBE_INTERVAL = 128;

    private int credit = MAX_CREDIT;
    private int skipped;

    synchronized boolean admit() {
        if (credit > 0) {
            credit--;
            return true;
        }
        skipped = (skipped + 1) % PROBE_INTERVAL;
        return skipped == 0;
    }

    synchronized void onFirstRead() {
        credit = Math.min(MAX_CREDIT, credit + READ_REWARD);
    }

    synchronized void onInvalidatedUnread() {
        credit = Math.max(0, credit - UNREAD_PENALTY);
    }
}
