package io.concordcache.hibernate.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the pool's connections find their tables, and as whom. Names are compared without regard to case.
 *
 * @param catalog null if a connection cannot leave it
 * @param schema null if the database has none
 * @param path the schemas of PostgreSQL's search path; empty if it is unknown
 * @param role null if roles do not select rows
 */
public record ConnectionDefaults(
        @Nullable String catalog,
        @Nullable String schema,
        List<String> path,
        @Nullable String role) {
    /** Differs from every name. */
    public static final ConnectionDefaults UNKNOWN = new ConnectionDefaults("", "", List.of(""), "");

    private static final Pattern UTC = Pattern.compile("(?i)(?:Etc/)?(?:UTC|GMT)|\\+00:00");
    private static final Set<String> IMPLICIT_SCHEMAS = Set.of("pg_catalog", "pg_temp");

    static ConnectionDefaults of(Connection connection, @Nullable FingerprintReader kind, @Nullable SearchPath path)
            throws SQLException {
        String user = path == null ? connection.getMetaData().getUserName() : path.user();
        return new ConnectionDefaults(
                kind == FingerprintReader.POSTGRESQL ? null : connection.getCatalog(),
                schemaOf(connection),
                path == null ? List.of() : path.schemas(),
                kind == FingerprintReader.MYSQL ? null : user);
    }

    private static @Nullable String schemaOf(Connection connection) throws SQLException {
        try {
            return connection.getSchema();
        } catch (SQLFeatureNotSupportedException | AbstractMethodError _) {
            return null;
        }
    }

    /** Drivers for MySQL call a database either a catalog or a schema. */
    public boolean isOtherDatabase(String name) {
        return (catalog != null || schema != null) && !name.equalsIgnoreCase(catalog) && !name.equalsIgnoreCase(schema);
    }

    public boolean isOtherCatalog(String name) {
        return catalog != null && !name.equalsIgnoreCase(catalog);
    }

    public boolean isOtherSchema(String name) {
        return schema != null && !name.equalsIgnoreCase(schema);
    }

    public boolean isOtherRole(String name) {
        return role != null && !name.equalsIgnoreCase(role);
    }

    /** Most drivers give a connection the zone of the JVM. */
    public boolean isOtherZone(String name) {
        String own = ZoneId.systemDefault().getId();
        return !name.equalsIgnoreCase(own)
                && !(UTC.matcher(name).matches() && UTC.matcher(own).matches());
    }

    /** Migration tools restore the path that they have found, or put the default schema in front of it. */
    public boolean isOtherPath(List<String> schemas) {
        List<String> named = explicit(schemas);
        boolean beginsAlike = !named.isEmpty() && !isOtherSchema(named.getFirst());
        return !named.equals(explicit(path))
                && !(beginsAlike && explicit(path).containsAll(named.subList(1, named.size())));
    }

    private List<String> explicit(List<String> schemas) {
        return schemas.stream()
                .map(name -> (name.equals("$user") ? String.valueOf(role) : name).toLowerCase(Locale.ROOT))
                .filter(name -> !IMPLICIT_SCHEMAS.contains(name))
                .distinct()
                .toList();
    }
}
