package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.NearBounds;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import jakarta.transaction.Synchronization;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.awaitility.core.ThrowingRunnable;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a transaction sends its lock and its unlock, and which of them it waits for. Unless a test says otherwise, it sets {@code await-unlock=true}. */
@WithoutReadTimeout
@Tag("slow")
class CommitWaitsTest {
    private static final String AWAIT_UNLOCK = "hibernate.cache.concord.await-unlock";
    private static final String UNSET = "unset";
    private static final String SQL = "sql";
    private static final String LOCK = "await SoftLock";
    private static final String UNLOCK = "await SoftUnlock";
    private static final String EARLY_LOCK = "send SoftLock";
    private static final String LATE_UNLOCK = "send SoftUnlock";

    @Entity(name = "AuditRow")
    static class AuditRow {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;
    }

    @Entity(name = "Purchase")
    static class Purchase {
        @Id
        long id;

        Purchase() {}

        Purchase(long id) {
            this.id = id;
        }
    }

    @Entity(name = "Parcel")
    static class Parcel {
        @Id
        long id;

        @Version
        int version;

        @Column(unique = true)
        String label;

        @ManyToOne(fetch = FetchType.LAZY)
        Depot depot;
    }

    @Entity(name = "Depot")
    static class Depot {
        @Id
        long id;

        @OneToMany(mappedBy = "depot")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Parcel> parcels;
    }

    public static final class Procedures {
        public static void commit(Connection connection) throws SQLException {
            connection.commit();
        }
    }

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Databases database = new Databases();
    private final AtomicLong clock = new AtomicLong(1_000_000);
    private final AtomicLong ids = new AtomicLong(100);
    private final CacheStore local = new LocalStore(clock::get);
    private final List<SessionFactory> factories = new ArrayList<>();

    /** An asynchronous command reaches the store when the result completes normally. */
    private volatile Function<Command, CompletableFuture<?>> network =
            command -> CompletableFuture.completedFuture(null);

    private volatile Consumer<Command> beforeExecute = command -> {};
    private long lastInserted = 20;

    private final class RecordingStore extends ForwardingStore {
        private final CacheStore target;
        private final boolean isClustered;

        RecordingStore(CacheStore store) {
            super(store);
            target = store;
            isClustered = store == local || store.isClustered();
        }

        /** Keeps the store's near cache and its read leases. */
        @Override
        public EntryReader reader(long cacheId, NearBounds near) {
            return target.reader(cacheId, near);
        }

        @Override
        public boolean isClustered() {
            return isClustered;
        }

        @Override
        public Outcome execute(Command command) {
            record("await ", command);
            beforeExecute.accept(command);
            return super.execute(command);
        }

        @Override
        public CompletableFuture<List<Outcome>> submit(Command command) {
            record("send ", command);
            return network.apply(command).thenCompose(arrived -> super.submit(command));
        }

        private void record(String how, Command command) {
            if (command instanceof SoftLockCommand.SoftLock || command instanceof SoftLockCommand.SoftUnlock) {
                events.add(how + command.getClass().getSimpleName());
            }
        }
    }

