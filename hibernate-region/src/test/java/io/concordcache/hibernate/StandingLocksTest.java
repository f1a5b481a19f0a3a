package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.fixture.ListedProvider;
import org.hibernate.query.NativeQuery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which commands the commits of an unqueried table send, and what its queries then see. */
@WithoutReadTimeout
@Tag("slow")
class StandingLocksTest {
    private static final String SETTING = "hibernate.cache.concord.standing-locks";

    /** A standing lock, at the default {@code lock-timeout}. */
    private static final long STANDING_TTL = 63_000;

    enum Writer {
        MEMBER,
        CLIENT
    }

    @Entity(name = "Audit")
    static class Audit {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        String note;
    }

    private final Databases database = new Databases();
    private final String prefix = UUID.randomUUID().toString();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Thread testThread = Thread.currentThread();

    /** What the test's thread has sent through a recorded store, and what any thread has. */
    private final List<Command> sent = new CopyOnWriteArrayList<>();

    private final List<Command> allSent = new CopyOnWriteArrayList<>();

    /** Runs in place of the next database commit, and receives it. */
    private final AtomicReference<Commit> nextCommit = new AtomicReference<>();

    private LocalCluster cluster;
    private volatile boolean hasLease = true;
    private volatile boolean isReachable = true;

    private interface Commit {
        void run(Connection connection) throws Exception;
    }

    @SuppressWarnings("serial") // never serialized
    private final class Connections extends ListedProvider {
        @Override
        protected Connection connect() throws SQLException {
            Connection real = DriverManager.getConnection(database.url());
            return proxy(Connection.class, (self, method, arguments) -> {
                Commit commit = method.getName().equals("commit") && testThread.equals(Thread.currentThread())
                        ? nextCommit.getAndSet(null)
                        : null;
                if (commit == null) {
                    return call(real, method, arguments);
                }
                commit.run(real);
                return null;
            });
        }

        @Override
        public void closeConnection(Connection connection) throws SQLException {
            connection.close();
        }

        @Override
        public boolean supportsAggressiveRelease() {
            return false;
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(StandingLocksTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private CacheStore recorded(CacheStore store) {
        return proxy(CacheStore.class, (self, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof Command command) {
                allSent.add(command);
                if (testThread.equals(Thread.currentThread())) {
                    sent.add(command);
                }
                if (!isReachable && method.getName().equals("submit")) {
                    return CompletableFuture.failedFuture(new StoreUnavailableException("not sent"));
                } else if (!isReachable) {
                    throw new StoreUnavailableException("not sent");
                }
            }
            Object result = call(store, method, arguments);
            return result instanceof EntryReader reader
                    ? proxy(
                            EntryReader.class,
                            (same, read, keys) ->
                                    read.getName().equals("isAt") && !hasLease ? false : call(reader, read, keys))
                    : result;
        });
    }

    private <T extends AutoCloseable> T closedAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private void startCluster(int members) throws IOException {
        cluster = closedAtEnd(LocalCluster.start(members));
    }

    private CacheStore client() {
        return closedAtEnd(ClientStore.connect(ClientSettings.of("concord", cluster.members())));
    }

    private CacheStore storeOf(Writer writer) throws IOException {
        startCluster(writer == Writer.MEMBER ? 3 : 1);
        return writer == Writer.MEMBER ? cluster.follower() : client();
    }

    private SessionFactory open(CacheStore store, Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("hibernate.cache.concord.store", store);
        settings.put("hibernate.cache.region_prefix", prefix);
        settings.put("hibernate.connection.provider_class", new Connections());
        settings.put(SETTING, "true"); // the default, which the fixture overrides
        settings.putAll(more);
        return closedAtEnd(database.open(settings, Audit.class, Item.class));
    }

    private SessionFactory writer(CacheStore store) {
        return open(recorded(store), Map.of());
    }

    /** Opens another node that only answers announcements, as release 0.7.0 does by default. */
    private SessionFactory reader() {
        return open(client(), Map.of(SETTING, "false"));
    }

    private static void insert(SessionFactory factory) {
        factory.inTransaction(session -> session.persist(new Audit()));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    private void awaitSilent(ThrowingRunnable commit) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    sent.clear();
                    commit.run();
                    assertThat(sent).isEmpty();
                });
    }

