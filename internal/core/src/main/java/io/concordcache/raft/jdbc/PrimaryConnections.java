package io.concordcache.raft.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Lends a connection that is outside any transaction, and usually leads to the primary. */
public interface PrimaryConnections {
    /** Work on a connection, which it must not close. */
    interface Work {
        void run(Connection connection) throws SQLException;
    }

    void lend(Work work) throws SQLException;

    static PrimaryConnections of(DataSource source) {
        return work -> {
            try (Connection connection = source.getConnection()) {
                work.run(connection);
            }
        };
    }
}
