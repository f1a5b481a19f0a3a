package io.concordcache.hibernate.conversion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.conversion.Cards.Account;
import io.concordcache.hibernate.conversion.Cards.Card;
import io.concordcache.hibernate.conversion.Cards.Folder;
import io.concordcache.hibernate.conversion.Cards.Note;
import io.concordcache.hibernate.conversion.Cards.Scan;
import io.concordcache.hibernate.conversion.Cards.Stamp;
import io.concordcache.hibernate.conversion.Cards.Wallet;
import jakarta.persistence.OptimisticLockException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.HibernateException;
import org.hibernate.Interceptor;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PreDeleteEventListener;
import org.hibernate.event.spi.PreInsertEventListener;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hit runs the application's converters, types and listeners as a load does, and a commit caches only what the database has stored. */
abstract class ApplicationCodeContract extends ConversionFixture {
    private static final Function<Session, Object> CARD = session -> session.find(Card.class, 2L);
    private static final Function<Session, Object> NOTE = session -> session.find(Note.class, 1L);

    private void openWithRows(Map<String, ?> settings) {
        open("", settings);
        foreign(
                "insert into Card (id, name, pan, label, pin, code, typed, bank, digits, main_id) values"
                        + " (1, 'main', '11', '21', X'32', '31', '41', 'b', '51', null),"
                        + " (2, 'extra', '61', '72', X'33', '82', '92', 'c', '02', 1)",
                "insert into Card (id) values (3)",
                "insert into Wallet (id, open) values (1, 'Y'), (2, 'N')",
                "insert into Wallet_steps (Wallet_id, place, steps) values (1, 0, '11'), (1, 1, '12'), (2, 0, '11'), (2, 1, '21')",
                "insert into Wallet_pans (Wallet_id, pans) values (1, '11'), (1, '12'), (2, '11'), (2, '21')",
                "insert into Wallet_secrets (Wallet_id, code) values (1, '11'), (1, '12'), (2, '11'), (2, '21')",
                "insert into Wallet_typed (Wallet_id, typed) values (1, '11'), (1, '12'), (2, '11'), (2, '21')",
                "insert into Wallet_limits (Wallet_id, pan, amount) values (1, '11', 1), (1, '12', 2), (2, '11', 1), (2, '21', 2)",
                "insert into Account (id, name, login) values (1, 'ann', 'ann1')",
                "insert into Scan (id, content) values (1, '11')",
                "insert into Folder (id, created) values (1, now()), (2, now())",
                "insert into Note (id, title, body, due, done, mark, folder_id) values (1, 't', 'b', 1, true, 'm', 1)");
    }

