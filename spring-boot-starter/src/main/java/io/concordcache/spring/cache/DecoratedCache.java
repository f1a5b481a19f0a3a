package io.concordcache.spring.cache;

import io.concordcache.jcache.Redirection;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.spring.compat.SpringCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cache.support.NullValue;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The application's own wrapper of a Concord cache, as one annotation sees it during one call. Each operation passes through the wrapper, and
 * goes to the annotation's view when it arrives at the cache on the same thread.
 */
final class DecoratedCache implements Cache {
    /** For a cache behind Spring's own adapter. */
    static final Redirection REDIRECTION = DecoratedCache::arrivalAt;

    private static final ThreadLocal<@Nullable Arrival> EXPECTED = new ThreadLocal<>();
    private static final Logger LOG = LoggerFactory.getLogger(DecoratedCache.class);

    /** What the annotation is doing. Other calls of the wrapper, such as a lookup before a put, are direct ones. */
    private enum Operation {
        LOOKUP,
        LOOKUP_AND_LOAD,
        WRITE,
        WRITE_BEFORE_METHOD
    }

    private final Cache decorator;
    private final Object nativeCache;
    private final Cache view;
    private final boolean isLoad;
    private final AtomicBoolean hasWrappedValues;

    /** The type of the method's results. It is set on the calling thread, before any lookup. */
    private @Nullable ValueType type;

    /** Whether hits are checked after the wrapper has converted them, and not by the view. */
    private boolean checksHits;

    DecoratedCache(Cache decorator, Cache view, boolean isLoad, AtomicBoolean hasWrappedValues) {
        this.decorator = decorator;
        this.nativeCache = decorator.getNativeCache();
        this.view = view;
        this.isLoad = isLoad;
        this.hasWrappedValues = hasWrappedValues;
    }

    /** Returns the keys into which a wrapper converts this one. It finds them by a lookup that stops before the store. */
    static List<Object> keysBehind(Cache decorator, Object key) {
        List<Object> arrived = new ArrayList<>(1);
        Cache recorder = new NoOpCache(decorator.getName()) {
            @Override
            public @Nullable ValueWrapper get(Object converted) {
                arrived.add(converted);
                return null;
            }
        };
        try {
            var _ = new DecoratedCache(decorator, recorder, false, new AtomicBoolean()).get(key);
        } catch (RuntimeException e) {
            LOG.debug("A decorator of the cache '{}' has failed to look up a key", decorator.getName(), e);
        }
        return arrived.isEmpty() ? List.of(key) : arrived;
    }

    /** Returns the view that must handle the calling thread's lookup or write of a native cache; null for a direct call. */
    static @Nullable Arrival arrivalAt(Object nativeCache, boolean isWrite) {
        Arrival expected = EXPECTED.get();
        return expected != null && expected.matches(nativeCache, isWrite) ? expected : null;
    }

    Cache view() {
        return view;
    }

    /** Sets the type of the method's results. Returns true if the wrapper is known to store other objects, which the view must then admit. */
    boolean takeOverCheck(ValueType declared) {
        type = declared;
        checksHits = hasWrappedValues.get();
        return checksHits;
    }

    private boolean fits(@Nullable Object value) {
        return type == null || type.admits(value == null ? NullValue.INSTANCE : value, true);
    }

    private boolean accepts(@Nullable Object hit) {
        return !checksHits || hit == null || fits(hit instanceof ValueWrapper wrapper ? wrapper.get() : hit);
    }

    /** Notices a wrapper that converts the value on its way to the cache. */
    private void observe(@Nullable Object stored) {
        if (!hasWrappedValues.get() && !fits(stored)) {
            hasWrappedValues.set(true);
        }
    }

    private <T extends @Nullable Object> T observed(T stored) {
        observe(stored);
        return stored;
    }

    private static <T extends @Nullable Object> T expecting(@Nullable Arrival arrival, Supplier<T> call) {
        Arrival outer = EXPECTED.get();
        EXPECTED.set(arrival);
        try {
            return call.get();
        } finally {
            EXPECTED.set(outer);
        }
    }

    private static void runExpecting(@Nullable Arrival arrival, Runnable call) {
        var _ = expecting(arrival, () -> {
            call.run();
            return true;
        });
    }

    @Override
    public String getName() {
        return decorator.getName();
    }

