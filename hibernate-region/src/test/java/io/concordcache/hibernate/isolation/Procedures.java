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

    /** Runs a script, and returns the second account. H2 also calls this without a script, to learn the columns. */
    public static ResultSet run(Connection connection, String script) throws SQLException {
        Statement statement = connection.createStatement();
        if (!connection.getMetaData().getURL().equals("jdbc:columnlist:connection")) {
            statement.execute(script);
        }
        return statement.executeQuery("select * from Account where id = 2");
    }
}