    private void evictAll() {
        first.getCache().evictAllRegions();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachCallerGetsItsOwnViewOfAnEntity(boolean isStructured) {
        openWithRows(Map.of("hibernate.cache.use_structured_entries", isStructured));
        Function<Session, Object> all = session -> List.of(CARD.apply(session), session.find(Card.class, 3L));
        List<Runnable> loads = List.of(
                () -> assertCached(all),
                () -> read(
                        first,
                        session -> session.createSelectionQuery(
                                        "from Card c left join fetch c.main order by c.id desc", Card.class)
                                .list()),
                () -> read(first, session -> {
                    try (Stream<Card> cards = session.createSelectionQuery("from Card order by id", Card.class)
                            .getResultStream()) {
                        return cards.toList();
                    }
                }),
                () -> first.inStatelessSession(
                        session -> Stream.of(2L, 3L).forEach(id -> Stateless.get(session, Card.class, id))));
        // A stateless session of Hibernate 6.6 does not use the cache.
        List<Runnable> filling = HibernateVersion.isAtLeast(7, 0) ? loads : loads.subList(0, loads.size() - 1);
        for (Caller loader : Caller.values()) {
            for (Runnable load : filling) {
                evictAll();
                loader.run(load);
                Stream.of(Caller.values()).forEach(reader -> reader.run(() -> assertHit(all)));
            }
        }
    }

    private static List<Function<Session, ?>> collectionsOf(long id) {
        Function<Collection<?>, Object> sorted =
                elements -> elements.stream().map(String::valueOf).sorted().toList();
        return List.of(
                session -> session.find(Wallet.class, id).steps,
                session -> sorted.apply(session.find(Wallet.class, id).pans),
                session -> sorted.apply(session.find(Wallet.class, id).secrets),
                session -> sorted.apply(session.find(Wallet.class, id).typed),
                session -> {
                    try {
                        return sorted.apply(
                                session.find(Wallet.class, id).limits.entrySet());
                    } catch (HibernateException e) { // a null key
                        return e.getClass();
                    }
                });
    }

    /** The clerk cannot tell the elements of the second wallet apart, and the guest sees none. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachCallerGetsItsOwnViewOfACollection(boolean isStructured) {
        openWithRows(Map.of("hibernate.cache.use_structured_entries", isStructured));
        for (Caller loader : Caller.values()) {
            evictAll();
            loader.run(() -> Stream.of(1, 2).forEach(id -> collectionsOf(id).forEach(this::assertRight)));
            if (loader != Caller.GUEST) {
                Stream.of(Caller.OWNER, Caller.CLERK)
                        .forEach(reader -> reader.run(() -> collectionsOf(1).forEach(this::assertHit)));
            }
            collectionsOf(2).forEach(this::assertCached);
            for (Caller reader : Caller.values()) {
                reader.run(() -> Stream.of(1, 2).forEach(id -> collectionsOf(id).forEach(this::assertRight)));
            }
        }
        evictAll();
        read(
                first,
                session -> session.createSelectionQuery("from Wallet w join fetch w.pans", Wallet.class)
                        .list());
        Caller.CLERK.run(() -> assertHit(collectionsOf(2).get(1)));
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    private static Function<Session, ?> login(String login) {
        return session -> session.bySimpleNaturalId(Account.class).load(login) != null;
    }

    @Test
    void aMaskedNaturalIdIsNeitherCachedNorKeepsTheTrueOneAlive() {
        openWithRows(Map.of());
        Caller.CLERK.run(() -> assertCached(session -> session.find(Account.class, 1L).login));
        assertRight(login("*1"));
        evictAll();
        assertCached(login("ann1"));

        Caller.CLERK.run(() -> first.inTransaction(session -> session.find(Account.class, 1L).name = "anne"));

        assertThat(select("select login from Account")).isEqualTo("*1");
        assertRight(login("ann1"));
        assertCached(login("*1"));
    }

    @Test
    void aCachedQueryGivesEachCallerItsOwnView() {
        openWithRows(Map.of());
        Function<String, Function<Session, ?>> query = hql -> session -> session.createSelectionQuery(hql, Object.class)
                .setCacheable(true)
                .list();
        for (Caller caller : Caller.values()) {
            caller.run(() -> {
                assertRight(query.apply("from Card order by id"));
                assertRight(query.apply("select typed from Card order by id"));
                assertCached(query.apply("select pan from Card order by id"));
                assertCached(query.apply("select iban from Card order by id"));
            });
        }
    }

    @Test
    void aTypeThatReadsAStreamIsReadFromTheDatabaseAndReported() {
        openWithRows(Map.of());
        for (Caller caller : Caller.values()) {
            caller.run(() -> assertRight(session -> session.find(Scan.class, 1L).content));
        }
        assertThat(CacheReport.of(first).roles())
                .filteredOn(use -> use.role().endsWith("Scan"))
                .singleElement()
                .satisfies(use -> assertThat(use.misses()).containsKey("bypassed-mapping"));
    }

    @Test
    void aWriteOfAConvertedValueIsReadBackAsTheDatabaseHasIt() {
        openWithRows(Map.of());
        assertCached(CARD);

        first.inTransaction(session -> session.find(Card.class, 2L).pan = "77");
        first.inTransaction(session -> {
            Card card = new Card();
            card.id = 4;
            card.pan = "88";
            session.persist(card);
            session.flush();
            Caller.CLERK.run(() -> session.refresh(card));
            session.setReadOnly(card, true);
        });

        for (Caller caller : Caller.values()) {
            caller.run(() -> assertCached(session -> List.of(CARD.apply(session), session.find(Card.class, 4L))));
        }
    }

    @Test
    void theCheckBeforeWritingBackComparesColumns() {
        openWithRows(Map.of());
        Function<Session, Account> fromResult = session -> session.createSelectionQuery("from Account", Account.class)
                .setCacheable(true)
                .getSingleResult();
        assertCached(CARD);
        assertCached(session -> fromResult.apply(session).login);
        collectionsOf(1).forEach(this::assertCached);

        // The caller changes between the hit and the flush.
        first.inTransaction(session -> Caller.CLERK.run(() -> {
            session.find(Card.class, 2L).name = "edited";
            fromResult.apply(session).name = "edited";
            session.find(Wallet.class, 1L).steps.add("13");
        }));
        assertThat(VerifiedHits.of(nodes).wrong()).isZero();

        assertCached(session -> session.find(Card.class, 1L));
        foreign("update Card set pan = '92' where id = 1");
        assertThatThrownBy(() ->
                        Caller.CLERK.run(() -> first.inTransaction(session -> session.find(Card.class, 1L).name = "x")))
                .isInstanceOf(OptimisticLockException.class);
    }

    @Test
    void verificationComparesColumns() {
        openWithRows(VerifiedHits.EVERY_HIT);
        for (Caller caller : Caller.values()) {
            caller.run(() -> {
                assertRight(CARD);
                collectionsOf(1).forEach(this::assertRight);
            });
        }
        assertThat(VerifiedHits.of(nodes).verified()).isPositive();
        assertThat(VerifiedHits.of(nodes).wrong()).isZero();

        foreign("update Card set typed = '12' where id = 2");
        Caller.CLERK.run(() -> assertRight(CARD));
        assertThat(VerifiedHits.of(nodes).wrong()).isPositive();
    }

    /** Registers a listener after startup and before all others. */
    private <T> void listen(EventType<T> type, T listener) {
        for (SessionFactory node : List.of(first, second, uncached)) {
            node.unwrap(SessionFactoryImplementor.class)
                    .getServiceRegistry()
                    .requireService(EventListenerRegistry.class)
                    .getEventListenerGroup(type)
                    .prependListener(listener);
        }
    }

    private static int indexOf(EntityPersister entity, String attribute) {
        return List.of(entity.getPropertyNames()).indexOf(attribute);
    }

    private void onLoadOfNote(Consumer<PreLoadEvent> change) {
        listen(EventType.PRE_LOAD, (PreLoadEventListener) event -> {
            if (event.getEntity() instanceof Note) {
                change.accept(event);
            }
        });
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    private static Function<Session, ?> title(String title) {
        return session -> session.bySimpleNaturalId(Note.class).load(title);
    }

    @Test
    void aListenerDecodesEachHitOnce() {
        openWithRows(Map.of());
        onLoadOfNote(event -> {
            event.getState()[indexOf(event.getPersister(), "body")] += "!";
            ((Stamp) event.getState()[indexOf(event.getPersister(), "stamp")]).mark += "?";
        });
        assertCached(NOTE);
        assertCached(title("t"));

        first.inTransaction(session -> session.find(Note.class, 1L).done = false);

        assertThat(select("select body || mark from Note")).isEqualTo("b!m?");
        assertCached(NOTE);
    }

    @Test
    void aListenerThatChangesKeysLeavesNoWrongEntries() {
        openWithRows(Map.of());
        Function<Session, ?> notes =
                session -> session.find(Folder.class, 1L).notes.size();
        assertCached(title("t"));
        assertCached(notes);
        onLoadOfNote(event -> {
            event.getState()[indexOf(event.getPersister(), "title")] = "other";
            event.getState()[indexOf(event.getPersister(), "folder")] = null;
        });
        assertCached(NOTE);
        assertRight(title("other"));

        first.inTransaction(session -> session.find(Note.class, 1L).done = false);

        assertRight(title("t"));
        assertCached(notes);
    }

    @Test
    void anInterceptorDecodesEachHitOnce() {
        openWithRows(Map.of());
        Interceptor decoder = new Interceptor() {
            @Override
            public boolean onLoad(Object entity, Object id, Object[] state, String[] names, Type[] types) {
                state[List.of(names).indexOf("body")] += "!";
                return true;
            }
        };
        assertCached(session -> {
            try (Session intercepted = session.getSessionFactory()
                    .withOptions()
                    .interceptor(decoder)
                    .openSession()) {
                return NOTE.apply(intercepted);
            }
        });
        assertHit(NOTE);
    }

    private static Note note(long id, String title, String body) {
        Note note = new Note();
        note.id = id;
        note.title = title;
        note.body = body;
        return note;
    }

    @Test
    void listenersThatChangeNothingKeepTheHitsOfLoadsAndWrites() {
        openWithRows(Map.of());
        onLoadOfNote(_ -> {});
        listen(EventType.PRE_INSERT, (PreInsertEventListener) _ -> false);
        listen(EventType.PRE_UPDATE, (PreUpdateEventListener) _ -> false);
        assertCached(NOTE);

        first.inTransaction(session -> {
            session.find(Note.class, 1L).body = "edited";
            session.persist(note(2, "new", "b"));
        });

        assertHit(NOTE);
        assertHit(title("new"));
    }

    @Test
    void aVetoedWriteIsNotCached() {
        openWithRows(Map.of());
        assertCached(title("t"));
        listen(EventType.PRE_INSERT, (PreInsertEventListener) _ -> true);
        listen(EventType.PRE_UPDATE, (PreUpdateEventListener) _ -> true);
        listen(EventType.PRE_DELETE, (PreDeleteEventListener) _ -> true);
        List<Consumer<Session>> writes = List.of(
                session -> session.persist(note(2, "new", "b")),
                session -> session.persist(note(1, "new", "again")),
                session -> session.find(Note.class, 1L).title = "new",
                session -> session.remove(session.find(Note.class, 1L)));
        for (Consumer<Session> write : writes) {
            first.inTransaction(write::accept);

            assertRight(session -> session.find(Note.class, 2L));
            assertRight(title("new"));
            assertCached(NOTE);
            assertCached(title("t"));
        }
    }

    @Test
    void aCommitCachesWhatListenersHaveMadeTheDatabaseStore() {
        openWithRows(Map.of());
        listen(EventType.PRE_INSERT, (PreInsertEventListener) event -> {
            event.getState()[indexOf(event.getPersister(), "body")] += " inserted";
            return false;
        });
        first.inTransaction(session -> session.persist(note(2, "new", "b")));
        assertHit(session -> session.find(Note.class, 2L));

        first.unwrap(SessionFactoryImplementor.class)
                .getServiceRegistry()
                .requireService(EventListenerRegistry.class)
                .appendListeners(EventType.PRE_UPDATE, (PreUpdateEventListener) event -> {
                    boolean isNote = event.getEntity() instanceof Note;
                    event.getState()[indexOf(event.getPersister(), isNote ? "body" : "created")] =
                            isNote ? "updated" : Instant.EPOCH;
                    return false;
                });
        first.inTransaction(session -> {
            session.find(Note.class, 1L).done = false;
            session.find(Folder.class, 1L).name = "named";
        });
        assertHit(NOTE);
        assertCached(session -> session.find(Folder.class, 1L).created);
    }

    @Test
    void anEmptyStringIsReadBackAsTheDatabaseHasIt() {
        open(";MODE=Oracle", Map.of());
        first.inTransaction(session -> {
            session.persist(note(1, "t", ""));
            session.persist(note(2, "", "b"));
            session.persist(note(3, "full", "b"));
        });

        assertHit(session -> session.find(Note.class, 3L));
        assertRight(title(""));
        assertCached(NOTE);

        first.inTransaction(session -> session.find(Note.class, 3L).body = "");
        assertCached(session -> session.find(Note.class, 3L));
    }
}
