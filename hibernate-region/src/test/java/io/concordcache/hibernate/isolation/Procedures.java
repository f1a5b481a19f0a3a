package io.concordcache.hibernate.isolation;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Public because H2 calls it. */
public final class Procedures {
    private Procedures() {}

    public static void commit(Connection connection) throws SQLException {
        connection.commit();
    }

    /** Runs a script, and returns the result of the query that ends it. */
    public static ResultSet run(Connection connection, String script, String query) throws SQLException {
        Statement statement = connection.createStatement();
        if (!connection.getMetaData().getURL().equals("jdbc:columnlist:connection")) {
            statement.execute(script);
        }
        return statement.executeQuery(query);
    }
}
