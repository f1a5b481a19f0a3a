package io.concordcache.hibernate.isolation;

import java.sql.Connection;
import java.sql.SQLException;

/** Public because H2 calls it. */
public final class Procedures {
    private Procedures() {}

    public static void commit(Connection connection) throws SQLException {
        connection.commit();
    }
}
