package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests an old version that writes what only a new one caches. The fixture's writer and reader both run the new version, and see no connection of the old. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RollingDeploymentContract extends ShopFixture {
    private static final Map<String, Object> NO_QUERY_CACHE = Map.of("hibernate.cache.use_query_cache", "false");

    private final List<SessionFactory> opened = new ArrayList<>();
    private final AtomicInteger locksOfOld = new AtomicInteger();
    private Deployment deployment;
    private OutageStore storeOfOld;
    private String prefix;

    @Entity(name = "PlainProduct")
    @Table(name = "Product")
    static class PlainProduct {
        @Id
        long id;

        int price;
    }

    @Entity(name = "Visit")
    static class Visit {
        @Id
        long id;
    }

    abstract Deployment.Layout layout();

    @BeforeAll
    void startStore() throws Exception {
        deployment = new Deployment(layout());
    }

    @AfterAll
    void stopStore() throws Exception {
        deployment.close();
    }

    @BeforeEach
    void createDatabase() {
        url = newH2Url();
        prefix = UUID.randomUUID().toString();
        createTables();
        DatabaseServer.execute(
                url,
                "insert into Shelf values (1), (2)",
                "insert into Product values (1, 'tea', 10, 1), (2, 'rice', 20, 2)");
        storeOfOld = new OutageStore(deployment.store(0));
        storeOfOld.beforeExecute(command -> {
            if (command instanceof SoftLockCommand.SoftLock) {
                locksOfOld.incrementAndGet();
            }
        });
    }

    @AfterEach
    void closeFactories() {
        opened.forEach(SessionFactory::close);
        opened.clear();
    }

    private SessionFactory open(CacheStore store, Map<String, Object> more, Class<?>... entities) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.connection.url", url);
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.region_prefix", prefix);
        settings.put("hibernate.cache.concord.store", store);
        opened.add(new Databases().open(settings, entities));
        return opened.getLast();
    }

    private SessionFactory startOld(Class<?>... entities) {
        Map<String, Object> settings = new HashMap<>(NO_QUERY_CACHE);
        settings.put(JdbcObserver.PROPERTY, observer);
        return open(storeOfOld, settings, entities);
    }

    private void startNew(CacheStore store) {
        reader = open(store, Map.of(), ENTITIES);
        writer = reader;
    }

    private void startNewWithHits() {
        startNew(deployment.store(1));
        awaitHits();
    }

    private static void raise(SessionFactory old) {
        old.inTransaction(session -> session.find(PlainProduct.class, 1L).price++);
    }

    private int locksOf(Runnable work) {
        int before = locksOfOld.get();
        work.run();
        return locksOfOld.get() - before;
    }

    private long registry() {
        return deployment
                .store(1)
                .cache(CacheDefinition.nameOfRegion(prefix + "." + InstanceRegistry.REGION))
                .id();
    }

    @Test
    void anInstanceWithoutTheQueryCacheOutdatesResults() {
        SessionFactory old = startOld(ENTITIES);
        startNewWithHits();

        old.inTransaction(session -> session.find(Product.class, 1L).price++);

        assertThat(isHit(reader, session -> session.find(Product.class, 2L))).isTrue();
        assertNoNodeIsStale();
    }

    @Test
    void anInstanceThatCachesNothingInvalidatesEachKindOfWrite() {
        SessionFactory old = startOld(PlainProduct.class);
        startNewWithHits();

        raise(old);
        assertNoNodeIsStale();
        old.inTransaction(session ->
                session.createMutationQuery("update PlainProduct set price = 5").executeUpdate());
        assertNoNodeIsStale();
        old.inStatelessTransaction(session -> session.delete(session.get(PlainProduct.class, 2L)));
        assertNoNodeIsStale();
    }

    @Test
    void anInstanceInvalidatesTablesThatItDoesNotMap() throws Exception {
        SessionFactory old = startOld(Visit.class);
        startNewWithHits();

        jdbc(connection -> execute(connection, "update Product set shelf_id = 1"));
        assertNoNodeIsStale();
        old.inTransaction(session -> session.createNativeMutationQuery("update Product set price = 3")
                .executeUpdate());
        assertNoNodeIsStale();
        jdbc(connection -> execute(connection, "delete from Shelf where id = 1"));
        assertNoNodeIsStale();
    }

    @Test
    void aCommitSendsNothingUnlessAnInstanceDependsOnIt() {
        SessionFactory old = startOld(PlainProduct.class, Visit.class);
        assertThat(locksOf(() -> raise(old))).isZero();

        startNewWithHits();
        assertThat(locksOf(() -> old.inTransaction(session -> session.persist(new Visit()))))
                .isZero();
        assertThat(locksOf(() -> raise(old))).isOne();

        awaitHits();
        reader.close();
        eventually().until(() -> locksOf(() -> raise(old)) == 0);

        startNew(deployment.store(1)); // its earlier entries are stale by now
        assertNoNodeIsStale();
    }

    @Test
    void anOpenTransactionLocksWhatIsRegisteredBeforeItsCommit() throws Exception {
        startOld(Visit.class);
        jdbc(connection -> {
            connection.setAutoCommit(false);
            execute(connection, RAISE, 1L);
            startNewWithHits();
            connection.commit();
        });
        assertNoNodeIsStale();
    }

    /** Runs a task between the old version's decision to lock nothing and its commit. */
    private void duringACommit(Runnable task) throws Exception {
        try (Connection connection = intercepting("commit", commit -> {
            task.run();
            return commit.call();
        })) {
            connection.setAutoCommit(false);
            execute(connection, RAISE, 1L);
            connection.commit();
        }
    }

    @Test
    void aNewInstanceWaitsForTheCommitsThatDoNotKnowIt() throws Exception {
        startOld(Visit.class);
        duringACommit(() -> {
            startNew(deployment.store(1));
            view(reader);
            assertThat(isHit(reader, session -> session.find(Product.class, 1L)))
                    .isFalse();
        });
        assertNoNodeIsStale();
    }

    private void expireHeartbeats() {
        for (Bytes key : heartbeats()) {
            deployment.store(1).execute(new Command.Write(registry(), key, Condition.ANY, Mutation.REMOVE));
        }
    }

    private List<Bytes> heartbeats() {
        List<Bytes> keys = new ArrayList<>();
        deployment.store(1).keys(registry(), ReadLevel.LINEARIZABLE).forEachRemaining(keys::add);
        keys.removeIf(key -> !new String(key.unwrap(), StandardCharsets.UTF_8).startsWith("member "));
        return keys;
    }

    @Test
    void aNewInstanceWaitsForOneThatCannotReachTheStore() {
        SessionFactory old = startOld(PlainProduct.class);
        storeOfOld.startOutage();
        startNew(deployment.store(1));
        view(reader);

        raise(old);

        assertThat(price(reader)).isEqualTo(11);
        storeOfOld.endOutage();
        assertNoNodeIsStale();
    }

    /** Also the canary of the wait: without the old instance's heartbeat, the new one caches too early. */
    @Test
    void anInstanceThatWasGivenUpInvalidatesWhatItHasMissed() throws Exception {
        SessionFactory old = startOld(PlainProduct.class);
        duringACommit(() -> {
            storeOfOld.startOutage();
            expireHeartbeats();
            startNewWithHits();
        });
        assertThat(price(reader)).isEqualTo(10);

        storeOfOld.endOutage();

        eventually().until(() -> price(reader) == 12);
        raise(old);
        assertNoNodeIsStale();
    }

    @Test
    void aClearedRegistryIsRebuilt() {
        SessionFactory old = startOld(PlainProduct.class);
        startNewWithHits();

        deployment.store(1).execute(new Command.Clear(registry()));

        raise(old);
        assertNoNodeIsStale();
        eventually().until(() -> heartbeats().size() == 2);
        raise(old);
        assertNoNodeIsStale();
    }

    @Test
    void factoriesThatShareTheirConnectionsInvalidateByKey() throws Exception {
        startOld(Visit.class);
        reader = open(storeOfOld, Map.of(JdbcObserver.PROPERTY, observer), ENTITIES);
        writer = reader;
        awaitHits();

        jdbc(connection -> execute(connection, RAISE, 1L));

        assertThat(isHit(reader, session -> session.find(Product.class, 2L))).isTrue();
        assertNoNodeIsStale();
    }
}