    private void awaitStandingLock(SessionFactory factory) {
        awaitSilent(() -> insert(factory));
    }

    /** Lets the action replace the database commit of an insert that has sent no lock. */
    private void duringStandingCommit(SessionFactory factory, Commit action) {
        eventually(() -> {
            boolean[] hasRun = {false};
            sent.clear();
            nextCommit.set(connection -> {
                hasRun[0] = sent.isEmpty();
                (hasRun[0] ? action : (Commit) Connection::commit).run(connection);
            });
            insert(factory);
            return hasRun[0];
        });
    }

    private static long count(SessionFactory factory, boolean isCacheable) {
        try (Session session = factory.openSession()) {
            return session.createSelectionQuery("select count(*) from Audit", Long.class)
                    .setCacheable(isCacheable)
                    .getSingleResult();
        }
    }

    /** Asserts that the query is not stale, and returns whether it was a hit. */
    private static boolean isHit(SessionFactory factory) {
        long before = factory.getStatistics().getQueryCacheHitCount();
        assertThat(count(factory, true)).isEqualTo(count(factory, false));
        return factory.getStatistics().getQueryCacheHitCount() > before;
    }

    /** The writes go on, so only the queries can end the lock. */
    private static void awaitHitBetweenWrites(SessionFactory writer, SessionFactory reader) {
        eventually(() -> {
            insert(writer);
            for (int i = 0; i < 20; i++) {
                if (isHit(reader)) {
                    return true;
                }
            }
            return false;
        });
    }

    private long standingLocks() {
        return allSent.stream()
                .filter(command -> command instanceof SoftLockCommand.SoftLock lock && lock.ttlMillis() == STANDING_TTL)
                .count();
    }

    private static TimestampsRegionImpl timestamps(SessionFactory factory) {
        return (TimestampsRegionImpl) factory.unwrap(SessionFactoryImplementor.class)
                .getCache()
                .getTimestampsCache()
                .getRegion();
    }

    /** Writes for as long as another writer, which takes a standing lock in a store of its own, needs to renew that. */
    private void writeForLong(Runnable write) {
        SessionFactory clock = open(
                recorded(client()),
                Map.of("hibernate.cache.region_prefix", "clock", "hibernate.cache.concord.lock-timeout", "7s"));
        eventually(() -> {
            write.run();
            insert(clock);
            return allSent.stream()
                            .filter(command ->
                                    command instanceof SoftLockCommand.SoftLock lock && lock.ttlMillis() == 10_000)
                            .count()
                    >= 3;
        });
    }

    @ParameterizedTest
    @EnumSource
    void sustainedCommitsSendNothingUntilAnotherNodeQueries(Writer kind) throws IOException {
        SessionFactory writer = writer(storeOf(kind));
        SessionFactory reader = reader();
        insert(writer);
        assertThat(sent).as("the first commit").hasAtLeastOneElementOfType(SoftLockCommand.SoftLock.class);
        awaitStandingLock(writer);
        awaitSilent(() -> writer.inStatelessTransaction(session -> Stateless.insert(session, new Audit())));
        awaitSilent(() -> writer.inTransaction(session ->
                session.createMutationQuery("update Audit set note = 'bulk'").executeUpdate()));
        awaitSilent(() -> writer.inTransaction(
                session -> ((NativeQuery<?>) session.createNativeMutationQuery("delete from Audit where id = 1"))
                        .addSynchronizedEntityClass(Audit.class)
                        .executeUpdate()));

        awaitHitBetweenWrites(writer, reader);
        sent.clear();
        insert(writer);
        assertThat(sent).hasAtLeastOneElementOfType(SoftLockCommand.SoftLock.class);
        assertThat(isHit(reader)).isFalse();
    }

