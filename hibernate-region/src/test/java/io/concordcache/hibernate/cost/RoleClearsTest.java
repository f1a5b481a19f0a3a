package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.cost.CostEntities.Article;
import io.concordcache.hibernate.cost.CostEntities.Audit;
import io.concordcache.hibernate.cost.CostEntities.Charge;
import io.concordcache.hibernate.cost.CostEntities.Headline;
import io.concordcache.hibernate.cost.CostEntities.Line;
import io.concordcache.hibernate.cost.CostEntities.Owner;
import io.concordcache.hibernate.cost.CostEntities.Token;
import io.concordcache.hibernate.cost.CostEntities.Visit;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.RoleClears;
import java.sql.Connection;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What still clears a role is named, counted, and spares the region's other roles. What a flush has not changed is cached. */
@Tag("slow")
class RoleClearsTest {
    private final OutageStore store = new OutageStore(new LocalStore(System::currentTimeMillis));

    @AfterEach
    void close() {
        store.close();
    }

    private List<String> clears() {
        return RoleClears.of(store).counts().entrySet().stream()
                .map(each -> each.getKey().role().replaceAll(".*\\$", "") + " "
                        + each.getKey().cause() + " " + each.getValue())
                .toList();
    }

    @Test
    void startupNamesAndTheMeterCountsWhatClears() {
        try (LogLines log = new LogLines("io.concordcache");
                Application app = new Application(store, 2, Map.of())) {
            app.read(0, 2);
            app.write(session -> session.find(Charge.class, 0L).amount++);
            app.write(session -> session.find(Charge.class, 0L).level++);
            app.write(session -> session.find(Charge.class, 1L).level++);
            app.write(session ->
                    session.createMutationQuery("update Site set note = 'x'").executeUpdate());
            app.factory().getCache().evict(Token.class);

            assertThat(clears())
                    .containsExactlyInAnyOrder("Audit subquery 2", "Site bulk-statement 1", "Token eviction 1");
            assertThat(app.selectsOf(() -> app.read(0, 2))).isEmpty();
            assertThat(log.all())
                    .filteredOn(line -> line.contains("clear all"))
                    .singleElement()
                    .satisfies(message -> assertThat(message.lines().skip(1))
                            .satisfiesExactly(
                                    line -> assertThat(line)
                                            .contains(
                                                    Audit.class.getName(),
                                                    "from charge",
                                                    "store the result in a column"),
                                    line -> assertThat(line).contains(Token.class.getName(), "@Collate")));

            app.write(session ->
                    session.createMutationQuery("update Line set note = 'x'").executeUpdate());
            assertThat(clears()).contains("Line bulk-statement 1").hasSize(4);
            app.factory().getCache().evictAll();
            assertThat(app.factory().getCache().containsCollection(Owner.class.getName() + ".lines", 0L))
                    .isFalse();
        }
    }

    @Test
    void aBatchJobStopsSelectingKeys() {
        try (Application app = new Application(store, 1, Map.of("hibernate.jdbc.batch_size", "20"))) {
            app.write(session -> LongStream.range(1, 300)
                    .forEach(id -> CostEntities.add(
                            session, new Line(), id, line -> line.owner = session.find(Owner.class, 0L))));
            app.read(0, 1);

            assertThat(app.selectsOf(() -> app.write(session -> LongStream.range(0, 300)
                            .forEach(id -> session.remove(session.getReference(Line.class, id))))))
                    .hasSize(100);
            assertThat(clears()).containsExactly("Owner.lines too-many-rows 1");
            assertThat(app.read(0, 1)).containsExactly("[]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox", "degrade"})
    void anOutageClearsOnlyTheRolesThatWereWritten(String policy) {
        try (Application app = new Application(
                store,
                2,
                Map.of(
                        "hibernate.cache.concord.on-unavailable",
                        policy,
                        "hibernate.cache.concord.time-to-live",
                        "1h"))) {
            app.read(0, 2);
            store.startOutage();
            app.write(session -> session.find(Line.class, 0L).owner = session.find(Owner.class, 1L));
            store.endOutage();

            await().until(() -> app.factory().getCache().contains(Owner.class, 0L));
            assertThat(app.read(0, 2)).isEqualTo(app.expected(0, 2));
            assertThat(clears()).contains("Owner.lines outage 1");
        }
    }

    @Test
    void aWriterGetsNoHitThatItsEditMayHaveChanged() {
        try (Application app = new Application(store, 2, Map.of())) {
            app.overtaken(
                    Line.class,
                    0,
                    other -> other.find(Line.class, 0L).owner = other.find(Owner.class, 1L),
                    (session, line) -> {
                        line.note = "x";
                        session.flush();

                        assertThat(Page.LINES.read(session, 1)).isEqualTo("[1]");
                    });
        }
    }

    /** The plain statement stands for a trigger on the audit table.  */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoadOfOwnChangesIsNotCachedByARollback(boolean flushes) {
        try (Application app = new Application(store, 1, Map.of());
                Session session = app.factory().openSession()) {
            session.beginTransaction();
            if (flushes) {
                session.persist(new Visit());
            }
            session.doWork(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("update Line set note = 'x'");
                }
            });
            Page.LINES.read(session, 0);
            session.getTransaction().rollback();

            assertThat(app.read(0, 1)).containsExactly("[0]");
        }
    }

    @Test
    void aUuidInAnotherSpellingIsNeverStale() {
        try (Application app = new Application(store, 1, Map.of())) {
            String mixed = CostEntities.uuid(0).replace("a", "A");
            app.write(session -> session.find(Token.class, mixed));
            app.write(session -> session.find(Token.class, CostEntities.uuid(0)).uses++);
            app.write(session -> session.find(Token.class, mixed).uses++);

            app.write(session -> assertThat(session.find(Token.class, CostEntities.uuid(0)).uses)
                    .isEqualTo(2));
            assertThat(clears()).isEmpty();
        }
    }

    @Test
    void aLoadOfAnInsertThatASavepointUndoesIsNotCached() {
        try (Application app = new Application(store, 1, Map.of())) {

            app.write(session -> {
                Savepoint savepoint = session.doReturningWork(Connection::setSavepoint);
                CostEntities.add(session, new Article(), 1);
                session.flush();
                assertThat(session.find(Headline.class, 1L)).isNotNull();
                session.doWork(connection -> connection.rollback(savepoint));
            });

            app.write(session -> assertThat(session.find(Headline.class, 1L)).isNull());
        }
    }

    @Test
    void aLoadOfAChangeByJdbcThatASavepointUndoesIsNotCached() {
        try (Application app = new Application(store, 1, Map.of())) {
            app.write(session -> {
                session.persist(new Visit());
                Connection connection = session.doReturningWork(same -> same);
                Savepoint savepoint = assertDoesNotThrow(() -> connection.setSavepoint());
                assertDoesNotThrow(() -> connection.createStatement().execute("update Line set note = 'x'"));
                assertThat(Page.LINES.read(session, 0)).isEqualTo("[0x]");
                assertDoesNotThrow(() -> connection.rollback(savepoint));
            });
            assertThat(app.read(0, 1)).containsExactly("[0]");
        }
    }
}
