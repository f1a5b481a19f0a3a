package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ReadMark;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.Eviction;
import io.concordcache.transactions.GuardedLoad;
import io.concordcache.transactions.Providers;
import io.concordcache.transactions.TieredPools;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.cache.jcache.JCacheCache;
import org.springframework.cache.support.NullValue;

/**
 * Spring's cache on a Concord cache. Only {@code retrieve} does not block. Every failure is thrown; one that may leave a stale entry
 * also defers an invalidation. A put that a full store refuses is an eviction instead. Transactions follow {@link CacheTransaction}. Thread-safe.
 */
final class SpringCache extends JCacheCache {
    /** The type of what a loader may return. */
    static final ValueType ANY = ValueType.any();

    private final ReopeningCache cache;
    private final ConcordCacheManager manager;
    private final TransactionTracker transactions;
    private final BooleanSupplier isTransactionAware;
    private final CacheTarget target;
    private final AtomicBoolean warnedOfRefresh = new AtomicBoolean();
    private final AtomicBoolean hasWrappedValues = new AtomicBoolean();

    /** The cache of the last lookup, which {@link #needsRefreshes} describes. */
    private volatile @Nullable ConcordCache<?, ?> inspected;

    private volatile boolean needsRefreshes;

    private final TieredPools pools;
    private final AsyncLoadCoordinator asyncLoads;
    private final LongAdder fallbacks = new LongAdder();

    /** The value types that were declared, for each annotated method and class of its target. */
    private final Map<Method, Map<Class<?>, ValueType>> declaredFor = new ConcurrentHashMap<>();

    private record Declaration(Method method, Class<?> targetClass, ValueType type) {}

    /** Spares the hits of a cache's only method two lookups. */
    private volatile @Nullable Declaration firstDeclaration;

    /** @param pools for steps that block, on behalf of callers that must not */
    SpringCache(
            ReopeningCache cache,
            boolean allowNullValues,
            BooleanSupplier isTransactionAware,
            TransactionTracker transactions,
            TieredPools pools) {
        super(cache, allowNullValues);
        this.cache = cache;
        this.manager = cache.getCacheManager().unwrap(ConcordCacheManager.class);
        this.transactions = transactions;
        this.isTransactionAware = isTransactionAware;
        this.target = new Target(cache.getName());
        this.pools = pools;
        this.asyncLoads = new AsyncLoadCoordinator(this);
        cache.setAdapter(this);
    }

    /** Counts the calls that bypassed this cache: during an outage, or because the store was too full to create it. */
    LongAdder fallbacks() {
        return fallbacks;
    }

    /** Returns the flag that a {@link DecoratedCache} sets when it has stored an object of another type than the method's. */
    AtomicBoolean hasWrappedValues() {
        return hasWrappedValues;
    }

    /** Declares the type of what a method caches, once, and returns it. Does not block. */
    @SuppressWarnings("ReferenceEquality") // an equal method takes the slower path
    ValueType declare(Method method, Class<?> targetClass, BiFunction<Method, Class<?>, Type> valueType) {
        Declaration first = firstDeclaration;
        if (first != null && first.method == method && first.targetClass == targetClass) {
            return first.type;
        }
        Map<Class<?>, ValueType> byClass = declaredFor.computeIfAbsent(method, _ -> new ConcurrentHashMap<>());
        ValueType known = byClass.get(targetClass);
        if (known != null) {
            if (first == null) {
                firstDeclaration = new Declaration(method, targetClass, known);
            }
            return known;
        }
        Type type = valueType.apply(method, targetClass);
        manager.declareValueType(getName(), type);
        manager.declareValueType(getName(), AnnotationSupport.METHOD_RESULTS);
        return byClass.computeIfAbsent(targetClass, _ -> ValueType.of(type, targetClass));
    }

    /** Returns the pool for a call that the current thread makes. */
    Executor pool() {
        return pools.forCurrentThread();
    }

    Executor storePool() {
        return pools.forIndependentSteps();
    }

    @Nullable
    CacheTransaction transaction() {
        return transactions.current();
    }

    boolean isInOutage() {
        return manager.store().isDegraded();
    }

    CacheTarget target() {
        return target;
    }

    ReadMark mark() {
        return transactions.coordinator().mark();
    }

    Object toStored(@Nullable Object value) {
        return toStoreValue(value);
    }

    // Reads

