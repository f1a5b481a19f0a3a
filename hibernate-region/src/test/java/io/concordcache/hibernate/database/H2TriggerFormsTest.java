package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.h2.api.Trigger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The triggers of H2 are Java classes, which cannot be read. */
@Tag("slow")
public class H2TriggerFormsTest extends UnrestrictedTriggersContract {
    /** Runs its own name. */
    public static class Script implements Trigger {
        private String sql;

        @Override
        public void init(Connection connection, String schema, String name, String table, boolean before, int type) {
            sql = name;
        }

        @Override
        public void fire(Connection connection, Object[] before, Object[] after) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }
    }

    public static class Stamp implements Trigger {
        @Override
        public void fire(Connection connection, Object[] before, Object[] after) {
            after[4] = (Integer) after[4] + 1;
        }
    }

    public static boolean countVisit(Connection connection, int any) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return !statement.execute(COUNT_VISIT);
        }
    }

    @Override
    Database database() {
        return null;
    }

    @Override
    boolean showsSource() {
        return false;
    }

    @Override
    void after(String event, String table, String statement) {
        sql("create trigger \"%s\" after %s on %s for each row call '%s'"
                .formatted(statement, event, table, Script.class.getName()));
    }

    @Override
    void stamp(String event) {
        sql("create trigger stamp before %s on account for each row call '%s'".formatted(event, Stamp.class.getName()));
    }

    @Test
    void anIgnoredTriggerStillChangesItsOwnRow() {
        stamp("update");
        settings.put("hibernate.cache.concord.hidden-triggers", "ignore");

        assertUpdatesChangeOwnRow(false);
    }

    private void function() {
        sql("create alias if not exists count_visit for '" + H2TriggerFormsTest.class.getName() + ".countVisit'");
    }

    @Test
    void aConstraintCallsAFunctionThatWrites() {
        function();
        sql("alter table account add check (count_visit(n)) nocheck");

        assertUpdatesCountVisits(false);
    }

    @Test
    void aViewCallsAFunctionThatWrites() {
        function();
        define("drop view door", "create view door as select count_visit(n) x from account where id = 1");
        openBank();

        assertCountsVisit(
                () -> write(session -> session.createNativeQuery("select x from door", Object.class)
                        .list()),
                false);
    }
}
