package io.concordcache.hibernate.store;

import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.adapter.Answers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** What the outbox lease permits (ADR 54): hits, conflict checks, and giving up on a silent store. Without the setting it restricts nothing. Thread-safe. */
public final class LeaseGate {
    private static final long POLL_MILLIS = 50;

    private record Lease(BooleanSupplier isHeld, BooleanSupplier isStoreSilent, boolean abortsSnapshots) {}

    private final boolean isEnabled;
    private final boolean coversCommits;
    private final CacheStore store;
    private volatile Lease lease = new Lease(() -> false, () -> false, true);

    LeaseGate(CacheStore store, RegionSettings settings) {
        this.store = store;
        isEnabled = settings.outboxLease();
        coversCommits = isEnabled && settings.onUnavailable() == LockFailurePolicy.OUTBOX;
    }

    /**
     * Connects the running lease. Until then there are no hits.
     *
     * @param abortsSnapshots whether the outbox may abort a transaction above READ COMMITTED
     */
    public void attach(BooleanSupplier isHeld, BooleanSupplier isStoreSilent, boolean abortsSnapshots) {
        lease = new Lease(isHeld, isStoreSilent, abortsSnapshots);
    }

    /** Must be called before the store is read. Loads and evictions need no lease. */
    public boolean allowsHits() {
        return !isEnabled || lease.isHeld.getAsBoolean();
    }

    /** Returns whether the store knows of each commit so far that has relied on the lease. Must be called before conflict checks are sent. */
    public boolean allowsChecks() {
        return allowsHits();
    }

    /** Returns whether this node's commits are safe without a soft lock. */
    public boolean coversCommits() {
        return coversCommits;
    }

    /** Returns whether commits should now do without the store. */
    public boolean bypassesStore() {
        return coversCommits && lease.isStoreSilent.getAsBoolean();
    }

    /** The same for a transaction that will then write to the outbox. One that this may abort waits, because a failover is more likely than an outage. */
    public boolean bypassesStore(BooleanSupplier hasSnapshot) {
        return bypassesStore() && !(lease.abortsSnapshots && hasSnapshot.getAsBoolean());
    }

    /** As {@link CacheStore#execute}, but with a lease it fails as soon as the caller gives up. */
    Outcome execute(Command command, BooleanSupplier givesUp) {
        return coversCommits ? await(store.submit(command), givesUp) : store.execute(command);
    }

    /** The same for a command that has been sent. */
    public Outcome await(CompletableFuture<List<Outcome>> response, BooleanSupplier givesUp) {
        if (coversCommits && !completes(response, givesUp)) {
            throw new OutcomeUnknownException("the store has not responded in time", null);
        }
        return Answers.await(response, store.operationTimeout()).get(0);
    }

    /** Returns false at the operation timeout, after an interrupt, or once the caller gives up. */
    boolean completes(CompletableFuture<?> request, BooleanSupplier givesUp) {
        long deadline = System.nanoTime() + store.operationTimeout().toNanos();
        while (!BestEffort.await(request, POLL_MILLIS)) {
            if (givesUp.getAsBoolean() || System.nanoTime() - deadline >= 0) {
                break;
            }
        }
        return request.isDone();
    }
}