    @Override
    public Object getNativeCache() {
        return nativeCache;
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        ValueWrapper hit = DecoratedCache.<@Nullable ValueWrapper>expecting(
                new Arrival(Operation.LOOKUP), () -> decorator.get(key));
        return accepts(hit) ? hit : null;
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        return decorator.get(key, type);
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        AtomicBoolean hasRun = new AtomicBoolean();
        Callable<T> method = () -> {
            hasRun.set(true);
            Arrival outer = EXPECTED.get();
            EXPECTED.remove();
            try {
                return valueLoader.call();
            } finally {
                EXPECTED.set(outer);
            }
        };
        T value = DecoratedCache.<@Nullable T>expecting(
                new Arrival(Operation.LOOKUP_AND_LOAD), () -> decorator.get(key, method));
        return hasRun.get() || accepts(value) ? value : new NoOpCache(getName()).get(key, method);
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        CompletableFuture<?> found = DecoratedCache.<@Nullable CompletableFuture<?>>expecting(
                new Arrival(Operation.LOOKUP), () -> decorator.retrieve(key));
        return found == null || !checksHits
                ? found
                : found.<@Nullable Object>thenApply(hit -> accepts(hit) ? hit : null);
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        AtomicBoolean hasRun = new AtomicBoolean();
        Supplier<CompletableFuture<T>> method = () -> {
            hasRun.set(true);
            return expecting(null, valueLoader);
        };
        CompletableFuture<T> found =
                expecting(new Arrival(Operation.LOOKUP_AND_LOAD), () -> decorator.retrieve(key, method));
        return checksHits ? found.thenCompose(value -> hasRun.get() || accepts(value) ? found : method.get()) : found;
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        Arrival arrival = new Arrival(Operation.WRITE);
        Runnable put = () -> runExpecting(arrival, () -> decorator.put(key, value));
        if (isLoad && SpringCheck.HAS_TRANSACTIONS) {
            DeferredPuts.enclose(arrival, put);
        } else {
            put.run();
        }
    }

    @Override
    public void evict(Object key) {
        runExpecting(new Arrival(Operation.WRITE), () -> decorator.evict(key));
    }

    @Override
    public boolean evictIfPresent(Object key) {
        return expecting(new Arrival(Operation.WRITE_BEFORE_METHOD), () -> decorator.evictIfPresent(key));
    }

    @Override
    public void clear() {
        runExpecting(new Arrival(Operation.WRITE), decorator::clear);
    }

    @Override
    public boolean invalidate() {
        return expecting(new Arrival(Operation.WRITE_BEFORE_METHOD), decorator::invalidate);
    }

    /** Passes one operation to the view, whose own calls of the cache are direct ones. */
    final class Arrival implements Redirection.Target {
        private final Operation operation;

        private Arrival(Operation operation) {
            this.operation = operation;
        }

        private boolean matches(Object arrivedAt, boolean isWrite) {
            return nativeCache.equals(arrivedAt)
                    && (operation == Operation.LOOKUP_AND_LOAD || isWrite != (operation == Operation.LOOKUP));
        }

        @Override
        public @Nullable Object lookUp(Object key) {
            ValueWrapper hit = DecoratedCache.<@Nullable ValueWrapper>expecting(null, () -> view.get(key));
            Object value = hit == null ? null : hit.get();
            return hit != null && value == null ? NullValue.INSTANCE : value;
        }

        @Override
        public @Nullable Object load(Object key, Callable<?> loader) {
            return DecoratedCache.<@Nullable Object>expecting(null, () -> view.get(key, () -> observed(loader.call())));
        }

        @Nullable
        CompletableFuture<?> retrieve(Object key) {
            return DecoratedCache.<@Nullable CompletableFuture<?>>expecting(null, () -> view.retrieve(key));
        }

        <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
            return expecting(
                    null, () -> view.retrieve(key, () -> loader.get().thenApply(DecoratedCache.this::observed)));
        }

        @Override
        public void store(Object key, @Nullable Object value) {
            observe(value);
            runExpecting(null, () -> view.put(key, value instanceof NullValue ? null : value));
        }

        /** The annotation decides when it takes effect, because a wrapper may implement one kind of eviction by the other. */
        @Override
        public void remove(@Nullable Object key) {
            runExpecting(null, () -> {
                if (operation == Operation.WRITE_BEFORE_METHOD) {
                    var _ = key == null ? view.invalidate() : view.evictIfPresent(key);
                } else if (key == null) {
                    view.clear();
                } else {
                    view.evict(key);
                }
            });
        }
    }

    /** Follows a put that a transaction-aware wrapper defers to a synchronization. Loaded only with Spring's transaction support. */
    private static final class DeferredPuts {
        static void enclose(Arrival arrival, Runnable put) {
            if (!TransactionSynchronizationManager.isSynchronizationActive()) {
                put.run();
                return;
            }
            expectAfterCommit(arrival);
            try {
                put.run();
            } finally {
                expectAfterCommit(null);
            }
        }

        /** Synchronizations without an order run in the order of their registration. */
        private static void expectAfterCommit(@Nullable Arrival arrival) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    EXPECTED.set(arrival);
                }

                @Override
                public void afterCompletion(int status) {
                    EXPECTED.remove();
                }
            });
        }
    }
}
