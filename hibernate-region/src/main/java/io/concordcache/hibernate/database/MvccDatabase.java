package io.concordcache.hibernate.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** The databases in which a plain select at READ COMMITTED reads row versions, and so neither takes row locks nor waits for them. */
public enum MvccDatabase {
    POSTGRESQL,
    /** Also MariaDB. */
    MYSQL,
    H2,
    ORACLE,
    HANA,
    /** With {@code READ_COMMITTED_SNAPSHOT}. */
    SQL_SERVER;

    /** Returns null for a database whose readers may lock. Needs a connection of Concord's own. */
    static @Nullable MvccDatabase of(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL", "EnterpriseDB" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            case "Oracle" -> ORACLE;
            case "HDB" -> HANA;
            case "Microsoft SQL Server" -> hasReadCommittedSnapshot(connection) ? SQL_SERVER : null;
            default -> null;
        };
    }

    private static boolean hasReadCommittedSnapshot(Connection connection) {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(
                        "select 1 from sys.databases where name = db_name() and is_read_committed_snapshot_on = 1")) {
            return found.next();
        } catch (SQLException refused) {
            return false;
        }
    }

    /** Returns whether, at REPEATABLE READ, the first read fixes the snapshot of all tables. H2 has one for each table. */
    public boolean hasOneSnapshot() {
        return this == POSTGRESQL || this == MYSQL;
    }

    /** Returns the clause that limits an unordered select. */
    String limit(int offset, int rows) {
        String standard = " offset " + offset + " rows fetch first " + rows + " rows only";
        return switch (this) {
            case POSTGRESQL, MYSQL, HANA -> " limit " + rows + " offset " + offset;
            case H2, ORACLE -> standard;
            case SQL_SERVER -> " order by (select 0)" + standard;
        };
    }
}
