package io.concordcache.hibernate.verify;

import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Two nodes of an application, and another program on their database. Each test opens its own, because a wrong hit suspends caching. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class WriteBackFixture {
    static final String PREFIX = "hibernate.cache.concord.";

    private Deployment deployment;
    private List<SessionFactory> nodes = List.of();
    String url;
    SessionFactory first;
    SessionFactory second;

    abstract Deployment.Layout layout();

    String createDatabase() throws Exception {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=10000";
    }

    @BeforeAll
    void startStore() throws Exception {
        deployment = new Deployment(layout());
    }

    @AfterAll
    void stopStore() throws Exception {
        deployment.close();
    }

    void open(Map<String, ?> settings, Class<?>... entities) throws Exception {
        url = createDatabase();
        Map<String, Object> all = new HashMap<>(settings);
        all.put("hibernate.connection.url", url);
        all.put("hibernate.cache.region.factory_class", "concord");
        all.put(PREFIX + "verify", "auto");
        nodes = deployment.open(all, entities);
        first = nodes.get(0);
        second = nodes.get(1);
    }

    /** Opens one node, whose classes come from a loader. */
    void openAlone(ClassLoader loader, Class<?>... entities) throws Exception {
        url = createDatabase();
        Map<String, Object> settings = Map.of(
                "hibernate.connection.url",
                url,
                "hibernate.cache.region.factory_class",
                "concord",
                PREFIX + "store",
                deployment.store(0));
        first = new Databases().open(loader, settings, entities);
        second = first;
        nodes = List.of(first);
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(SessionFactory::close);
        nodes = List.of();
    }

    static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    /** Repeats a read until both nodes answer it without SQL. */
    void cache(Consumer<Session> read) {
        nodes.forEach(node -> eventually().until(() -> statements(node, read) == 0));
    }

    static long statements(SessionFactory node, Consumer<Session> transaction) {
        return Databases.selects(node, () -> node.inTransaction(transaction::accept));
    }

    /** Writes as another program. */
    void foreign(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    String select(String query) {
        return DatabaseServer.select(url, query);
    }
}
