package io.concordcache.raft.node;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the migrations, failovers and restores of a database that the users of one node have noticed. No eviction accompanies them, so
 * the earlier results of annotated methods may be stale. Thread-safe; does not block.
 */
public final class DatabaseChanges {
    private final AtomicLong count = new AtomicLong();

    DatabaseChanges() {}

    public void report() {
        count.incrementAndGet();
    }

    public long count() {
        return count.get();
    }
}
