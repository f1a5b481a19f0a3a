package io.concordcache.hibernate.store;

import io.concordcache.raft.node.ExitHook;
import io.concordcache.raft.store.CacheStore;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The unlocks that commits have not waited for. A lost one would leave its keys uncached for twice the lock timeout. Thread-safe. */
final class PendingUnlocks implements ExitHook.Task, AutoCloseable {
    /** Spans session factories, which may share regions. A completed future references no class of this library. */
    private static final ThreadLocal<@Nullable CompletableFuture<?>> OF_THREAD = new ThreadLocal<>();

    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private final CacheStore store;
    private volatile boolean isHooked;
    private volatile boolean isFinishing;

    PendingUnlocks(CacheStore store) {
        this.store = store;
    }

    /** Waits only if the session factory or the JVM is shutting down. */
    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    void add(CompletableFuture<?> unlock) {
        CompletableFuture<?> done = unlock.handle((result, failure) -> true);
        pending.add(done);
        var unused = done.thenRun(() -> pending.remove(done));
        CompletableFuture<?> earlier = OF_THREAD.get();
        OF_THREAD.set(earlier == null || earlier.isDone() ? done : CompletableFuture.allOf(earlier, done));
        if (!isHooked && !isFinishing) {
            isHooked = ExitHook.add(this);
        }
        if (!isHooked || isFinishing) {
            awaitAll();
        }
    }

    /** Returns the incomplete unlocks of this thread once, or null. */
    static @Nullable CompletableFuture<?> takeOwn() {
        CompletableFuture<?> own = OF_THREAD.get();
        if (own == null) {
            return null;
        }
        OF_THREAD.remove();
        return own.isDone() ? null : own;
    }

    @Override
    public Runnable finish() {
        isFinishing = true;
        return this::awaitAll;
    }

    private void awaitAll() {
        if (!pending.isEmpty()) {
            CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                    .thenApply(none -> true)
                    .completeOnTimeout(false, store.operationTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    @Override
    public void close() {
        finish().run();
        ExitHook.remove(this);
    }
}
