package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.IOException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.core.ConditionFactory;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Instances of a bank that share a store, and start and stop as a test says. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BankFixture {
    static final String PREFIX = "hibernate.cache.concord.";

    /** The value of the setting {@code store} that stands for none. */
    static final String PRIVATE = "private";

    final Deque<AutoCloseable> resources = new ArrayDeque<>();
    String url;
    private Deployment deployment;
    private String regionPrefix;
    private int started;

    @Entity(name = "Account")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Account {
        @Id
        long id;

        int balance;
    }

    /** Is not cached, and the mapping does not relate it to accounts. */
    @Entity(name = "Branch")
    static class Branch {
        @Id
        long id;
    }

    abstract Deployment.Layout layout();

    String createDatabase() throws IOException {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    @BeforeAll
    void startStore() throws Exception {
        deployment = new Deployment(layout());
    }

    @AfterAll
    void stopStore() throws IOException {
        deployment.close();
    }

    @BeforeEach
    void createBank() throws IOException {
        regionPrefix = UUID.randomUUID().toString();
        url = createDatabase();
        createTables(url, 100);
    }

    @AfterEach
    void closeResources() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    static void createTables(String database, int balance) {
        DatabaseServer.execute(
                database,
                "create table Branch (id bigint primary key)",
                "create table Account (id bigint primary key, balance int, branch_id bigint)",
                "create table flyway_schema_history (installed_rank int)",
                "insert into Branch values (1)",
                "insert into Account values (1, " + balance + ", 1)");
    }

    /** Runs statements on a connection that Concord does not observe. */
    void elsewhere(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    CacheStore store() {
        return deployment.store(started);
    }

    String rosterName() {
        return CacheDefinition.nameOfRegion(regionPrefix + ".concord-instances");
    }

    SessionFactory start() {
        return start(Map.of());
    }

    SessionFactory start(Map<String, ?> own) {
        return closeLater(new Databases().open(settings(own), Account.class, Branch.class));
    }

    /** Starts an instance that shares nothing in memory with those of {@link #start}, except a store that the settings name. */
    SessionFactory startElsewhere(Map<String, ?> own) {
        return closeLater(new Databases().open(SecondCopyLoader.INSTANCE, settings(own), Account.class, Branch.class));
    }

    private Map<String, Object> settings(Map<String, ?> own) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "hibernate.connection.url",
                url,
                "hibernate.hbm2ddl.auto",
                "none",
                "hibernate.cache.region.factory_class",
                "concord",
                "hibernate.cache.region_prefix",
                regionPrefix,
                PREFIX + "store",
                deployment.store(started++)));
        settings.putAll(own);
        settings.remove(PREFIX + "store", PRIVATE);
        return settings;
    }

    HikariDataSource pool(int size) {
        HikariDataSource pool = closeLater(new HikariDataSource());
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setConnectionTimeout(2_000);
        return pool;
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(20))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10));
    }

    /** Returns the balance by key and by a cached query, each 0 if there is no account. */
    static List<Integer> balances(Session session) {
        Account account = session.find(Account.class, 1L);
        Number sum = session.createSelectionQuery("select coalesce(sum(balance), 0) from Account", Number.class)
                .setCacheable(true)
                .getSingleResult();
        return List.of(account == null ? 0 : account.balance, sum.intValue());
    }

    static List<Integer> balances(SessionFactory instance) {
        return instance.fromSession(BankFixture::balances);
    }

    static boolean hits(SessionFactory instance) {
        return Databases.selects(instance, () -> balances(instance)) == 0;
    }

    static void awaitHits(SessionFactory instance, int balance) {
        eventually().until(() -> hits(instance));
        assertThat(balances(instance)).containsOnly(balance);
    }

    static void execute(SessionFactory instance, String sql) {
        instance.inTransaction(session -> execute(session, sql));
    }

    static void execute(Session session, String sql) {
        session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        });
    }
}
