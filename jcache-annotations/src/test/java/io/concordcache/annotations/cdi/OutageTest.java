package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.annotations.AnnotationSettings;
import io.concordcache.annotations.ComputeOnce;
import io.concordcache.annotations.MethodKey;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Annotated methods on a member and on a client while the quorum is lost, and after it returns with its data. */
@Tag("slow")
@Timeout(120)
class OutageTest {
    private static final AtomicInteger ROW = new AtomicInteger();
    private static final AtomicInteger READS = new AtomicInteger();

    @TempDir
    Path directory;

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private List<String> addresses;

    @ApplicationScoped
    @CacheDefaults(cacheName = "prices")
    public static class Prices {
        private static Integer read() {
            READS.incrementAndGet();
            return ROW.get();
        }

        @CacheResult
        public Integer plain(String item) {
            return read();
        }

        @CacheResult
        public Integer after(String item) {
            midway.run();
            return read();
        }

        @CacheResult
        @ComputeOnce(scope = ComputeOnce.Scope.CLUSTER)
        public Integer once(String item) {
            return read();
        }

        @CacheResult
        @ComputeOnce
        public CompletionStage<Integer> later(String item) {
            return CompletableFuture.completedFuture(read());
        }

        @CacheResult(cacheName = "unopened")
        public Integer unopened(String item) {
            return read();
        }

        @CacheResult(cacheName = "totals")
        public Integer total(String item) {
            return read();
        }

        @CachePut
        public void put(String item, @CacheValue Integer price) {}

        @CachePut
        public void putRecord(String item, @CacheValue Price price) {}

        @CacheRemove
        public void remove(String item) {}

        @CacheRemoveAll(cacheName = "totals")
        public void removeTotals() {}
    }

    public record Price(int cents) {}

    private static volatile Runnable midway;

    @ApplicationScoped
    public static class Failing {
        @Produces
        AnnotationSettings settings() {
            return new AnnotationSettings(
                    AnnotationSettings.CreateCaches.NONE, false, AnnotationSettings.OnUnavailable.FAIL);
        }
    }

    private CompletableFuture<CacheManager> startMember(int index) {
        URI uri = URI.create("concord:local?operation-timeout=2s&durability=disk&directory="
                + directory.resolve("m" + index).toUri().getRawPath() + "&members=" + String.join(",", addresses)
                + "&member=" + addresses.get(index));
        return LocalCluster.inBackground(() -> provider.getCacheManager(uri, null));
    }

