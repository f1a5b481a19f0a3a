package io.concordcache.raft.store;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** The outbox leases of the session factories on one store, and their writes to the outbox. Thread-safe. Internal to Concord. */
public final class OutboxLeases {
    /** The result of a write to the outbox. */
    public enum WriteOutcome {
        WRITTEN,
        /** The lease was renewed after the transaction's snapshot. */
        CONFLICT,
        FAILED
    }

    private final List<BooleanSupplier> leases = new CopyOnWriteArrayList<>();
    private final Map<WriteOutcome, Long> writes = new ConcurrentHashMap<>();

    /** Registers a lease, which is asked from any thread and must not block. */
    public CacheStore.Subscription add(BooleanSupplier isHeld) {
        leases.add(isHeld);
        return () -> leases.remove(isHeld);
    }

    public boolean isEmpty() {
        return leases.isEmpty();
    }

    public boolean areHeld() {
        return leases.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    public void record(WriteOutcome outcome) {
        writes.merge(outcome, 1L, Long::sum);
    }

    public long writes(WriteOutcome outcome) {
        return writes.getOrDefault(outcome, 0L);
    }
}