    private CacheTransaction.@Nullable Lookup ownChange(Object key, @Nullable CacheTransaction transaction) {
        return transaction == null || transaction.isEmpty()
                ? null
                : cache.<CacheTransaction.@Nullable Lookup>call(opened -> transaction.lookUp(opened, key));
    }

    private ConcordCache<Object, Object> inspect(ConcordCache<Object, Object> opened) {
        if (!opened.equals(inspected)) {
            needsRefreshes = Providers.access(opened).needsRefreshes();
            inspected = opened;
        }
        return opened;
    }

    @Override
    protected @Nullable Object lookup(Object key) {
        DecoratedCache.Arrival annotation = DecoratedCache.arrivalAt(cache, false);
        return annotation == null ? lookup(key, transaction()) : annotation.lookUp(key);
    }

    private @Nullable Object lookup(Object key, @Nullable CacheTransaction transaction) {
        CacheTransaction.Lookup own = ownChange(key, transaction);
        return own == null ? cache.<@Nullable Object>call(opened -> opened.get(key)) : own.value();
    }

    /** The lookup of a caller that can compute the value. */
    @Nullable
    ValueWrapper find(
            Object key, ValueType type, @Nullable CacheTransaction transaction, @Nullable Duration readTimeout) {
        CacheTransaction.Lookup own = ownChange(key, transaction);
        return toValueWrapper(
                own == null
                        ? cache.<@Nullable Object>call(
                                opened -> new AnnotationSupport(inspect(opened)).get(key, type, readTimeout))
                        : own.valueOf(type));
    }

    /** As {@link #find} after a miss, which it does not count again. */
    @Nullable
    ValueWrapper peek(Object key, ValueType type, @Nullable CacheTransaction transaction) {
        return ownChange(key, transaction) != null
                ? null
                : toValueWrapper(cache.<@Nullable Object>call(opened -> new AnnotationSupport(opened).peek(key, type)));
    }

    /** Begins a load; blocks only to open the cache. */
    GuardedLoad load(Object key, @Nullable CacheTransaction transaction) {
        return cache.call(opened -> request(opened, key, transaction).begin(null));
    }

    /** Like {@link #load}, for a value that other threads may compute, since the mark or from now on. */
    GuardedLoad loadAsync(Object key, @Nullable CacheTransaction transaction, @Nullable ReadMark since) {
        return cache.call(opened -> {
            CacheAccess access = Providers.access(opened);
            return new GuardedLoad.Request(
                            target, access, access.copyKey(key), transaction, transactions.asynchronousLag())
                    .begin(since);
        });
    }

    private GuardedLoad.Request request(ConcordCache<?, ?> opened, Object key, @Nullable CacheTransaction transaction) {
        return new GuardedLoad.Request(target, Providers.access(opened), key, transaction, transactions.lag());
    }

    /** See {@link GuardedLoad.Request#beginRefresh}. */
    @Nullable
    GuardedLoad beginRefresh(Object key, @Nullable CacheTransaction transaction) {
        ConcordCache<?, ?> opened = needsRefreshes ? inspected : null;
        return opened == null ? null : request(opened, key, transaction).beginRefresh();
    }

    void warnIfRefreshed() {
        if (needsRefreshes) {
            GuardedLoad.warnOfAsynchronousRefresh(getName(), warnedOfRefresh);
        }
    }

