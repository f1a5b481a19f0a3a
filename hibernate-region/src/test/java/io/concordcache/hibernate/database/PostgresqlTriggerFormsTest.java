package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class PostgresqlTriggerFormsTest extends UnrestrictedTriggersContract {
    @Entity(name = "account")
    @Cache(usage = READ_WRITE)
    static class Dated {
        @Id
        long id;

        int n;
        LocalDateTime changed;
    }

    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    private void trigger(String head, String table, String options, String body) {
        define(
                "drop function on_" + table + " cascade",
                "create function on_%s() returns trigger language plpgsql as $$ begin %s; return new; end $$"
                        .formatted(table, body),
                "create %s on %2$s %3$s for each row execute function on_%2$s()".formatted(head, table, options));
    }

    @Override
    void after(String event, String table, String statement) {
        trigger("trigger t after " + event, table, "", statement);
    }

    @Override
    void stamp(String event) {
        trigger(
                "trigger t before " + event,
                "account",
                "",
                "if row(new.*) is distinct from row(old.*) or new.bank <> old.bank then new.stamp = new.stamp + 1; else return old; end if");
    }

    @Test
    void aTriggerWritesThroughAView() {
        define("drop view guest", "create view guest as select id, visits from visitor");
        after("update", "account", "update guest set visits = visits + 1");

        assertUpdatesCountVisits(true);
    }

    @Test
    void aDeferredTriggerWritesAtTheCommit() {
        trigger("constraint trigger t after update", "account", "initially deferred", COUNT_VISIT);

        assertUpdatesCountVisits(true);
    }

    @Test
    void aTriggerPassesAColumnToAProcedure() {
        define("drop procedure helper", "create procedure helper(n int) language sql as '" + COUNT_VISIT + "'");
        after("update", "account", "call helper(new.n)");

        assertUpdatesCountVisits(true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "before: call helper(new.bank)",
                "before: select 2 into new.bank",
                "before: new := jsonb_populate_record(new, '{\"bank\": 2}')",
                "after: update account set bank = 2 where id = new.id and bank = 1"
            })
    void aTriggerMovesItsRow(String form) {
        define("drop procedure helper", "create procedure helper(inout b bigint) language sql as 'select 2::bigint'");
        trigger("trigger t " + form.split(": ")[0] + " update", "account", "", form.split(": ", 2)[1]);

        assertUpdatesMoveTheAccount();
    }

    @Test
    void aTriggerMovesANewRow() {
        trigger("trigger t before insert", "account", "", "new.bank := 1");

        assertInsertMovesTheAccount();
    }

    @Test
    void aStableFunctionCallsOneThatWrites() {
        counted();
        define(
                "drop function calm",
                "create function calm() returns boolean stable language sql as 'select counted(1)'");
        openBank();

        assertCountsVisit(() -> jdbc("select calm()"), true);
    }

    @Test
    void aTriggerUpdatesItsRowAfterwards() {
        after("update of n", "account", "update account a set stamp = stamp + 1 where a.id = new.id");

        assertUpdatesChangeOwnRow(true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create rule r as on update to account do also " + COUNT_VISIT,
                "alter table account add check (counted(n)) not valid",
                "create operator !! (rightarg = int, function = counted); alter table account add check (!! n) not valid",
                "create domain amount as int check (counted(value)); alter table account alter n type amount",
                "create trigger t before update on account for each row when (counted(new.n)) execute function suppress_redundant_updates_trigger()"
            })
    void rulesConstraintsAndConditionsAreFollowed(String definition) {
        counted();
        cleanup.add("drop domain if exists amount cascade");
        sql(definition);

        assertUpdatesCountVisits(true);
    }

    private void counted() {
        define(
                "drop function counted cascade",
                "create function counted(n int) returns boolean language sql as '" + COUNT_VISIT + " returning true'");
    }

    /** In a definition, {@code COUNTS} completes a function that counts a visit. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            select 1 !! 1 | create operator !! (leftarg = int, rightarg = int, function = g)
            select 1 from mood where m like 1 | create function f(feeling, int) returns boolean COUNTS; create operator ~~ (leftarg = feeling, rightarg = int, function = f)
            select cast(m as int) from mood | create function f(feeling) returns int COUNTS; create cast (feeling as int) with function f
            update mood set m = 1 | create function f(int) returns feeling COUNTS; create cast (int as feeling) with function f as assignment
            select h(1) | create function f(int) returns feeling COUNTS; create cast (int as feeling) with function f as implicit
            select 1::public.amount | create domain amount as int check (counted(value))
            select k(1) | create domain amount as int check (counted(value)); create function k(amount) returns int language plpgsql as 'begin return 1; end'
            select o.f from mood o | create function f(mood) returns int COUNTS
            select (n).counted from mood | select 1
            select total(n) from mood | create aggregate total(int) (sfunc = g, stype = int)
            select f() | create function f(b boolean default counted(1)) returns int language plpgsql as 'begin return 1; end'
            select n from mood | create policy p on mood using (counted(n))
            insert into mood (n) values (2) | create view door as select counted(1) x; create policy p on mood with check ((select x from door))
            update mood set n = default | alter table mood alter n set default g(1, 1)
            update mood set (n, m) = (default, null) | create domain amount as int default g(1, 1); alter table mood alter n type amount
            insert into mood (m) values (null) | create domain amount as int default g(1, 1); alter table mood alter n type amount
            delete from bank where id = 2 | alter table mood add b bigint default 2 references bank on delete set default, alter b set default g(1, 1)
            """)
    void aFunctionWritesWithoutBeingNamed(String statement, String definition) {
        String counts = "language plpgsql as $$ begin " + COUNT_VISIT + "; return null; end $$";
        counted();
        define(
                "drop table mood; drop type feeling cascade; drop domain if exists amount cascade; drop function if exists f, g cascade",
                "create type feeling as enum ('good')",
                "create table mood as select 1 n, 'good'::feeling m",
                "create function g(int, int) returns int " + counts,
                "create function h(feeling) returns int language plpgsql as 'begin return 1; end'",
                definition.replace("COUNTS", counts));
        cleanup.add("drop function if exists f(mood)");
        if (definition.contains("policy")) {
            sql("alter table mood enable row level security, force row level security");
        }
        openBank();

        assertCountsVisit(() -> jdbc(statement), true);

        assertCaches(VISITS, 11);
        jdbc("update account set n = 1 where id = 1");
        assertHit(VISITS, 11);
    }

    @Test
    void anUpdateThatNamesNoDefaultRunsNone() {
        counted();
        sql("alter table account alter stamp set default counted(1)::int");
        openBank();
        assertCaches(VISITS, 0);

        jdbc("update account set stamp = 1");

        assertHit(VISITS, 0);
    }

    @Test
    void aViewCallsAFunctionThatWrites() {
        counted();
        sql("create view door as select counted(1) x", "create view porch as select x from door");
        openBank();

        assertCountsVisit(() -> jdbc("select * from porch"), true);
        assertCountsVisit(
                () -> write(session -> session.createNativeQuery("select x from door", Object.class)
                        .list()),
                true);
    }

    @Test
    void aKnownCompiledTriggerSetsOnlyItsColumn() {
        DatabaseServer.execute(adminUrl, "create extension if not exists moddatetime");
        sql(
                "alter table account add changed timestamp",
                "create trigger t before update on account for each row execute function moddatetime(changed)");
        openBoth(Map.of(), Dated.class, Visitor.class);
        Function<Session, Object> other = find(Dated.class, 2, account -> account.n);
        assertCaches(other, 0);

        write(session -> session.find(Dated.class, 1L).n++);

        assertHit(other, 0);
        assertCaches(find(Dated.class, 1, account -> account.changed != null), true);
        assertThat(logged("trigger")).isEmpty();
    }

    @Test
    void anotherCompiledTriggerMayWriteAnything() {
        DatabaseServer.execute(adminUrl, "create extension if not exists refint");
        sql("create trigger t before delete on account for each row"
                + " execute function check_foreign_key(1, 'cascade', 'id', 'visitor', 'id')");
        openBank();
        assertCaches(find(Visitor.class, 1, visitor -> visitor.visits), 0);

        write(session -> session.remove(session.find(Account.class, 1L)));

        assertThat(reader.<Visitor>fromTransaction(session -> session.find(Visitor.class, 1L)))
                .isNull();
    }
}
