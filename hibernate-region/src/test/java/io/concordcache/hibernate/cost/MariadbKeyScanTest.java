package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.sql.Statement;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MariadbKeyScanTest extends KeyScanTest {
    @BeforeEach
    void createDatabase() throws IOException {
        url = SharedServers.take(Database.MARIADB).createDatabase();
    }

    @Override
    String numbers(int from, int to) {
        return "(select seq x from seq_%d_to_%d) numbers".formatted(from, to);
    }

    @Test
    void aWriteSucceedsWhileTheApplicationHasLockedOnlyItsOwnTable() {
        settings.put("hibernate.connection.isolation", "READ_COMMITTED");
        openWithAChildEach(Customer.class, Invoice.class);
        assertReads(Invoice.class, "of 1");

        write(session -> {
            session.remove(session.find(Customer.class, 1L));
            session.doWork(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("lock tables Parent write");
                    session.flush();
                    statement.execute("unlock tables");
                }
            });
        });

        assertThat(factory.getCache().contains(Invoice.class, 1L)).isFalse();
    }

    @Test
    void anIgnoredIndexDoesNotCount() {
        openWithAChildEach(Customer.class, Invoice.class);
        growTo(10_001);
        sql("create index unused on Child (parent_id) ignored");
        restart();

        write(session -> session.remove(session.find(Customer.class, 1L)));

        assertThat(clearCauses()).containsExactly("missing-index");
    }
}
