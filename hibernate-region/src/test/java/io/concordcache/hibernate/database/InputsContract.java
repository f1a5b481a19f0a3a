package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.database.InputEntities.Aging;
import io.concordcache.hibernate.database.InputEntities.Counted;
import io.concordcache.hibernate.database.InputEntities.Dated;
import io.concordcache.hibernate.database.InputEntities.Decrypted;
import io.concordcache.hibernate.database.InputEntities.Doubled;
import io.concordcache.hibernate.database.InputEntities.Fresh;
import io.concordcache.hibernate.database.InputEntities.Incomplete;
import io.concordcache.hibernate.database.InputEntities.Own;
import io.concordcache.hibernate.database.InputEntities.Permitted;
import io.concordcache.hibernate.database.InputEntities.Restricted;
import io.concordcache.hibernate.database.InputEntities.Review;
import io.concordcache.hibernate.database.InputEntities.Token;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A role or a query is cached only if all inputs of its SQL are known, and then follows each of them. */
abstract class InputsContract extends LibraryFixture {
    /** Returns the definitions of {@code twice}, which is immutable, and of {@code member_id}, which returns the setting. */
    abstract List<String> functions();

    /** Returns an expression that reads a setting of the database session as a number. */
    abstract String setting();

    abstract String assignment(int value);

    @BeforeAll
    void createObjects() {
        functions().forEach(this::sql);
        sql(
                "create view priced as select id, price from book",
                "create view fresh as select id from book where current_timestamp is not null",
                "create view own as select id from book where id = " + setting());
    }

    static Function<Session, Object> nativeQuery(String sql, String... spaces) {
        return session -> {
            var query = session.createNativeQuery(sql, Object.class);
            List.of(spaces).forEach(query::addSynchronizedQuerySpace);
            return query.setCacheable(true).getSingleResultOrNull();
        };
    }

    void execute(String sql) {
        write(session -> execute(session, sql));
    }

