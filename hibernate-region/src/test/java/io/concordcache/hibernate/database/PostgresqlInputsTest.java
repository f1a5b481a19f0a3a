package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.junit.jupiter.api.Test;

class PostgresqlInputsTest extends ServerInputsContract {
    private record OneTenant() implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return "a";
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    @Entity(name = "stand")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Stand {
        @Id
        long id;

        @Formula("place + 1")
        int worth;
    }

    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    List<String> functions() {
        return List.of(
                "create function twice(n int) returns int language plpgsql immutable as 'begin execute ''select 1''; return 2 * n; end'",
                "create function member_id() returns int language sql stable as $$ select " + setting() + " $$",
                "create function prices(s bigint) returns setof int language sql stable as 'select price from book where shelf = s'",
                """
                create function worth(s bigint) returns bigint language plpgsql as $$
                declare total numeric(9, 0); n int;
                begin
                  select sum(p), count(*) into total, n from prices(s) as t(p);
                  if (n = 0) then raise exception 'shelf % is empty', s; end if;
                  return total;
                end $$""",
                "create function visit() returns int language sql as 'update visitor set visits = visits + 1 returning 1'");
    }

    @Override
    String setting() {
        return "cast(current_setting('app.org') as int)";
    }

    @Override
    String assignment(int value) {
        return "set local app.org = " + value;
    }

    @Test
    void aViewFollowsTheFunctionOfAnOperator() {
        sql(
                "create function plus_worth(bigint, bigint) returns bigint language sql stable as 'select $1 + worth($2)'",
                "create operator ### (function = plus_worth, leftarg = bigint, rightarg = bigint)",
                "create view added as select id ### id as total, now from shelf, (select date '2020-01-01' + interval '1 day' as now) d");
        openBoth(Map.of(), Book.class, Visitor.class, ViewEntities.Shelf.class);

        assertFollowsBook(nativeQuery("select total from added"), 4, 8);
    }

    @Test
    void aQueryFollowsTheFunctionOfAnOperator() {
        sql(
                "create function is_worth(bigint, int) returns boolean language sql stable as 'select worth($1) = $2'",
                "create operator <=> (function = is_worth, leftarg = bigint, rightarg = int)",
                "create extension pg_trgm");
        openBoth(Map.of(), Book.class, Visitor.class, ViewEntities.Shelf.class);

        assertFollowsBook(nativeQuery("select count(*) from shelf where id<=>+3"), 1, 0);
        assertNotCached(reader, nativeQuery("select count(*) from shelf where name % 'top'"), 1, "similarity_op");
        assertCaches(nativeQuery("select count(*) from shelf where similarity(name, 'top') >= 1"), 1);
    }

    @Test
    void aQueryFollowsAFunctionThatLooksLikeAColumn() {
        sql("create function total(shelf) returns bigint language sql stable as 'select worth($1.id)'");
        openBoth(Map.of(), Book.class, Visitor.class, ViewEntities.Shelf.class);

        assertFollowsBook(nativeQuery("select s.total from shelf s"), 3, 7);
    }

    @Test
    void aQueryFollowsTheFunctionOfACast() {
        sql(
                "create function to_worth(shelf) returns bigint language sql stable as 'select worth($1.id)'",
                "create cast (shelf as bigint) with function to_worth");
        openBoth(Map.of(), Book.class, Visitor.class, ViewEntities.Shelf.class);

        assertFollowsBook(nativeQuery("select cast(s as bigint) from shelf s"), 3, 7);
    }

    @Test
    void aQueryAndAFormulaFollowTheFunctionOfAnImplicitCast() {
        sql(
                "create type rack as enum ('top')",
                "create table stand as select 1::bigint id, 'top'::rack place",
                "create function rack_worth(rack) returns int language sql stable as 'select worth(1)'",
                "create cast (rack as int) with function rack_worth as implicit");
        try {
            openBoth(Map.of(), Book.class, Visitor.class, Stand.class);

            assertFollowsBook(nativeQuery("select place + 1 from stand"), 4, 8);
            assertFollowsBook(find(Stand.class, 1, stand -> stand.worth), 4, 8);
        } finally {
            sql("drop table stand", "drop type rack cascade");
        }
    }

