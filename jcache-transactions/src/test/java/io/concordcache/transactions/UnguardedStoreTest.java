package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Feature level 1, like other providers, cannot tell at the commit whether a key was evicted. */
class UnguardedStoreTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoadSurvivesNeitherAnEvictionNorARollback(boolean commits) {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            Cache<Object, Object> cache = provider.getCacheManager(URI.create("concord:local?feature-level=1"), null)
                    .createCache("c", new MutableConfiguration<>());
            CacheTransaction transaction =
                    new TransactionCoordinator(Duration.ZERO).begin(CacheTransaction.Mode.READ_WRITE);
            for (String key : List.of("evicted", "other")) {
                new GuardedLoad.Request(CacheTarget.of(cache), CacheAccess.of(cache), key, transaction, SourceLag.NONE)
                        .begin(null)
                        .store("old");
            }
            cache.remove("evicted");

            transaction.complete(commits);

            assertThat(cache.containsKey("evicted")).isFalse();
            assertThat(cache.containsKey("other")).isEqualTo(commits);
        }
    }
}
