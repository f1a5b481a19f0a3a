package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An entry that the database contradicts is evicted on every node, and an older version never replaces a committed one. */
@Tag("slow")
class HealingTest extends BankFixture {
    private static final String OUTSIDE_CHANGE = "update Note set version = 1, text = 'new'";

    enum Attempt {
        EDIT(session -> session.find(Note.class, 1L).text += "!"),
        EDIT_AFTER_A_CACHED_QUERY(session -> cachedQuery(session).text += "!"),
        EDIT_WITH_AUTO_FLUSH(session -> {
            session.find(Note.class, 1L).text += "!";
            cachedQuery(session);
        }),
        REMOVE(session -> session.remove(session.find(Note.class, 1L))),
        MERGE(session -> {
            Note form = new Note();
            form.id = 1;
            form.version = 1;
            session.merge(form);
        }),
        OPTIMISTIC_LOCK(session -> session.lock(session.find(Note.class, 1L), LockModeType.OPTIMISTIC)),
        FORCED_INCREMENT(
                session -> session.lock(session.find(Note.class, 1L), LockModeType.OPTIMISTIC_FORCE_INCREMENT)),
        PESSIMISTIC_LOCK(session -> session.lock(session.find(Note.class, 1L), LockModeType.PESSIMISTIC_WRITE));

        private final Consumer<Session> work;

        Attempt(Consumer<Session> work) {
            this.work = work;
        }
    }

    private static Note cachedQuery(Session session) {
        return session.createSelectionQuery("from Note", Note.class)
                .setCacheable(true)
                .getSingleResult();
    }

    private void assertFailsOnce(Consumer<Session> work) {
        assertThatThrownBy(() -> node.inTransaction(work::accept)).isInstanceOf(PersistenceException.class);
        other.inTransaction(work::accept);
    }

    @ParameterizedTest
    @EnumSource
    void aRetrySucceedsOnAnotherNode(Attempt attempt) {
        openWarm(Map.of());
        await().pollDelay(Duration.ZERO).until(() -> selects(HealingTest::cachedQuery) == 0);
        sql(OUTSIDE_CHANGE);

        assertFailsOnce(attempt.work);
        assertThat(selects(session -> balance(session, 1))).isZero();
    }

    @Test
    void aRetryOfABatchSucceeds() {
        openWarm(Map.of("hibernate.jdbc.batch_size", "10"));
        sql("insert into Note(id, version, text) values (2, 0, 'old')");
        node.inTransaction(session -> session.find(Note.class, 2L));
        sql(OUTSIDE_CHANGE);

        assertFailsOnce(Attempt.EDIT.work.andThen(session -> session.find(Note.class, 2L).text += "!"));
        assertThat(text(node)).isEqualTo("new!");
    }