    @Test
    void anImplicitCastBetweenBuiltInTypesCountsEverywhere() {
        DatabaseServer.execute(
                adminUrl,
                "create function flag_worth(boolean) returns bigint language sql stable as 'select worth(1)'",
                "create cast (boolean as bigint) with function flag_worth as implicit");
        try {
            openBoth(Map.of(), Book.class, Visitor.class);

            assertFollowsBook(nativeQuery("select 1 + true"), 4, 8);
        } finally {
            DatabaseServer.execute(adminUrl, "drop function flag_worth cascade");
        }
    }

    @Test
    void aQueryAndAViewFollowTheFunctionOfAnAggregate() {
        sql(
                "create function add_worth(bigint, bigint) returns bigint language sql stable as 'select $1 + worth($2)'",
                "create aggregate sum_worth(bigint) (sfunc = add_worth, stype = bigint, initcond = 0)",
                "create view summed as select sum_worth(id) from shelf");
        openBoth(Map.of(), Book.class, Visitor.class, ViewEntities.Shelf.class);

        assertFollowsBook(nativeQuery("select sum_worth(id) from shelf"), 3, 7);
        assertFollowsBook(nativeQuery("select * from summed"), 3, 7);
    }

    /** The cast has the form of the one from PostGIS' {@code topogeometry} to {@code geometry}. */
    @Test
    void anExtensionsCastCostsOnlyTheTablesOfItsType() {
        DatabaseServer.execute(
                adminUrl,
                "create extension citext; create extension hstore; create extension pgcrypto",
                "create type outline as (id int); alter extension hstore add type outline",
                "create function title(outline) returns citext language plpgsql stable as 'begin execute ''select 1''; return visit(); end'",
                "alter extension hstore add function title",
                "create cast (outline as citext) with function title as implicit");
        sql(
                "alter table book add note citext, add tags hstore",
                "create table stand (id bigint, place int, shape outline)");
        try {
            openBoth(Map.of(), Book.class, Visitor.class, Stand.class);

            assertFollowsBook(find(Book.class, 1, book -> book.price), 1, 5);
            assertFollowsBook(
                    nativeQuery(
                            "select sum(cast(price as int)) from book b where b.title like '_' and note is null and tags -> 'a' is null"),
                    3,
                    7);
            assertCaches(find(Visitor.class, 1, visitor -> visitor.visits), 2);
            assertNotCached(reader, nativeQuery("select count(*) from stand"), 0, "SQL that cannot be read");
            assertHit(find(Visitor.class, 1, visitor -> visitor.visits), 2);
        } finally {
            DatabaseServer.execute(adminUrl, "drop table stand", "drop extension hstore, citext, pgcrypto cascade");
        }
    }

    @Test
    void aParameterThatTheDatabaseReadsAsTheClockPreventsCaching() {
        open(Map.of(), Book.class);
        Function<String, Long> selects = time -> Databases.selects(
                reader,
                () -> reader.inTransaction(session -> session.createNativeQuery(
                                "select count(*) from book where cast(:time as timestamp) > '2020-01-01'", Object.class)
                        .setParameter("time", time)
                        .setCacheable(true)
                        .list()));

        await().pollDelay(Duration.ZERO).until(() -> selects.apply("2021-01-01") == 0);
        assertThat(Stream.of("now", "now", " Today", " Today").map(selects)).containsOnly(1L);
    }

    @Test
    void aLockThatTheDialectAddsIsTakenEachTime() {
        open(Map.of(), Book.class);
        Function<Session, Object> price =
                session -> session.createNativeQuery("select price from book where id = 1", Object.class)
                        .setHibernateLockMode(LockMode.PESSIMISTIC_WRITE)
                        .setCacheable(true)
                        .getSingleResult();

        for (int i = 0; i < 3; i++) {
            assertThat(Databases.selects(reader, () -> reader.fromTransaction(price::apply)))
                    .isOne();
        }
    }

