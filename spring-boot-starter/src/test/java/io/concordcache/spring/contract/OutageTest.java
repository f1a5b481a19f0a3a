package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.CacheUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Calls during one outage, which all tests share: two of three members are stopped, and every node knows it. */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OutageTest {
    private static final String CACHED_BEFORE = "cached-before";

    private final Cluster cluster = new Cluster(3).start(1, 2);
    private final Application member = new Application(cluster.asMember(Cluster.SHORT_TIMEOUT));
    /** Has used no cache when the outage begins. */
    private final Application newClient = new Application(cluster.asClient(Cluster.SHORT_TIMEOUT));

    private final Application client = new Application(cluster.asClient(Cluster.SHORT_TIMEOUT));
    private final Application failing =
            new Application(cluster.asClient(Cluster.SHORT_TIMEOUT, "concord.annotations.on-unavailable=fail"));
    private final Application handling =
            new Application(cluster.asClient(Cluster.SHORT_TIMEOUT), RecordingErrorHandler.class);
    private final List<Application> all = List.of(member, newClient, client, failing, handling);

    OutageTest() throws IOException {}

    @BeforeAll
    void loseTheQuorum() {
        for (Style style : Style.values()) {
            for (Application application : List.of(member, client, failing)) {
                application.read(style, CACHED_BEFORE, "old");
            }
        }
        cluster.stop(1, 2);
        all.stream()
                .map(application ->
                        CompletableFuture.runAsync(application::awaitOutage, task -> new Thread(task).start()))
                .toList()
                .forEach(Waits::result);
    }

    @AfterAll
    void stop() throws IOException {
        all.forEach(Application::close);
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void aReadRunsItsMethodOnceAndIsCounted(Style style) {
        for (Application application : List.of(member, client, newClient)) {
            double before = application.fallbacks();
            Source source = Source.of("computed");

            assertThat(application.read(style, CACHED_BEFORE, source)).isEqualTo("computed");

            assertThat(source.calls()).isOne();
            assertThat(application.fallbacks() - before).isEqualTo(1);
        }
    }

    @Test
    void readsDoNotWaitForTheTimeout() {
        for (Application application : List.of(member, client)) {
            long start = System.nanoTime();
            for (int i = 0; i < 20; i++) {
                application.read(Style.VALUE, newKey(), "computed");
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isLessThan(application.store().operationTimeout().multipliedBy(2));
        }
    }

    @Test
    void aCacheThatNeverExistedFallsBackToo() {
        for (Application application : List.of(member, client)) {
            CachedMethods methods = application.methods();
            assertThat(methods.named(newKey(), "key", () -> "computed")).isEqualTo("computed");
            assertThat(methods.namedSync(newKey(), "key", () -> "computed")).isEqualTo("computed");
            assertThat(result(methods.namedSyncMono(newKey(), "key", () -> Mono.just("computed"))
                            .toFuture()))
                    .isEqualTo("computed");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFailureOfTheMethodArrivesUnchanged(Style style) {
        for (Application application : List.of(client, handling)) {
            RuntimeException failure = new IllegalArgumentException("from the method");
            Source source = Source.failing(failure);
            assertThatThrownBy(() -> application.read(style, newKey(), source)).isSameAs(failure);
            assertThat(source.calls()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSettingMakesReadsFail(Style style) {
        Source source = Source.of("computed");
        assertThatThrownBy(() -> failing.read(style, CACHED_BEFORE, source))
                .isInstanceOf(CacheUnavailableException.class);
        assertThat(source.calls()).isZero();
        assertThat(failing.fallbacks()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void evictionsAndPutsFail(Style style) {
        for (Application application : List.of(member, client, failing)) {
            assertThatThrownBy(() -> application.evict(style, newKey()))
                    .as("evict")
                    .isInstanceOf(CacheUnavailableException.class);
            assertThatThrownBy(() -> application.put(style, newKey(), "put"))
                    .as("put")
                    .isInstanceOf(CacheUnavailableException.class);
        }
    }

    @Test
    void anEvictionOfAllEntriesFails() {
        assertThatThrownBy(() -> client.methods().evictAll("unused", () -> "done"))
                .isInstanceOf(CacheUnavailableException.class);
        assertThatThrownBy(client.methods()::jsr107RemoveAll).isInstanceOf(CacheUnavailableException.class);
    }

    @Test
    void aFailedEvictionBeforeTheMethodStopsItAlsoOnAnEventLoop() {
        CachedMethods methods = client.methods();
        Source source = Source.of("changed");
        List<Mono<String>> calls = List.of(
                Mono.defer(() -> methods.evictBeforeMono(newKey(), () -> Mono.fromFuture(source.get()))),
                Mono.fromFuture(() -> methods.evictBeforeFuture(newKey(), source)));
        for (Mono<String> call : calls) {
            assertThatThrownBy(call::block).isInstanceOf(CacheUnavailableException.class);
            assertThatThrownBy(call.subscribeOn(Schedulers.parallel())::block)
                    .isInstanceOf(CacheUnavailableException.class);
        }
        assertThat(source.calls()).isZero();
    }

    @Test
    void anEvictionInATransactionFails() {
        assertThatThrownBy(() -> client.methods().evictInTransaction(newKey(), () -> "done"))
                .isInstanceOf(CacheUnavailableException.class);
    }

    @Test
    void onlyACommitLogsThatAnEntryMayBeStale() {
        TransactionTemplate transactions = new TransactionTemplate(client.bean(PlatformTransactionManager.class));
        Runnable evict = () -> assertThatThrownBy(() -> client.evict(Style.VALUE, newKey()))
                .isInstanceOf(CacheUnavailableException.class);
        try (StarterWarnings log = new StarterWarnings("io.concordcache.transactions")) {
            transactions.executeWithoutResult(status -> {
                evict.run();
                status.setRollbackOnly();
            });
            assertThat(log.all()).noneMatch(line -> line.contains("stale entry"));

            assertThatThrownBy(() -> transactions.executeWithoutResult(status -> evict.run()))
                    .isInstanceOf(CacheUnavailableException.class);
            assertThat(log.all()).anyMatch(line -> line.contains("stale entry"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void anApplicationsHandlerSeesEachErrorOnce(Style style) {
        RecordingErrorHandler handler = handling.bean(RecordingErrorHandler.class);
        String read = newKey();
        String put = newKey();
        String evicted = newKey();
        Source source = Source.of("computed");

        assertThat(handling.read(style, read, source)).isEqualTo("computed");
        assertThat(handling.put(style, put, "put")).isEqualTo("put");
        assertThat(handling.evict(style, evicted)).isEqualTo("evicted");

        assertThat(source.calls()).isOne();
        // After a failed lookup Spring still tries to store the result.
        assertThat(handler.operations(read)).isIn(List.of("get"), List.of("get", "put"));
        assertThat(handler.operations(put)).containsExactly("put");
        assertThat(handler.operations(evicted)).containsExactly("evict");
    }
}
