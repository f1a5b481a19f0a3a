package io.concordcache.hibernate.database;

import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * What a driver tells of its database without a query in the application's transaction. Different databases may have equal names, which only causes
 * needless invalidations.
 *
 * @param reachesOthers whether a statement can write other catalogs of the server
 */
public record DatabaseName(String product, String catalog, boolean reachesOthers) {
    public static DatabaseName of(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = String.valueOf(database.getDatabaseProductName()).replace("MariaDB", "MySQL");
        boolean reachesOthers = product.equals("MySQL") || product.equals("Microsoft SQL Server");
        return new DatabaseName(product, String.valueOf(catalogOf(connection)), reachesOthers);
    }

    /** PostgreSQL's driver asks the server, which must not begin the application's transaction. */
    private static @Nullable String catalogOf(Connection connection) throws SQLException {
        Connection driver = DriverConnections.of(connection);
        if (!DriverConnections.isIdle(driver) || driver.getAutoCommit()) {
            return connection.getCatalog();
        }
        driver.setAutoCommit(true);
        try {
            return driver.getCatalog();
        } finally {
            driver.setAutoCommit(false);
        }
    }

    /** Returns whether a connection to this database may write the other one. */
    public boolean mayWrite(DatabaseName other) {
        return product.equals(other.product) && (reachesOthers || catalog.equals(other.catalog));
    }
}
