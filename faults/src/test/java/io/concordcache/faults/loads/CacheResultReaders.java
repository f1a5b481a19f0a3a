package io.concordcache.faults.loads;

import io.concordcache.annotations.AnnotationSettings;
import io.concordcache.annotations.CacheMethods;
import io.concordcache.annotations.Components;
import io.concordcache.annotations.ComputeOnce;
import io.concordcache.annotations.MethodKey;
import io.concordcache.faults.loads.LoadPath.Context;
import io.concordcache.jcache.ConcordConfiguration;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheResult;

/** The readers that call a method with {@code @CacheResult}, intercepted without a container. */
final class CacheResultReaders {
    private CacheResultReaders() {}

    /** The application's bean. Each cache has the name of its {@link LoadPath}. */
    public static final class Repository {
        private static final Executor BACKGROUND = Executors.newCachedThreadPool();

        private final Function<Integer, Long> loader;

        Repository(Function<Integer, Long> loader) {
            this.loader = loader;
        }

        @CacheResult(cacheName = "cache-result")
        public Long plain(int row) {
            return loader.apply(row);
        }

        @CacheResult(cacheName = "compute-once")
        @ComputeOnce
        public Long once(int row) {
            return loader.apply(row);
        }

        /** The lock of a killed process stalls the readers until the deadline. */
        @CacheResult(cacheName = "compute-once-in-cluster")
        @ComputeOnce(scope = ComputeOnce.Scope.CLUSTER, deadlineMillis = 1_000)
        public Long onceInCluster(int row) {
            return loader.apply(row);
        }

        @CacheResult(cacheName = "cache-result-async")
        public CompletableFuture<Long> plainAsync(int row) {
            return CompletableFuture.supplyAsync(() -> loader.apply(row), BACKGROUND);
        }

        @CacheResult(cacheName = "compute-once-async")
        @ComputeOnce
        public CompletableFuture<Long> onceAsync(int row) {
            return CompletableFuture.supplyAsync(() -> loader.apply(row), BACKGROUND);
        }
    }

    private record OnlyManager(CacheManager cacheManager) implements Components {
        @Override
        public <T> T get(Class<T> type) {
            throw new CacheException("no annotation names " + type.getName());
        }
    }

    /** The reader that calls the method of {@link Repository} with this name. */
    static RowReader<?> of(Context context, String name) {
        Cache<MethodKey, Long> cache = context.manager()
                .createCache(
                        context.name(),
                        ConcordConfiguration.builder(MethodKey.class, Long.class)
                                .build());
        CacheMethods methods = new CacheMethods(new OnlyManager(context.manager()), AnnotationSettings.DEFAULTS, null);
        Repository repository = new Repository(context.loader());
        Method method = method(name);
        return new RowReader<>(cache, MethodKey::of, rows -> {
            Object[] arguments = {rows.get(0)};
            Object result = methods.call(method, repository, arguments, () -> method.invoke(repository, arguments));
            return Map.of(rows.get(0), (Long) (result instanceof CompletableFuture<?> later ? later.get() : result));
        });
    }

    private static Method method(String name) {
        try {
            return Repository.class.getMethod(name, int.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
