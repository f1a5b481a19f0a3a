package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MariadbLeaseTest extends LeaseContract {
    @Override
    String createDatabase() throws IOException {
        return SharedServers.take(Database.MARIADB).createDatabase();
    }

    @Override
    void useSnapshotIsolation() {
        super.useSnapshotIsolation();
        poolConfig.setConnectionInitSql("set innodb_snapshot_isolation = on");
    }

    @Test
    void aTableWithoutRowLocksIsRefused() {
        sql("create table concord_lease (id int primary key, token bigint not null) engine = MyISAM");
        assertThatThrownBy(this::start).hasStackTraceContaining("run 'alter table concord_lease engine = InnoDB'");
    }

    @Test
    void aPreparedTransactionBlocksRenewalsAlthoughItLosesItsShareLock() throws SQLException {
        Instance reader = startWithStock();
        reader.awaitHit(1, 0);

        try (Connection writer = DriverManager.getConnection(url);
                Statement statement = writer.createStatement()) {
            statement.execute("xa start 'w'");
            statement.execute("select token from concord_lease where id = 1 lock in share mode");
            eventually().until(() -> !meters.areHeld());
            statement.execute("insert into concord_outbox (id, cache_name, query_space) values ('1', 'none', 0)");
            statement.execute("xa end 'w'");
            statement.execute("xa prepare 'w'");
            try {
                awaitRenewal();
                awaitRenewal();
                assertThat(meters.areHeld()).isFalse();
            } finally {
                statement.execute("xa commit 'w'");
            }
        }

        reader.awaitHit(1, 0);
    }
}
