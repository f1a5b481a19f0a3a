package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lower version evicts an entry only if neither a snapshot nor a replica's lag explains it. Plain statements stand for the older database. */
@Tag("slow")
class LostCommitTest extends BankFixture {
    static final String SHORT = "1s";

    static Map<String, Object> timeouts(String lockTimeout, String replicaLag) {
        return new HashMap<>(Map.of(
                "hibernate.cache.concord.lock-timeout",
                lockTimeout,
                "hibernate.cache.concord.replica-lag",
                replicaLag));
    }

    /** Leaves the store idle until the present entries are older than {@link #SHORT}. */
    static void awaitAge() {
        long due = System.currentTimeMillis() + 1100;
        await().until(() -> System.currentTimeMillis() > due);
    }

    private void loseTheCommit() {
        sql("update Note set version = 0, text = 'old'", "delete from Tag");
    }

    /** As a client, the other node has no copy of the entry. */
    @ParameterizedTest
    @CsvSource({"true, 1000", "false, 1000", "false, 0"})
    void aQueryEvictsALostCommit(boolean hasReadTheEntry, String nearEntries) {
        Map<String, Object> settings = timeouts(SHORT, SHORT);
        settings.put("hibernate.cache.concord.entity.near-cache-max-entries", nearEntries);
        openWarm(settings);
        commitNewText();
        loseTheCommit();
        awaitAge();
        SessionFactory reader = hasReadTheEntry ? node : other;
        reader.inTransaction(BankFixture::queryText);
        assertThat(text(reader)).isEqualTo("old");
        await().untilAsserted(() -> assertThat(node.<String>fromTransaction(BankFixture::noteWithTags))
                .isEqualTo("old old []"));
        await().until(() -> selects(BankFixture::noteWithTags) == 0);
    }

    @ParameterizedTest
    @CsvSource({"60s, " + SHORT, SHORT + ", 60s"})
    void anUndetectedReplicaEvictsNothingWithinEitherTimeout(String lockTimeout, String replicaLag) {
        openWarm(timeouts(lockTimeout, replicaLag));
        commitNewText();
        loseTheCommit();
        awaitAge();
        for (SessionFactory each : List.of(other, other, node, node)) {
            each.inTransaction(BankFixture::queryText);
        }
        assertThat(List.of(text(other), text(node))).containsOnly("new");
    }

    @Test
    void anOldSnapshotEvictsNothing() {
        openWarm(timeouts(SHORT, SHORT));
        other.inTransaction(session -> {
            session.doWork(connection -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ));
            queryText(session);
            session.clear();
            commitNewText();
            awaitAge();
            assertThat(queryText(session)).isEqualTo("old");
        });
        assertThat(other.getCache().contains(Note.class, 1L)).isTrue();
        assertThat(selects(BankFixture::noteWithTags)).isZero();
    }

    /** Its snapshot may be one of a replica that was within its lag at the time. */
    @Test
    void theAgeCountsAtTheStartOfTheTransaction() {
        openWarm(timeouts(SHORT, "3s"));
        commitNewText();
        node.inTransaction(session -> {
            long due = System.currentTimeMillis() + 3100;
            loseTheCommit();
            await().until(() -> System.currentTimeMillis() > due);
            queryText(session);
        });
        assertThat(text(node)).isEqualTo("new");
    }

    @Test
    void aNativeQueryOfAnEarlierRevisionEvictsNothing() {
        openWarm(timeouts(SHORT, SHORT));
        commitNewText();
        awaitAge();
        node.inTransaction(session -> session.createNativeQuery("select id, 0 as version, text from Note", Note.class)
                .list());
        assertThat(selects(BankFixture::noteWithTags)).isZero();
    }
}
