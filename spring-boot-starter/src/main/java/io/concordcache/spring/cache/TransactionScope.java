package io.concordcache.spring.cache;

import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.jcache.LoadMark;
import io.concordcache.raft.log.Log;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.cache.interceptor.CacheErrorHandler;

/**
 * Records one transaction's cache changes, and repeats them when it completes. Thread-safe: an asynchronous result may
 * arrive on another thread, and after completion.
 */
final class TransactionScope {
    private static final Logger LOG = Log.of(TransactionScope.class);

    /** @param key null for all entries */
    private record Slot(SpringCache cache, @Nullable Object key) {}

    /**
     * The last change of a key.
     *
     * @param value what the transaction itself finds, as stored; null after an eviction
     * @param publish stores the value after a commit; returns false if it may be stale by then
     */
    record Change(@Nullable Object value, BooleanSupplier publish) {
        static final Change EVICTION = new Change(null, () -> false);
    }

    private final LoadMark began;
    private final Supplier<CacheErrorHandler> errorHandler;
    private final Map<Slot, Change> changes = new LinkedHashMap<>();

    /** Values that were loaded in the transaction, and may show its uncommitted data. */
    private final Set<Slot> loaded = new HashSet<>();

    private boolean hasEnded;
    private boolean isRolledBack;

    TransactionScope(LoadMark began, Supplier<CacheErrorHandler> errorHandler) {
        this.began = began;
        this.errorHandler = errorHandler;
    }

    /** The transaction may read the database as of this moment. */
    LoadMark began() {
        return began;
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    synchronized boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Returns the transaction's change of a key, or null. */
    synchronized @Nullable Change change(SpringCache cache, Object key) {
        return changes.isEmpty()
                ? null
                : changes.getOrDefault(new Slot(cache, key), changes.get(new Slot(cache, null)));
    }

    synchronized void changed(SpringCache cache, Object key, Change change) {
        changes.put(new Slot(cache, key), change);
    }

    synchronized void cleared(SpringCache cache) {
        changes.keySet().removeIf(slot -> slot.cache.equals(cache));
        changes.put(new Slot(cache, null), Change.EVICTION);
    }

    /** Announces that a loaded value is about to be stored; false if it must reach no other caller. */
    synchronized boolean admitLoad(SpringCache cache, Object key) {
        if (isRolledBack || change(cache, key) != null) {
            return false;
        }
        loaded.add(new Slot(cache, key));
        return true;
    }

    synchronized boolean isRolledBack() {
        return isRolledBack;
    }

    /** After a rollback to a savepoint none of the transaction's values can be trusted. */
    synchronized void partlyRolledBack() {
        changes.replaceAll((slot, change) -> Change.EVICTION);
        loaded.forEach(slot -> changes.put(slot, Change.EVICTION));
    }

    /**
     * Repeats each change, because others may have loaded old values meanwhile. Blocks; a second call does nothing.
     *
     * @return the first failure that the error handler has rethrown, null if there is none
     */
    @Nullable
    RuntimeException complete(boolean isCommitted) {
        List<Map.Entry<Slot, Change>> steps = new ArrayList<>();
        synchronized (this) {
            if (hasEnded) {
                return null;
            }
            hasEnded = true;
            isRolledBack = !isCommitted;
            if (isRolledBack) {
                partlyRolledBack();
            }
            changes.forEach((slot, change) -> steps.add(Map.entry(slot, change)));
        }
        RuntimeException first = null;
        boolean wasInterrupted = !steps.isEmpty() && Thread.interrupted();
        for (Map.Entry<Slot, Change> step : steps) {
            RuntimeException failure = finish(step.getKey(), step.getValue());
            first = first == null ? failure : first;
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (first != null) {
            LOG.error(
                    "A cache could not be updated after a transaction ended, and may hold a stale entry{}",
                    DeferredInvalidations.isTransient(first) ? " until a retry removes it" : "; clear it",
                    first);
        }
        return first;
    }

    private @Nullable RuntimeException finish(Slot slot, Change change) {
        try {
            slot.cache.finish(slot.key, change.publish);
            return null;
        } catch (RuntimeException e) {
            return report(slot, e);
        }
    }

    private @Nullable RuntimeException report(Slot slot, RuntimeException failure) {
        try {
            if (slot.key == null) {
                errorHandler.get().handleCacheClearError(failure, slot.cache);
            } else {
                errorHandler.get().handleCacheEvictError(failure, slot.cache, slot.key);
            }
            return null;
        } catch (RuntimeException e) {
            return e;
        }
    }
}
