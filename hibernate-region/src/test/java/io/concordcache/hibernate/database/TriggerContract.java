package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Shelf;
import io.concordcache.hibernate.database.ViewEntities.UncachedBook;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.procedure.ProcedureCall;
import org.hibernate.query.MutationQuery;
import org.hibernate.query.SynchronizeableQuery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What triggers, routines, views and cascades write is invalidated, and nothing else. */
@Tag("system")
abstract class TriggerContract extends LibraryFixture {
    static final String COUNT_VISIT = "update visitor set visits = visits + 1";

    static final Function<Session, Object> VISITS = find(Visitor.class, 1, visitor -> visitor.visits);
    static final Function<Session, Object> SHELF = find(Shelf.class, 1, shelf -> shelf.name);

    final List<String> cleanup = new ArrayList<>();

    /** Adds the trigger {@code on_<table>}, which runs after each row is updated. */
    abstract void trigger(String table, String statement);

    /** Adds the procedure {@code helper}. */
    abstract void procedure(String statement);

    /** Adds the function {@code count_visit}. */
    abstract void function(String statement);

    @AfterEach
    void dropTriggers() {
        DatabaseServer.execute(adminUrl, cleanup.toArray(String[]::new));
        cleanup.clear();
    }

    /** Runs statements on the writer's connection, in one transaction. */
    void jdbc(String... statements) {
        write(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                for (String sql : statements) {
                    statement.execute(sql);
                }
            }
        }));
    }

    /** Asserts that a write counts one visit, and costs the shelf no hit. */
    void assertCountsVisit(Runnable write) {
        assertCaches(VISITS, 0);
        assertCaches(query("select visits from visitor"), 0);
        assertCaches(SHELF, "top");

        write.run();

        assertHit(SHELF, "top");
        assertCaches(VISITS, 1);
        assertCaches(query("select visits from visitor"), 1);
    }

    void openLibrary() {
        openBoth(Map.of(), Book.class, Shelf.class, Visitor.class);
    }

    @Test
    void anUncachedTableReachesACachedOneThroughAProcedureAndAnotherTrigger() {
        procedure("update review set book = book");
        trigger("book", "call helper()");
        trigger("review", COUNT_VISIT);
        openBoth(Map.of(), UncachedBook.class, Shelf.class, Visitor.class);

        assertCountsVisit(() -> write(session -> session.find(UncachedBook.class, 1L).price++));
    }

    @ParameterizedTest
    @ValueSource(strings = {"call helper()", "select count_visit()", "update guest set visits = 1"})
    void aRoutineOrViewInvalidatesWhatItWrites(String sql) {
        procedure(COUNT_VISIT);
        function(COUNT_VISIT);
        sql("create view guest as select id, visits from visitor");
        cleanup.add("drop view guest");
        openLibrary();

        assertCountsVisit(() -> jdbc(sql));
    }

    @Test
    void routinesThatJpaCallsAreSeen() {
        procedure("update visitor set visits = 5");
        function(COUNT_VISIT);
        openLibrary();

        assertCountsVisit(() -> write(session ->
                session.createNativeQuery("select count_visit()", Integer.class).getSingleResult()));
        write(session -> session.createStoredProcedureQuery("helper").execute());

        assertCaches(VISITS, 5);
    }

    private void onSuppliedConnection(Consumer<Session> work) {
        try (Connection connection = DriverManager.getConnection(url);
                Session session = writer.withOptions().connection(connection).openSession()) {
            session.beginTransaction();
            work.accept(session);
            session.getTransaction().commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void routinesAndTriggersAreSeenOnAnUnobservedConnection() {
        procedure(COUNT_VISIT);
        function(COUNT_VISIT);
        trigger("book", COUNT_VISIT);
        openLibrary();
        assertCaches(VISITS, 0);
        assertCaches(SHELF, "top");

        int visits = 0;
        for (Consumer<Session> work : List.<Consumer<Session>>of(
                session -> session.createStoredProcedureQuery("helper").execute(),
                session -> {
                    ProcedureCall call = session.createStoredProcedureCall("helper");
                    ((SynchronizeableQuery) call).addSynchronizedEntityClass(Book.class);
                    call.execute();
                },
                session -> {
                    MutationQuery call = session.createNativeMutationQuery("call helper()");
                    ((SynchronizeableQuery) call).addSynchronizedEntityClass(Book.class);
                    call.executeUpdate();
                },
                session -> session.createNativeQuery("select count_visit()", Integer.class)
                        .getSingleResult(),
                session -> session.find(Book.class, 1L).price++,
                session -> session.createMutationQuery("update " + Book.class.getName() + " set price = 9 where id = 1")
                        .executeUpdate())) {
            onSuppliedConnection(work);
            assertCaches(VISITS, ++visits);
            assertHit(SHELF, "top");
        }
    }

    @Test
    void aCascadeFromAnUnmappedTableIsSeen() {
        openBoth(Map.of(), Book.class, Visitor.class);
        assertCaches(find(Book.class, 1, book -> book.price), 1);
        assertCaches(query("select count(*) from book"), 2);
        assertCaches(VISITS, 0);

        jdbc("delete from shelf where id = 1");

        assertHit(VISITS, 0);
        assertCaches(query("select count(*) from book"), 0);
        reader.inSession(session -> assertThat(session.find(Book.class, 1L)).isNull());
    }

    @Test
    void aViewThatIsCreatedLaterIsSeen() {
        openLibrary();
        assertCaches(VISITS, 0);
        sql("create view late as select id, visits from visitor");
        cleanup.add("drop view late");

        jdbc("update late set visits = 1");

        assertCaches(VISITS, 1);
    }

    @Test
    void writesThatChangeNoEntryCostNoHit() {
        trigger("book", "/* update shelf set name = null; */ delete from review");
        openLibrary();
        assertCaches(VISITS, 0);
        assertCaches(SHELF, "top");

        write(session -> session.find(Book.class, 1L).price++);
        jdbc("create temporary table scratch (id int)", "insert into scratch values (1)", "drop table scratch");

        assertHit(VISITS, 0);
        assertHit(SHELF, "top");
    }
}
