package io.concordcache.faults.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.operator.OutageCluster;
import io.concordcache.faults.outage.RequestLoad.Measurement;
import io.concordcache.jcache.ConcordCacheManager;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;

/**
 * No cached read fails or is stale while all servers are unreachable. Prints its figures, and bounds
 * them loosely.
 */
@Tag("slow")
@Tag("long")
@Timeout(900)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends signals")
class SpringOutageIT {
    private static final Duration MEASURED = Duration.ofSeconds(Long.getLong("outage.seconds", 20));
    /** Before the outage as a warm-up, and after it in search of stale values. */
    private static final long HITS = 10_000;

    /** How the servers fail. */
    enum Failure {
        KILLED,
        SILENT
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @EnableCaching
    @Import(Catalog.class)
    static class Beans {}

    @ParameterizedTest
    @EnumSource
    void readsContinueWithoutTheServers(Failure failure) throws Exception {
        Path home = Path.of(System.getProperty("faults.server", "../server/target/concord"));
        Path output =
                Path.of("target", "faults", "spring-outage", failure.name().toLowerCase(Locale.ROOT));
        try (OutageCluster servers = new OutageCluster(home, output)) {
            servers.start();
            await().until(servers::isReady);
            try (AnnotationConfigApplicationContext application = start(servers);
                    RequestLoad load = new RequestLoad(application.getBean(Catalog.class))) {
                HealthIndicator health = application.getBean("concordHealthIndicator", HealthIndicator.class);
                Duration timeout =
                        application.getBean(ConcordCacheManager.class).store().operationTimeout();
                awaitHits(load, HITS);
                System.out.printf(
                        "servers %s, %d threads, a method of %d ms%n",
                        failure, RequestLoad.THREADS, RequestLoad.METHOD_MILLIS);

                fail(servers, failure);
                observeOutage(load, health, timeout);
                observeReturn(servers, failure, load);

                awaitHits(load, HITS);
                await().until(() -> health.health().getStatus().equals(Status.UP));
                assertThat(load.problems()).isEmpty();
                assertThat(load.failedEvictions()).as("failed evictions").isPositive();
            }
        }
    }

    private static AnnotationConfigApplicationContext start(OutageCluster servers) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("concord.servers", servers.addresses())));
        context.register(Beans.class);
        context.refresh();
        return context;
    }

    private static void fail(OutageCluster servers, Failure failure) throws InterruptedException {
        if (failure == Failure.KILLED) {
            servers.kill();
        } else {
            servers.pause();
        }
    }

    private static void observeOutage(RequestLoad load, HealthIndicator health, Duration timeout) {
        long start = System.nanoTime();
        Measurement first = load.measure();
        await().until(() -> since(start).compareTo(timeout) > 0);
        Measurement outage = load.measure();
        Timings healthChecks = new Timings();
        Set<Status> statuses = ConcurrentHashMap.newKeySet();
        await().atMost(MEASURED.multipliedBy(2).plusMinutes(1)).until(() -> {
            long asked = System.nanoTime();
            statuses.add(health.health().getStatus());
            healthChecks.add(System.nanoTime() - asked);
            return since(start).compareTo(timeout.plus(MEASURED)) > 0;
        });
        load.measure();

        print("cached call, first timeout", first.cached());
        print("cached call", outage.cached());
        print("uncached call", outage.uncached());
        print("added to the cached method", outage.addedCached());
        print("added to the uncached method", outage.addedUncached());
        print("health", healthChecks);
        assertThat(load.problems()).isEmpty();
        assertThat(statuses).doesNotContain(Status.UP);
        assertThat(outage.addedCached().percentile(50)).isLessThan(Duration.ofMillis(1));
        assertThat(healthChecks.percentile(50)).isLessThan(Duration.ofMillis(100));
    }

    /** The servers have returned when one is ready; before that they start, or elect a leader. */
    private static void observeReturn(OutageCluster servers, Failure failure, RequestLoad load) throws IOException {
        long hits = load.hits();
        long start = System.nanoTime();
        CompletableFuture<Duration> firstHit = CompletableFuture.supplyAsync(
                () -> {
                    await().until(() -> load.hits() > hits);
                    return since(start);
                },
                task -> new Thread(task, "first-hit").start());
        if (failure == Failure.KILLED) {
            servers.start();
        } else {
            servers.resume();
        }
        await().until(servers::isReady);
        Duration ready = since(start);

        print("start or SIGCONT to ready", ready.toMillis() + " ms");
        print("start or SIGCONT to first hit", firstHit.join().toMillis() + " ms");
    }

    private static void awaitHits(RequestLoad load, long count) {
        long target = load.hits() + count;
        await().until(() -> load.hits() >= target || !load.problems().isEmpty());
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static void print(String name, Object figure) {
        System.out.printf("  %-30s %s%n", name, figure);
    }
}