    @Test
    void aDeletedRowAndItsCollectionHeal() {
        openWarm(Map.of());
        sql("delete from Account where id = 2");

        assertFailsOnce(session ->
                Optional.ofNullable(session.find(Account.class, 2L)).ifPresent(account -> account.balance++));
        assertFailsOnce(
                session -> assertThat(session.find(Customer.class, 1L).accounts).hasSize(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueryThatShowsANewerVersionHeals(boolean isNative) {
        openWarm(Map.of());
        sql(OUTSIDE_CHANGE);
        assertThat(text(node)).isEqualTo("old");

        node.inTransaction(session -> (isNative
                        ? session.createNativeQuery("select * from Note", Note.class)
                        : session.createSelectionQuery("from Note", Note.class))
                .getResultList());

        assertThat(List.of(text(node), text(other))).containsOnly("new");
    }

    @Test
    void aQueryHealsOnANodeThatHasNeverReadTheEntry() {
        openWarm(Map.of());
        await().pollDelay(Duration.ZERO)
                .until(() -> selects(session ->
                                assertThat(session.find(Note.class, 1L).tags).isEmpty())
                        == 0);
        sql(OUTSIDE_CHANGE);

        other.inTransaction(HealingTest::cachedQuery);

        assertThat(List.of(text(other), text(node))).containsOnly("new");
        await().until(() -> !node.getCache().containsCollection(Note.class.getName() + ".tags", 1L));
    }

    @Test
    void aRefreshHealsDespiteARollback() {
        openWarm(Map.of());
        sql("update Account set balance = 7");
        node.inSession(session -> {
            session.beginTransaction();
            session.refresh(session.find(Account.class, 1L));
            session.getTransaction().rollback();
        });

        other.inTransaction(session -> assertThat(balance(session, 1)).isEqualTo(7));
    }

    @Test
    void anOrdinaryRollbackKeepsTheEntries() {
        openWarm(Map.of());
        node.inSession(session -> {
            session.beginTransaction();
            session.find(Note.class, 1L).text = "x";
            session.flush();
            session.getTransaction().rollback();
        });

        assertThat(selects(BankFixture::readAll)).isZero();
    }

    /** The plain statements stand for a replica that cannot be detected. The unversioned account is the canary. */
    @Test
    @Tag("each-version")
    void anOlderVersionIsNotCached() {
        openWarm(Map.of("hibernate.cache.use_minimal_puts", "false"));
        node.inTransaction(session -> {
            session.find(Customer.class, 1L).name = "Eve";
            session.find(Note.class, 1L).text = "new";
            session.find(Account.class, 1L).balance = 5;
        });
        sql(
                "update Customer set version = 0, name = 'Ada'",
                "update Note set version = 0, text = 'old'",
                "update Account set balance = 100");
        await().pollDelay(Duration.ZERO).until(() -> {
            other.inTransaction(session -> Stream.of("Customer", "Note", "Account")
                    .forEach(name -> session.createSelectionQuery("from " + name, Object.class)
                            .getResultList()));
            return other.fromTransaction(session -> balance(session, 1)) == 100;
        });
        sql("update Customer set version = 1, name = 'Eve'", OUTSIDE_CHANGE);

        assertThat(text(other)).isEqualTo("new");
        other.inTransaction(
                session -> assertThat(session.find(Customer.class, 1L).name).isEqualTo("Eve"));
        assertThat(other.getCache().contains(Customer.class, 1L)).isTrue();
    }

    @Test
    void aDeletedRowIsNotCachedUntilItIsInsertedAgain() {
        openWarm(Map.of());
        node.inTransaction(Attempt.REMOVE.work::accept);
        sql("insert into Note(id, version, text) values (1, 0, 'old')");
        assertThat(text(node)).isEqualTo("old");
        assertThat(node.getCache().contains(Note.class, 1L)).isFalse();
        sql("delete from Note");

        node.inTransaction(session -> {
            Note note = new Note();
            note.id = 1;
            session.persist(note);
        });
        node.inTransaction(session -> session.refresh(session.find(Note.class, 1L)));
        assertThat(text(node)).isNull();
        assertThat(node.getCache().contains(Note.class, 1L)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCollectionsOfAHealedRowLoseNoUpdate(boolean isHealedByAQuery) {
        openWarm(Map.of());
        node.inTransaction(
                session -> assertThat(session.find(Note.class, 1L).tags).isEmpty());
        assertThat(selects(
                        session -> assertThat(session.find(Note.class, 1L).tags).isEmpty()))
                .isZero();
        sql(OUTSIDE_CHANGE, "insert into Tag(Note_id, tags) values (1, 'sql')");

        if (isHealedByAQuery) {
            node.inTransaction(HealingTest::cachedQuery);
        } else {
            assertFailsOnce(Attempt.EDIT.work);
        }

        node.inTransaction(
                session -> assertThat(session.find(Note.class, 1L).tags).containsExactly("sql"));
    }

    @Test
    void aStaleForeignKeyHeals() {
        openWarm(Map.of());
        sql("update Account set customer_id = null", "delete from Customer");

        assertFailsOnce(session -> session.find(Account.class, 1L).balance++);
    }

    @Test
    void aTimeThatItsColumnRoundsDownIsNoOlderVersion() {
        open(Map.of());
        node.inTransaction(session -> session.persist(new Visit()));
        for (int i = 0; i < 10; i++) {
            node.inTransaction(session -> session.find(Visit.class, 1L).pages++);
            node.inTransaction(session -> session.find(Visit.class, 1L));
            assertThat(node.getCache().contains(Visit.class, 1L)).isTrue();
        }
    }

    @Test
    void evictingAllRegionsReachesAQueryRegionThatTheNodeHasNotUsed() {
        open(Map.of());
        Function<Session, String> query = session -> session.createSelectionQuery("select text from Note", String.class)
                .setCacheable(true)
                .setCacheRegion("notes")
                .getSingleResult();
        await().pollDelay(Duration.ZERO)
                .until(() -> Databases.selects(node, () -> node.fromTransaction(query::apply)) == 0);
        sql(OUTSIDE_CHANGE);

        other.getCache().evictAllRegions();

        assertThat(other.<String>fromTransaction(query::apply)).isEqualTo("new");
        assertThat(Databases.selects(other, () -> other.fromTransaction(query::apply)))
                .isZero();
    }
}
