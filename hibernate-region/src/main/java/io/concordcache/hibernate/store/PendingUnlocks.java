package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.node.ExitHook;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Completes the unlocks that commits have not waited for before a shutdown. A lost one would leave its keys uncached for twice the lock timeout. Thread-safe. */
final class PendingUnlocks implements ExitHook.Task, AutoCloseable {
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private final CacheStore store;
    private volatile boolean isHooked;
    private volatile boolean isFinishing;

    PendingUnlocks(CacheStore store) {
        this.store = store;
    }

    /**
     * Waits only if the session factory or the JVM is shutting down.
     *
     * @param fills the keys under which the unlock caches new state
     */
    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    void add(CompletableFuture<?> unlock, UnlockIndex.Wait wait, UnlockScope scope, List<Slot> fills) {
        CompletableFuture<?> done = unlock.handle((result, failure) -> true);
        pending.add(done);
        var _ = done.thenRun(() -> pending.remove(done));
        UnlockIndex.add(done, wait, scope, fills);
        if (!isHooked && !isFinishing) {
            isHooked = ExitHook.add(this);
        }
        if (!isHooked || isFinishing) {
            awaitAll();
        }
    }

    /** Runs an action once the unlocks that are pending now have ended. */
    void thenRun(Runnable action) {
        var _ = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenRun(action);
    }

    @Override
    public Runnable finish() {
        isFinishing = true;
        return this::awaitAll;
    }

    private void awaitAll() {
        if (!pending.isEmpty()) {
            CompletableFuture<?>[] awaited = pending.toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(awaited)
                    .thenApply(none -> true)
                    .completeOnTimeout(false, store.operationTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            // Nothing retries the others after the shutdown, and the index must not keep their threads.
            for (CompletableFuture<?> each : awaited) {
                each.complete(null);
            }
        }
    }

    @Override
    public void close() {
        finish().run();
        ExitHook.remove(this);
    }
}
