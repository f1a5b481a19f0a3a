package io.concordcache.spring.cache;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.jcache.LoadMark;
import io.concordcache.jcache.Versioned;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.integration.CacheLoaderException;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.jcache.JCacheCache;

/**
 * Spring's cache on a Concord cache. Only {@code retrieve} does not block. Every failure is thrown; one that may leave a stale entry
 * also defers an invalidation. A put that a full store refuses is an eviction instead. In a transaction, evictions are repeated after
 * its end, and puts are private until the commit. Thread-safe.
 */
final class SpringCache extends JCacheCache {
    private final ReopeningCache cache;
    private final ConcordCacheManager manager;
    private final TransactionTracker transactions;
    private final Executor pool;
    private final AsyncLoadCoordinator asyncLoads;
    private final LongAdder fallbacks = new LongAdder();

    /** The annotated methods whose value types were declared, each with the class of its last target. */
    private final Map<Method, Class<?>> declaredFor = new ConcurrentHashMap<>();

    /** @param pool for steps that block, on behalf of callers that must not */
    SpringCache(ReopeningCache cache, boolean allowNullValues, TransactionTracker transactions, Executor pool) {
        super(cache, allowNullValues);
        this.cache = cache;
        this.manager = cache.getCacheManager().unwrap(ConcordCacheManager.class);
        this.transactions = transactions;
        this.pool = pool;
        this.asyncLoads = new AsyncLoadCoordinator(this, pool);
    }

    /** Counts the calls that bypassed this cache: during an outage, or because the store was too full to create it. */
    LongAdder fallbacks() {
        return fallbacks;
    }

    /** Declares the type of what a method caches, once. Does not block. */
    void declare(Method method, Class<?> targetClass, BiFunction<Method, Class<?>, Type> valueType) {
        if (declaredFor.get(method) != targetClass) {
            manager.declareValueType(getName(), valueType.apply(method, targetClass));
            declaredFor.put(method, targetClass);
        }
    }

    Executor pool() {
        return pool;
    }

    @Nullable
    TransactionScope transaction() {
        return transactions.current();
    }

    boolean isInOutage() {
        return manager.store().isDegraded();
    }

    LoadMark mark() {
        return manager.mark();
    }

    Object toStored(@Nullable Object value) {
        return toStoreValue(value);
    }

    // Reads

    private TransactionScope.@Nullable Change ownChange(Object key, @Nullable TransactionScope transaction) {
        return transaction == null ? null : transaction.change(this, key);
    }

    @Override
    protected @Nullable Object lookup(Object key) {
        return lookup(key, transaction());
    }

    private @Nullable Object lookup(Object key, @Nullable TransactionScope transaction) {
        TransactionScope.Change own = ownChange(key, transaction);
        return own == null ? cache.get(key) : own.value();
    }

    @Nullable
    ValueWrapper find(Object key, @Nullable TransactionScope transaction) {
        return toValueWrapper(lookup(key, transaction));
    }

    /** As {@link #find} after a miss, which it does not count again. */
    @Nullable
    ValueWrapper peek(Object key, @Nullable TransactionScope transaction) {
        return ownChange(key, transaction) != null
                ? null
                : toValueWrapper(cache.call(opened -> opened.getVersioned(key))
                        .map(Versioned::value)
                        .orElse(null));
    }

