package io.concordcache.transactions;

import io.concordcache.spi.ReadMark;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The transactions of one application that are not bound to a thread. A call cannot tell which of them it runs in, so it assumes the worst of all.
 * Thread-safe.
 */
public final class UnboundTransactions {
    /** Weak, in case a transaction never ends. */
    private final Map<Object, ReadMark> open = new WeakHashMap<>();

    private final AtomicLong silentRollbacks = new AtomicLong();

    UnboundTransactions() {}

    public synchronized void afterBegin(Object transaction, ReadMark began) {
        open.put(transaction, began);
    }

    public synchronized void afterEnd(Object transaction) {
        open.remove(transaction);
    }

    /** Returns when the oldest open transaction began. */
    public synchronized Optional<ReadMark> oldestStart() {
        return open.values().stream().min(Comparator.comparingLong(ReadMark::nanos));
    }

    /** Precedes a rollback that neither a method's result nor the end of a transaction may report, such as one to a savepoint. */
    public void beforeSilentRollback() {
        silentRollbacks.incrementAndGet();
    }

    public long silentRollbacks() {
        return silentRollbacks.get();
    }
}
