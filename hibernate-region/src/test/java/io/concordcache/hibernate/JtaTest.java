package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests two-phase JTA transactions alongside an application with resource-local transactions. */
@Tag("each-version")
@Tag("slow")
class JtaTest {
    private final Databases database = new Databases();
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final TransactionManager manager = Jta.manager();
    private SessionFactory a;
    private SessionFactory b;

    private static final Map<String, String> OUTBOX =
            Map.of("hibernate.cache.concord.on-unavailable", "outbox", "hibernate.cache.concord.outbox-poll", "50ms");

    private Map<String, Object> settings(CacheStore to, boolean jta, Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.region.factory_class", "concord");
        settings.put("hibernate.cache.concord.store", to);
        if (jta) {
            settings.put("hibernate.transaction.coordinator_class", "jta");
            settings.put("hibernate.transaction.jta.platform", "JBossTS");
            settings.put("hibernate.connection.provider_class", new Jta.Connections(database.url()));
        }
        return settings;
    }

    @BeforeEach
    void open() {
        b = database.open(settings(store, false, Map.of()));
        a = database.open(settings(store, true, Map.of()));
        b.inTransaction(session -> {
            session.persist(new Item(1, "one"));
            session.persist(new Item(2, "two"));
            session.persist(new LooseItem(1, "one"));
        });
    }

    @AfterEach
    void close() throws Exception {
        if (manager.getStatus() != Status.STATUS_NO_TRANSACTION) {
            manager.rollback();
        }
        a.close();
        b.close();
        store.close();
    }

    private static String name(SessionFactory factory) {
        return factory.fromSession(session -> session.find(Item.class, 1L).name);
    }

    private static List<String> names(SessionFactory factory) {
        return factory.fromSession(
                session -> session.createSelectionQuery("select name from Item order by id", String.class)
                        .setCacheable(true)
                        .list());
    }

    /** Begins a transaction, and returns a session in it that has changed the name and flushed. */
    private Session changing(String name) throws Exception {
        manager.begin();
        Session session = a.openSession();
        session.find(Item.class, 1L).name = name;
        session.flush();
        return session;
    }

    private void participant(boolean agrees) throws Exception {
        assertThat(manager.getTransaction().enlistResource(new Jta.Participant(agrees)))
                .isTrue();
    }

    /** Asserts that all nodes read the name and cache it, so that no lock remains. */
    private void assertAllNodesRead(String name) {
        assertThat(name(b)).isEqualTo(name);
        assertThat(names(b)).startsWith(name);
        assertThat(name(a)).isEqualTo(name);
        assertThat(selects(b, () -> assertThat(name(b)).isEqualTo(name))).isZero();
        names(b);
        assertThat(selects(b, () -> assertThat(names(b)).startsWith(name))).isZero();
    }

    @Test
    void aCommitInTwoPhasesIsSeenAndCached() throws Exception {
        names(b);
        manager.begin();
        participant(true);
        try (Session session = a.openSession()) {
            session.find(Item.class, 1L).name = "new";
            session.flush();
            assertThat(name(b)).isEqualTo("one");
            manager.commit();
        }
        assertThat(selects(b, () -> assertThat(name(b)).isEqualTo("new"))).isZero();
        assertAllNodesRead("new");
    }

    /** The outbox rows commit with the JTA transaction. */
    @Test
    void unacknowledgedChangesGoToTheOutboxInTheTransaction() throws Exception {
        OutageStore cut = new OutageStore(store);
        try (SessionFactory behind = database.open(settings(cut, true, OUTBOX));
                SessionFactory connected = database.open(settings(store, false, OUTBOX))) {
            assertThat(name(connected)).isEqualTo("one");
            cut.startOutage();
            for (boolean commits : new boolean[] {false, true}) {
                manager.begin();
                participant(commits);
                try (Session session = behind.openSession()) {
                    session.find(Item.class, 1L).name = "new";
                    if (commits) {
                        manager.commit();
                    } else {
                        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
                        assertThat(name(connected)).isEqualTo("one");
                    }
                }
            }
            await().until(() -> name(connected).equals("new"));
        }
    }

    @Test
    void withTheOutboxLeaseOthersSeeACommitAtOnceAlthoughItsSessionWasClosed() throws Exception {
        Map<String, String> lease = Map.of(
                "hibernate.cache.concord.on-unavailable", "outbox", "hibernate.cache.concord.outbox-lease", "true");
        OutageStore cut = new OutageStore(store);
        try (SessionFactory behind = database.open(settings(cut, true, lease));
                SessionFactory connected = database.open(settings(store, false, lease))) {
            cut.startOutage();
            for (String kind : List.of("stateful", "stateless")) {
                await().atMost(Duration.ofMinutes(1)).until(() -> selects(connected, () -> name(connected)) == 0);
                manager.begin();
                participant(true);
                if (kind.equals("stateful")) {
                    behind.inSession(session -> {
                        session.find(Item.class, 1L).name = kind;
                        session.flush();
                    });
                } else {
                    behind.inStatelessSession(session -> session.update(new Item(1, kind)));
                }
                manager.commit();
                assertThat(name(connected)).isEqualTo(kind);
            }
        }
    }

    @Test
    void aRollbackKeepsTheOldState() throws Exception {
        try (Session session = changing("never")) {
            session.clear();
            assertThat(session.find(Item.class, 1L).name).isEqualTo("never");
            manager.rollback();
        }
        assertAllNodesRead("one");
    }

    @Test
    void rollbackOnlyKeepsTheOldState() throws Exception {
        try (Session session = changing("never")) {
            manager.setRollbackOnly();
            assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
        }
        assertAllNodesRead("one");
    }

