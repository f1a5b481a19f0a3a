package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.raft.local.LocalStore;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The writer loses the store between a statement and its commit. */
class KeyedStatementOutageTest extends TicketFixture {
    private static final String PREFIX = "hibernate.cache.concord.";

    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final OutageStore cut = new OutageStore(store);

    private void open(Map<String, String> settings) {
        url = newH2Url();
        DatabaseServer.execute(url, TABLE, ROWS);
        DatabaseServer.execute(url, INDEXES);
        writer = open(cut, true, settings);
        reader = open(store, false, settings);
        awaitHits();
    }

    @AfterEach
    void close() {
        cut.endOutage();
        writer.close();
        reader.close();
        store.close();
    }

    private void countView() {
        jdbc(connection -> {
            connection.setAutoCommit(false);
            execute(connection, "update ticket set views = 1 where id = 1");
            cut.startOutage();
            connection.commit();
        });
    }

    @Test
    void theCommitIsRefused() {
        open(Map.of());

        assertThatThrownBy(this::countView).hasStackTraceContaining("on-unavailable");

        assertThat(hits(reader)).hasSize(selects.size());
        assertThat(hits(writer)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox", "degrade"})
    void anUnlockedCommitOutdatesItsReaders(String policy) {
        open(
                policy.equals("outbox")
                        ? Map.of(
                                PREFIX + "on-unavailable",
                                policy,
                                PREFIX + "outbox-poll",
                                "50ms",
                                "hibernate.hbm2ddl.auto",
                                "update")
                        : Map.of(PREFIX + "on-unavailable", policy, PREFIX + "time-to-live", "1h"));

        countView();

        assertThat(hits(writer)).isEmpty();
        if (policy.equals("degrade")) {
            cut.endOutage();
        }
        eventually().untilAsserted(() -> hits(reader));
        awaitHits();
    }
}
