package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.local.LocalStore;
import jakarta.transaction.Synchronization;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.hibernate.CacheMode;
import org.hibernate.SessionFactory;
import org.hibernate.cache.CacheException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an application that is temporarily partitioned from the store, alongside one that stays connected. */
@Tag("slow")
class UnavailableTest {
    private final Databases database = new Databases();
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final OutageStore cut = new OutageStore(store);
    private SessionFactory behind;
    private SessionFactory other;

    private void open(Map<String, ?> more) {
        behind = database.open(settings(cut, more));
        other = database.open(settings(store, more));
        other.inTransaction(session -> session.persist(new Item(1, "old")));
    }

    private static Map<String, Object> settings(Object store, Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>(more);
        all.put("hibernate.cache.region.factory_class", "concord");
        all.put("hibernate.cache.concord.store", store);
        return all;
    }

    @AfterEach
    void close() {
        cut.endOutage();
        behind.close();
        other.close();
    }

    private static String name(SessionFactory factory) {
        return factory.fromSession(session -> session.find(Item.class, 1L).name);
    }

    private void rename() {
        behind.inTransaction(session -> session.find(Item.class, 1L).name = "new");
    }

    @Test
    void readsUseTheDatabaseUntilTheStoreIsBack() {
        open(Map.of());
        assertThat(name(behind)).isEqualTo("old");
        cut.startOutage();
        long asked = cut.calls();
        assertThat(name(behind)).isEqualTo("old");
        assertThat(name(behind)).isEqualTo("old");
        assertThat(cut.calls() - asked)
                .as("calls to the store during the outage")
                .isZero();
        other.inTransaction(session -> session.find(Item.class, 1L).name = "new");
        assertThat(name(behind)).isEqualTo("new");
        cut.endOutage();
        await().atMost(20, TimeUnit.SECONDS).until(() -> isHit(behind));
        assertThat(name(behind)).isEqualTo("new");
    }

    @Test
    void aRefreshDuringAnOutageTakesEffectWhenTheStoreIsBack() {
        open(Map.of());
        assertThat(name(other)).isEqualTo("old");
        assertThat(count(other, "new")).isZero();
        DatabaseServer.execute(database.url(), "update Item set name = 'new'");
        cut.startOutage();
        behind.inSession(session -> session.createSelectionQuery("from Item where name = :name", Item.class)
                .setParameter("name", "new")
                .setCacheable(true)
                .setCacheMode(CacheMode.REFRESH)
                .list());

        cut.endOutage();

        await().atMost(20, TimeUnit.SECONDS).until(() -> isHit(behind));
        assertThat(List.of(name(other), count(other, "new"))).isEqualTo(List.of("new", 1));
    }

    @Test
    void aWriteWithoutALockIsRolledBack() {
        open(Map.of());
        assertThat(name(behind)).isEqualTo("old");
        cut.startOutage();
        assertThatThrownBy(this::rename)
                .hasStackTraceContaining(CacheException.class.getName())
                .hasStackTraceContaining("must be rolled back")
                .hasStackTraceContaining("hibernate.cache.concord.on-unavailable");
        assertThat(name(behind)).isEqualTo("old");
        assertThat(name(other)).isEqualTo("old");
        cut.endOutage();
        await().atMost(20, TimeUnit.SECONDS).ignoreExceptions().until(() -> {
            rename();
            return true;
        });
        assertThat(name(other)).isEqualTo("new");
    }

    /** Shows the documented stale reads, and that they stop. */
    @Test
    void degradeCommitsAndClearsTheRegionWhenTheStoreIsBack() {
        open(Map.of("hibernate.cache.concord.on-unavailable", "degrade", "hibernate.cache.concord.time-to-live", "1h"));
        assertThat(name(other)).isEqualTo("old");
        cut.startOutage();
        rename();
        assertThat(name(behind)).isEqualTo("new");
        assertThat(name(other)).as("stale until the store is back").isEqualTo("old");
        cut.endOutage();
        await().atMost(20, TimeUnit.SECONDS).until(() -> name(other).equals("new"));
    }

