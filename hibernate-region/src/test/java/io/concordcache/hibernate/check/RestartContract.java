package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;

/** Starts and the application's own DDL, on any database. */
abstract class RestartContract extends BankFixture {
    static final String CASCADE =
            "alter table Account add foreign key (branch_id) references Branch (id) on delete cascade";

    static void deleteBranch(SessionFactory instance) {
        instance.inTransaction(session -> session.remove(session.find(Branch.class, 1L)));
    }

    /** W6. */
    @Test
    void restartingTheOnlyInstanceEmptiesTheCache() {
        SessionFactory first = start();
        awaitHits(first, 100);
        first.close();
        elsewhere("update Account set balance = balance * 100");

        SessionFactory second = start();
        assertThat(balances(second)).containsOnly(10_000);
        second.inTransaction(session -> session.find(Account.class, 1L).balance++);
        assertThat(DatabaseServer.select(url, "select balance from Account")).isEqualTo("10001");
        awaitHits(second, 10_001);
    }

    @Test
    void aRollingRestartKeepsTheCache() {
        SessionFactory old = start();
        awaitHits(old, 100);
        for (int i = 0; i < 2; i++) {
            SessionFactory next = start();
            old.close();
            assertThat(hits(next)).isTrue();
            old = next;
        }
    }

    /** W8. */
    @Test
    void allInstancesKnowOfOwnDdlBeforeTheirNextHit() {
        SessionFactory migrating = start();
        SessionFactory other = start();
        execute(migrating, CASCADE);
        awaitHits(migrating, 100);

        deleteBranch(other);
        assertThat(balances(migrating)).containsOnly(0);
        assertThat(balances(other)).containsOnly(0);
    }
}