    @Test
    @Tag("long")
    void aClientOfShardsReliesOnAStandingLockToo() throws IOException {
        ShardedCluster shards = closedAtEnd(ShardedCluster.start("second"));
        SessionFactory writer = writer(shards.connect());
        SessionFactory reader = open(shards.connect(), Map.of());
        awaitStandingLock(writer);
        awaitHitBetweenWrites(writer, reader);
    }

    /** Releases that disagreed about a marker would not end each other's standing locks. */
    @Test
    void theMarkersHaveTheBytesOfRelease070() throws IOException {
        List<String> golden;
        try (InputStream in = getClass().getResourceAsStream("/golden/space-markers-0.7.0.txt")) {
            golden = new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
        CacheStore store = storeOf(Writer.CLIENT);
        SessionFactory writer = writer(store);
        long region = timestamps(writer).cacheId();

        awaitStandingLock(writer);
        assertThat(isStored(store, region, golden.get(0))).as("announced").isTrue();

        SessionFactory reader = reader();
        eventually(() -> isHit(reader) && isStored(store, region, golden.get(1)));
    }

    private static boolean isStored(CacheStore store, long region, String keyAndValue) {
        List<Bytes> parts = Stream.of(keyAndValue.split(" "))
                .map(hex -> Bytes.wrap(HexFormat.of().parseHex(hex)))
                .toList();
        Entry entry = store.get(region, parts.get(0), ReadLevel.LINEARIZABLE);
        return entry != null && entry.value().equals(parts.get(1));
    }

    /** Returns whether the query was a hit. */
    private static boolean hasNote(SessionFactory factory, String note) {
        long before = factory.getStatistics().getQueryCacheHitCount();
        factory.inSession(
                session -> assertThat(session.createSelectionQuery("select note from Audit where id = 1", String.class)
                                .setCacheable(true)
                                .getSingleResult())
                        .isEqualTo(note));
        return factory.getStatistics().getQueryCacheHitCount() > before;
    }

    @Test
    void aStandingLockReplacesGuardsUntilTheirReaderAsks() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        SessionFactory reader = open(client(), Map.of());
        insert(writer);
        assertThat(sent)
                .as("the first commit locks guards")
                .anyMatch(command -> command instanceof SoftLockCommand.SoftLock lock
                        && lock.slots().stream()
                                .anyMatch(key -> key.cacheId()
                                        == timestamps(writer).guards().cacheId()));
        Runnable update = () -> writer.inTransaction(session ->
                session.find(Audit.class, 1L).note = UUID.randomUUID().toString());
        awaitSilent(update::run);
        awaitStandingLock(writer);

        writer.inTransaction(session -> session.find(Audit.class, 1L).note = "first");
        eventually(() -> {
            hasNote(reader, "first");
            insert(writer);
            return hasNote(reader, "first");
        });
        writer.inTransaction(session -> session.find(Audit.class, 1L).note = "second");
        hasNote(reader, "second");
    }

    @Test
    @Tag("long")
    void hitsAloneKeepTheLockOffATable() throws IOException {
        CacheStore store = storeOf(Writer.CLIENT);
        SessionFactory writer = writer(store);
        SessionFactory loader = reader();
        SessionFactory reader = open(client(), Map.of());
        insert(writer);
        eventually(() -> hasNote(loader, null));
        assertThat(hasNote(reader, null)).isTrue();
        writeForLong(() -> insert(writer));
        assertThat(standingLocks()).isZero();
    }

    @Test
    @Tag("long")
    void anAutomaticallyCachedTableWithGeneratedIdsIsInsertedSilently() throws IOException {
        awaitStandingLock(open(recorded(storeOf(Writer.CLIENT)), Map.of("hibernate.cache.concord.automatic", "true")));
    }

    @Test
    void aCommitThatChangesMoreTakesItsOwnLock() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        SessionFactory reader = reader();
        writer.inTransaction(session -> session.persist(new Item(1, "old")));
        awaitStandingLock(writer);
        assertThat(name(reader)).isEqualTo("old");
        writer.inTransaction(session -> {
            session.persist(new Audit());
            session.find(Item.class, 1L).name = "new";
        });
        assertThat(name(reader)).isEqualTo("new");

