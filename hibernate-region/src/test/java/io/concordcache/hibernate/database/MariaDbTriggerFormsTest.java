package io.concordcache.hibernate.database;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MariaDbTriggerFormsTest extends TriggerFormsContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    /** With a binary log, only an administrator can create one. */
    private void trigger(String head, String table, String statement) {
        DatabaseServer.execute(
                adminUrl, "create trigger on_%2$s %1$s on %2$s for each row %3$s".formatted(head, table, statement));
    }

    @Override
    void after(String event, String table, String statement) {
        trigger("after " + event, table, statement);
    }

    @Override
    void stamp(String event) {
        trigger("before " + event, "account", "if new.bank > 0 then set new.stamp = new.stamp + 1; end if");
    }

    @Test
    void aTriggerWritesThroughAView() {
        define("drop view guest", "create view guest as select id, visits from visitor");
        after("update", "account", "update guest set visits = visits + 1");

        assertUpdatesCountVisits(true);
    }

    @Test
    void aTriggerPassesAColumnToAProcedure() {
        define("drop procedure helper", "create procedure helper(n int) " + COUNT_VISIT);
        after("update", "account", "call helper(new.n)");

        assertUpdatesCountVisits(true);
    }

    @Test
    void aProcedureMovesTheRowOfItsTrigger() {
        define("drop procedure helper", "create procedure helper(inout b bigint) set b = 2");
        trigger("before update", "account", "call helper(new.bank)");

        assertUpdatesMoveTheAccount();
    }

    @Test
    void aViewCallsAFunctionThatWrites() {
        DatabaseServer.execute(
                adminUrl,
                "create function counted() returns int deterministic begin " + COUNT_VISIT + "; return 1; end");
        cleanup.add("drop function counted");
        define("drop view door", "create view door as select counted() x");
        openBank();

        assertCountsVisit(() -> jdbc("select x from door"), false);
    }
}
