package io.concordcache.faults.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.faults.operator.OutageCluster;
import io.concordcache.faults.outage.StockLoad.Event;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.settings.Durability;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;

/**
 * Two Spring Boot applications on PostgreSQL keep Spring's and Hibernate's caches on one server, with the properties of docs/deploy.md.
 * While the server is killed, hangs or restarts, no read fails or is stale, and only the writes that evict from a Spring cache fail.
 */
@Tag("system")
@Tag("long")
@Timeout(900)
class OneServerIT {
    private static final int ROUNDS = Integer.getInteger("outage.rounds", 1);
    private static final int HITS = 500;
    private static final int WRITES = 20;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableCaching
    @Import(Stocks.class)
    static class Beans {}

    @ParameterizedTest
    @EnumSource(names = {"FSYNC", "MEMORY"})
    void onlyEvictionsFailWithoutTheServer(Durability durability) throws Exception {
        String url = SharedServers.takePostgresql().createDatabase();
        try (OutageCluster server = define(durability.name().toLowerCase(Locale.ROOT), durability)) {
            startAndAwait(server);
            try (AnnotationConfigApplicationContext one = start(server.addresses(), url);
                    AnnotationConfigApplicationContext two = startSecond(server, url);
                    StockLoad load = new StockLoad(
                            List.of(one.getBean(Stocks.class), two.getBean(Stocks.class)),
                            one.getBean(JdbcTemplate.class))) {
                assertThat(one.getBean(ConcordCacheManager.class).store())
                        .isNotSameAs(two.getBean(ConcordCacheManager.class).store());
                injectFaults(server, load, List.of(one, two));
            }
        }
    }

    /** The other application caches the old value while the lock is lost. The commit must still invalidate it. */
    @Test
    void aCommitThatOutlastsAnEmptyRestartLeavesNoStaleEntry() throws Exception {
        String url = SharedServers.takePostgresql().createDatabase();
        try (OutageCluster server = define("lost-lock", Durability.MEMORY)) {
            startAndAwait(server);
            try (AnnotationConfigApplicationContext one = start(server.addresses(), url);
                    AnnotationConfigApplicationContext two = startSecond(server, url)) {
                Stocks writer = one.getBean(Stocks.class);
                Stocks reader = two.getBean(Stocks.class);
                writer.create(0);
                awaitSpringHit(reader, 0);
                PlatformTransactionManager transactions = one.getBean(PlatformTransactionManager.class);
                TransactionStatus transaction = transactions.getTransaction(null);
                writer.addAndEvict(0);
                transaction.flush();

                server.kill();
                startAndAwait(server);
                awaitSpringHit(reader, 0);
                transactions.commit(transaction);

                await().atMost(Duration.ofSeconds(10)).until(() -> reader.find(0) == 1);
                assertThat(reader.cached(0, () -> {})).isOne();
                awaitSpringHit(reader, 1);
            }
        }
    }

    private static void awaitSpringHit(Stocks instance, long expected) {
        await().atMost(Duration.ofMinutes(2)).until(() -> {
            AtomicBoolean isMiss = new AtomicBoolean();
            assertThat(instance.cached(0, () -> isMiss.set(true))).isEqualTo(expected);
            return !isMiss.get();
        });
    }

    private static OutageCluster define(String name, Durability durability) throws IOException, InterruptedException {
        Path home = Path.of(System.getProperty("faults.server", "../server/target/concord"));
        return OutageCluster.ofOneServer(home, Path.of("target", "faults", "one-server", name), durability);
    }

    private static void startAndAwait(OutageCluster server) throws IOException {
        server.start();
        await().atMost(Duration.ofMinutes(2)).until(server::isReady);
    }

    private static void injectFaults(OutageCluster server, StockLoad load, List<ApplicationContext> applications)
            throws Exception {
        awaitRecovery("the start", load, applications);
        for (int round = 0; round < ROUNDS; round++) {
            server.kill();
            awaitWorkInOutage(load);
            server.start();
            awaitRecovery("a kill", load, applications);

            server.pause();
            awaitWorkInOutage(load);
            server.resume();
            awaitRecovery("a hang", load, applications);

            server.kill();
            server.start();
            awaitRecovery("a kill and an immediate start", load, applications);

            server.stop();
            server.start();
            awaitRecovery("a graceful restart", load, applications);
        }
    }

    /** Applications in one JVM share their client, unless they spell the address differently. */
    private static AnnotationConfigApplicationContext startSecond(OutageCluster server, String url) {
        return start(server.addresses().replace("127.0.0.1", "localhost"), url);
    }

    private static AnnotationConfigApplicationContext start(String server, String url) {
        Map<String, Object> properties = Map.of(
                "concord.servers", server,
                "concord.start-without-servers", "true",
                "concord.hibernate.enabled", "true",
                "concord.hibernate.on-unavailable", "outbox",
                "concord.hibernate.outbox-lease", "all",
                "spring.datasource.hikari.maximum-pool-size", "11",
                "spring.datasource.url", url,
                "spring.jpa.hibernate.ddl-auto", "update",
                "spring.jpa.properties.hibernate.generate_statistics", "true",
                "spring.jpa.properties.hibernate.session.events.log", "false");
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(Beans.class);
        context.refresh();
        return context;
    }

    private static void awaitWorkInOutage(StockLoad load) {
        awaitMore(load, Event.EVICTION_ROLLED_BACK, WRITES);
        awaitMore(load, Event.HIBERNATE_COMMIT, WRITES);
        awaitMore(load, Event.SPRING_MISS, WRITES);
    }

    private static void awaitRecovery(String fault, StockLoad load, List<ApplicationContext> applications) {
        awaitMore(load, Event.EVICTING_COMMIT, WRITES);
        awaitMore(load, Event.SPRING_HIT, HITS);
        for (ApplicationContext application : applications) {
            SessionFactory factory =
                    application.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class);
            awaitMore(load, "hits of Hibernate", factory.getStatistics()::getSecondLevelCacheHitCount, HITS);
        }
        System.out.println("after " + fault + ": " + load);
    }

    private static void awaitMore(StockLoad load, Event event, int more) {
        awaitMore(load, event.name(), () -> load.count(event), more);
    }

    private static void awaitMore(StockLoad load, String what, LongSupplier count, int more) {
        long target = count.getAsLong() + more;
        await(what)
                .atMost(Duration.ofMinutes(2))
                .dontCatchUncaughtExceptions()
                .until(() -> count.getAsLong() >= target || !load.problems().isEmpty());
        assertThat(load.problems()).isEmpty();
    }
}
