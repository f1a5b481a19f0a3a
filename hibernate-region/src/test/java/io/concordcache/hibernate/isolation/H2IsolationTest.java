package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("each-version")
@Tag("slow")
class H2IsolationTest extends IsolationContract {
    /** At REPEATABLE READ, H2 takes the snapshot of each table at its first use. */
    @Override
    int snapshotLevel() {
        return org.h2.engine.Constants.TRANSACTION_SNAPSHOT;
    }

    /** Hibernate's setting does not know that level. */
    @Override
    void open(Map<String, ?> extra) {
        Map<String, Object> settings = new HashMap<>(extra);
        if (settings.remove(LEVEL, snapshotLevel())) {
            settings.put(
                    "hibernate.connection.INIT", "set session characteristics as transaction isolation level snapshot");
        }
        super.open(settings);
    }

    @Test
    void doWorkCanUnwrapTheDriversOwnConnection() {
        open(Map.of());
        node.inTransaction(session -> session.doWork(connection ->
                assertThat(connection.unwrap(JdbcConnection.class)).isInstanceOf(JdbcConnection.class)));
    }
}
