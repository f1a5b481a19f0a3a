package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.store.UnlockIndex;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.memory.NearBounds;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of a node's writes in flight a thread waits for. The store holds them until the test releases them. */
@Tag("slow")
class ReadWaitsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String EXCLUDED = "hibernate.cache.concord.query-excluded-tables";

    @Entity(name = "Visit")
    static class Visit {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;
    }

    @Entity(name = "Basket")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Basket {
        @Id
        long id;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> articles = new HashSet<>();
    }

    @Entity(name = "Shelf")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Shelf {
        @Id
        long id;

        @OneToMany(mappedBy = "shelf")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Tin> tins = new HashSet<>();
    }

    @Entity(name = "Tin")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Tin {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Shelf shelf;
    }

    private final Databases database = new Databases();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<Command> held = new CopyOnWriteArrayList<>();
    private final CompletableFuture<?> release = new CompletableFuture<>();
    private final User first = new User();
    private final User second = new User();
    private volatile Predicate<Command> isHeld = command -> false;
    private SessionFactory factory;

    private final class HoldingStore extends ForwardingStore {
        /** Keeps the held commands in order. */
        private final AtomicReference<CompletableFuture<?>> turn = new AtomicReference<>(release);

        private final CacheStore target;

        private final Duration timeout;

        HoldingStore(CacheStore target) {
            this(target, PATIENCE);
        }

        HoldingStore(CacheStore target, Duration timeout) {
            super(target);
            this.timeout = timeout;
            this.target = target;
        }

        @Override
        public EntryReader reader(long cacheId, NearBounds near) {
            return target.reader(cacheId, near);
        }

        @Override
        public boolean isClustered() {
            return true;
        }

        @Override
        public Duration operationTimeout() {
            return timeout;
        }

        @Override
        public CompletableFuture<List<Outcome>> submit(Command command) {
            if (!isHeld.test(command)) {
                return super.submit(command);
            }
            held.add(command);
            CompletableFuture<?> next = new CompletableFuture<>();
            return turn.getAndSet(next)
                    .thenCompose(released -> super.submit(command))
                    .whenComplete((outcomes, failure) -> next.complete(null));
        }
    }

    /** A thread of the application. */
    private final class User {
        private final ExecutorService executor = Executors.newSingleThreadExecutor();
        private final Thread thread =
                CompletableFuture.supplyAsync(Thread::currentThread, executor).join();

        /** Returns the number of statements. */
        long runWithoutWait(Runnable work) {
            CompletableFuture<Long> statements = start(work);
            assertThat(statements)
                    .as(() -> "no wait, but the thread is at " + List.of(thread.getStackTrace()))
                    .isDone();
            return statements.join();
        }

        /** Releases the held commands once the work waits, and returns the number of statements. */
        long runWithWait(Runnable work) {
            CompletableFuture<Long> statements = start(work);
            assertThat(statements).as("the thread waits").isNotDone();
            release.complete(null);
            return statements.join();
        }

        long run(Runnable work) {
            return submit(work).join();
        }

        private CompletableFuture<Long> submit(Runnable work) {
            return CompletableFuture.supplyAsync(() -> selects(factory, work), executor);
        }

        private CompletableFuture<Long> start(Runnable work) {
            CompletableFuture<Long> statements = submit(work);
            await().pollInterval(Duration.ofMillis(5)).atMost(PATIENCE).until(() -> statements.isDone() || isWaiting());
            return statements;
        }

        private boolean isWaiting() {
            return Stream.of(thread.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("awaitInTime"));
        }
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.push(resource);
        return resource;
    }

    private CacheStore local() {
        return new HoldingStore(closedLater(new LocalStore(System::currentTimeMillis)));
    }

    private CacheStore client() throws IOException {
        LocalCluster cluster = closedLater(LocalCluster.start(1));
        return new HoldingStore(closedLater(ClientStore.connect(ClientSettings.of("concord", cluster.members()))));
    }

    private void open(CacheStore store) throws SQLException {
        open(store, Map.of());
    }

    private void open(CacheStore store, Map<String, Object> more) throws SQLException {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.region.factory_class", "concord");
        settings.put("hibernate.cache.concord.store", store);
        settings.putIfAbsent("hibernate.cache.concord.read-timeout", "1m");
        // Guards would make an update check for conflicts, after which its thread waits at the start of any
        // transaction.
        settings.putIfAbsent(EXCLUDED, "VersionedItem");
        factory = closedLater(
                database.open(settings, VersionedItem.class, Visit.class, Basket.class, Shelf.class, Tin.class));
        execute("merge into VersionedItem (id, version, name) key (id) values (1, 0, 'old'), (2, 0, 'other')");
        execute("merge into Basket (id) key (id) values (1), (2)");
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(database.url());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @AfterEach
    void close() throws Exception {
        release.complete(null);
        first.executor.shutdown();
        second.executor.shutdown();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private String name() {
        return factory.fromTransaction(session -> session.find(VersionedItem.class, 1L).name);
    }

    private void queryItems() {
        factory.inTransaction(
                session -> session.createSelectionQuery("from VersionedItem where id = 1", VersionedItem.class)
                        .list());
    }

    private static long visitsIn(Session session) {
        return session.createSelectionQuery("select count(*) from Visit", Long.class)
                .setCacheable(true)
                .getSingleResult();
    }

    private long visits() {
        return factory.fromTransaction(ReadWaitsTest::visitsIn);
    }

    private void insert() {
        factory.inTransaction(session -> session.persist(new Visit()));
    }

    /** Holds each insert's last unlock, but not that of an early lock which a stalled transaction gives back. */
    private void insertAndHoldUnlocks(int count) {
        commitAndHoldUnlocks(count, this::insert);
    }

    private void commitAndHoldUnlocks(int count, Runnable transaction) {
        isHeld = command -> command instanceof SoftLockCommand.SoftUnlock
                && Stream.of(Thread.currentThread().getStackTrace())
                        .noneMatch(frame -> frame.getMethodName().equals("cancel"));
        for (int i = 0; i < count; i++) {
            first.runWithoutWait(transaction);
        }
        assertThat(held).hasSize(count);
    }

    private void assertOnlyLoadersWait() {
        isHeld = LoadCommand.PutFromLoad.class::isInstance;
        assertThat(first.runWithoutWait(this::name)).isOne();
        assertThat(second.runWithoutWait(this::name)).isOne();
        assertThat(first.runWithWait(this::name)).isZero();
        assertThat(second.run(this::name)).isZero();
    }

    @Test
    void aThreadWaitsOnlyForItsOwnLoad() throws SQLException {
        open(local());
        assertOnlyLoadersWait();
    }

    @Test
    void aClientDoesTheSame() throws Exception {
        open(client());
        assertOnlyLoadersWait();
    }

    @Test
    void onASingleNodeAllThreadsHitAQueuedLoad() throws SQLException {
        open(closedLater(new LocalStore(System::currentTimeMillis)));
        factory.inTransaction(session -> {
            session.find(VersionedItem.class, 1L);
            assertThat(second.run(this::name)).isZero();
        });
    }

    @Test
    void aThreadWaitsForTheLoadThatSparedItsOwn() throws Exception {
        open(client());
        isHeld = LoadCommand.PutFromLoad.class::isInstance;
        first.run(this::queryItems);
        second.run(this::queryItems);
        assertThat(second.runWithWait(this::name)).isZero();
        assertThat(held).hasSize(1);
    }

    @Test
    void allThreadsWaitForARefreshAlsoIfALoadFollows() throws SQLException {
        open(local(), Map.of("hibernate.cache.use_minimal_puts", "false"));
        name();
        execute("update VersionedItem set name = 'new'");
        isHeld = command -> true;
        first.run(() -> factory.inTransaction(session -> {
            session.setCacheMode(CacheMode.REFRESH);
            session.createSelectionQuery("from VersionedItem", VersionedItem.class)
                    .list();
        }));
        first.run(this::queryItems);
        second.runWithWait(() -> assertThat(name()).isEqualTo("new"));
    }

    /** The database has a lower version after it has lost a commit. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anEntryIsAMissWhileAnotherVersionIsOnItsWay(int version) throws Exception {
        open(client(), Map.of("hibernate.cache.concord.near-cache-max-entries", "0"));
        execute("update VersionedItem set version = 1");
        name();
        assertThat(selects(factory, this::name)).isZero();
        execute("update VersionedItem set name = 'new', version = " + version);
        isHeld = command -> true;
        first.run(this::queryItems);
        second.runWithoutWait(() -> assertThat(name()).isEqualTo("new"));
    }

    @Test
    void aResultInFlightIsNeitherAwaitedNorSentAgain() throws SQLException {
        open(local());
        isHeld = Command.Write.class::isInstance;
        assertThat(first.runWithoutWait(this::visits)).isOne();
        assertThat(second.runWithoutWait(this::visits)).isOne();
        assertThat(held).hasSize(1);
        assertThat(second.runWithWait(this::visits)).isZero();
    }

    @Test
    void onlyOneThreadWritesForALockedSpace() throws SQLException {
        open(local());
        visits();
        // A stateless session locks the space, and no guards.
        commitAndHoldUnlocks(
                1, () -> factory.inStatelessTransaction(session -> Stateless.insert(session, new Visit())));
        isHeld = LoadCommand.PutFromLoad.class::isInstance;
        assertThat(visits()).isOne();
        held.clear();
        isHeld = command -> true;
        second.runWithoutWait(() -> assertThat(visits()).isOne());
        assertThat(held).isEmpty();
    }

    @Test
    @Tag("each-version")
    void aLoopOfInsertsLeavesTheWaitToTheNextQuery() throws SQLException {
        open(local());
        visits();
        insertAndHoldUnlocks(5);
        second.run(() -> assertThat(visits()).isEqualTo(5));
        assertThat(first.runWithWait(this::visits)).isOne();
        assertThat(first.run(() -> assertThat(visits()).isEqualTo(5))).isZero();
    }

    @Test
    void anUnlockDuringTheNextTransactionDoesNotOutdateItsResult() throws SQLException {
        open(local());
        insertAndHoldUnlocks(1);
        first.runWithoutWait(() -> factory.inTransaction(session -> {
            release.complete(null);
            visitsIn(session);
        }));
        assertThat(first.run(this::visits)).isZero();
    }

    @Test
    void aTransactionWithASnapshotWaitsAtItsStart() throws SQLException {
        open(local(), Map.of("hibernate.connection.isolation", "REPEATABLE_READ"));
        insertAndHoldUnlocks(1);
        first.runWithWait(() -> factory.inTransaction(session -> {}));
    }

    @Test
    void aResultFromALateSnapshotKeepsItsTransactionsTimestamp() throws SQLException {
        open(local());
        insertAndHoldUnlocks(1);
        first.runWithoutWait(() -> factory.inTransaction(session -> {
            session.doWork(connection -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ));
            session.createSelectionQuery("from Visit", Visit.class).list();
            release.complete(null);
            second.run(this::insert);
            assertThat(visitsIn(session)).isOne();
        }));
        assertThat(visits()).isEqualTo(2);
    }

    @Test
    void aSnapshotAtALevelThatIsNotDetectedKeepsItsTimestampToo() throws SQLException {
        open(local());
        insertAndHoldUnlocks(1);

        first.run(() -> factory.inTransaction(session -> {
            Connection unobserved = ConnectionObserver.connectionOf((SharedSessionContractImplementor) session);
            assertThatNoException()
                    .isThrownBy(() -> unobserved.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ));
            release.complete(null);
            session.createSelectionQuery("from Visit", Visit.class).list();
            assertCountsWithoutALaterInsert(session);
        }));

        first.run(() -> assertThat(visits()).isEqualTo(2));
    }

    /** The write is the transaction's only statement so far, and has not consumed the wait for the unlock. */
    @Test
    void aSnapshotThatBeginsWithAWriteKeepsItsTimestamp() throws SQLException {
        open(local());
        insertAndHoldUnlocks(1);

        first.run(() -> factory.inTransaction(session -> {
            runUnobserved(session, "set session characteristics as transaction isolation level snapshot");
            Shelf shelf = new Shelf();
            shelf.id = 1;
            session.persist(shelf);
            session.flush();
            release.complete(null);
            assertCountsWithoutALaterInsert(session);
        }));

        first.run(() -> assertThat(visits()).isEqualTo(2));
    }

    /**
     * After a hit, only the query would take a newer timestamp. SQL that Concord does not see may have fixed the snapshot before. H2
     * needs {@code isolation=ignore} for a hit before the first query, which MySQL allows by default.
     */
    @Test
    void aQueryAtAKnownSnapshotLevelTakesNoTimestampOfItsOwn() throws SQLException {
        open(
                local(),
                Map.of(
                        "hibernate.connection.isolation",
                        "REPEATABLE_READ",
                        "hibernate.cache.concord.isolation",
                        "ignore"));
        name();
        insertAndHoldUnlocks(1);

        User third = new User();
        resources.push(third.executor::shutdown);
        third.run(() -> factory.inTransaction(session -> {
            session.find(VersionedItem.class, 1L);
            runUnobserved(session, "select * from Visit");
            release.complete(null);
            assertCountsWithoutALaterInsert(session);
        }));

        third.run(() -> assertThat(visits()).isEqualTo(2));
    }

    private static void runUnobserved(Session session, String sql) {
        Connection connection = ConnectionObserver.connectionOf((SharedSessionContractImplementor) session);
        assertThatNoException().isThrownBy(() -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        });
    }

    /** Lets another thread insert a second visit, and then offers the cache the session's older count. */
    private void assertCountsWithoutALaterInsert(Session session) {
        second.run(() -> {
            insert();
            visits();
        });
        session.setCacheMode(CacheMode.REFRESH);
        assertThat(visitsIn(session)).isOne();
    }

    @Test
    void aSelectBeforeTheCacheableQueryDoesNotOutdateItsResult() throws SQLException {
        open(local());
        insertAndHoldUnlocks(1);

        first.runWithWait(() -> factory.inTransaction(session -> {
            session.find(VersionedItem.class, 1L);
            visitsIn(session);
        }));

        assertThat(first.run(this::visits)).isZero();
    }

    private void rename() {
        factory.inTransaction(session -> session.find(VersionedItem.class, 1L).name = "new");
    }

    private void assertRenamed() {
        assertThat(name()).isEqualTo("new");
    }

    private void addArticle() {
        factory.inTransaction(session -> session.find(Basket.class, 1L).articles.add("tea"));
    }

    private static void assertArticleAdded(Session session) {
        assertThat(session.find(Basket.class, 1L).articles).containsExactly("tea");
    }

    private void readArticles() {
        factory.inTransaction(ReadWaitsTest::assertArticleAdded);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAReadOfAWrittenKeyWaitsForTheUnlock(boolean isOtherThread) throws SQLException {
        open(local());
        commitAndHoldUnlocks(1, this::rename);
        User reader = isOtherThread ? second : first;

        reader.runWithoutWait(() -> factory.inTransaction(session -> {
            session.find(VersionedItem.class, 2L);
            visitsIn(session);
        }));

        assertThat(reader.runWithWait(this::assertRenamed)).isZero();
    }

    @Test
    void aReadThroughAnotherNodeOfTheJvmWaitsToo() throws Exception {
        LocalCluster cluster = closedLater(LocalCluster.start(1));
        ClientSettings settings = ClientSettings.of("concord", cluster.members());
        open(new HoldingStore(closedLater(ClientStore.connect(settings))));
        SessionFactory other = factory;
        open(new HoldingStore(closedLater(ClientStore.connect(settings))), Map.of("hibernate.hbm2ddl.auto", "none"));
        commitAndHoldUnlocks(1, this::rename);

        factory = other;
        assertThat(second.runWithWait(this::assertRenamed)).isZero();
    }

    @Test
    void aReadStopsWaitingForAnUnlockAtTheReadTimeout() throws SQLException {
        open(local(), Map.of("hibernate.cache.concord.read-timeout", "10ms"));
        first.run(this::name);
        isHeld = SoftLockCommand.SoftUnlock.class::isInstance;
        first.run(this::rename);

        assertThat(second.run(this::assertRenamed)).isOne();
    }

    @Test
    @Tag("each-version")
    void aCollectionThatIsLoadedAfterTheWaitIsCached() throws SQLException {
        open(local());
        commitAndHoldUnlocks(1, this::addArticle);
        second.runWithoutWait(() -> factory.inTransaction(session -> session.find(Basket.class, 2L)));
        first.runWithoutWait(() -> factory.inTransaction(
                session -> assertThat(session.find(Basket.class, 2L).articles).isEmpty()));

        assertThat(first.runWithWait(this::readArticles)).isOne();
        assertThat(first.run(this::readArticles)).isZero();
    }

    @Test
    void aQueryOnAChangedTableWaitsSoThatItsResultIsCached() throws SQLException {
        open(local(), Map.of(EXCLUDED, "Visit"));
        Runnable query = () -> factory.inTransaction(session -> assertThat(
                        session.createSelectionQuery("select name from VersionedItem where id = 1", String.class)
                                .setCacheable(true)
                                .getSingleResult())
                .isEqualTo("new"));
        commitAndHoldUnlocks(1, this::rename);

        assertThat(first.runWithWait(query)).isOne();
        assertThat(first.run(query)).isZero();
    }

    @Test
    void aSecondWriteOfAKeyWaitsSoThatItsStateIsCached() throws SQLException {
        open(local());
        commitAndHoldUnlocks(1, this::rename);

        first.runWithWait(() -> factory.inTransaction(
                session -> session.createSelectionQuery("from VersionedItem where id = 1", VersionedItem.class)
                        .getSingleResult()
                        .name = "newer"));

        assertThat(first.run(() -> assertThat(name()).isEqualTo("newer"))).isZero();
    }

    /** The snapshot at a level that Concord does not detect lacks the second article, so the store must refuse its load. */
    @Test
    void aTimestampDoesNotAdvanceAfterTheFirstStatement() throws SQLException {
        open(local());
        commitAndHoldUnlocks(1, this::addArticle);

        first.run(() -> factory.inTransaction(session -> {
            Connection unobserved = ConnectionObserver.connectionOf((SharedSessionContractImplementor) session);
            assertThatNoException()
                    .isThrownBy(() -> unobserved.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE));
            session.createSelectionQuery("from Visit", Visit.class).list();
            release.complete(null);
            second.run(() -> factory.inTransaction(
                    other -> other.find(Basket.class, 1L).articles.add("milk")));
            assertArticleAdded(session);
        }));

        first.run(() -> factory.inTransaction(
                session -> assertThat(session.find(Basket.class, 1L).articles).hasSize(2)));
    }

    @Test
    void aTimestampDoesNotAdvanceAfterAStatementOfConcord() throws SQLException {
        open(local());
        commitAndHoldUnlocks(1, this::rename);

        first.run(() -> factory.inTransaction(session -> {
            Connection probed = ConnectionObserver.connectionForOwnSql((SharedSessionContractImplementor) session);
            assertThatNoException().isThrownBy(() -> {
                probed.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                try (Statement statement = probed.createStatement()) {
                    statement.execute("select * from Basket_articles");
                }
            });
            release.complete(null);
            second.run(this::addArticle);
            assertThat(session.find(Basket.class, 1L).articles).isEmpty();
        }));

        first.run(this::readArticles);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateUnlockDoesNotUndoARefresh(boolean hasChanges) throws SQLException {
        open(local());
        commitAndHoldUnlocks(1, this::rename);
        execute("update VersionedItem set name = 'by SQL' where id = 1");

        second.run(() -> factory.inTransaction(session -> {
            if (hasChanges) {
                session.persist(new Visit());
            }
            session.setCacheMode(CacheMode.REFRESH);
            session.createSelectionQuery("from VersionedItem", VersionedItem.class)
                    .list();
        }));
        release.complete(null);

        assertThat(name()).isEqualTo("by SQL");
    }

    @Test
    void afterACommitThatHasCheckedForConflictsTheNextTransactionWaitsAtItsStart() throws SQLException {
        open(local());
        execute("insert into Shelf (id) values (1), (2)");
        execute("insert into Tin (id, shelf_id) values (1, 1)");
        commitAndHoldUnlocks(
                1,
                () -> factory.inTransaction(
                        session -> session.find(Tin.class, 1L).shelf = session.getReference(Shelf.class, 2L)));

        first.runWithWait(() -> factory.inTransaction(session -> {}));
    }

    @Test
    void aClosedFactoryLeavesNoUnlockBehind() throws SQLException {
        open(new HoldingStore(closedLater(new LocalStore(System::currentTimeMillis)), Duration.ofMillis(50)));
        commitAndHoldUnlocks(1, this::rename);

        factory.close();

        assertThat(CompletableFuture.supplyAsync(() -> UnlockIndex.own(unlock -> true), first.executor)
                        .join())
                .isEmpty();
    }

    @Test
    void aboveReadCommittedATransactionWaitsForItsThreadsUnlocksAtItsStart() throws SQLException {
        open(local(), Map.of("hibernate.connection.isolation", "REPEATABLE_READ"));
        commitAndHoldUnlocks(1, this::rename);
        second.runWithoutWait(() -> factory.inTransaction(session -> {}));
        first.runWithWait(() -> factory.inTransaction(session -> {}));
    }

    @Test
    void inJtaATransactionWaitsForItsThreadsUnlocksAtItsStart() throws SQLException {
        CacheStore store = local();
        open(store);
        SessionFactory plain = factory;
        open(
                store,
                Map.of(
                        "hibernate.hbm2ddl.auto", "none",
                        "hibernate.transaction.coordinator_class", "jta",
                        "hibernate.transaction.jta.platform", "JBossTS",
                        "hibernate.connection.provider_class", new Jta.Connections(database.url())));
        SessionFactory jta = factory;
        factory = plain;
        commitAndHoldUnlocks(1, this::rename);

        first.runWithWait(() -> jta.inTransaction(session -> {}));
    }

    @Test
    void withAwaitUnlockTheNextTransactionWaitsAtItsStartForAnUnlockWithoutState() throws SQLException {
        open(local(), Map.of("hibernate.cache.concord.await-unlock", "true"));
        commitAndHoldUnlocks(1, this::addArticle);
        first.runWithWait(() -> factory.inTransaction(session -> {}));
    }
}
