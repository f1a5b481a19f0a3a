package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.spi.CacheAccess;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other providers cannot tell at the commit whether a key was evicted. */
class UnguardedStoreTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoadSurvivesNeitherAnEvictionNorARollback(boolean commits) {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            Cache<Object, Object> cache = standardCache(provider);
            CacheTransaction transaction =
                    new TransactionCoordinator(PersistenceContexts.UNKNOWN).begin(CacheTransaction.Mode.READ_WRITE);
            for (String key : List.of("evicted", "other")) {
                new GuardedLoad.Request(
                                CacheTarget.of(cache), Providers.access(cache), key, transaction, SourceLag.NONE)
                        .begin(null)
                        .store("old");
            }
            cache.remove("evicted");

            transaction.complete(commits);

            assertThat(cache.containsKey("evicted")).isFalse();
            assertThat(cache.containsKey("other")).isEqualTo(commits);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoadThatARollbackCannotRemoveIsLogged(boolean afterSavepoint) {
        try (ConcordCachingProvider provider = new ConcordCachingProvider();
                LogLines log = new LogLines(CacheTransaction.class.getPackageName())) {
            Cache<Object, Object> cache = standardCache(provider);
            AtomicBoolean isDown = new AtomicBoolean();
            CacheTarget target = unavailableIf(isDown, cache);
            CacheTransaction transaction =
                    new TransactionCoordinator(PersistenceContexts.UNKNOWN).begin(CacheTransaction.Mode.READ_WRITE);
            long savepoint = transaction.sequence();
            new GuardedLoad.Request(target, Providers.access(cache), "key", transaction, SourceLag.NONE)
                    .begin(null)
                    .store("uncommitted");
            isDown.set(true);
            if (afterSavepoint) {
                transaction.rollBackTo(savepoint);
            }

            assertThat(transaction.complete(false)).isInstanceOf(CacheUnavailableException.class);

            assertThat(cache.get("key")).isEqualTo("uncommitted");
            assertThat(log.all()).anyMatch(line -> line.contains("may hold a stale entry"));
        }
    }

    /** Returns a cache that offers only the standard API. */
    @SuppressWarnings("unchecked") // a proxy has no type arguments
    private static Cache<Object, Object> standardCache(ConcordCachingProvider provider) {
        Cache<Object, Object> cache = provider.getCacheManager(URI.create("concord:local"), null)
                .createCache("c", new MutableConfiguration<>());
        return (Cache<Object, Object>) Proxy.newProxyInstance(
                Cache.class.getClassLoader(), new Class<?>[] {Cache.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("unwrap")) {
                        throw new IllegalArgumentException("not supported");
                    }
                    return method.invoke(cache, arguments);
                });
    }

    private static CacheTarget unavailableIf(AtomicBoolean isDown, Cache<Object, Object> cache) {
        return new CacheTarget(cache.getName(), new AtomicBoolean()) {
            @Override
            protected Boolean open(Predicate<CacheAccess> operation) {
                if (isDown.get()) {
                    throw new CacheUnavailableException("no quorum", new StoreUnavailableException("no quorum"));
                }
                return operation.test(Providers.access(cache));
            }

            @Override
            protected void invalidateLater(Object key) {
                // The outage outlasts the test.
            }
        };
    }
}