        // After doWork, a stateless session locks before each statement.
        awaitStandingLock(writer);
        writer.inStatelessTransaction(session -> {
            session.doWork(connection -> {});
            Stateless.insert(session, new Audit());
            session.update(new Item(1, "newest"));
        });
        assertThat(name(reader)).isEqualTo("newest");
        awaitHitBetweenWrites(writer, reader);
    }

    private static String name(SessionFactory factory) {
        return factory.fromSession(session -> session.find(Item.class, 1L).name);
    }

    @Test
    void aCommitDuringWhichTheStoreRestartsEmptyInvalidatesAfterwards() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        SessionFactory reader = reader();
        duringStandingCommit(writer, connection -> {
            cluster.stop(cluster.members().get(0).id());
            cluster.wipe();
            cluster.startMember(cluster.members().get(0));
            eventually(() -> isHit(reader));
            connection.commit();
        });
        assertThat(isHit(reader)).isFalse();
        awaitHitBetweenWrites(writer, reader);
    }

    @Test
    @Tag("long")
    void withoutAReadLeaseACommitInvalidatesAndTheNextLocks() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        duringStandingCommit(writer, connection -> {
            hasLease = false;
            connection.commit();
        });
        assertThat(sent).hasAtLeastOneElementOfType(SoftLockCommand.SoftLock.class);
        sent.clear();
        nextCommit.set(connection -> {
            assertThat(sent).hasAtLeastOneElementOfType(SoftLockCommand.SoftLock.class);
            connection.commit();
        });
        insert(writer);
        hasLease = true;
        awaitStandingLock(writer);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void anOutageEndsTheRelianceWithTheReadLease(Writer kind) throws IOException {
        CacheStore store = storeOf(kind);
        SessionFactory writer = writer(store);
        awaitStandingLock(writer);
        cluster.members().stream()
                .filter(member -> !store.equals(cluster.store(member.id())))
                .forEach(member -> cluster.stop(member.id()));
        assertThatThrownBy(() -> eventually(() -> {
                    insert(writer);
                    return false;
                }))
                .hasStackTraceContaining("did not acknowledge this transaction's changes");
    }

    @Test
    @Tag("long")
    void theLockOutlastsAFailover() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.MEMBER));
        SessionFactory reader = reader();
        duringStandingCommit(writer, connection -> {
            cluster.stop(cluster.leader());
            connection.commit();
        });
        awaitStandingLock(writer);
        awaitHitBetweenWrites(writer, reader);
    }

    @Test
    @Tag("long")
    void queriesClearsAndEvictionsDoNotEndTheLockDuringACommit() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        SessionFactory reader = reader();
        duringStandingCommit(writer, connection -> {
            reader.getCache().evictQueryRegions();
            timestamps(reader).clear();
            writeForLong(() -> {
                reader.getCache().evictAllRegions();
                count(reader, true);
                count(reader, true);
                count(reader, true);
            });
            assertThat(reader.getStatistics().getQueryCacheHitCount()).isZero();
            connection.commit();
        });
        awaitHitBetweenWrites(writer, reader);
        reader.getCache().evictQueryRegions();
        awaitStandingLock(writer);
    }

    @Test
    @Tag("long")
    void aCommitWithoutAnAnswerLeavesTheSpaceLocked() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        SessionFactory reader = reader();
        assertThatThrownBy(() -> duringStandingCommit(writer, connection -> {
                    isReachable = false; // so that only the standing lock can protect the commit
                    throw new SQLException("the connection is lost", "08006");
                }))
                .hasStackTraceContaining("the connection is lost");
        isReachable = true;
        writer.close();
        for (int i = 0; i < 50; i++) {
            assertThat(isHit(reader)).isFalse();
        }
    }

    @Test
    @Tag("long")
    void aRefusedCommitDoesNotKeepTheLock() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        assertThatThrownBy(() -> duringStandingCommit(writer, connection -> {
                    connection.rollback();
                    throw new SQLException("a serialization failure", "40001");
                }))
                .hasStackTraceContaining("a serialization failure");
        awaitHitBetweenWrites(writer, reader());
    }

    @Test
    @Tag("long")
    void allHoldersReleaseForAQuery() throws IOException {
        SessionFactory member = writer(storeOf(Writer.MEMBER));
        SessionFactory client = writer(client());
        awaitSilent(() -> {
            insert(member);
            insert(client);
        });
        eventually(() -> {
            insert(client);
            insert(member);
            return List.of(isHit(client), isHit(client), isHit(client), isHit(client))
                    .contains(true);
        });
    }

    @Test
    void closingTheFactoryReleasesTheLock() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        SessionFactory reader = reader();
        awaitStandingLock(writer);
        writer.close();
        eventually(() -> isHit(reader));
    }

    @Test
    @Tag("long")
    void theLockOfACrashedHolderExpires() throws IOException {
        SessionFactory writer =
                open(recorded(storeOf(Writer.CLIENT)), Map.of("hibernate.cache.concord.lock-timeout", "1s"));
        SessionFactory reader = reader();
        duringStandingCommit(writer, connection -> {
            connection.commit();
            isReachable = false;
        });
        eventually(() -> isHit(reader));
    }

    @Test
    @Tag("long")
    void aTableThatHasBeenQueriedOnceIsNotLocked() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        count(open(client(), Map.of()), true);
        writeForLong(() -> insert(writer));
        assertThat(standingLocks()).isZero();
    }

    @Test
    @Tag("long")
    void aTableThatIsQueriedConstantlyIsNotLockedAfterAnEvictionEither() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        awaitHitBetweenWrites(writer, writer);
        writer.getCache().evictQueryRegions();
        writeForLong(() -> awaitHitBetweenWrites(writer, writer));
        assertThat(standingLocks()).isZero();
    }

    @Test
    @Tag("long")
    void aSingleNodeAndANodeThatHasOptedOutTakeNoStandingLock() throws IOException {
        SessionFactory optedOut = open(recorded(storeOf(Writer.CLIENT)), Map.of(SETTING, "false"));
        SessionFactory single = writer(closedAtEnd(MemberStore.start(MemberSettings.memory())));
        writeForLong(() -> {
            insert(optedOut);
            insert(single);
            count(single, true);
        });
        assertThat(standingLocks()).isZero();
    }

    @Test
    @Tag("long")
    void aStatementWithoutATransactionSendsNothing() throws IOException {
        SessionFactory writer = writer(storeOf(Writer.CLIENT));
        awaitSilent(() -> {
            try (StatelessSession session = writer.openStatelessSession()) {
                Stateless.insert(session, new Audit());
            }
        });
        awaitHitBetweenWrites(writer, reader());
    }

    @Test
    @Tag("long")
    void aJtaTransactionSendsNothing() throws IOException {
        CacheStore store = storeOf(Writer.CLIENT);
        SessionFactory reader = reader();
        SessionFactory writer = open(
                recorded(store),
                Map.of(
                        "hibernate.transaction.coordinator_class",
                        "jta",
                        "hibernate.transaction.jta.platform",
                        "JBossTS",
                        "hibernate.connection.provider_class",
                        new Jta.Connections(database.url())));
        TransactionManager manager = Jta.manager();
        ThrowingRunnable insert = () -> {
            manager.begin();
            try (Session session = writer.openSession()) {
                session.persist(new Audit());
                manager.commit();
            }
        };
        awaitSilent(insert);
        eventually(() -> isHit(reader));
    }

    @Test
    @Tag("long")
    void withTheOutboxACommitSendsNothingAndAnOutageIsReplayed() throws IOException {
        SessionFactory writer =
                open(recorded(storeOf(Writer.CLIENT)), Map.of("hibernate.cache.concord.on-unavailable", "outbox"));
        SessionFactory reader = reader();
        awaitStandingLock(writer);
        hasLease = false;
        isReachable = false;
        insert(writer);
        assertThat(writer.<Long>fromSession(
                        session -> session.createNativeQuery("select count(*) from concord_outbox", Long.class)
                                .getSingleResult()))
                .isPositive();
        hasLease = true;
        isReachable = true;
        awaitHitBetweenWrites(writer, reader);
    }
}
