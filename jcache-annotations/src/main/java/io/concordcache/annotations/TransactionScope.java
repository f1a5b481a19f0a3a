package io.concordcache.annotations;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.cache.Cache;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Tracks the cache changes of one transaction and finishes them when it completes. Thread-safe. */
final class TransactionScope {
    private static final System.Logger LOG = System.getLogger(TransactionScope.class.getName());

    private record Slot(Cache<GeneratedCacheKey, ?> cache, GeneratedCacheKey key) {
        void invalidate() {
            CacheAccess.of(cache).invalidate(key);
        }
    }

    /**
     * The latest change to a key.
     *
     * @param value the value visible to the transaction's own calls; null after a removal
     * @param publish stores the value after a commit; returns false if it may be stale by then
     */
    record Change(@Nullable Object value, BooleanSupplier publish) {
        static final Change REMOVAL = new Change(null, () -> false);
    }

    private final Runnable onFirstChange;
    private final Map<Slot, Change> changes = new LinkedHashMap<>();
    private final Set<Cache<GeneratedCacheKey, ?>> emptied = new LinkedHashSet<>();

    /** Results cached during the transaction, which may reflect its uncommitted data. */
    private final Set<Slot> loaded = new HashSet<>();

    private final List<Runnable> lastSteps = new ArrayList<>();

    /** Null while the transaction is active. */
    private @Nullable Boolean committed;

    TransactionScope(Runnable onFirstChange) {
        this.onFirstChange = onFirstChange;
    }

    /** Returns the scope for a transaction that can only roll back. */
    static TransactionScope doomed() {
        TransactionScope scope = new TransactionScope(() -> {});
        scope.complete(false);
        return scope;
    }

    synchronized boolean hasChanges() {
        return !changes.isEmpty() || !emptied.isEmpty();
    }

    /** Returns the transaction's change to a key, or null if there is none. */
    synchronized @Nullable Change change(Cache<GeneratedCacheKey, ?> cache, GeneratedCacheKey key) {
        return changes.getOrDefault(new Slot(cache, key), emptied.contains(cache) ? Change.REMOVAL : null);
    }

    /**
     * Records a change. If the transaction has already completed, as with an asynchronous result, the change is
     * finished immediately.
     */
    void changed(Cache<GeneratedCacheKey, ?> cache, GeneratedCacheKey key, Change change) {
        Slot slot = new Slot(cache, key);
        synchronized (this) {
            if (beginChange()) {
                changes.put(slot, change);
                return;
            }
        }
        if (!isRolledBack()) {
            finish(slot, change, true);
        }
    }

    synchronized void emptied(Cache<GeneratedCacheKey, ?> cache) {
        if (beginChange()) {
            changes.keySet().removeIf(slot -> slot.cache.equals(cache));
            emptied.add(cache);
        }
    }

    /**
     * Schedules a change to a cache that is not open for when the transaction completes. Has no effect if it already
     * has.
     */
    synchronized void afterEnd(String cacheName, Runnable change) {
        lastSteps.add(() -> attempt(cacheName, change));
    }

    private boolean beginChange() {
        if (committed == null && !hasChanges()) {
            onFirstChange.run();
        }
        return committed == null;
    }

    /** Stores a result that was computed in this transaction, unless the transaction has changed its key or has rolled back. */
    boolean store(Cache<GeneratedCacheKey, ?> cache, GeneratedCacheKey key, BooleanSupplier store) {
        Slot slot = new Slot(cache, key);
        synchronized (this) {
            if (isPrivate(cache, key)) {
                return false;
            }
            loaded.add(slot);
        }
        boolean isStored = store.getAsBoolean();
        if (isRolledBack()) { // concurrently, by a timeout or during an asynchronous computation
            slot.invalidate();
        }
        return isStored;
    }

    /** Returns whether the transaction's result for a key must be hidden from other callers. */
    synchronized boolean isPrivate(Cache<GeneratedCacheKey, ?> cache, GeneratedCacheKey key) {
        return isRolledBack() || change(cache, key) != null;
    }

    private synchronized boolean isRolledBack() {
        return Objects.equals(committed, false);
    }

    /**
     * Repeats every change, because other callers may have loaded old values in the meantime. Failures can only be
     * logged.
     */
    void complete(boolean isCommitted) {
        List<Runnable> steps = new ArrayList<>();
        synchronized (this) {
            committed = isCommitted;
            emptied.forEach(cache -> steps.add(
                    () -> attempt(cache, null, CacheAccess.writesThrough(cache) ? cache::clear : cache::removeAll)));
            changes.forEach((slot, change) ->
                    steps.add(() -> attempt(slot.cache, slot.key, () -> finish(slot, change, isCommitted))));
            if (!isCommitted) {
                loaded.forEach(slot -> steps.add(() -> attempt(slot.cache, slot.key, slot::invalidate)));
            }
            steps.addAll(lastSteps);
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            steps.forEach(Runnable::run);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void finish(Slot slot, Change change, boolean isCommitted) {
        boolean isPublished = false;
        try {
            isPublished = isCommitted && change.publish.getAsBoolean();
        } finally {
            if (!isPublished) {
                slot.invalidate();
            }
        }
    }

    private static void attempt(Cache<GeneratedCacheKey, ?> cache, @Nullable GeneratedCacheKey key, Runnable step) {
        attempt(cache.getName(), () -> CacheAccess.change(cache, key, step));
    }

    private static void attempt(String cacheName, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "The cache '" + cacheName
                            + "' could not be updated after a transaction ended, and may hold a stale entry"
                            + (CacheAccess.isOutage(e) ? " until a retry removes it" : "; clear it"),
                    e);
        }
    }
}
