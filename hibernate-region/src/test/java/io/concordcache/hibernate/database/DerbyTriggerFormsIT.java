package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DerbyTriggerFormsIT extends UnrestrictedTriggersContract {
    @Override
    Database database() {
        return null;
    }

    @Override
    String embeddedUrl() {
        System.setProperty("derby.stream.error.method", "java.io.OutputStream.nullOutputStream"); // no derby.log
        return "jdbc:derby:memory:" + UUID.randomUUID() + ";create=true";
    }

    private void trigger(String table, String rest) {
        define("drop trigger on_" + table, "create trigger on_" + table + " after " + rest);
    }

    @Override
    void after(String event, String table, String statement) {
        trigger(table, "%s on %s for each row %s".formatted(event, table, statement));
    }

    @Override
    void stamp(String event) {
        updateOwnRow(event, "stamp = stamp + 1");
    }

    private void updateOwnRow(String event, String assignment) {
        trigger(
                "account",
                "%s on account referencing new as fresh for each row update account set %s where id = fresh.id"
                        .formatted(event.replace("update", "update of n"), assignment));
    }

    @Test
    void aTriggerMovesItsRow() {
        updateOwnRow("update", "bank = 2");

        assertUpdatesMoveTheAccount();
    }
}
