package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Shelf;
import io.concordcache.hibernate.database.ViewEntities.UncachedBook;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Synchronize;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A trigger that writes another cached table gets one warning. */
@Tag("system")
abstract class TriggerWarningContract extends LibraryFixture {
    static final String COUNT_VISIT = "update visitor set visits = visits + 1";

    final List<String> cleanup = new ArrayList<>();

    /** Adds the trigger {@code on_<table>}, which runs after each row is updated. */
    abstract void trigger(String table, String statement);

    /** Adds the procedure {@code helper}. */
    abstract void procedure(String statement);

    @AfterEach
    void dropTriggers() {
        sql(cleanup.toArray(String[]::new));
        cleanup.clear();
    }

    List<String> warnings() {
        return logged("The trigger ");
    }

    @Test
    void theWarningNamesTheTriggerBothTablesAndTheRemedy() {
        trigger("book", COUNT_VISIT);

        open(Map.of(), Book.class, Visitor.class);
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("on_book on book writes visitor", Visitor.class.getName(), "@Synchronize(\"book\")");

        assertCaches(query("select visits from visitor"), 0);
        assertThat(warnings()).hasSize(1);
    }

    @Test
    void anUncachedTableReachesACachedOneThroughAProcedureAndAnotherTrigger() {
        procedure("update review set book = book");
        trigger("book", "call helper()");
        trigger("review", COUNT_VISIT);

        open(Map.of("hibernate.cache.use_query_cache", "false"), UncachedBook.class, Visitor.class);

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("on_review on review writes visitor", "@Synchronize(\"book\")");
    }

    @Entity(name = "visitor")
    @Synchronize("book")
    @Cache(usage = READ_WRITE)
    static class SynchronizedVisitor {
        @Id
        long id;

        int visits;
    }

    @Test
    void theRemedyCorrectsTheAnswersAndEndsTheWarning() {
        trigger("book", COUNT_VISIT);
        open(Map.of(), Book.class, SynchronizedVisitor.class);
        List<Function<Session, Object>> reads =
                List.of(find(SynchronizedVisitor.class, 1, each -> each.visits), query("select visits from visitor"));
        reads.forEach(read -> assertCaches(read, 0));

        write(session -> session.find(Book.class, 1L).price++);

        reads.forEach(read -> assertCaches(read, 1));
        assertThat(warnings()).isEmpty();
    }

    @Entity(name = "visitor")
    static class UncachedVisitor {
        @Id
        long id;
    }

    @Test
    void anUncachedTableGetsItsWarningWithTheFirstCachedQuery() {
        trigger("book", COUNT_VISIT);
        open(Map.of(), Book.class, UncachedVisitor.class);
        assertCaches(query("select count(*) from book"), 2);
        assertThat(warnings()).isEmpty();

        assertCaches(query("select count(*) from visitor"), 1);
        assertCaches(query("select max(id) from visitor"), 1);

        assertThat(warnings()).singleElement().asString().contains("on_book on book writes visitor", "cached queries");
    }

    @Test
    void writesThatChangeNoEntryGetNoWarning() {
        trigger(
                "book",
                "insert into visitor values (new.id + 1, 0); insert into audit.shelf values (1); delete from audit.shelf");
        trigger("shelf", "/* update book set price = 0; */ delete from review");
        trigger("review", "delete from unmapped");

        open(Map.of(), Book.class, Shelf.class, Visitor.class);

        assertThat(warnings()).isEmpty();
    }
}
