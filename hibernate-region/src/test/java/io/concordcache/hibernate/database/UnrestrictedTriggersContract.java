package io.concordcache.hibernate.database;

import org.junit.jupiter.api.Test;

/** The forms that MySQL and MariaDB lack: their cascades fire no triggers, and a trigger cannot write its own table. */
abstract class UnrestrictedTriggersContract extends TriggerFormsContract {
    @Test
    void aCascadeFiresATrigger() {
        after("delete", "entry", COUNT_VISIT);
        sql("insert into account values (3, 'c', 2, 0, 0)", "insert into entry values (2, 2), (3, 3)");
        openBank();

        assertCountsVisit(() -> write(session -> session.remove(session.find(Account.class, 1L))), showsSource());
        assertCountsVisit(
                () -> writer.inStatelessTransaction(session -> session.delete(session.get(Account.class, 2L))),
                showsSource());
        assertCountsVisit(() -> jdbc("delete from account where id = 3"), showsSource());
    }

    @Test
    void aTriggerMayWriteOtherRowsOfItsTable() {
        after("insert", "account", "update account set n = n + 1 where id = 2");
        openBank();
        assertCaches(OTHER_ACCOUNT, 0);

        write(session -> session.persist(new Account()));

        assertCaches(OTHER_ACCOUNT, 1);
    }
}
