package io.concordcache.hibernate.database;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

class MariaDbTriggerTest extends TriggerContract {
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
        cleanup.add("drop procedure helper");
    }

    @Override
    void function(String statement) {
        function(DatabaseServer.select(url, "select current_user()").replaceFirst("@(.*)", "@'$1'"), statement);
    }

    private void function(String definer, String statement) {
        DatabaseServer.execute(
                adminUrl,
                "create definer = %s function count_visit() returns int deterministic begin %s; return 1; end"
                        .formatted(definer, statement));
        cleanup.add("drop function count_visit");
    }

    @Test
    void aFunctionWhoseSourceIsHiddenIsSeen() {
        function("current_user", COUNT_VISIT);
        openLibrary();
        assertCaches(VISITS, 0);

        jdbc("select count_visit()");

        assertCaches(VISITS, 1);
    }

    @Test
    void aRollbackDoesNotUndoAWriteWithoutTransactions() {
        sql("alter table visitor engine = MyISAM");
        cleanup.add("alter table visitor engine = InnoDB");
        openLibrary();

        assertCountsVisit(() -> writer.inSession(session -> {
            session.beginTransaction();
            session.doWork(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(COUNT_VISIT);
                }
            });
            session.getTransaction().rollback();
        }));
    }
}
