package io.concordcache.hibernate.conversion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Two nodes of an application, and a third without a cache on the same database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConversionFixture {
    private Deployment deployment;
    private String url;
    List<SessionFactory> nodes = List.of();
    SessionFactory first;
    SessionFactory second;
    SessionFactory uncached;

    abstract Deployment.Layout layout();

    @BeforeAll
    void startStore() throws Exception {
        deployment = new Deployment(layout()).withAwaitedUnlocks();
    }

    @AfterAll
    void stopStore() throws Exception {
        deployment.close();
    }

    void open(String urlOptions, Map<String, ?> settings) {
        url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1" + urlOptions;
        Map<String, Object> all = new HashMap<>(settings);
        all.put("hibernate.connection.url", url);
        all.put("hibernate.cache.region.factory_class", "concord");
        nodes = deployment.open(all, Cards.ALL);
        first = nodes.get(0);
        second = nodes.get(1);
        uncached = new Databases()
                .open(
                        Map.of(
                                "hibernate.connection.url", url,
                                "hibernate.hbm2ddl.auto", "none",
                                "hibernate.cache.use_second_level_cache", "false",
                                "hibernate.cache.use_query_cache", "false"),
                        Cards.ALL);
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(SessionFactory::close);
        uncached.close();
    }

    /** Writes as another program. */
    void foreign(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    String select(String query) {
        return DatabaseServer.select(url, query);
    }

    static String read(SessionFactory node, Function<Session, ?> read) {
        try (Session session = node.openSession()) {
            return String.valueOf(read.apply(session));
        }
    }

    /** Expects the answer of no cache from both nodes, whether they hit or not. */
    void assertRight(Function<Session, ?> read) {
        String expected = read(uncached, read);
        for (SessionFactory node : List.of(first, second, first)) {
            assertThat(read(node, read)).isEqualTo(expected);
        }
    }

    /** Repeats a read until both nodes answer it without SQL, and expects the answer of no cache each time. */
    void assertCached(Function<Session, ?> read) {
        String expected = read(uncached, read);
        for (SessionFactory node : nodes) {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofSeconds(5))
                    .until(() -> statements(node, read, expected) == 0);
        }
    }

    /** Expects the first read to be a right hit. */
    void assertHit(Function<Session, ?> read) {
        assertThat(statements(first, read, read(uncached, read))).isZero();
    }

    private static long statements(SessionFactory node, Function<Session, ?> read, String expected) {
        return Databases.selects(node, () -> assertThat(read(node, read)).isEqualTo(expected));
    }
}
