package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Also runs as a client. */
@Tag("slow")
class SqliteTriggerFormsIT extends UnrestrictedTriggersContract {
    @TempDir
    static Path directory;

    @Override
    Database database() {
        return null;
    }

    @Override
    boolean isClient() {
        return true;
    }

    @Override
    String embeddedUrl() {
        return "jdbc:sqlite:" + directory.resolve("bank.db") + "?journal_mode=wal&synchronous=off&foreign_keys=on";
    }

    @BeforeEach
    void allowHits() {
        settings.put("hibernate.cache.concord.isolation", "ignore");
    }

    @Override
    void after(String event, String table, String statement) {
        sql("create trigger [%1$s on %2$s] after %1$s on %2$s begin %3$s; end".formatted(event, table, statement));
    }

    @Override
    void stamp(String event) {
        after(event, "account", "update account set stamp = stamp + 1 where id = new.id");
    }

    @Test
    void aTimestampFindsItsRowByRowid() {
        after("update", "account", "UPDATE \"account\" SET stamp = stamp + 1 WHERE rowid = OLD.rowid");

        assertUpdatesChangeOwnRow(true);
    }

    @Test
    void aTriggerWritesThroughAView() {
        define(
                "drop view guest",
                "create view guest as select 1 x",
                "create trigger t instead of update on guest begin " + COUNT_VISIT + "; end");
        after("update", "account", "update guest set x = 2");

        assertUpdatesCountVisits(false);
    }

    @Test
    void aTriggerMovesItsRow() {
        after("update", "account", "update account set bank = 2 where id = new.id");

        assertUpdatesMoveTheAccount();
    }

    @Test
    void aTriggerMovesANewRow() {
        after("insert", "account", "update account set bank = 1 where id = new.id");

        assertInsertMovesTheAccount();
    }

    @Test
    void anUpdateOfTheOwnRowFiresFurtherTriggers() {
        after("insert", "account", "update account set stamp = 1 where id = new.id");
        after("update", "account", COUNT_VISIT);
        openBank();

        assertCountsVisit(() -> write(session -> session.persist(new Account())), true);
    }
}