    private SessionFactory open(CacheStore store, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putIfAbsent(AWAIT_UNLOCK, "true");
        settings.values().remove(UNSET);
        settings.put("hibernate.cache.region.factory_class", "concord");
        settings.put("hibernate.cache.concord.store", new RecordingStore(store));
        settings.put("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
            if (!sql.startsWith("select")) {
                events.add(SQL);
            }
            return sql;
        });
        SessionFactory factory = database.open(
                settings, Item.class, LooseItem.class, AuditRow.class, Purchase.class, Parcel.class, Depot.class);
        if (factories.isEmpty()) {
            factory.inTransaction(session -> {
                LongStream.rangeClosed(1, 20).forEach(id -> session.persist(new Item(id, "old")));
                session.persist(new LooseItem(1, "old"));
            });
        }
        factories.add(factory);
        events.clear();
        return factory;
    }

    private SessionFactory open() {
        return open(local, Map.of());
    }

    @AfterEach
    void close() {
        factories.forEach(SessionFactory::close);
        local.close();
    }

    private String newName() {
        return "name " + ids.incrementAndGet();
    }

    private void rename(Session session) {
        session.find(Item.class, 1L).name = newName();
    }

    private static String name(SessionFactory factory) {
        return factory.fromTransaction(session -> session.find(Item.class, 1L).name);
    }

    private static void assertCurrent(SessionFactory factory) {
        assertThat(name(factory))
                .isEqualTo(factory.fromSession(
                        session -> session.createSelectionQuery("select name from Item where id = 1", String.class)
                                .getSingleResult()));
    }

    /** Repeats a scenario, because only a transaction that is known to commit promptly locks early. */
    private static void eventually(ThrowingRunnable scenario) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(scenario);
    }

    private void assertSteps(Runnable work, String... expected) {
        eventually(() -> {
            events.clear();
            work.run();
            assertThat(events).containsExactly(expected);
        });
    }

    private void assertSteps(SessionFactory factory, Consumer<Session> work, String... expected) {
        assertSteps(() -> factory.inTransaction(work), expected);
    }

    private SessionFactory trained(SessionFactory factory) {
        assertSteps(factory, this::rename, EARLY_LOCK, SQL, UNLOCK);
        events.clear();
        return factory;
    }

    private void delay(Class<? extends Command> type, CompletableFuture<?> until) {
        network = command -> type.isInstance(command) ? until : CompletableFuture.completedFuture(null);
    }

    private static void awaitBlocked(Thread thread) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> thread.getState() != Thread.State.RUNNABLE);
    }

    private void assertWaitsOnACluster(SessionFactory factory) {
        assertSteps(
                factory, session -> session.persist(new Purchase(ids.incrementAndGet())), EARLY_LOCK, SQL, LATE_UNLOCK);
        // The guard of the row has the identifier that the statement returns.
        assertSteps(factory, session -> session.persist(new AuditRow()), SQL, LOCK, LATE_UNLOCK);
        assertSteps(
                factory, session -> session.persist(new Item(ids.incrementAndGet(), "new")), EARLY_LOCK, SQL, UNLOCK);
        assertSteps(
                factory, session -> session.find(LooseItem.class, 1L).name = newName(), EARLY_LOCK, SQL, LATE_UNLOCK);
        trained(factory);
        assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();
        assertSteps(
                factory,
                session -> {
                    rename(session);
                    session.flush();
                    session.find(Item.class, 2L).name = newName();
                },
                SQL,
                EARLY_LOCK,
                SQL,
                UNLOCK);

        List<String> expected = new ArrayList<>(Collections.nCopies(19, SQL));
        expected.addAll(List.of(EARLY_LOCK, SQL, LATE_UNLOCK));
        assertSteps(
                () -> factory.inStatelessTransaction(session ->
                        LongStream.rangeClosed(1, 20).forEach(id -> session.update(new Item(id, newName())))),
                expected.toArray(String[]::new));
        assertCurrent(factory);
    }

    @Test
    void oneLockTravelsWithTheLastStatement() {
        assertWaitsOnACluster(open());
    }

    @Test
    void membersAndClientsDoTheSameButASingleNodeWaits() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3);
                CacheStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                CacheStore single = MemberStore.start(MemberSettings.memory())) {
            for (CacheStore store :
                    List.of(client, cluster.store(cluster.members().get(0).id()))) {
                SessionFactory factory = open(store, Map.of());
                assertWaitsOnACluster(factory);
                assertAVersionSparesTheChecks(factory);
            }
            assertSteps(open(single, Map.of()), session -> session.persist(new AuditRow()), SQL, LOCK, UNLOCK);
            factories.forEach(SessionFactory::close);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {UNSET, "false"})
    void byDefaultACommitDoesNotWaitForItsUnlock(String setting) {
        SessionFactory factory = open(local, Map.of(AWAIT_UNLOCK, setting));
        assertSteps(factory, this::rename, EARLY_LOCK, SQL, LATE_UNLOCK);
        assertThat(selects(factory, () -> name(factory))).isZero();
    }

    @Test
    void aCommitThatMayHaveOutlastedARestartWaitsForItsUnlock() {
        SessionFactory factory = open(local, Map.of(AWAIT_UNLOCK, UNSET));
        factory.inTransaction(session -> {
            rename(session);
            session.unwrap(SharedSessionContractImplementor.class)
                    .getTransactionCoordinator()
                    .getLocalSynchronizations()
                    .registerSynchronization(new Synchronization() {
                        @Override
                        public void beforeCompletion() {
                            long locked = System.nanoTime();
                            await().until(() -> System.nanoTime() - locked > 1_001_000_000);
                        }

                        @Override
                        public void afterCompletion(int status) {}
                    });
        });
        assertThat(events).endsWith(UNLOCK);
    }

    @Test
    void byDefaultASingleNodeWaitsForItsUnlock() {
        try (CacheStore single = MemberStore.start(MemberSettings.memory());
                SessionFactory factory = open(single, Map.of(AWAIT_UNLOCK, UNSET))) {
            assertSteps(factory, this::rename, SQL, LOCK, UNLOCK);
        }
    }

    /** Inserts an uncached and a cached row, updates two rows, and deletes the cached row of the last call. */
    private void checkOut(Session session) {
        Item previous = session.find(Item.class, lastInserted);
        rename(session);
        session.find(LooseItem.class, 1L).name = newName();
        session.remove(previous);
        lastInserted = ids.incrementAndGet();
        session.persist(new Purchase(ids.incrementAndGet()));
        session.persist(new Item(lastInserted, "new"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    @Tag("each-version")
    void theLockOfAFlushTravelsWithItsFirstStatement(String usesQueryCache) {
        SessionFactory factory = open(local, Map.of("hibernate.cache.use_query_cache", usesQueryCache));
        assertSteps(factory, this::checkOut, EARLY_LOCK, SQL, SQL, SQL, SQL, SQL, UNLOCK);
        assertThat(selects(factory, () -> name(factory))).isZero();
        assertThat(factory.getCache().contains(Item.class, lastInserted)).isTrue();
        assertCurrent(factory);
    }

    /** Under a read lease, the near cache rules out the writes that a version does not show, for guards and for a cached collection. */
    private void assertAVersionSparesTheChecks(SessionFactory factory) {
        Parcel parcel = new Parcel();
        parcel.id = ids.incrementAndGet();
        parcel.depot = new Depot();
        parcel.depot.id = parcel.id;
        factory.inTransaction(session -> List.of(parcel.depot, parcel).forEach(session::persist));

        assertSteps(
                factory,
                session -> {
                    session.find(Parcel.class, parcel.id).label = newName();
                    session.persist(new Purchase(ids.incrementAndGet()));
                },
                EARLY_LOCK,
                SQL,
                SQL,
                LATE_UNLOCK);
    }

    @Test
    void aLockOfARoleStillFollowsTheStatements() {
        SessionFactory factory = open();
        assertSteps(factory, this::checkOut, EARLY_LOCK, SQL, SQL, SQL, SQL, SQL, UNLOCK);
        assertSteps(
                factory,
                session -> {
                    checkOut(session);
                    session.createMutationQuery("update Item set name = 'bulk' where id between 2 and 2")
                            .executeUpdate();
                },
                SQL,
                SQL,
                SQL,
                SQL,
                SQL,
                SQL,
                LOCK,
                LATE_UNLOCK);
    }

    /** The query's auto-flush finds the entities dirty, but has no reason to write them. */
    private void dirtyCheckAndUndo(Session session) {
        List<Item> items = List.of(session.find(Item.class, 1L), session.find(Item.class, 2L));
        items.forEach(item -> item.name += "!");
        session.createSelectionQuery("from AuditRow", AuditRow.class).list();
        items.forEach(item -> item.name = item.name.replace("!", ""));
    }

    @Test
    @Tag("each-version")
    void aDirtyCheckAloneSendsNothing() {
        SessionFactory factory = open();
        Consumer<Session> renameBoth = session -> {
            rename(session);
            session.find(Item.class, 2L).name = newName();
        };
        eventually(() -> {
            events.clear();
            factory.inTransaction(renameBoth);
            // Hibernate 8 prepares one statement for both rows.
            assertThat(events).startsWith(EARLY_LOCK, SQL).endsWith(SQL, UNLOCK);
        });
        events.clear();
        beforeExecute = command -> {
            throw new StoreUnavailableException("down");
        };

        factory.inTransaction(this::dirtyCheckAndUndo);

        assertThat(events).isEmpty();
        assertThat(selects(factory, () -> name(factory))).isZero();
    }

    @Test
    void anEntityThatWasOnlyDirtyKeepsItsHits() {
        SessionFactory factory = open();
        for (int i = 0; i < 5; i++) {
            factory.inTransaction(session -> {
                dirtyCheckAndUndo(session);
                session.find(Item.class, 3L).name = newName();
            });
            assertThat(selects(factory, () -> name(factory))).isZero();
        }
    }

    @Test
    void aLostEarlyLockIsRequestedAgain() {
        SessionFactory factory = trained(open());
        delay(SoftLockCommand.SoftLock.class, CompletableFuture.failedFuture(new StoreUnavailableException("lost")));
        factory.inTransaction(this::rename);
        assertThat(events).containsSubsequence(EARLY_LOCK, SQL, LOCK, UNLOCK);
        assertCurrent(factory);
    }

    @Test
    void aCommitFailsWithItsEarlyLock() {
        SessionFactory factory = trained(open());
        String before = name(factory);
        CompletableFuture<?> response = new CompletableFuture<>();
        delay(SoftLockCommand.SoftLock.class, response);
        beforeExecute = command -> {
            throw new StoreUnavailableException("lost");
        };
        FutureTask<?> commit = new FutureTask<>(() -> factory.inTransaction(this::rename), null);
        Thread writer = new Thread(commit);
        writer.start();
        awaitBlocked(writer);
        response.completeExceptionally(new StoreUnavailableException("lost"));

        assertThatThrownBy(commit::get).hasStackTraceContaining("on-unavailable");
        assertThat(name(factory)).isEqualTo(before);
        assertCurrent(factory);
    }

    @Test
    void aLongTransactionGivesItsEarlyLockBackAndStillCommits() {
        SessionFactory reader = open();
        trained(open()).inTransaction(session -> {
            rename(session);
            session.flush();
            eventually(() -> assertThat(selects(reader, () -> name(reader))).isZero());
            clock.addAndGet(Duration.ofHours(1).toMillis());
        });
        assertThat(events)
                .filteredOn(event -> !event.equals(SQL))
                .containsExactly(EARLY_LOCK, LATE_UNLOCK, LOCK, UNLOCK);
        assertThat(selects(reader, () -> name(reader))).isZero();
        assertCurrent(reader);
    }

    @Test
    void transactionsThatRollBackStopLockingEarly() {
        SessionFactory factory = trained(open());
        assertSteps(
                () -> factory.inSession(session -> {
                    session.beginTransaction();
                    rename(session);
                    session.flush();
                    session.getTransaction().rollback();
                }),
                SQL);
        eventually(() -> assertThat(selects(factory, () -> name(factory))).isZero());
        assertCurrent(factory);
    }

    @Test
    void keysAfterAnEarlyLockAreLockedToo() {
        SessionFactory factory = trained(open());
        factory.inTransaction(session -> {
            rename(session);
            session.flush();
            session.find(Item.class, 2L).name = "second";
        });
        assertThat(events).containsSubsequence(EARLY_LOCK, SQL, SQL, LOCK, UNLOCK);
        assertThat(factory.<String>fromSession(session -> session.find(Item.class, 2L).name))
                .isEqualTo("second");
    }

    @Test
    void aThreadsNextTransactionFollowsItsUnlock() {
        SessionFactory factory = open();
        Runnable find = () -> factory.inTransaction(session -> session.find(LooseItem.class, 1L));
        eventually(() -> {
            CompletableFuture<?> response = new CompletableFuture<>();
            delay(SoftLockCommand.SoftUnlock.class, response);
            Thread user = new Thread(() -> {
                factory.inTransaction(session -> session.find(LooseItem.class, 1L).name = newName());
                find.run();
            });
            user.start();
            awaitBlocked(user);
            response.complete(null);
            user.join();
            assertThat(selects(factory, find)).isZero();
        });
    }

    @Test
    void closingWaitsForPendingUnlocks() throws InterruptedException {
        SessionFactory factory = open();
        CompletableFuture<?> response = new CompletableFuture<>();
        delay(SoftLockCommand.SoftUnlock.class, response);
        factory.inTransaction(session -> session.persist(new AuditRow()));
        Thread closing = new Thread(factory::close);
        closing.start();
        awaitBlocked(closing);

        assertThat(closing.isAlive()).isTrue();
        response.complete(null);
        closing.join();
    }

    @Test
    void anUnlockThatIsNotAwaitedStillRepairsALostLock() {
        SessionFactory factory = open();
        network = command -> command instanceof SoftLockCommand.SoftUnlock unlock
                ? local.submit(new SoftLockCommand.SoftUnlock(unlock.id(), List.of(), List.of()))
                : CompletableFuture.completedFuture(null);
        SessionFactory other = open();
        assertThat(other.getCache().contains(Item.class, 2L)).isTrue();
        factory.inStatelessTransaction(session -> session.update(new Item(1, "new")));
        await().until(() -> !other.getCache().contains(Item.class, 2L));
    }

    @Test
    void aStatelessSessionLocksFirstWhereTheCommitCannotBeDelayed() {
        SessionFactory factory = open(local, Map.of("hibernate.connection.autocommit", "true"));
        factory.inStatelessSession(session -> session.update(new Item(2, "auto-commit")));
        assertThat(events).startsWith(LOCK).contains(SQL);

        List<Consumer<StatelessSession>> commits = List.of(
                session -> session.doWork(Connection::commit),
                session -> session.createNativeMutationQuery("create table other (id int)")
                        .executeUpdate(),
                session -> session.createNativeMutationQuery("delete from AuditRow; commit")
                        .executeUpdate(),
                StatelessSession::close);
        for (Consumer<StatelessSession> commit : commits) {
            factory.inTransaction(this::rename);
            StatelessSession session = factory.openStatelessSession();
            session.beginTransaction();
            session.update(new Item(1, newName()));
            commit.accept(session);
            assertThat(factory.getCache().contains(Item.class, 1L)).isFalse();
            if (session.isOpen()) {
                session.getTransaction().rollback();
                session.close();
            }
        }
    }

    @Test
    void aStatelessWriteAfterTheCommitsCallbacksIsLocked() throws Exception {
        SessionFactory reader = open();
        SessionFactory jta = open(
                local,
                Map.of(
                        "hibernate.transaction.coordinator_class",
                        "jta",
                        "hibernate.transaction.jta.platform",
                        "JBossTS",
                        "hibernate.connection.provider_class",
                        new Jta.Connections(database.url())));
        Jta.manager().begin();
        try (StatelessSession session = jta.openStatelessSession()) {
            Jta.manager().getTransaction().registerSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {
                    session.update(new Item(1, "late"));
                }

                @Override
                public void afterCompletion(int status) {}
            });
            Jta.manager().commit();
        }
        assertThat(events).startsWith(LOCK);
        assertThat(name(reader)).isEqualTo("late");
    }

    @Test
    void aLongStatelessTransactionLocksInBoundedCommands() {
        SessionFactory factory = open();
        factory.inTransaction(session -> session.createNativeMutationQuery(
                        "insert into Item (id) select x from system_range(21, 2500)")
                .executeUpdate());
        name(factory);
        events.clear();
        factory.inStatelessTransaction(session -> LongStream.rangeClosed(2, 2_500)
                .forEach(id -> {
                    session.update(new Item(id, "new"));
                    clock.addAndGet(1_000);
                }));
        assertThat(events).filteredOn(event -> !event.equals(SQL)).containsExactly(LOCK, LOCK, LOCK, LATE_UNLOCK);
        assertThat(selects(factory, () -> name(factory))).isZero();
    }

    @Test
    void anExpiredEarlyLockDoesNotFailTheCommit() {
        SessionFactory factory = trained(open());
        factory.inTransaction(session -> {
            rename(session);
            session.flush();
            clock.addAndGet(Duration.ofHours(1).toMillis());
            session.find(Item.class, 2L).name = "second";
        });
        assertCurrent(factory);
    }

    @Test
    void aStatelessTransactionInAutoCommitLocksFirst() {
        SessionFactory factory = open(
                local,
                Map.of(
                        "hibernate.connection.autocommit",
                        "true",
                        "hibernate.connection.provider_disables_autocommit",
                        "true"));
        factory.inStatelessTransaction(session -> {
            session.update(new Item(1, "new"));
            assertThat(name(factory)).isEqualTo("new");
        });
    }

    @Test
    void aStatelessRollbackInvalidatesWhatAProcedureHasCommitted() {
        SessionFactory factory = open();
        factory.inTransaction(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("create alias commit_now for '" + Procedures.class.getName() + ".commit'");
            }
        }));
        factory.inStatelessSession(session -> {
            session.beginTransaction();
            session.update(new Item(1, "new"));
            session.createStoredProcedureQuery("commit_now").execute();
            session.getTransaction().rollback();
        });
        assertThat(name(factory)).isEqualTo("new");
    }

    @Test
    void aStatelessSessionLocksAfterAnUnreportedCompletion() {
        SessionFactory factory = open();
        factory.inStatelessTransaction(session -> {
            session.update(new Item(2, "new"));
            ((SharedSessionContractImplementor) session).startTransactionBoundary(); // as after a failed rollback
            session.update(new Item(1, "new"));
        });
        assertThat(name(factory)).isEqualTo("new");
    }

    @Test
    void aBulkUpdateAfterAnEarlyLockIsLockedToo() {
        SessionFactory factory = open();
        for (String name :
                List.of("first", "second")) { // the first parses the statement, which may outlast the early lock
            trained(factory).inTransaction(session -> {
                rename(session);
                session.flush();
                session.createMutationQuery("update Item set name = ?1 where id = 2")
                        .setParameter(1, name)
                        .executeUpdate();
            });
            assertThat(factory.<String>fromSession(session -> session.find(Item.class, 2L).name))
                    .isEqualTo(name);
        }
    }

    @Test
    void theLoadOfARowThatIsThenLockedIsNotSent() {
        SessionFactory factory = open();
        List<Command> sent = new CopyOnWriteArrayList<>();
        network = command -> CompletableFuture.completedFuture(sent.add(command));
        eventually(() -> {
            factory.getCache().evict(Item.class, 1L);
            sent.clear();
            factory.inTransaction(this::rename);
            assertThat(sent).noneMatch(LoadCommand.PutFromLoad.class::isInstance);
        });
    }
}
