package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.Version;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.internal.DefaultPersistEventListener;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** What a session knows from its own state, instead of the stack, and what it builds only to write. */
@Tag("each-version")
class SessionStateTest {
    @Entity(name = "Shelf")
    static class Shelf {
        @Id
        long id;

        @ManyToOne(cascade = CascadeType.PERSIST)
        Item cascaded;

        @ManyToOne
        Item other;
    }

    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final SessionFactory factory =
            new Databases().open(Map.of("hibernate.cache.concord.store", store), Item.class, Shelf.class);

    @BeforeEach
    void insert() {
        factory.inTransaction(session -> {
            session.persist(new Item(1, "old"));
            session.persist(new Shelf());
        });
        assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();
    }

    @AfterEach
    void close() {
        factory.close();
        store.close();
    }

    private static TransactionSync stateOf(Session session) {
        return TransactionSync.of((SharedSessionContractImplementor) session);
    }

    @Test
    void aReaderBuildsNothingForWritesButRemembersItsRollback() {
        factory.inSession(session -> {
            session.find(Item.class, 1L);
            session.beginTransaction();
            session.createSelectionQuery("from Item", Item.class)
                    .setCacheable(true)
                    .list();
            session.getTransaction().commit();
            session.beginTransaction();
            long rolledBack = stateOf(session).getCachingTimestamp();
            session.find(Item.class, 2L);
            session.getTransaction().rollback();
            assertThat(ReflectionSupport.tryToReadFieldValue(locksField(), stateOf(session))
                            .toOptional())
                    .isEmpty();

            assertThat(stateOf(session).locks().rows().isAfterRollbacks(rolledBack))
                    .isFalse();
        });
    }

    private static Field locksField() {
        return Stream.of(TransactionSync.class.getDeclaredFields())
                .filter(each -> each.getType() == SessionLocks.class)
                .findFirst()
                .orElseThrow();
    }

    /** After a hit, Hibernate would call the instance detached. */
    private void assertFailsInTheDatabase(Consumer<Session> work) {
        assertThatThrownBy(() -> factory.inTransaction(work)).hasRootCauseInstanceOf(SQLException.class);
    }

    @Test
    void aDuplicateThatAFlushPersistsIsNoHit() {
        assumeFalse(Version.getVersionString().startsWith("6."), "its flush persists only after a JPA bootstrap");
        assertFailsInTheDatabase(session -> session.find(Shelf.class, 0L).cascaded = new Item(1, "new"));
    }

    @Test
    void aDuplicateBehindAProxyIsNoHit() {
        Item proxy = factory.fromSession(session -> {
            Item reference = session.getReference(Item.class, 1L);
            Hibernate.initialize(reference);
            return reference;
        });
        assertFailsInTheDatabase(session -> session.persist(proxy));
    }

    @Test
    void aDuplicateIsNoHitAfterTheApplicationHasReplacedTheListeners() {
        listeners().setListeners(EventType.PERSIST, new DefaultPersistEventListener());
        assertFailsInTheDatabase(session -> session.persist(new Item(1, "new")));
    }

    @Test
    void aDetachedReferenceAfterAPersistIsAHit() {
        long statements = Databases.selects(
                factory,
                () -> factory.inTransaction(session -> {
                    Shelf shelf = new Shelf();
                    shelf.id = 1;
                    shelf.other = new Item(1, "old");
                    session.persist(shelf);
                }));
        assertThat(statements).isOne();
    }

    @Test
    void aDuplicateIsNoHitAfterAListenerHasPersistedAnotherEntity() {
        EventListenerGroup<PersistEventListener> group = listeners().getEventListenerGroup(EventType.PERSIST);
        List<PersistEventListener> registered = new ArrayList<>();
        group.fireEventOnEachListener(registered, (each, all) -> all.add(each));
        registered.add(1, new DefaultPersistEventListener() {
            @Override
            public void onPersist(PersistEvent event) {
                if (((Item) event.getObject()).id == 1) {
                    event.getSession().persist(new Item(2, "audit"));
                }
            }
        });
        group.clearListeners();
        registered.forEach(group::appendListener);

        assertFailsInTheDatabase(session -> session.persist(new Item(1, "new")));
    }

    @Test
    void workWithinALoadOfAChildSessionExposesTheConnection() {
        listeners()
                .appendListeners(
                        EventType.POST_LOAD, event -> event.getSession().doWork(Connection::getAutoCommit));
        factory.inTransaction(session -> {
            try (Session child = session.sessionWithOptions().connection().openSession()) {
                child.find(Shelf.class, 0L);
            }
            assertThat(stateOf(session).connection().isExposed()).isTrue();
        });
    }

    @Test
    void aRefreshWithinAFlushEvictsAlsoAfterARollback() {
        factory.inSession(session -> {
            session.beginTransaction();
            Item item = session.find(Item.class, 1L);
            listeners().appendListeners(EventType.PRE_UPDATE, event -> {
                session.refresh(item);
                return false;
            });
            session.find(Shelf.class, 0L).other = item;
            session.flush();
            session.getTransaction().rollback();
        });
        assertThat(factory.getCache().contains(Item.class, 1L)).isFalse();
    }

    private EventListenerRegistry listeners() {
        return factory.unwrap(SessionFactoryImplementor.class).getEventEngine().getListenerRegistry();
    }
}
