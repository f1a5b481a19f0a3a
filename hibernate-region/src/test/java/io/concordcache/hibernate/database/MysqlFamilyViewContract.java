package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Listing;
import io.concordcache.hibernate.database.ViewEntities.Rating;
import io.concordcache.hibernate.database.ViewEntities.Stock;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.junit.jupiter.api.Test;

/** The cases for both MySQL and MariaDB. */
abstract class MysqlFamilyViewContract extends ServerViewContract {
    @Override
    void grantSchema(String name) {
        DatabaseServer.execute(adminUrl, "grant all on " + name + ".* to app");
    }

    @Test
    void aHiddenViewNeedsSynchronizeOrAGrant() {
        DatabaseServer.execute(
                adminUrl, "create user if not exists visitor", "grant select, insert, update, delete on * to visitor");
        Map<String, String> settings = Map.of("hibernate.connection.url", url.replace("user=app", "user=visitor"));

        open(settings, Book.class, Rating.class, Listing.class, Stock.class);
        assertNotCached(reader, REVIEWS, 1, "the view rating, whose definition is hidden");
        assertNotCached(reader, STOCK, 2, "the view stock");
        var listed =
                List.of(find(Listing.class, 1, each -> each.price), query("select price from listing where id = 1"));
        listed.forEach(read -> assertCaches(read, 1));
        write(session -> session.find(Book.class, 1L).price = 5);
        listed.forEach(read -> assertCaches(read, 5));

        DatabaseServer.execute(adminUrl, "grant show view on * to visitor");
        open(settings, Book.class, Rating.class);
        assertCaches(REVIEWS, 1);
        executeNative("insert into review values (2, 1)", "review");
        assertCaches(REVIEWS, 2);
    }

    @Entity(name = "engines")
    @Table(catalog = "information_schema")
    @Immutable
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY)
    static class Engine {
        @Id
        String engine;
    }

    @Test
    void aMappedSystemTableIsNotCachedAndIsNoMissingView() {
        openBoth(Map.of(), Book.class, Engine.class);
        Function<Session, Object> engine = session -> session.find(Engine.class, "InnoDB").engine;

        write(session -> session.persist(new Book()));

        assertThat(logged("has not found")).isEmpty();
        assertNotCached(reader, engine, "InnoDB", "information_schema.engines");
    }

    @Test
    void aQuotedDatabaseNameMayContainADot() {
        String home = DatabaseServer.select(url, "select database()");
        String odd = "`" + home + ".x`";
        DatabaseServer.execute(adminUrl, "create database " + odd);
        grantSchema(odd);
        sql(
                "create view " + odd + ".`my.view` as select * from " + home + ".book",
                "create or replace view rating as select id, price as reviews from " + odd + ".`my.view`");
        try {
            open(Map.of(), Book.class, Rating.class);
            assertCaches(REVIEWS, 1);

            write(session -> session.find(Book.class, 1L).price = 5);

            assertCaches(REVIEWS, 5);
        } finally {
            sql("drop view rating", RATING);
        }
    }

    @Entity(name = "placement")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Placement {
        @Id
        long id;

        String name;
    }

    @Test
    void aWriteThroughAJoinReachesTheViewsOtherRows() {
        sql("create view placement as select b.id, s.name from book b join shelf s on s.id = b.shelf");
        open(Map.of(), Placement.class);
        var second = find(Placement.class, 2, each -> each.name);
        assertCaches(second, "top");

        write(session -> session.find(Placement.class, 1L).name = "low");

        assertCaches(second, "low");
    }
}
