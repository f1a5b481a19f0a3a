package io.concordcache.jcache.operation;

import java.util.concurrent.atomic.LongAdder;

/** Counts the refused loads and the refreshes of one open cache, even while statistics are disabled. Thread-safe. */
public final class LoadCounters {
    final LongAdder refused = new LongAdder();
    final LongAdder refreshes = new LongAdder();
    final LongAdder refreshFailures = new LongAdder();

    public long refused() {
        return refused.sum();
    }

    public long refreshes() {
        return refreshes.sum();
    }

    public long refreshFailures() {
        return refreshFailures.sum();
    }
}