    private static void awaitOutage(CacheStore store, boolean wanted) {
        CompletableFuture<Void> changed = new CompletableFuture<>();
        try (CacheStore.Subscription changes = store.onOutageChange(() -> changed.complete(null))) {
            if ((store.outage() != null) != wanted) {
                changed.join();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "client"})
    void resultsComeFromTheMethodAndFailedChangesLeaveNothingStale(String role) throws IOException {
        addresses = FreePorts.addresses(3);
        try (provider) {
            List<CacheManager> members = IntStream.range(0, 3).mapToObj(this::startMember).toList().stream()
                    .map(CompletableFuture::join)
                    .toList();
            CacheManager manager = role.equals("member")
                    ? members.get(0)
                    : provider.getCacheManager(
                            URI.create("concord://" + String.join(",", addresses) + "?operation-timeout=2s"), null);
            CacheStore store = manager.unwrap(StoreHolder.class).store();
            Stream.of("prices", "totals").forEach(name -> manager.createCache(name, new MutableConfiguration<>()));
            Managers.use(manager);
            ROW.set(1);
            try (SeContainer container = Container.WELD.start(Prices.class, Managers.class)) {
                Prices prices = container.select(Prices.class).get();
                Stream.of("kept", "removed", "replaced").forEach(prices::plain);
                prices.total("all");
                prices.remove("none");
                prices.put("other", 1);
                midway = () -> {
                    members.get(1).close();
                    members.get(2).close();
                };
                READS.set(0);

                assertThat(prices.after("new")).isOne();
                awaitOutage(store, true);
                ROW.set(2);
                assertThat(List.of(
                                prices.plain("kept"),
                                prices.once("kept"),
                                prices.later("kept").toCompletableFuture().join(),
                                prices.unopened("kept")))
                        .containsOnly(2);
                assertThat(READS).hasValue(5);
                assertThatThrownBy(() -> prices.remove("removed")).isInstanceOf(CacheUnavailableException.class);
                assertThatThrownBy(() -> prices.put("replaced", 2)).isInstanceOf(CacheUnavailableException.class);
                assertThatThrownBy(() -> prices.putRecord("record", new Price(2)))
                        .isInstanceOf(CacheUnavailableException.class);
                assertThatThrownBy(prices::removeTotals).isInstanceOf(CacheUnavailableException.class);
            }
            try (SeContainer container = Container.WELD.start(Prices.class, Managers.class, Failing.class)) {
                Prices prices = container.select(Prices.class).get();
                assertThatThrownBy(() -> prices.plain("kept")).isInstanceOf(CacheUnavailableException.class);

                Stream.of(startMember(1), startMember(2)).forEach(CompletableFuture::join);
                awaitOutage(store, false);

                assertThat(manager.getCache("prices").get(MethodKey.of("kept"))).isEqualTo(1);
                assertThat(List.of(prices.plain("removed"), prices.plain("replaced"), prices.total("all")))
                        .containsOnly(2);
            }
        }
    }

    @ApplicationScoped
    public static class WithReadTimeout {
        @Produces
        AnnotationSettings settings() {
            Properties properties = new Properties();
            properties.setProperty("jcache.annotations.read-timeout-millis", "50");
            return AnnotationSettings.from(properties);
        }
    }

    @Test
    void withAReadTimeoutMethodsRunLongBeforeTheOutage() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1);
                provider) {
            CacheManager manager = provider.getCacheManager(
                    URI.create("concord://" + cluster.members().get(0).address() + "?operation-timeout=20s"), null);
            Managers.use(manager);
            try (SeContainer container = Container.WELD.start(Prices.class, Managers.class, WithReadTimeout.class)) {
                Prices prices = container.select(Prices.class).get();
                ROW.set(1);
                assertThat(List.of(prices.plain("before"), prices.once("before")))
                        .containsOnly(1);

                cluster.stop("m1");

                assertThat(List.of(prices.plain("during"), prices.once("during")))
                        .containsOnly(1);
                assertThat(manager.unwrap(StoreHolder.class).store().outage()).isNull();
            }
        }
    }

    @Test
    void aShardThatIsDownAffectsOnlyItsKeys() throws IOException {
        List<String> items = IntStream.range(0, 30).mapToObj(i -> "item" + i).toList();
        try (ShardedCluster cluster = ShardedCluster.start("b");
                provider) {
            String home = cluster.group("home").members().get(0).address();
            CacheManager manager = provider.getCacheManager(
                    URI.create("concord://" + home + "?operation-timeout=2s&caches.default.partitioned=true"), null);
            CacheStore store = manager.unwrap(StoreHolder.class).store();
            Stream.of("prices", "totals").forEach(name -> manager.createCache(name, new MutableConfiguration<>()));
            cluster.awaitBalanced();
            Managers.use(manager);
            try (SeContainer container = Container.WELD.start(Prices.class, Managers.class)) {
                Prices prices = container.select(Prices.class).get();
                ROW.set(1);
                items.forEach(prices::plain);
                LocalCluster b = cluster.group("b");
                b.stop("b1");
                await().atMost(Duration.ofSeconds(30)).until(store::isDegraded);
                ROW.set(2);

                List<String> down =
                        items.stream().filter(item -> prices.plain(item) == 2).toList();
                assertThat(down).hasSizeBetween(1, items.size() - 1);
                for (String item : items) {
                    if (down.contains(item)) {
                        assertThat(prices.once(item)).isEqualTo(2);
                        assertThatThrownBy(() -> prices.remove(item)).isInstanceOf(CacheUnavailableException.class);
                    } else {
                        assertThat(prices.once(item)).isOne();
                        prices.put(item, 2);
                    }
                }

                b.startMember(b.members().get(0));
                await().atMost(Duration.ofSeconds(30)).until(() -> !store.isDegraded());
                assertThat(items).allMatch(item -> prices.plain(item) == 2);
            }
        }
    }
}
