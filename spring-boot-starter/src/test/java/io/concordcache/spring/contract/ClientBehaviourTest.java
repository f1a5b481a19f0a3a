package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class ClientBehaviourTest extends BehaviourSuite {
    private final Cluster cluster = new Cluster(3);

    ClientBehaviourTest() throws IOException {}

    @Override
    Subject start() {
        return Subject.concord(cluster.start(0, 1, 2).awaitServing().asClient());
    }

    @Override
    void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void hitsComeFromTheNearCache(Style style) {
        String key = newKey();
        application().read(style, key, "first");
        long before = copyHits(style);

        eventually(() -> {
            assertThat(application().read(style, key, "second")).isEqualTo("first");
            assertThat(copyHits(style)).isGreaterThan(before);
        });
    }

    @ParameterizedTest
    @EnumSource
    void anEvictionByAnotherInstanceReachesTheNearCache(Style style) {
        String key = newKey();
        for (int i = 0; i < 5; i++) {
            application().read(style, key, "old");
        }

        subject().transactionAware().evict(style, key);

        assertThat(application().read(style, key, "new")).isEqualTo("new");
    }

    private long copyHits(Style style) {
        return application().store().metrics().caches().stream()
                .filter(cache -> cache.name().equals(style.cacheName()))
                .mapToLong(cache -> cache.use().copyHits())
                .sum();
    }
}
