package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.OutboxLeases;
import io.concordcache.raft.store.StoreInstruments;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.core.ConditionFactory;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Instances with the outbox lease, on one database and one store. A lease may expire at any time on a busy machine, so tests await their hits. */
@Timeout(180)
@WithoutReadTimeout
abstract class LeaseFixture {
    static final String PREFIX = "hibernate.cache.concord.";

    @Entity(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NaturalIdCache
    static class Product {
        @Id
        long id;

        @NaturalId(mutable = true)
        String code;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> tags = new ArrayList<>();
    }

    @Entity(name = "Stock")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Stock {
        @Id
        long id;

        int amount;

        static Stock of(long id, int amount) {
            Stock stock = new Stock();
            stock.id = id;
            stock.amount = amount;
            return stock;
        }
    }

    /** One application. */
    record Instance(SessionFactory factory, HangingStore store, HikariDataSource pool) {
        int amount(long id) {
            return factory.fromSession(session -> session.find(Stock.class, id).amount);
        }

        void setAmount(long id, int amount) {
            factory.inTransaction(session -> session.find(Stock.class, id).amount = amount);
        }

        /** Waits for a hit. Each read until then must be right too. */
        void awaitHit(long id, int expected) {
            awaitNoSql(() -> assertThat(amount(id)).isEqualTo(expected));
        }

        void awaitNoSql(Runnable read) {
            eventually().until(() -> Databases.selects(factory, read) == 0);
        }
    }

    final LocalStore store = new LocalStore(System::currentTimeMillis);
    final OutboxLeases meters = StoreInstruments.of(store).outboxLeases();
    final Map<String, Object> settings =
            new HashMap<>(Map.of(PREFIX + "on-unavailable", "outbox", PREFIX + "outbox-lease", "true"));
    final HikariConfig poolConfig = new HikariConfig();
    final LogLines log = new LogLines("io.concordcache.hibernate");
    final Deque<AutoCloseable> resources = new ArrayDeque<>(List.of(store, log));
    String url;

    String createDatabase() throws IOException {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }

    @BeforeEach
    void configurePool() throws IOException {
        url = createDatabase();
        poolConfig.setJdbcUrl(url);
        poolConfig.setMinimumIdle(0);
        poolConfig.setMaximumPoolSize(4);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : resources) {
            each.close();
        }
    }

    static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1));
    }

    Instance start() {
        return startWith(Product.class, Stock.class);
    }

    Instance startWith(Class<?>... entities) {
        HikariDataSource pool = new HikariDataSource(poolConfig);
        resources.push(pool);
        HangingStore view = new HangingStore(store);
        settings.put(PREFIX + "store", view);
        settings.put("hibernate.connection.datasource", pool);
        SessionFactory factory = new Databases().open(settings, entities);
        resources.push(factory);
        resources.push(view::resume);
        settings.put("hibernate.hbm2ddl.auto", "validate");
        return new Instance(factory, view, pool);
    }

    /** Starts the first instance, and gives the rows 1 and 2 the amount 0. */
    Instance startWithStock() {
        Instance first = start();
        sql("insert into Stock (id, amount) values (1, 0), (2, 0)");
        return first;
    }

    void sql(String... statements) {
        DatabaseServer.execute(url, statements);
    }

    String token() {
        return DatabaseServer.select(url, "select token from concord_lease");
    }

    void awaitRenewal() {
        String before = token();
        eventually().until(() -> !token().equals(before));
    }

    int outboxRows() {
        return Integer.parseInt(DatabaseServer.select(url, "select count(*) from concord_outbox"));
    }

    /** Makes an instance that is cut off write to the outbox at once, because the application has taken the connection. */
    static void writeWithoutCommit(StatelessSession session, long id, int amount) {
        session.beginTransaction();
        session.doWork(connection -> {});
        session.update(Stock.of(id, amount));
    }
}
