package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_ONLY;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.hibernate.database.ViewEntities.Bargain;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Rating;
import io.concordcache.hibernate.database.ViewEntities.Shelf;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Immutable;
import org.junit.jupiter.api.Test;

class PostgresqlViewTest extends ServerViewContract {
    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    void grantSchema(String name) {
        DatabaseServer.execute(adminUrl, "grant all on schema " + name + " to app");
    }

    private void withRating(String definition, Runnable test) {
        sql("drop view rating", definition);
        try {
            test.run();
        } finally {
            sql("alter table rating rename to rating" + System.nanoTime(), RATING);
        }
    }

    @Test
    void aMaterializedViewKeepsItsHitsUntilItIsRefreshed() {
        withRating(RATING.replace("create view", "create materialized view"), () -> {
            open(Map.of(), Rating.class, Book.class);
            assertCaches(REVIEWS, 1);

            executeNative("insert into review values (2, 1)", "review");
            assertHit(REVIEWS, 1);

            executeNative("refresh materialized view rating", "rating");
            assertCaches(REVIEWS, 2);
        });
    }

    @Test
    void aViewFollowsThePartitionsOfItsTable() {
        sql(
                "create table vote (book bigint) partition by list (book)",
                "create table first_vote partition of vote default",
                "insert into vote values (1)");
        withRating(RATING.replace("from review", "from vote"), () -> {
            open(Map.of(), Rating.class);
            assertCaches(REVIEWS, 1);

            executeNative("insert into first_vote values (1)", "first_vote");

            assertCaches(REVIEWS, 2);
        });
    }

    @Entity(name = "published")
    @Table(schema = "api", name = "book")
    @Immutable
    @Cache(usage = READ_ONLY)
    static class Published {
        @Id
        long id;

        long total;
    }

    @Test
    void aViewHasTheNameOfItsTableInAnotherSchema() {
        sql(
                "create schema api",
                "create view api.book as select s.id, sum(price) as total from shelf s, public.book group by s.id");
        open(Map.of(), Published.class, Book.class, Shelf.class);
        Function<Session, Object> total = find(Published.class, 1, each -> each.total);
        Function<Session, Object> shelf = find(Shelf.class, 1, each -> each.name);
        assertCaches(total, 3);
        assertCaches(shelf, "top");
        assertCaches(BOOK, 1);

        write(session -> session.find(Book.class, 2L).price = 5);
        assertCaches(total, 6);
        assertHit(shelf, "top");

        write(session -> session.find(Shelf.class, 1L).name = "low");
        assertHit(BOOK, 1);
    }

    @Test
    void aFormulaOnATemporaryTableIsNotCached() {
        sql("alter view worth rename to former");
        try {
            open(Map.of("hibernate.connection.pool_size", 1), ViewEntities.Valuation.class, Book.class);
            executeNative("create temporary table worth as select 1 as id, 3 as total");

            assertNotCached(reader, VALUATION, 3, "worth");
        } finally {
            sql("alter view former rename to worth");
        }
    }

    @Test
    void plainSqlOnAWatchedTableReachesItsViews() {
        open(Map.of("hibernate.cache.concord.sql-changes", "book"), Book.class, Bargain.class);
        SqlChanges changes = SqlChanges.of(reader);
        sql(changes.installScript());
        try {
            changes.awaitVisible();
            Function<Session, Object> queried = query("select price from bargain where id = 1");
            assertCaches(BARGAIN, 1);
            assertCaches(queried, 1);

            sql("update book set price = 5");
            changes.awaitVisible();

            assertCaches(BARGAIN, 5);
            assertCaches(queried, 5);
        } finally {
            sql(changes.removalScript());
        }
    }
}