    @Test
    void aTenantFollowsTheInputsOfItsPolicies() {
        sql(
                "create table nickname as select id, price from book",
                "create table offer as select id from book",
                "alter table nickname enable row level security, force row level security",
                "alter table offer enable row level security, force row level security",
                "create function is_reviewed(b bigint) returns boolean language sql stable"
                        + " as $$ select exists (select 1 from review where book = b) and current_user is not null $$",
                "create policy reviewed on nickname using (is_reviewed(id) and current_setting('app.org', true) is null"
                        + " and exists (select 1 from visitor where visits = 0 and session_user is not null))",
                "create policy valid on offer using (current_date is not null)");
        open(
                Map.of("hibernate.tenant_identifier_resolver", new OneTenant()),
                InputEntities.Nickname.class,
                InputEntities.Offer.class,
                Book.class);
        var reads = List.of(
                find(InputEntities.Nickname.class, 1, each -> each.price), query("select max(price) from nickname"));
        reads.forEach(read -> assertCaches(read, 1));

        execute("update visitor set visits = 1");
        reads.forEach(
                read -> assertThat(reader.<Object>fromTransaction(read::apply)).isNull());
        execute("update visitor set visits = 0");
        reads.forEach(read -> assertCaches(read, 1));

        write(session -> session.remove(session.find(Book.class, 1L)));
        reads.forEach(
                read -> assertThat(reader.<Object>fromTransaction(read::apply)).isNull());
        assertNotCached(reader, find(InputEntities.Offer.class, 1, each -> each.id), 1, "a policy of offer");
    }

    @Test
    void aWriteThroughAViewThatReadsItsTableTwiceReachesTheOtherRows() {
        sql("create view ranked as select id, price from book where price >= (select max(price) from book)");
        openBoth(Map.of(), InputEntities.Ranked.class, Book.class);
        execute("update book set price = 2");
        var first = find(InputEntities.Ranked.class, 1, each -> each.price);
        assertCaches(first, 2);

        write(session -> session.find(InputEntities.Ranked.class, 2L).price = 5);

        assertThat(reader.<Object>fromTransaction(first::apply)).isNull();
    }

    @Test
    void hiddenUsesOfTheClockPreventCaching() {
        sql("create function since(t timestamptz default now()) returns int language sql stable as 'select 1'");
        open(Map.of(), Book.class);

        assertNotCached(reader, nativeQuery("select since()"), 1, "the function now");
        assertNotCached(
                reader, nativeQuery("select count(*) from book where cast('now' as date) is not null"), 2, "'now'");
        assertNotCached(
                reader,
                nativeQuery("select distinct on (shelf) age(t) * 0 from book, (select date '2020-01-01' t) d"),
                "0 secs",
                "age");
    }

    @Test
    void rowLevelSecurityAppliesInsideAFunction() {
        sql(
                "create table secret (id int)",
                "insert into secret values (1), (2)",
                "alter table secret enable row level security, force row level security",
                "create policy own on secret using (id = " + setting() + ")",
                "create function secrets() returns bigint language sql stable as 'select sum(id) from secret'");
        open(Map.of(), InputEntities.Secretive.class);

        for (int member : List.of(1, 1, 2)) {
            Object total = reader.fromTransaction(session -> {
                execute(session, assignment(member));
                return session.find(InputEntities.Secretive.class, 1L).total;
            });
            assertThat(total).isEqualTo((long) member);
        }
    }

    @Test
    void noFunctionThatCountsAsPureIsVolatile() {
        String names = DatabaseServer.select(
                url,
                "select string_agg(distinct proname, ' ') from pg_proc where provolatile = 'v' and pronamespace = 'pg_catalog'::regnamespace");

        assertThat(Stream.of(names.split(" ")).filter(name -> BuiltInNames.isPure(name, true)))
                .isEmpty();
    }
}
