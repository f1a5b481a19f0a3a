package io.concordcache.hibernate.store;

import io.concordcache.raft.node.ExitHook;
import io.concordcache.raft.store.CacheStore;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The unlocks that commits have not waited for. A lost one would leave its keys uncached for twice the lock timeout. Thread-safe. */
public final class PendingUnlocks implements ExitHook.Task, AutoCloseable {
    /** Spans session factories, which may share regions. A completed future references no class of this library. */
    private static final ThreadLocal<@Nullable CompletableFuture<?>> OF_THREAD = new ThreadLocal<>();

    /** The same for unlocks of nothing but query spaces, which matter only to cacheable queries. */
    private static final ThreadLocal<@Nullable CompletableFuture<?>> SPACES_OF_THREAD = new ThreadLocal<>();

    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private final CacheStore store;
    private volatile boolean isHooked;
    private volatile boolean isFinishing;

    PendingUnlocks(CacheStore store) {
        this.store = store;
    }

    /** Waits only if the session factory or the JVM is shutting down. */
    void add(CompletableFuture<?> unlock) {
        addTo(OF_THREAD, unlock);
    }

    /** The same for an unlock whose roles are known. */
    void add(Set<RoleHandle> roles, CompletableFuture<?> unlock) {
        for (RoleHandle role : roles) {
            if (!role.region().isTimestamps()) {
                add(unlock);
                return;
            }
        }
        addTo(SPACES_OF_THREAD, unlock);
    }

    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    private void addTo(ThreadLocal<@Nullable CompletableFuture<?>> ofThread, CompletableFuture<?> unlock) {
        CompletableFuture<?> done = unlock.handle((result, failure) -> true);
        pending.add(done);
        var unused = done.thenRun(() -> pending.remove(done));
        CompletableFuture<?> earlier = ofThread.get();
        ofThread.set(earlier == null || earlier.isDone() ? done : CompletableFuture.allOf(earlier, done));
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

    /** Returns whether this thread's unlocks of query spaces are incomplete, and otherwise forgets them. */
    public static boolean hasOwnOfSpaces() {
        CompletableFuture<?> own = SPACES_OF_THREAD.get();
        if (own != null && own.isDone()) {
            SPACES_OF_THREAD.remove();
            return false;
        }
        return own != null;
    }

    /** Returns those unlocks once, also if they have completed since the transaction began. Null if there are none. */
    static @Nullable CompletableFuture<?> takeOwnOfSpaces() {
        CompletableFuture<?> own = SPACES_OF_THREAD.get();
        if (own != null) {
            SPACES_OF_THREAD.remove();
        }
        return own;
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
