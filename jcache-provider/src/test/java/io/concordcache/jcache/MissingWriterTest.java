package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.util.List;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;

/** An instance that lacks the writer of a write-through cache reads and invalidates it, but does not write it. */
class MissingWriterTest extends JCacheFixture {
    private static final String REMEDY = "createCache";

    private final Writer writer = new Writer();

    private ConcordConfiguration.Builder<String, Integer> withWriter() {
        return types().writeThrough(new SingletonFactory<>(writer));
    }

    @Test
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    void everyChangeIsRefusedAndLeavesTheEntry() {
        create(withWriter()).put("k", 1);
        for (Cache<String, Integer> opened : List.<Cache<String, Integer>>of(
                managerOfOtherLoader().getCache(name), managerOfOtherLoader().createCache(name, types().build()))) {
            ConcordCache<String, Integer> cache = opened.unwrap(ConcordCache.class);
            WriterFailuresTest.changes().forEach((operation, change) -> {
                assertThat(catchThrowable(() -> change.accept(cache)))
                        .as(operation)
                        .hasMessageContaining(REMEDY);
                assertThat(cache.get("k")).isEqualTo(1);
            });
            assertThatThrownBy(() -> cache.putIfAbsent("j", 1)).isInstanceOf(CacheRejectedException.class);
            assertThatThrownBy(() -> cache.beginLoad("j").store(1)).isInstanceOf(CacheRejectedException.class);

            assertThat(cache.invalidate("k")).isTrue();
            assertThat(cache.get("k", key -> 1)).isEqualTo(1);
            assertThat(cache.get("k")).isEqualTo(1);
        }
        assertThat(writer.order).containsExactly("write k=1");
    }

    @Test
    void bothRemediesWork() {
        create(withWriter()).close();
        Cache<String, Integer> found = manager.getCache(name);
        assertThatThrownBy(() -> found.put("k", 1)).hasMessageContaining(REMEDY);
        found.close();
        create(withWriter()).put("k", 2);

        manager.destroyCache(name);
        create(types()).put("k", 3);
        assertThat(writer.order).containsExactly("write k=2");
    }

    @Test
    void aWriterThatIsAddedLaterBindsTheOpenInstancesAndSurvivesOtherChanges() {
        Cache<String, Integer> earlier = create(types().readThrough(new SingletonFactory<>(new Loader())));
        earlier.put("k", 1);
        var _ = managerOfOtherLoader().createCache(name, withWriter().build());
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> earlier.put("k", 1)).hasMessageContaining(REMEDY));

        Cache<String, Integer> later = managerOfOtherLoader()
                .createCache(
                        name,
                        types().expiry(javax.cache.expiry.CreatedExpiryPolicy.factoryOf(
                                        javax.cache.expiry.Duration.ONE_HOUR))
                                .build());
        assertThatThrownBy(() -> later.put("k", 2)).hasMessageContaining(REMEDY);
    }

    @Test
    void theFlagWithoutAWriterRequiresNone() {
        manager.createCache(name, new MutableConfiguration<>().setWriteThrough(true))
                .put("k", 1);
        managerOfOtherLoader().getCache(name).put("k", 2);
    }
}
