package io.concordcache.spring.cache;

import io.concordcache.jcache.Redirection;
import io.concordcache.spring.compat.SpringCheck;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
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

    private static final ClassValue<AtomicBoolean> CHANGES_VALUES = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> decorator) {
            return new AtomicBoolean();
        }
    };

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

    DecoratedCache(Cache decorator, Cache view, boolean isLoad) {
        this.decorator = decorator;
        this.nativeCache = decorator.getNativeCache();
        this.view = view;
        this.isLoad = isLoad;
    }

    /** Returns the view that must handle the calling thread's lookup or write of a native cache; null for a direct call. */
    static @Nullable Arrival arrivalAt(Object nativeCache, boolean isWrite) {
        Arrival expected = EXPECTED.get();
        return expected != null && expected.matches(nativeCache, isWrite) ? expected : null;
    }

    Cache view() {
        return view;
    }

    /** Returns whether the wrapper is known to store other objects than the results, so that a hit need not have the method's type. */
    boolean changesValues() {
        return CHANGES_VALUES.get(decorator.getClass()).get();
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

    private Arrival arrival(Operation operation) {
        return new Arrival(operation, null);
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
        return DecoratedCache.<@Nullable ValueWrapper>expecting(arrival(Operation.LOOKUP), () -> decorator.get(key));
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        return decorator.get(key, type);
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        Callable<T> method = () -> {
            Arrival outer = EXPECTED.get();
            EXPECTED.remove();
            try {
                return valueLoader.call();
            } finally {
                EXPECTED.set(outer);
            }
        };
        return DecoratedCache.<@Nullable T>expecting(
                arrival(Operation.LOOKUP_AND_LOAD), () -> decorator.get(key, method));
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        return DecoratedCache.<@Nullable CompletableFuture<?>>expecting(
                arrival(Operation.LOOKUP), () -> decorator.retrieve(key));
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        return expecting(
                arrival(Operation.LOOKUP_AND_LOAD), () -> decorator.retrieve(key, () -> expecting(null, valueLoader)));
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        Arrival arrival = new Arrival(Operation.WRITE, value);
        Runnable put = () -> runExpecting(arrival, () -> decorator.put(key, value));
        if (isLoad && SpringCheck.HAS_TRANSACTIONS) {
            DeferredPuts.enclose(arrival, put);
        } else {
            put.run();
        }
    }

    @Override
    public void evict(Object key) {
        runExpecting(arrival(Operation.WRITE), () -> decorator.evict(key));
    }

    @Override
    public boolean evictIfPresent(Object key) {
        return expecting(arrival(Operation.WRITE_BEFORE_METHOD), () -> decorator.evictIfPresent(key));
    }

    @Override
    public void clear() {
        runExpecting(arrival(Operation.WRITE), decorator::clear);
    }

    @Override
    public boolean invalidate() {
        return expecting(arrival(Operation.WRITE_BEFORE_METHOD), decorator::invalidate);
    }

    /** Passes one operation to the view, whose own calls of the cache are direct ones. */
    final class Arrival implements Redirection.Target {
        private final Operation operation;
        private final @Nullable Object sent;

        private Arrival(Operation operation, @Nullable Object sent) {
            this.operation = operation;
            this.sent = sent;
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
            return DecoratedCache.<@Nullable Object>expecting(null, () -> view.get(key, loader));
        }

        @Nullable
        CompletableFuture<?> retrieve(Object key) {
            return DecoratedCache.<@Nullable CompletableFuture<?>>expecting(null, () -> view.retrieve(key));
        }

        <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
            return expecting(null, () -> view.retrieve(key, loader));
        }

        @Override
        public void store(Object key, @Nullable Object value) {
            if (sent != null && value != null && value.getClass() != sent.getClass()) {
                CHANGES_VALUES.get(decorator.getClass()).set(true);
            }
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
