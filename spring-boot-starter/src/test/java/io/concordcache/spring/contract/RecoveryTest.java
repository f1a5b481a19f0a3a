package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.eventually;
import static io.concordcache.spring.contract.Waits.inBackground;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.CacheHandle;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.backup.Backup;
import io.concordcache.spring.Boot;
import io.concordcache.spring.cache.CacheSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests an application when its servers return, change their leader, or lose its caches. */
@Tag("slow")
@Timeout(120)
class RecoveryTest {
    private static final List<Style> ONE_PER_CACHE =
            List.of(Style.VALUE, Style.FUTURE, Style.MONO, Style.FLUX, Style.JSR107);

    @Test
    void eachOutageIsLoggedOnce() throws IOException {
        try (Cluster server = new Cluster(1).start(0).awaitServing();
                Application client = new Application(server.asClient(Cluster.SHORT_TIMEOUT));
                StarterWarnings warnings = new StarterWarnings()) {
            for (int outage = 1; outage <= 2; outage++) {
                server.stop(0);
                for (Style style : Style.values()) { // the first call discovers the outage
                    assertThat(client.read(style, newKey(), "computed")).isEqualTo("computed");
                }
                server.start(0);
                Arrays.stream(Style.values()).forEach(client::awaitHit);

                assertThat(warnings.messages()).hasSize(outage);
            }
        }
    }

    /** With a weaker read level, the near cache still has hits during the outage. */
    @Test
    void hitsDuringAnOutageDoNotRepeatTheWarning() throws IOException {
        try (Cluster server = new Cluster(1).start(0).awaitServing();
                Application client = new Application(server.asClient(
                        Cluster.SHORT_TIMEOUT,
                        "concord.caches.values.read-level=eventual",
                        "concord.caches.values.near-cache-max-staleness=1m"));
                StarterWarnings warnings = new StarterWarnings()) {
            for (int i = 0; i < 5; i++) {
                client.read(Style.VALUE, "hot", "cached");
            }
            server.stop(0);
            client.awaitOutage();

            for (int i = 0; i < 5; i++) {
                client.read(Style.VALUE, newKey(), "computed");
                client.read(Style.VALUE, "hot", "computed");
            }

            assertThat(warnings.messages()).hasSize(1);
        }
    }

    @Test
    void failedWritesLeaveNoStaleValueWhenTheQuorumReturns() throws IOException {
        try (Cluster cluster = new Cluster(3).start(1, 2);
                Application member = new Application(cluster.asMember(Cluster.SHORT_TIMEOUT));
                Application client = new Application(cluster.asClient(Cluster.SHORT_TIMEOUT))) {
            List<FailedWrite> writes = new ArrayList<>();
            for (Style style : ONE_PER_CACHE) {
                for (Application writer : List.of(member, client)) {
                    Application other = writer == member ? client : member;
                    writes.add(new FailedWrite(writer, other, style, key -> writer.evict(style, key)));
                    writes.add(new FailedWrite(writer, other, style, key -> writer.put(style, key, "new")));
                }
            }
            client.methods().named("others", "untouched", () -> "kept");
            cluster.stop(1, 2);
            writes.forEach(FailedWrite::fail);

            cluster.start(1, 2);

            eventually(() -> {
                writes.forEach(FailedWrite::checkAtTheWriter);
                assertThat(member.store().outage()).isNull();
                assertThat(client.store().outage()).isNull();
            });
            writes.forEach(FailedWrite::checkAtTheWriter);
            writes.forEach(FailedWrite::awaitAtTheOther);
            eventually(() -> assertThat(client.methods().named("others", "untouched", () -> "lost"))
                    .isEqualTo("kept"));
        }
    }

    /** A cached row that changes from "old" to "new" during the outage. */
    private record FailedWrite(Application writer, Application other, Style style, Consumer<String> write, String key) {
        FailedWrite(Application writer, Application other, Style style, Consumer<String> write) {
            this(writer, other, style, write, newKey());
            writer.read(style, key, "old");
        }

        void fail() {
            assertThatThrownBy(() -> write.accept(key)).isInstanceOf(CacheException.class);
        }

        /** Throws no assertion error, which a wait would retry. */
        void checkAtTheWriter() {
            if (!writer.read(style, key, "new").equals("new")) {
                throw new IllegalStateException(style + " read a stale value on the instance whose write had failed");
            }
        }

        /** Another instance depends on the writer's retry. */
        void awaitAtTheOther() {
            eventually(() -> assertThat(other.read(style, key, "new")).isEqualTo("new"));
        }
    }

