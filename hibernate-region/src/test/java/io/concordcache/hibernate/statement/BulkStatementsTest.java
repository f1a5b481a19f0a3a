package io.concordcache.hibernate.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

import io.concordcache.hibernate.Databases;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SharedSessionContract;
import org.hibernate.query.MutationQuery;
import org.hibernate.query.NativeQuery;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An HQL or native statement invalidates only what its SQL and parameters can change. */
@Tag("each-version")
@Tag("slow")
class BulkStatementsTest extends TicketFixture {
    private static final String INCREMENT = "update Ticket set views = views + 1 where id = :id";

    interface Increment extends Function<SharedSessionContract, MutationQuery> {}

    static Stream<Named<Increment>> increments() {
        return Stream.of(
                named("HQL", session -> session.createMutationQuery(INCREMENT).setParameter("id", 1L)),
                named(
                        "HQL with a list",
                        session -> session.createMutationQuery(
                                        "update Ticket t set t.views = t.views + 1 where t.id in :ids")
                                .setParameterList("ids", List.of(1L, 9L))),
                named("SQL", session -> sql(session, INCREMENT).setParameter("id", 1L)),
                named(
                        "SQL with its entity",
                        session -> sql(session, INCREMENT)
                                .addSynchronizedEntityClass(Ticket.class)
                                .setParameter("id", 1L)));
    }

    private static NativeQuery<?> sql(SharedSessionContract session, String sql) {
        return (NativeQuery<?>) session.createNativeMutationQuery(sql);
    }

    @ParameterizedTest
    @MethodSource("increments")
    void anUpdateByKeyInvalidatesItsRow(Increment increment) {
        writer.inTransaction(session -> increment.apply(session).executeUpdate());

        assertOnlyTicketOneMisses();
    }

    @ParameterizedTest
    @MethodSource("increments")
    void soDoesThatOfAStatelessSession(Increment increment) {
        writer.inStatelessTransaction(session -> increment.apply(session).executeUpdate());

        assertOnlyTicketOneMisses();
    }

    /** The other reads that need the ticket miss too, until its lock is released. */
    private void assertOnlyTicketOneMisses() {
        assertThat(misses()).contains("ticket 1", "views").isSubsetOf("ticket 1", "tags 1", "tickets of 1", "views");
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @MethodSource("increments")
    void theTransactionReadsItsOwnChangeAndCachesNoneOfIt(Increment increment) {
        try (Session session = writer.openSession()) {
            session.beginTransaction();
            increment.apply(session).executeUpdate();
            assertThat(view(session)).containsEntry("ticket 1", "a x 1 0").containsEntry("views", 1L);
            session.getTransaction().rollback();
        }

        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @MethodSource("increments")
    void theStateOfAnEarlierFlushIsNotCached(Increment increment) {
        writer.inTransaction(session -> {
            session.find(Ticket.class, 1L).title = "z";
            session.flush();
            increment.apply(session).executeUpdate();
        });

        assertNoNodeIsStale();
    }

    @Test
    void aLaterFlushInvalidatesTheQueriesOfOtherTables() {
        writer.inTransaction(session -> {
            sql(session, INCREMENT).setParameter("id", 1L).executeUpdate();
            Desk desk = new Desk();
            desk.id = 3;
            session.persist(desk);
        });

        assertNoNodeIsStale();
    }

    @Test
    void theKeysComeFromTheInspectedSql() {
        writer.inTransaction(session ->
                sql(session, "update Ticket set views = 5 where " + REWRITTEN).executeUpdate());

        assertThat(misses()).contains("ticket 2").doesNotContain("ticket 1");
        assertNoNodeIsStale();
    }

    @Test
    void aWriteWithoutKeysLeavesTheOtherTablesAlone() {
        writer.inTransaction(
                session -> sql(session, "update Article set views = 5").executeUpdate());

        assertThat(misses()).containsExactly("article 1", "article 2");
        assertNoNodeIsStale();
    }

    @Test
    void anotherDeclaredTableIsInvalidated() {
        writer.inTransaction(session -> sql(session, INCREMENT)
                .addSynchronizedEntityClass(Ticket.class)
                .addSynchronizedEntityClass(Article.class)
                .setParameter("id", 1L)
                .executeUpdate());

        assertThat(misses()).contains("article 1", "article 2");
    }

    @Test
    void aDeclaredSpaceKeepsItsSpelling() {
        Supplier<Object> views = () -> reader.fromSession(
                session -> session.createNativeQuery("select views from Ticket where id = 1", Integer.class)
                        .addSynchronizedQuerySpace("TICKET")
                        .setCacheable(true)
                        .getSingleResult());
        await().pollDelay(Duration.ZERO)
                .until(() -> Databases.selects(reader, () -> {
                            var _ = views.get();
                        })
                        == 0);

        writer.inStatelessTransaction(session -> sql(session, INCREMENT)
                .addSynchronizedQuerySpace("TICKET")
                .setParameter("id", 1L)
                .executeUpdate());

        assertThat(views.get()).isEqualTo(1);
    }

    @Test
    void aTableThatIsNotDeclaredIsInvalidatedToo() {
        writer.inTransaction(session -> sql(session, INCREMENT)
                .addSynchronizedQuerySpace("none")
                .setParameter("id", 1L)
                .executeUpdate());

        assertNoNodeIsStale();
    }

    @Test
    void anUnobservedConnectionInvalidatesTheRole() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Session session = writer.withOptions().connection(connection).openSession()) {
            session.beginTransaction();
            session.createMutationQuery(INCREMENT).setParameter("id", 1L).executeUpdate();
            session.getTransaction().commit();
        }

        assertThat(misses()).contains("ticket 1", "ticket 2");
        assertNoNodeIsStale();
    }
}