    static void execute(Session session, String sql) {
        session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        });
    }

    /** Asserts that the read keeps its hits after a write to another table, and follows an update of a book's price to 5. */
    void assertFollowsBook(Function<Session, Object> read, Object before, Object after) {
        assertCaches(read, before);
        write(session -> session.find(Visitor.class, 1L).visits++);
        assertHit(read, before);

        write(session -> session.find(Book.class, 1L).price = 5);
        assertCaches(read, after);

        execute("update book set price = 1 where id = 1");
        assertCaches(read, before);
    }

    @Test
    void aNativeQueryNeedsNoDeclaredTables() {
        openBoth(Map.of(), Book.class, Visitor.class, Review.class);

        assertFollowsBook(nativeQuery("select sum(price) from book"), 3, 7);
        assertFollowsBook(nativeQuery("select b.price from review r join book b on b.id = r.book", "review"), 1, 5);
        assertFollowsBook(nativeQuery("select sum(price) from priced"), 3, 7);
        assertFollowsBook(nativeQuery("with dear (p) as (select price from book) select max(p) from dear"), 2, 5);
    }

    @Test
    void aRevokedPermissionInTheSubqueryOfAFilterCounts() {
        openBoth(Map.of(), Permitted.class, Review.class);
        Function<Session, Object> visible = session -> {
            session.enableFilter("reviewed");
            return query("select count(*) from permitted").apply(session);
        };
        assertCaches(visible, 1);

        write(session -> session.remove(session.find(Review.class, 1L)));

        assertCaches(visible, 0);
    }

    @Test
    void aFormulaFollowsATableThatNothingMaps() {
        openBoth(Map.of(), Counted.class, Book.class);
        var reads = List.of(find(Counted.class, 1, each -> each.reviews), query("select reviews from counted"));
        reads.forEach(read -> assertCaches(read, 1));

        execute("insert into review values (2, 2)");
        reads.forEach(read -> assertCaches(read, 2));

        write(session -> session.remove(session.find(Book.class, 1L)));
        reads.forEach(read -> assertCaches(read, 1));
    }

    @Test
    void aViewFollowsTheTablesThatSynchronizeOmits() {
        openBoth(Map.of(), Incomplete.class, Book.class);
        var price = find(Incomplete.class, 1, each -> each.price);
        assertCaches(price, 1);

        write(session -> session.find(Book.class, 1L).price = 5);

        assertCaches(price, 5);
    }

    @Test
    void aQueryOnATableThatWritersIgnoreIsNotCached() {
        open(Map.of(), Book.class);

        assertNotCached(reader, nativeQuery("select visits from visitor", "visitor"), 0, "the table visitor");
        assertNotCached(
                reader,
                nativeQuery("select 0 * count(*) from information_schema.tables"),
                0,
                "information_schema.tables");
    }

    @Test
    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    void theClockPreventsCaching() {
        open(Map.of(), Token.class, Dated.class, Aging.class, Fresh.class, Visitor.class);

        assertNotCached(reader, find(Token.class, 1, each -> each.id), 1, "current_timestamp");
        assertNotCached(
                reader, session -> session.bySimpleNaturalId(Token.class).load("a").id, 1, "current_timestamp");
        assertNotCached(reader, find(Dated.class, 1, each -> each.id), 1, "current_date");
        assertNotCached(reader, find(Aging.class, 1, each -> each.books.getFirst().id), 2, "current_date");
        assertNotCached(reader, find(Fresh.class, 1, each -> each.id), 1, Fresh.class.getName());
        assertNotCached(reader, query("select count(*) from fresh"), 2, "bypassed-unknown-input");
        assertNotCached(
                reader, query("select visits from visitor where local datetime is not null"), 0, "localtimestamp");
        assertCaches(find(Aging.class, 1, each -> each.id), 1);
        assertCaches(query("select visits from visitor"), 0);
    }

    @Test
    void noUserGetsTheRowsOfAnothersSetting() {
        open(Map.of(), Restricted.class, Decrypted.class, Own.class);
        Function<Session, Object> all = session -> List.of(
                        find(Restricted.class, 1, each -> each.id),
                        find(Own.class, 1, each -> each.id),
                        find(Decrypted.class, 1, each -> each.price),
                        query("select id from own"),
                        nativeQuery("select id from book where id = " + setting()))
                .stream()
                .map(read -> read.apply(session))
                .toList();

        for (int member : List.of(1, 1, 2, 2, 1)) {
            Object answers = reader.fromTransaction(session -> {
                execute(session, assignment(member));
                return all.apply(session);
            });
            assertThat(answers).hasToString(member == 1 ? "[1, 1, 1, 1, 1]" : "[null, null, 2, 2, 2]");
        }
    }

    @Test
    void builtInAndImmutableFunctionsKeepTheirHits() {
        open(Map.of(), Book.class, Doubled.class);

        assertCaches(find(Doubled.class, 2, each -> each.price), 4);
        for (String condition : List.of(
                "upper(title) || lower(title) like 'A%' and trim(title) = substring(title, 1, 1) and length(title) = locate('a', title)",
                "cast(price as String) = str(id) and coalesce(nullif(price, 0), 1) = abs(round(sqrt(price), 0)) and mod(price, 2) = sign(price)",
                "year(date 2020-01-02) = 2020 and extract(day of week from date 2020-01-02) > 0 and price = 1",
                "format(datetime 2020-01-02 03:04:05 + price day as 'dd') = '03' and (date 2020-01-02 - date 2020-01-01) by day = price",
                "title ilike 'A' and pad(title with 2 leading 'x') = 'xa' and replace(left(title, 1), 'a', 'b') = 'b' and least(price, 3) in (1)",
                "price = any (select min(b.price) from book b) and exists (select 1 from book c) and (id, price) = (1, 1)")) {
            assertCaches(query("select id from book where " + condition), 1);
        }
        assertCaches(query("select listagg(title, ',') within group (order by title) from book"), "a,b");
        assertCaches(
                query(
                        "select d.n from (select id as id, row_number() over (order by id) as n from book) d where d.id = 2"),
                2);
    }
}