    /** The locks are already held when the veto arrives. */
    @Test
    void aVetoOfAnotherParticipantReleasesTheLocks() throws Exception {
        try (Session session = changing("never")) {
            participant(false);
            assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
        }
        assertAllNodesRead("one");
    }

    @Test
    void aSuspendedTransactionKeepsItsChangesToItself() throws Exception {
        try (Session session = changing("new")) {
            Transaction outer = manager.suspend();
            manager.begin();
            assertThat(name(a)).isEqualTo("one");
            a.inSession(inner -> inner.find(Item.class, 2L).name = "other");
            manager.commit();
            manager.resume(outer);
            session.clear();
            assertThat(session.find(Item.class, 1L).name).isEqualTo("new");
            assertThat(name(b)).isEqualTo("one");
            manager.commit();
        }
        assertAllNodesRead("new");
    }

    @Test
    void aTransactionThatTakesTooLongIsRolledBack() throws Exception {
        manager.setTransactionTimeout(1);
        Session session = a.openSession();
        manager.begin();
        manager.setTransactionTimeout(0);
        session.find(Item.class, 1L).name = "never";
        session.flush();
        await().pollInSameThread().until(() -> manager.getStatus() != Status.STATUS_ACTIVE);
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
        assertThatThrownBy(session::close).hasMessageContaining("rolled back");
        assertAllNodesRead("one");
    }

    /** The sessions share a connection and see each other's uncommitted changes. */
    @Test
    void sessionsDoNotCacheEachOthersUncommittedChanges() throws Exception {
        manager.begin();
        try (Session first = a.openSession();
                Session second = a.openSession()) {
            first.find(Item.class, 1L).name = "never";
            first.flush();
            assertThat(second.find(Item.class, 1L).name).isEqualTo("never");
            assertThat(second.createSelectionQuery("select name from Item order by id", String.class)
                            .setCacheable(true)
                            .list())
                    .containsExactly("never", "two");
            manager.rollback();
        }
        assertAllNodesRead("one");
    }

    /** Offers what an application has without access to the transaction manager. */
    private static final class WithoutManager implements JtaPlatform {
        private static final long serialVersionUID = 1;

        @Override
        public TransactionManager retrieveTransactionManager() {
            return null;
        }

        @Override
        public UserTransaction retrieveUserTransaction() {
            return com.arjuna.ats.jta.UserTransaction.userTransaction();
        }

        @Override
        public Object getTransactionIdentifier(Transaction transaction) {
            return transaction;
        }

        @Override
        public boolean canRegisterSynchronization() {
            return getCurrentStatus() == Status.STATUS_ACTIVE;
        }

        @Override
        public void registerSynchronization(Synchronization synchronization) {
            new TransactionSynchronizationRegistryImple().registerInterposedSynchronization(synchronization);
        }

        @Override
        public int getCurrentStatus() {
            return new TransactionSynchronizationRegistryImple().getTransactionStatus();
        }
    }

    @Test
    void withoutATransactionManagerNothingUncommittedIsCached() throws Exception {
        Map<String, Object> settings = settings(store, true, Map.of());
        settings.put("hibernate.transaction.jta.platform", new WithoutManager());
        settings.put("hibernate.dialect", H2Dialect.class.getName());
        settings.put("hibernate.hbm2ddl.auto", "none");
        try (SessionFactory factory = database.open(settings)) {
            b.getCache().evictAllRegions();
            manager.begin();
            try (Session first = factory.openSession();
                    Session second = factory.openSession()) {
                first.find(Item.class, 1L).name = "never";
                first.flush();
                assertThat(second.find(Item.class, 1L).name).isEqualTo("never");
                manager.rollback();
            }
            assertAllNodesRead("one");

            manager.begin();
            try (Session session = factory.openSession()) {
                session.find(Item.class, 1L).name = "new";
                manager.commit();
            }
            assertAllNodesRead("new");
        }
    }

    @Test
    void aSecondSessionUsesTheFirstSessionsStartTime() throws Exception {
        manager.begin();
        try (Session first = a.openSession()) {
            first.doWork(connection -> {
                try (var statement = connection.createStatement()) {
                    statement.execute("set session characteristics as transaction isolation level snapshot");
                }
            });
            assertThat(first.createNativeQuery("select name from LooseItem where id = 1", String.class)
                            .getSingleResult())
                    .isEqualTo("one");
            b.inTransaction(session -> session.find(LooseItem.class, 1L).name = "new");
            try (Session second = a.openSession()) {
                assertThat(second.find(LooseItem.class, 1L).name).isEqualTo("one");
            }
            manager.commit();
        }
        assertThat(b.<String>fromSession(session -> session.find(LooseItem.class, 1L).name))
                .isEqualTo("new");
    }

    @Test
    void aSessionMayBeClosedBeforeTheCommit() throws Exception {
        try (Session session = changing("new")) {}
        manager.commit();
        assertAllNodesRead("new");
    }

    @Test
    void aClosedSessionThatIsRolledBackLeavesNoLock() throws Exception {
        try (Session session = changing("never")) {}
        participant(false);
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
        assertAllNodesRead("one");
    }

    @Test
    void aStatelessSessionMayBeClosedBeforeTheCommit() throws Exception {
        manager.begin();
        try (StatelessSession session = a.openStatelessSession()) {
            Item item = Stateless.get(session, Item.class, 1L);
            item.name = "new";
            session.update(item);
        }
        manager.commit();
        assertAllNodesRead("new");
    }
}
