package io.concordcache.spring.contract;

import static io.concordcache.raft.member.Ballast.LARGE;
import static io.concordcache.spring.contract.Waits.eventually;
import static io.concordcache.spring.contract.Waits.inBackground;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.Ballast;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.spring.Boot;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.cache.Cache;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Cached methods while the store has reached its budget, with the strictest policy for outages. */
@Tag("slow")
@Timeout(120)
class FullStoreTest {
    private static final String[] PROPERTIES = {
        "concord.memory.max=4MB",
        "concord.caches.default.max-entries=unlimited",
        "concord.caches.default.max-bytes=unlimited",
        "concord.annotations.on-unavailable=fail"
    };

    @Test
    void onASingleNode() {
        check(List.of(PROPERTIES));
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "client"})
    void inACluster(String role) throws IOException {
        try (Cluster cluster = new Cluster(3, "memory.max=4MB")) {
            check(
                    role.equals("member")
                            ? cluster.start(1, 2).asMember(PROPERTIES)
                            : cluster.start(0, 1, 2).awaitServing().asClient(PROPERTIES));
        }
    }

    @Test
    void anApplicationWithListedCachesStarts() throws IOException {
        String address = LocalCluster.freeMembers("one").get(0).address();
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            URI server = URI.create("concord:local?memory.max=4MB&members=" + address);
            Ballast ballast = new Ballast(provider.getCacheManager(server, null)
                            .unwrap(StoreHolder.class)
                            .store())
                    .withoutReserve();
            try (Application application =
                    new Application(List.of("concord.servers=" + address, "spring.cache.cache-names=values"))) {
                assertThat(application.read(Style.VALUE, "k", "loaded")).isEqualTo("loaded");
                ballast.close();
                application.awaitHit(Style.VALUE);
            }
        }
    }

    @Test
    void existingCachesAreServedWhileACustomizerIsRefused() throws IOException {
        String address = LocalCluster.freeMembers("one").get(0).address();
        List<String> client = List.of(
                "concord.servers=" + address, "concord.start-without-servers=true", "spring.cache.cache-names=values");
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            URI server = URI.create("concord:local?memory.max=4MB&members=" + address);
            CacheStore store = provider.getCacheManager(server, null)
                    .unwrap(StoreHolder.class)
                    .store();
            try (Application first = new Application(
                    Stream.concat(client.stream(), Stream.of(PROPERTIES)).toList())) {
                first.read(Style.VALUE, "k", "cached");
            }
            Ballast ballast = new Ballast(store).withoutReserve();
            try (Application application = new Application(
                    client, Boot.is4() ? RecoveryTest.Customized4.class : RecoveryTest.Customized3.class)) {
                assertThat(application.read(Style.VALUE, "k", "loaded")).isEqualTo("cached");
                assertThat(store.cache("customized")).isNull();
                Cache<?, ?> inUse = application.bean(ConcordCacheManager.class).getCache("values");

                ballast.close();
                eventually(() -> {
                    assertThat(application.read(Style.VALUE, "k", "loaded")).isEqualTo("cached");
                    assertThat(store.cache("customized")).isNotNull();
                });
                assertThat(inUse.isClosed()).isFalse();
            }
        }
    }

    private static void check(List<String> properties) {
        try (Application application = new Application(properties)) {
            TransactionTemplate transaction =
                    new TransactionTemplate(application.bean(PlatformTransactionManager.class));
            methodsRunWithoutACacheThatCannotBeCreated(application, transaction);
            refusedValuesAreReturnedAndLeaveNothingStale(application, transaction);
            Arrays.stream(Style.values()).forEach(application::awaitHit);
        }
    }

    private static void methodsRunWithoutACacheThatCannotBeCreated(
            Application application, TransactionTemplate transaction) {
        Ballast ballast = new Ballast(application.store()).withoutReserve();
        for (Style style : Style.values()) {
            assertThat(application.read(style, "k", "loaded")).as("%s", style).isEqualTo("loaded");
            assertThat(application.put(style, "k", "put")).as("%s", style).isEqualTo("put");
            assertThat(application.evict(style, "k")).as("%s", style).isEqualTo("evicted");
            assertThat(application.store().cache(style.cacheName())).isNull();
        }

        transaction.executeWithoutResult(status -> {
            application.put(Style.VALUE, "k", "new");
            ballast.close();
            assertThat(result(inBackground(() -> application.read(Style.VALUE, "k", "old"))))
                    .isEqualTo("old");
        });
        assertThat(application.read(Style.VALUE, "k", "new")).isEqualTo("new");
    }

    private static void refusedValuesAreReturnedAndLeaveNothingStale(
            Application application, TransactionTemplate transaction) {
        for (Style style : Style.values()) {
            for (String key : List.of("put " + style, "commit " + style)) {
                application.read(style, key, "old");
                assertThat(application.read(style, key, "not cached")).isEqualTo("old");
            }
        }
        Ballast ballast = new Ballast(application.store());
        for (Style style : Style.values()) {
            assertThat(application.read(style, "miss", LARGE + style))
                    .as("%s", style)
                    .isEqualTo(LARGE + style);
            assertThat(application.put(style, "put " + style, LARGE))
                    .as("%s", style)
                    .isEqualTo(LARGE);
            transaction.executeWithoutResult(status -> application.put(style, "commit " + style, LARGE));

            assertThat(application.read(style, "put " + style, LARGE + 1))
                    .as("%s", style)
                    .isEqualTo(LARGE + 1);
            assertThat(application.read(style, "commit " + style, LARGE + 1))
                    .as("%s", style)
                    .isEqualTo(LARGE + 1);
        }
        ballast.close();
    }
}
