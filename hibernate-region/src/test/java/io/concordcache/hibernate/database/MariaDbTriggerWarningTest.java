package io.concordcache.hibernate.database;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;

class MariaDbTriggerWarningTest extends TriggerWarningContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    /** With a binary log, only an administrator can create one. */
    @Override
    void trigger(String table, String statement) {
        DatabaseServer.execute(
                adminUrl,
                "create trigger on_%1$s after update on %1$s for each row begin %2$s; end".formatted(table, statement));
        cleanup.add("drop trigger on_" + table);
    }

    @Override
    void procedure(String statement) {
        sql("create procedure helper() " + statement);
    }
}