    @Test
    void failedEvictionsAreRetriedWithoutFurtherCalls() throws IOException {
        try (Cluster server = new Cluster(1).start(0).awaitServing();
                Application client = new Application(server.asClient(Cluster.SHORT_TIMEOUT))) {
            client.read(Style.VALUE, "key", "old");
            client.read(Style.JSR107, "key", "old");
            client.read(Style.MONO, "kept", "old");
            client.methods().inTwoCaches("both", () -> "old");
            server.stop(0);
            assertThatThrownBy(() -> client.methods().evictInTransaction("key", () -> "done"))
                    .isInstanceOf(CacheException.class);
            assertThatThrownBy(() -> client.methods().putAndEvict("both", () -> "new"))
                    .isInstanceOf(CacheException.class);
            assertThatThrownBy(client.methods()::jsr107RemoveAll).isInstanceOf(CacheException.class);

            ConcordCacheManager restarted = server.start(0).member(0);

            eventually(() -> {
                assertThat(restarted.getCache("values").containsKey("key")).isFalse();
                assertThat(restarted.getCache("values").containsKey("both")).isFalse();
                assertThat(restarted.getCache("others").containsKey("both")).isFalse();
                assertThat(restarted.getCache("results").containsKey("key")).isFalse();
            });
            assertThat(restarted.getCache("monos").containsKey("kept")).isTrue();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Customized3 {
        @Bean
        org.springframework.boot.autoconfigure.cache.JCacheManagerCustomizer customizer() {
            return manager -> manager.createCache("customized", new MutableConfiguration<>());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Customized4 {
        @Bean
        org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer customizer() {
            return manager -> manager.createCache("customized", new MutableConfiguration<>());
        }
    }

    @Test
    void anApplicationMayStartWithoutItsServers() throws IOException {
        String without = "concord.start-without-servers=true";
        try (Cluster server = new Cluster(1);
                Application plain = new Application(server.asClient(Cluster.SHORT_TIMEOUT, without));
                Application listing = new Application(
                        server.asClient(Cluster.SHORT_TIMEOUT, without, "spring.cache.cache-names=values,listed"),
                        Boot.is4() ? Customized4.class : Customized3.class)) {
            for (Style style : Style.values()) {
                assertThat(plain.read(style, "key", "computed")).isEqualTo("computed");
            }
            assertThat(listing.read(Style.VALUE, "key", "computed")).isEqualTo("computed");
            assertThat(listing.bean(CacheManager.class).getCacheNames()).contains("values", "listed");

            ConcordCacheManager started = server.start(0).member(0);

            eventually(() -> assertThat(started.store().caches())
                    .extracting(cache -> cache.definition().name())
                    .contains("values", "listed", "customized"));
            Arrays.stream(Style.values()).forEach(plain::awaitHit);
            listing.awaitHit(Style.VALUE);
            eventually(() -> assertThat(listing.bean(CacheManager.class).getCache("customized"))
                    .isNotNull());
            assertThat(listing.bean(CacheManager.class).getCache("unlisted")).isNull();
        }
    }

    @Test
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    void theLateSetUpToleratesCachesThatTheApplicationHasOpened() throws IOException {
        CompletableFuture<Void> opened = new CompletableFuture<>();
        try (Cluster server = new Cluster(1);
                Application client =
                        new Application(server.asClient(Cluster.SHORT_TIMEOUT, "concord.start-without-servers=true"))) {
            ConcordCacheManager manager = client.bean(ConcordCacheManager.class);
            CacheHandle<Object, Object> handle = new CacheHandle<>(manager, "shared", MutableConfiguration::new);
            client.bean(CacheSetup.class).runWhenAvailable(manager, caches -> {
                if (!opened.isDone()) {
                    var _ = handle.get();
                    opened.complete(null);
                }
                caches.createCache("shared", new MutableConfiguration<>().setManagementEnabled(true));
            });

            server.start(0);

            client.awaitHit(Style.VALUE);
            assertThat(handle.get()
                            .getConfiguration(CompleteConfiguration.class)
                            .isManagementEnabled())
                    .isTrue();
        }
    }

    @Test
    void anUnlistedCacheOfTheStoreWorksAtItsFirstUseOnAnEventLoop() throws IOException {
        try (Cluster server = new Cluster(1).start(0).awaitServing();
                Application client = new Application(server.asClient("spring.cache.cache-names=values"))) {
            server.member(0).createCache("monos", new MutableConfiguration<>());

            Mono<String> call = Mono.defer(() -> client.methods().mono("key", () -> Mono.just("loaded")));

            assertThat(call.subscribeOn(Schedulers.parallel()).block()).isEqualTo("loaded");
        }
    }

    @Test
    void byDefaultAnApplicationDoesNotStartWithoutItsServers() throws IOException {
        try (Cluster server = new Cluster(1)) {
            assertThatThrownBy(() -> new Application(server.asClient("concord.operation-timeout=200ms")).close())
                    .hasStackTraceContaining("127.0.0.1");
        }
    }

    @Test
    void anElectionOnlyDelaysCalls() throws IOException {
        try (Cluster cluster = new Cluster(3).start(0, 1, 2).awaitServing();
                Application client = new Application(cluster.asClient("concord.operation-timeout=20s"))) {
            AtomicInteger rounds = new AtomicInteger();
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Integer> calls = inBackground(() -> {
                while (!isOver.get()) {
                    Style style = Style.values()[rounds.get() % Style.values().length];
                    String key = newKey();
                    client.read(style, key, "first");
                    assertThat(client.read(style, key, "second")).isEqualTo("first");
                    client.evict(style, key);
                    rounds.incrementAndGet();
                }
                return rounds.get();
            });

            cluster.stop(cluster.leader());
            int enough = rounds.get() + Style.values().length;
            eventually(() -> assertThat(calls.isDone() || rounds.get() > enough).isTrue());
            isOver.set(true);

            assertThat(result(calls)).isGreaterThan(enough);
            assertThat(client.fallbacks()).isZero();
        }
    }

    @Test
    void cachesOfASingleNodeWorkAfterADestroy() {
        try (Application application = new Application(List.of())) {
            checkDestroy(application, application.bean(ConcordCacheManager.class));
        }
    }

    @Test
    void cachesOfAMemberWorkAfterADestroyAndARestore(@TempDir Path directory) throws IOException {
        try (Cluster cluster = new Cluster(3).start(1, 2);
                Application member = new Application(cluster.asMember())) {
            checkDestroy(member, cluster.member(1));
            checkRestore(member, cluster.member(1), directory.resolve("backup"));
        }
    }

    @Test
    void cachesOfAClientWorkAfterADestroyARestoreAndAnEmptyRestart(@TempDir Path directory) throws IOException {
        try (Cluster server = new Cluster(1).start(0).awaitServing();
                Application client = new Application(server.asClient(Cluster.SHORT_TIMEOUT))) {
            checkDestroy(client, server.member(0));
            checkRestore(client, server.member(0), directory.resolve("backup"));

            ONE_PER_CACHE.forEach(style -> client.read(style, "restarted", "old"));
            server.stop(0);
            server.wipe();
            server.start(0).awaitServing();

            Arrays.stream(Style.values()).forEach(client::awaitHit);
            ONE_PER_CACHE.forEach(
                    style -> assertThat(client.read(style, "restarted", "new")).isEqualTo("new"));
        }
    }

    /** No call may fail: the first one after each destroy is a read, an eviction or a put. */
    private static void checkDestroy(Application application, ConcordCacheManager operator) {
        for (Style style : Style.values()) {
            String key = newKey();
            application.read(style, key, "old");
            operator.destroyCache(style.cacheName());
            assertThat(application.read(style, key, "new")).as("%s", style).isEqualTo("new");
            application.awaitHit(style);
            operator.destroyCache(style.cacheName());
            application.evict(style, key);
            operator.destroyCache(style.cacheName());
            application.put(style, key, "put");
            assertThat(application.read(style, key, "loaded")).as("%s", style).isEqualTo("put");
        }
    }

    private static void checkRestore(Application application, ConcordCacheManager operator, Path file) {
        ONE_PER_CACHE.forEach(style -> application.put(style, "restored", "from the backup"));
        Backup.take(operator.store(), file, progress -> {});
        ONE_PER_CACHE.forEach(style -> application.put(style, "restored", "later"));
        ONE_PER_CACHE.forEach(style -> operator.destroyCache(style.cacheName()));

        Backup.restore(operator.store(), file, progress -> {});

        assertThat(application.cache("values").get("restored", String.class)).isEqualTo("from the backup");
        for (Style style : ONE_PER_CACHE) {
            assertThat(application.read(style, "restored", "loaded"))
                    .as("%s", style)
                    .isEqualTo("loaded");
            application.awaitHit(style);
        }
    }
}
