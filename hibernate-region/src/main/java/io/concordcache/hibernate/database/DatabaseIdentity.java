package io.concordcache.hibernate.database;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names the database behind a connection. Two names for one database cost hits, whereas one name for two would mix their rows. */
final class DatabaseIdentity {
    private static final String THIS_JVM = UUID.randomUUID().toString();
    private static final Pattern IN_MEMORY = Pattern.compile("(?i)^jdbc:\\w+:(?:mem|:?memory|$)");
    private static final Pattern REMOTE = Pattern.compile("//|@");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|[/@=]127\\.|\\[::1]");
    private static final Pattern PASSWORD = Pattern.compile("(?i)password=[^&;]*");

    private DatabaseIdentity() {}

    static String of(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String reported = database.getDatabaseProductName().equals("PostgreSQL") ? ofPostgresql(connection) : null;
        return (reported == null ? ofUrl(String.valueOf(database.getURL())) : reported) + "|" + connection.getCatalog()
                + "|" + connection.getSchema();
    }

    /** The system identifier survives a failover. Returns null if the server lacks it or denies access. */
    private static @Nullable String ofPostgresql(Connection connection) throws SQLException {
        if (query(
                        connection,
                        "select 1 from pg_catalog.pg_proc where proname = 'pg_control_system' and has_function_privilege(oid, 'execute')")
                == null) {
            return null;
        }
        return query(
                connection,
                "select system_identifier || '/' || oid from pg_catalog.pg_control_system(), pg_catalog.pg_database where datname = current_database()");
    }

    private static @Nullable String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return rows.next() ? rows.getString(1) : null;
        }
    }

    /** Adds what a URL is relative to: the JVM, the working directory or the host. */
    private static String ofUrl(String url) {
        String name = PASSWORD.matcher(url).replaceAll("");
        if (IN_MEMORY.matcher(name).find()) {
            return name + "|" + THIS_JVM;
        }
        if (!REMOTE.matcher(name).find()) {
            return name + "|" + hostName() + (name.contains(":/") ? "" : "|" + System.getProperty("user.dir"));
        }
        return LOOPBACK.matcher(name).find() ? name + "|" + hostName() : name;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return String.valueOf(e.getMessage()); // starts with the name that did not resolve
        }
    }
}