    /** Stores a loaded value, unless the cache was destroyed meanwhile. */
    void store(GuardedLoad load, @Nullable Object value) {
        try {
            var _ = load.store(toStoreValue(value));
        } catch (IllegalStateException e) {
            if (manager.isClosed()) {
                throw e;
            }
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        DecoratedCache.Arrival annotation = DecoratedCache.arrivalAt(cache, false);
        if (annotation != null) {
            return (T) annotation.load(key, valueLoader);
        }
        return (T) get(key, ANY, new MemoizedLoader(key, valueLoader, () -> false), null);
    }

    @Nullable
    Object get(Object key, ValueType type, MemoizedLoader loader, @Nullable Duration readTimeout) {
        CacheTransaction transaction = transaction();
        return fromStoreValue(cache.call(
                opened -> new SynchronizedLoad(this, inspect(opened), request(opened, key, transaction), type, loader)
                        .run(readTimeout)));
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object given) {
        DecoratedCache.Arrival annotation = DecoratedCache.arrivalAt(cache, false);
        if (annotation != null) {
            return annotation.retrieve(given);
        }
        Object key = copyKey(given);
        CacheTransaction transaction = transaction();
        return AsyncLoadCoordinator.<@Nullable Object>compose(
                pool(),
                () -> CompletableFuture.<@Nullable Object>completedFuture(
                        retrieved(toValueWrapper(lookup(key, transaction)))));
    }

    /** Returns the key for a lookup on another thread. Does not block. */
    private Object copyKey(Object key) {
        return AnnotationSupport.copyKey(manager, getName(), key);
    }

    /** A hit as {@link #retrieve(Object)} gives it; null for a miss. */
    @Nullable
    Object retrieved(@Nullable ValueWrapper hit) {
        return hit == null || isAllowNullValues() ? hit : hit.get();
    }

    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        DecoratedCache.Arrival annotation = DecoratedCache.arrivalAt(cache, false);
        if (annotation != null) {
            return annotation.retrieve(key, valueLoader);
        }
        return (CompletableFuture<T>) retrieve(new AsyncLoadCoordinator.Call(
                copyKey(key),
                ANY,
                valueLoader,
                transaction(),
                null,
                () -> false,
                pool(),
                UnaryOperator.identity(),
                (value, failure) -> {
                    throw failure;
                }));
    }

    CompletableFuture<@Nullable Object> retrieve(AsyncLoadCoordinator.Call call) {
        return asyncLoads.retrieve(call);
    }

    // Writes

    @Override
    public void put(Object key, @Nullable Object value) {
        DecoratedCache.Arrival annotation = DecoratedCache.arrivalAt(cache, true);
        if (annotation != null) {
            annotation.store(key, value);
            return;
        }
        CacheTransaction transaction = transaction();
        boolean mustClear = target.mustClearFor(key, true);
        if (transaction != null && transactions.isAnnotationPut(getName())) {
            putGuarded(key, value, transaction);
            return;
        }
        // An annotation's put that arrives here may store the result of a miss, so it only removes the equal keys.
        if (mustClear && !transactions.isAnnotationPut(getName())) {
            clear();
            var _ = toStoreValue(value); // rejects null if the cache does
            return;
        }
        if (transaction != null && transactions.guardsDirectPuts()) {
            transaction.putDirect(target, key, beginPut(key, value, transaction));
            return;
        }
        Object stored = toStoredOrEvict(Objects.requireNonNull(key, "the key is null"), value, transaction);
        if (transaction != null && isTransactionAware.getAsBoolean()) {
            transaction.putAtCommit(target, key, stored);
        } else {
            var _ = transactions.coordinator().storeNow(transaction, target, key, () -> target.putDirect(key, stored));
        }
    }

    /** The put of an annotation. */
    void putGuarded(Object key, @Nullable Object value, @Nullable CacheTransaction transaction) {
        Object stored = beginPut(key, value, transaction);
        if (transaction == null) {
            var _ = target.putResult(key, stored);
        } else {
            transaction.put(target, key, stored);
        }
    }

    /** Returns the value as it is stored. */
    private Object beginPut(Object key, @Nullable Object value, @Nullable CacheTransaction transaction) {
        return toStoredOrEvict(Objects.requireNonNull(key, "the key is null"), value, transaction);
    }

    private Object toStoredOrEvict(Object key, @Nullable Object value, @Nullable CacheTransaction transaction) {
        try {
            return toStoreValue(value);
        } catch (IllegalArgumentException e) { // null is not allowed
            if (transaction == null) {
                throw target.refused(key, e);
            }
            transaction.reserve(target, key);
            throw e;
        }
    }

