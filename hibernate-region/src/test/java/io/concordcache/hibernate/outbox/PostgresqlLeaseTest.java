package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class PostgresqlLeaseTest extends LeaseContract {
    @Override
    String createDatabase() throws IOException {
        return SharedServers.takePostgresql().createDatabase();
    }

    @Test
    void theServerEndsTheTransactionOfAFrozenWriter() {
        Instance other = startWithStock();
        settings.put(PREFIX + "lock-timeout", "2s");
        Instance frozen = start();
        frozen.store().cutOff();

        assertThatThrownBy(() -> frozen.factory().inStatelessSession(session -> {
                    writeWithoutCommit(session, 1, 7);
                    other.awaitHit(1, 0);
                    session.getTransaction().commit();
                }))
                .rootCause()
                .isInstanceOfAny(SQLException.class, IOException.class);

        other.awaitHit(1, 0);
    }

    @Test
    void aLostConnectionIsReplaced() {
        Instance only = startWithStock();
        sql(
                "select pg_terminate_backend(pid, 60000) from pg_stat_activity where datname = current_database() and usename = user and pid <> pg_backend_pid()");
        awaitRenewal();
        eventually().ignoreExceptions().untilAsserted(() -> only.awaitHit(1, 0));
    }
}