    /** As {@link GuardedLoad#GuardedLoad}; blocks only to open the cache. */
    GuardedLoad beginLoad(Object key, @Nullable TransactionScope transaction, @Nullable LoadMark since) {
        return cache.call(opened -> new GuardedLoad(this, opened, key, transaction, since));
    }

    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        return (T) get(key, new MemoizedLoader(key, valueLoader));
    }

    @Nullable
    Object get(Object key, MemoizedLoader loader) {
        TransactionScope transaction = transaction();
        TransactionScope.Change own = ownChange(key, transaction);
        Object stored = own == null ? getOrLoad(key, loader, transaction) : own.value();
        return stored == null ? loader.get() : fromStoreValue(stored);
    }

    /** Null if the loaded value is of no use to other callers. */
    private @Nullable Object getOrLoad(Object key, MemoizedLoader loader, @Nullable TransactionScope transaction) {
        Thread caller = Thread.currentThread();
        try {
            return cache.<@Nullable Object>call(opened -> opened.get(key, missed -> {
                if (!Thread.currentThread().equals(caller)) {
                    return toStoreValue(loader.load()); // refresh-ahead
                }
                // The cache guards the time from now on, but a transaction may read an older snapshot.
                GuardedLoad older = transaction == null ? null : new GuardedLoad(this, opened, key, transaction, null);
                Object value = toStoreValue(loader.get());
                return older == null || older.isShareable() ? value : null;
            }));
        } catch (CacheLoaderException e) {
            if (e.getCause() instanceof ValueRetrievalException failure) {
                throw loader.failure(failure.getCause());
            } else if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        TransactionScope transaction = transaction();
        return AsyncLoadCoordinator.<@Nullable Object>compose(
                pool, () -> CompletableFuture.<@Nullable Object>completedFuture(retrieved(find(key, transaction))));
    }

    /** A hit as {@link #retrieve(Object)} gives it; null for a miss. */
    @Nullable
    Object retrieved(@Nullable ValueWrapper hit) {
        return hit == null || isAllowNullValues() ? hit : hit.get();
    }

    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        return (CompletableFuture<T>)
                retrieve(new AsyncLoadCoordinator.Call(key, valueLoader, transaction(), pool, (value, failure) -> {
                    throw failure;
                }));
    }

    CompletableFuture<@Nullable Object> retrieve(AsyncLoadCoordinator.Call call) {
        return asyncLoads.retrieve(call);
    }

    // Writes

    @Override
    public void put(Object key, @Nullable Object value) {
        Object stored = toStoreValue(value);
        TransactionScope transaction = transaction();
        boolean hasCache = change(key, opened -> {
            if (transaction == null) {
                putOrInvalidate(opened, key, stored);
            } else {
                putAtCommit(opened, key, stored, transaction);
            }
            return true;
        });
        if (!hasCache && transaction != null) {
            transaction.changed(this, key, TransactionScope.Change.EVICTION); // it may be created before the commit
        }
    }

    private static void putOrInvalidate(ConcordCache<Object, Object> opened, Object key, Object stored) {
        try {
            opened.put(key, stored);
        } catch (CacheRejectedException e) {
            if (!CacheRejectedException.isStoreFull(e)) {
                throw e;
            }
            var unused = opened.invalidate(key);
        }
    }

    /** Removes the old value now. The new one is stored as a load is, so of two commits the older cannot win. */
    private void putAtCommit(
            ConcordCache<Object, Object> opened, Object key, Object stored, TransactionScope transaction) {
        transaction.changed(this, key, TransactionScope.Change.EVICTION);
        boolean writesThrough = writesThrough(opened);
        if (writesThrough) {
            opened.put(key, stored); // the writer takes part in the transaction, and must not run again
        }
        var unused = opened.invalidate(key);
        BooleanSupplier publish = writesThrough
                ? () -> false
                : opened.beginReload(key, Duration.ZERO).prepare(stored);
        transaction.changed(this, key, new TransactionScope.Change(stored, publish));
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private static boolean writesThrough(ConcordCache<Object, Object> opened) {
        return opened.getConfiguration(ConcordConfiguration.class).isWriteThrough();
    }

    /** Takes effect at once also in a transaction, as Spring specifies. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        TransactionScope.Change own = ownChange(key, transaction());
        if (own == null) {
            return super.putIfAbsent(key, value);
        }
        if (own.value() == null) {
            put(key, value);
        }
        return toValueWrapper(own.value());
    }

    @Override
    public void evict(Object key) {
        var unused = evictIfPresent(key);
    }

    @Override
    public boolean evictIfPresent(Object key) {
        TransactionScope transaction = transaction();
        TransactionScope.Change own = ownChange(key, transaction);
        if (transaction != null) {
            transaction.changed(this, key, TransactionScope.Change.EVICTION);
        }
        return change(key, opened -> opened.remove(key)) || (own != null && own.value() != null);
    }

    @Override
    public void clear() {
        var unused = removeAll(opened -> false);
    }

    @Override
    public boolean invalidate() {
        return removeAll(opened -> opened.iterator().hasNext());
    }

    private boolean removeAll(Predicate<ConcordCache<Object, Object>> before) {
        TransactionScope transaction = transaction();
        if (transaction != null) {
            transaction.cleared(this);
        }
        return change(null, opened -> {
            boolean answer = before.test(opened);
            opened.removeAll();
            return answer;
        });
    }

    /**
     * Repeats a change after its transaction, without the writer.
     *
     * @param key null for all entries
     * @param publish tries to store the key's new value; otherwise the key is removed
     */
    void finish(@Nullable Object key, BooleanSupplier publish) {
        var unused = change(key, opened -> {
            if (key != null) {
                return isPublished(publish) || opened.invalidate(key);
            }
            if (writesThrough(opened)) {
                opened.clear();
            } else {
                opened.removeAll();
            }
            return true;
        });
    }

    private static boolean isPublished(BooleanSupplier publish) {
        try {
            return publish.getAsBoolean();
        } catch (RuntimeException e) {
            return false; // the removal succeeds, or reports what is wrong
        }
    }

    /**
     * Returns the change's result; false if the cache does not exist and the store is full.
     *
     * @param key null for a change of all entries
     */
    private boolean change(@Nullable Object key, Predicate<ConcordCache<Object, Object>> change) {
        try {
            return Objects.equals(cache.change(change), true);
        } catch (RuntimeException e) {
            if (DeferredInvalidations.isTransient(e) || CacheRejectedException.isStoreFull(e)) {
                DeferredInvalidations deferred = manager.unwrap(DeferredInvalidations.class);
                if (key == null) {
                    deferred.clear(getName());
                } else {
                    deferred.invalidate(getName(), key);
                }
            }
            throw e;
        }
    }
}