    /** Takes effect at once also in a transaction, as Spring specifies. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        CacheTransaction transaction = transaction();
        CacheTransaction.Lookup own = ownChange(key, transaction);
        if (own != null && own.value() != null) {
            return toValueWrapper(own.value());
        }
        if (own != null && (transactions.guardsDirectPuts() || transactions.isAnnotationPut(getName()))) {
            put(key, value);
            return null;
        }
        var _ = target.mustClearFor(key, true); // lets the cache accept a key that converts a field
        cache.run(opened -> target.recordDirectValue(Providers.access(opened), value));
        AtomicReference<@Nullable ValueWrapper> present = new AtomicReference<>();
        var _ = transactions.coordinator().storeNow(transaction, target, key, () -> {
            Supplier<@Nullable Object> put = () ->
                    super.putIfAbsent(key, value) instanceof ValueWrapper found ? toStoreValue(found.get()) : null;
            present.set(toValueWrapper(cache.<@Nullable Object>call(
                    opened -> new AnnotationSupport(opened).unlessEqualKeyIsPresent(key, put))));
            if (present.get() == null) {
                cache.run(opened -> target.recordDirectPut(Providers.access(opened), key, value));
            }
            return present.get() == null;
        });
        return present.get();
    }

    @Override
    public void evict(Object key) {
        var _ = evictIfPresent(key);
    }

    @Override
    public boolean evictIfPresent(Object key) {
        if (removeForAnnotation(key)) {
            return false;
        }
        boolean mustClear = target.mustClearFor(Objects.requireNonNull(key, "the key is null"), false);
        try {
            return remove(key);
        } finally {
            if (mustClear) {
                clear();
            }
        }
    }

    @Override
    public void clear() {
        var _ = removeForAnnotation(null) || remove(null);
    }

    @Override
    public boolean invalidate() {
        if (removeForAnnotation(null)) {
            return false;
        }
        if (transaction() != null) {
            return remove(null);
        }
        boolean hadEntries = Objects.equals(
                target.change(null, access -> access.cache().iterator().hasNext()), true);
        clear();
        return hadEntries;
    }

    /** Returns false, and does nothing, unless the call is that of an annotation behind a decorator. */
    private boolean removeForAnnotation(@Nullable Object key) {
        DecoratedCache.Arrival annotation = DecoratedCache.arrivalAt(cache, true);
        if (annotation != null) {
            annotation.remove(key);
        }
        return annotation != null;
    }

    /** @param key null for all entries */
    boolean remove(@Nullable Object key) {
        CacheTransaction transaction = transaction();
        return transaction == null ? target.remove(key) : transaction.evict(target, key, Eviction.ANY_TIME);
    }

    private final class Target extends CacheTarget {
        private final boolean hasNormalizedKeys;

        /** A cache may be cleared at first, and spared once it has direct puts. Each has its warning. */
        private final Set<Boolean> warnedOfConversion = ConcurrentHashMap.newKeySet();

        Target(String name) {
            super(name, new AtomicBoolean());
            hasNormalizedKeys = transactions.hasNormalizedKeys(name);
        }

        @Override
        protected boolean hasNormalizedKeys() {
            return hasNormalizedKeys;
        }

        @Override
        protected void warnOfConversion(boolean clears, Supplier<String> message) {
            if (warnedOfConversion.add(clears)) {
                LoggerFactory.getLogger(SpringCache.class)
                        .warn(
                                "{} If all callers already pass the same form, add the cache to {}",
                                message.get(),
                                TransactionTracker.NORMALIZED_KEYS);
            }
        }

        @Override
        protected @Nullable Boolean open(Predicate<CacheAccess> operation) {
            return cache.change(opened -> operation.test(Providers.access(opened)));
        }

        @Override
        protected void invalidateLater(@Nullable Object key) {
            DeferredInvalidations deferred = manager.unwrap(DeferredInvalidations.class);
            if (key == null) {
                deferred.clear(getName());
            } else {
                deferred.invalidate(getName(), key);
            }
        }

        @Override
        protected OnUnstorable onUnstorable() {
            return transactions.errors().onUnstorable();
        }

        @Override
        protected boolean tracksOrigins() {
            return true;
        }

        @Override
        protected void onAmbiguousClass(Class<?> type) {
            if (manager.store().isClustered()) {
                LoggerFactory.getLogger(SpringCache.class)
                        .warn(
                                "Cache '{}' gets values of {} from both direct puts and annotated methods, so this instance cannot tell which of them others have stored."
                                        + " If an evicting method throws after it has changed the database, such an entry stays."
                                        + " Use separate caches (see docs/transactions.md)",
                                getName(),
                                type.getName());
            }
        }

        @Override
        protected boolean isNullValue(Object value) {
            return value instanceof NullValue;
        }

        @Override
        protected @Nullable ReadMark persistenceContextMark() {
            return transactions.persistenceContextMark();
        }

        @Override
        protected void report(@Nullable Object key, RuntimeException failure) {
            if (key == null) {
                transactions.errorHandler().handleCacheClearError(failure, SpringCache.this);
            } else {
                transactions.errorHandler().handleCacheEvictError(failure, SpringCache.this, key);
            }
        }
    }
}