    /** If the store returns just before the commit, the region is still cleared after the commit. */
    @Test
    void degradeClearsTheRegionAfterTheCommit() {
        open(Map.of("hibernate.cache.concord.on-unavailable", "degrade", "hibernate.cache.concord.time-to-live", "1h"));
        assertThat(name(behind)).isEqualTo("old");
        cut.startOutage();
        behind.inTransaction(session -> {
            session.find(Item.class, 1L).name = "new";
            session.getTransaction().registerSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {
                    cut.endOutage();
                    await().during(200, TimeUnit.MILLISECONDS).until(() -> !isHit(behind));
                    assertThat(name(other)).isEqualTo("old");
                }

                @Override
                public void afterCompletion(int status) {}
            });
        });
        await().atMost(20, TimeUnit.SECONDS).until(() -> name(other).equals("new"));
    }

    private static final Map<String, String> OUTBOX =
            Map.of("hibernate.cache.concord.on-unavailable", "outbox", "hibernate.cache.concord.outbox-poll", "50ms");

    /** Stateless sessions bypass the cache before Hibernate 7. */
    private static int count(SessionFactory factory, String name) {
        return factory.fromSession(session -> session.createSelectionQuery("from Item where name = :name", Item.class)
                .setParameter("name", name)
                .setCacheable(true)
                .list()
                .size());
    }

    private static long rows(SessionFactory factory) {
        return factory.fromSession(
                session -> session.createSelectionQuery("select count(*) from ConcordOutbox", Long.class)
                        .getSingleResult());
    }

    /** The change is invalidated while the writer is still partitioned, or even if it never returns. */
    @Test
    void aConnectedNodeReplaysTheOutbox() {
        open(OUTBOX);
        assertThat(name(other)).isEqualTo("old");
        assertThat(count(other, "new")).isZero();
        cut.startOutage();
        rename();
        assertThat(name(behind)).isEqualTo("new");
        behind.close();
        await().atMost(20, TimeUnit.SECONDS).until(() -> name(other).equals("new") && count(other, "new") == 1);
        await().atMost(20, TimeUnit.SECONDS).until(() -> rows(other) == 0);
        assertThat(isHit(other)).isTrue();
    }

    @Test
    void aBulkStatementIsInvalidatedThroughTheOutbox() {
        open(OUTBOX);
        assertThat(name(other)).isEqualTo("old");
        cut.startOutage();
        behind.inTransaction(session ->
                session.createMutationQuery("update Item set name = 'new'").executeUpdate());
        await().atMost(20, TimeUnit.SECONDS).until(() -> name(other).equals("new"));
    }

    @Test
    void aStatelessSessionWritesToTheOutboxToo() {
        open(OUTBOX);
        assertThat(name(other)).isEqualTo("old");
        cut.startOutage();
        behind.inStatelessTransaction(session -> {
            Item item = Stateless.get(session, Item.class, 1L);
            item.name = "new";
            session.update(item);
        });
        await().atMost(20, TimeUnit.SECONDS).until(() -> name(other).equals("new"));
    }

    @Test
    void aRollbackLeavesNoOutboxRows() {
        open(OUTBOX);
        assertThat(name(other)).isEqualTo("old");
        cut.startOutage();
        assertThatThrownBy(() -> behind.inTransaction(session -> {
                    session.find(Item.class, 1L).name = "new";
                    session.getTransaction().registerSynchronization(new Synchronization() {
                        @Override
                        public void beforeCompletion() {
                            throw new IllegalStateException("no");
                        }

                        @Override
                        public void afterCompletion(int status) {}
                    });
                }))
                .hasStackTraceContaining("no");
        assertThat(rows(behind)).isZero();
        assertThat(name(behind)).isEqualTo("old");
    }

    /** The writer replays the outbox before it reads the cache again, regardless of the poll interval. */
    @Test
    void anOutboxWriterReadsItsOwnWriteWhenTheStoreIsBack() {
        open(Map.of("hibernate.cache.concord.on-unavailable", "outbox", "hibernate.cache.concord.outbox-poll", "1m"));
        assertThat(name(behind)).isEqualTo("old");
        cut.startOutage();
        rename();
        cut.endOutage();
        await().atMost(20, TimeUnit.SECONDS).until(() -> isHit(behind));
        assertThat(name(behind)).isEqualTo("new");
        assertThat(name(other)).isEqualTo("new");
    }

    /** Hibernate evicts a deleted entity's natural id during the flush. */
    @ParameterizedTest
    @ValueSource(strings = {"outbox", "degrade"})
    void anEntityWithACachedNaturalIdIsDeletedWithoutTheStore(String policy) {
        open(Map.of(
                "hibernate.cache.concord.on-unavailable", policy,
                "hibernate.cache.concord.outbox-poll", "50ms",
                "hibernate.cache.concord.time-to-live", "1h"));
        other.inTransaction(session -> session.persist(new Order(1, "A-1")));
        assertThat(exists(other)).isTrue();
        cut.startOutage();
        behind.inTransaction(session -> session.remove(session.find(Order.class, 1L)));
        cut.endOutage();
        await().atMost(20, TimeUnit.SECONDS).until(() -> !exists(other));
    }

    @SuppressWarnings("deprecation") // the replacement from Hibernate 7.3 is not in 6.6
    private static boolean exists(SessionFactory factory) {
        return factory.fromSession(
                session -> session.bySimpleNaturalId(Order.class).load("A-1") != null);
    }

    @Test
    void withoutATransactionNothingIsWrittenToTheOutbox() {
        open(OUTBOX);
        cut.startOutage();
        behind.inStatelessSession(session -> {
            Item item = Stateless.get(session, Item.class, 1L);
            item.name = "new";
            assertThatThrownBy(() -> session.update(item)).hasStackTraceContaining("in a transaction");
        });
        assertThat(name(other)).isEqualTo("old");
    }

    @Test
    void theOutboxNeedsItsTable() {
        open(Map.of());
        Map<String, Object> without = settings(store, OUTBOX);
        without.put("hibernate.hbm2ddl.auto", "none");
        assertThatThrownBy(() -> database.open(without))
                .hasStackTraceContaining("on-unavailable=outbox needs its table")
                .hasStackTraceContaining("CONCORD_OUTBOX");
    }

    /** PostgreSQL refuses every further statement on a connection until its failed transaction is rolled back. */
    @Test
    void aFailedOutboxStatementIsRolledBack() {
        open(Map.of());
        List<String> calls = new CopyOnWriteArrayList<>();
        Map<String, Object> without = settings(store, OUTBOX);
        without.put("hibernate.hbm2ddl.auto", "none");
        without.put("hibernate.connection.datasource", recordingDataSource(calls));
        assertThatThrownBy(() -> database.open(without)).hasStackTraceContaining("needs its table");
        assertThat(calls.subList(calls.lastIndexOf("prepareStatement"), calls.size()))
                .containsSubsequence("rollback", "close");
    }

    /** Returns a data source without auto-commit that records the methods called on its connections. */
    private DataSource recordingDataSource(List<String> calls) {
        return proxy(DataSource.class, (source, getConnection, none) -> {
            Connection connection = DriverManager.getConnection(database.url());
            connection.setAutoCommit(false);
            return proxy(Connection.class, (recorder, method, arguments) -> {
                calls.add(method.getName());
                try {
                    return method.invoke(connection, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        InvocationHandler named = (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                ? method.invoke(handler, arguments)
                : handler.invoke(proxy, method, arguments);
        return type.cast(Proxy.newProxyInstance(UnavailableTest.class.getClassLoader(), new Class<?>[] {type}, named));
    }

    /** Uses the DDL from the manual. */
    @Test
    void theOutboxTableMayBeCreatedManually() throws IOException {
        String documents = Files.readString(
                Path.of("").toAbsolutePath().getParent().resolve("docs").resolve("outbox.md"));
        int begin = documents.indexOf("create table concord_outbox");
        String table = documents.substring(begin, documents.indexOf("```", begin));
        open(Map.of());
        other.inTransaction(session -> session.createNativeMutationQuery(table).executeUpdate());
        Map<String, Object> validated = settings(cut, OUTBOX);
        validated.put("hibernate.hbm2ddl.auto", "validate");
        try (SessionFactory byHand = database.open(validated)) {
            cut.startOutage();
            byHand.inTransaction(session -> session.find(Item.class, 1L).name = "new");
            assertThat(rows(byHand)).isPositive();
        }
    }

    private static boolean isHit(SessionFactory factory) {
        long before = factory.getStatistics().getSecondLevelCacheHitCount();
        name(factory);
        return factory.getStatistics().getSecondLevelCacheHitCount() > before;
    }

    @Test
    void degradeRequiresATtlOnEveryRegion() {
        open(Map.of());
        assertThatThrownBy(() ->
                        database.open(settings(store, Map.of("hibernate.cache.concord.on-unavailable", "degrade"))))
                .hasStackTraceContaining("has no time to live")
                .hasStackTraceContaining("hibernate.cache.concord.time-to-live");
    }

    @Test
    void aDestroyedRegionIsRecreated() {
        open(Map.of());
        long region = store.cache("hibernate:" + Item.class.getName()).id();
        store.execute(new ControlCommand.DestroyCache(region));
        rename();
        assertThat(name(other)).isEqualTo("new");
        assertThat(store.cache("hibernate:" + Item.class.getName()).id()).isNotEqualTo(region);
    }
}
