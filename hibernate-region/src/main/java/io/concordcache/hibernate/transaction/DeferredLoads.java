package io.concordcache.hibernate.transaction;

import io.concordcache.raft.core.Bytes;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds a transaction's loads back until it has committed. Plain SQL on its connection may have changed the rows, and after a rollback no trigger
 * would report that. Confined to the session's thread.
 */
final class DeferredLoads implements Synchronization {
    private static final long MAX_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 200;

    private final List<Runnable> loads = new ArrayList<>();
    private long bytes;
    private volatile boolean hasEnded;

    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns false if the load was dropped, because the transaction holds too many. */
    boolean add(Bytes value, Runnable send) {
        bytes += value.length() + OVERHEAD_BYTES;
        return bytes <= MAX_BYTES && loads.add(send);
    }

    @Override
    public void beforeCompletion() {
        // the outcome is not known yet
    }

    /** A transaction manager may call this on its own thread for a rollback. */
    @Override
    public void afterCompletion(int status) {
        hasEnded = true;
        if (status == Status.STATUS_COMMITTED) {
            loads.forEach(Runnable::run);
            loads.clear();
        }
    }
}
