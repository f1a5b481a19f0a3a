package io.concordcache.hibernate.database;

import io.concordcache.hibernate.SqlChanges;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.stress.Database;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PostgresqlTriggerTest extends TriggerContract {
    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    void trigger(String table, String statement) {
        trigger("after", table, statement);
    }

    private void trigger(String timing, String table, String statement) {
        sql(
                "create function on_%s() returns trigger language plpgsql as $$ begin %s; return new; end $$"
                        .formatted(table, statement),
                "create trigger on_%1$s %2$s update on %1$s for each row execute function on_%1$s()"
                        .formatted(table, timing));
        cleanup.add("drop function on_" + table + " cascade");
    }

    @Override
    void procedure(String statement) {
        sql("create procedure helper() language sql as '" + statement + "'");
        cleanup.add("drop procedure helper");
    }

    @Override
    void function(String statement) {
        sql("create function count_visit() returns int language sql begin atomic " + statement + "; select 1; end");
        cleanup.add("drop function count_visit cascade");
    }

    @Test
    void theTriggersOfSqlChangesAndOfAnAuditTrailCostNoHit() {
        sql("create schema audit", "create table audit.shelf (id bigint)");
        trigger("book", "insert into audit.shelf values (1); delete from audit.shelf");
        open(Map.of("hibernate.cache.concord.sql-changes", "book"), Book.class);
        sql(SqlChanges.of(reader).installScript());
        cleanup.add(SqlChanges.of(reader).removalScript());
        cleanup.add("drop schema audit cascade");
        openLibrary();
        assertCaches(SHELF, "top");

        jdbc("update book set price = 2 where id = 1");

        assertHit(SHELF, "top");
    }

    @Test
    void theTriggerOfAViewIsSeen() {
        sql("create view offer as select id, price as amount from book");
        trigger("instead of", "offer", "update book set price = new.amount where id = new.id; " + COUNT_VISIT);
        cleanup.add("drop view offer");
        openLibrary();

        assertCountsVisit(() -> jdbc("update offer set amount = 2 where id = 1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table door (id int); create rule r as on insert to door do also " + COUNT_VISIT,
                "create table door (id int, n int default count_visit())",
                "create table door (id int) partition by list (id); create table door_1 partition of door default;"
                        + " create trigger t after insert on door_1 for each row execute function on_review()"
            })
    void rulesDefaultsAndPartitionsAreFollowed(String door) {
        cleanup.add("drop table door");
        function(COUNT_VISIT);
        trigger("review", COUNT_VISIT);
        sql(door);
        openLibrary();

        assertCountsVisit(() -> jdbc("insert into door (id) values (1)"));
    }
}
