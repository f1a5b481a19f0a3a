package io.concordcache.spring.compat;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SmartDataSource;

/** The history tables of Flyway or Liquibase in one database. Needs neither tool on the class path. Thread-safe. */
public final class MigrationHistory {
    /** The time between two checks that each need a login, or that follow a failure. */
    private static final long COSTLY_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(MigrationHistory.class);

    /**
     * The history at one time.
     *
     * @param tables the state of each table, by a name that includes the database's URL; null if they cannot be read
     * @param hasChanged whether they differ from the previous reading, or a tool's bean may have changed them unseen
     */
    public record Reading(@Nullable Map<String, String> tables, boolean hasChanged) {}

    /** The default name of a tool's table, and the column that tells when a migration ran. */
    private record Table(String name, String column) {}

    /** The class of a tool's bean, and the paths of two of its properties. */
    private record Tool(String className, String dataSource, String tableName, Table table) {}

    private static final Table FLYWAY = new Table("flyway_schema_history", "installed_on");
    private static final Table LIQUIBASE = new Table("databasechangelog", "dateexecuted");

    private static final List<Tool> TOOLS = List.of(
            new Tool("org.flywaydb.core.Flyway", "configuration.dataSource", "configuration.table", FLYWAY),
            new Tool("liquibase.integration.spring.SpringLiquibase", "dataSource", "databaseChangeLogTable", LIQUIBASE),
            new Tool(
                    "liquibase.integration.spring.MultiTenantSpringLiquibase",
                    "dataSource",
                    "databaseChangeLogTable",
                    LIQUIBASE));

    private final Supplier<@Nullable Object> dataSource;
    private final Supplier<List<Table>> tables;
    private final boolean hasTool;
    private volatile @Nullable Map<String, String> last;

    /** The queries of the last reading that the database has allowed, and their answers. */
    private volatile Map<String, String> answers = Map.of();

    private volatile long dueNanos = System.nanoTime();

    private MigrationHistory(Supplier<@Nullable Object> dataSource, Supplier<List<Table>> tables, boolean hasTool) {
        this.dataSource = dataSource;
        this.tables = tables;
        this.hasTool = hasTool;
    }

    /** Queries the database of a bean that {@linkplain #isTool is a tool's} and has not run yet. Never fails. */
    public static MigrationHistory ofTool(Object bean) {
        Tool tool = Objects.requireNonNull(toolOf(bean));
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(bean);
        MigrationHistory history = new MigrationHistory(
                () -> properties.getPropertyValue(tool.dataSource),
                () -> List.of(
                        properties.isReadableProperty(tool.tableName)
                                        && properties.getPropertyValue(tool.tableName) instanceof String name
                                ? new Table(name, tool.table.column)
                                : tool.table),
                true);
        history.last = history.query();
        return history;
    }

    /** Returns the history that the tools keep in a database by default. The supplier may fail, or return null. */
    public static MigrationHistory in(Supplier<@Nullable Object> dataSource) {
        return new MigrationHistory(dataSource, () -> List.of(FLYWAY, LIQUIBASE), false);
    }

    public static boolean isTool(Object bean) {
        return toolOf(bean) != null;
    }

    /** Returns whether the initialization of a bean can run migrations. Spring Boot 3 and 4 have Flyway's initializer in different packages. */
    public static boolean mayHaveMigrated(Object bean) {
        return isTool(bean) || bean.getClass().getName().endsWith(".FlywayMigrationInitializer");
    }

    private static @Nullable Tool toolOf(Object bean) {
        for (Class<?> type = bean.getClass(); type != null; type = type.getSuperclass()) {
            for (Tool tool : TOOLS) {
                if (tool.className.equals(type.getName())) {
                    return tool;
                }
            }
        }
        return null;
    }

    /** Queries the database, and never fails. */
    public Reading read() {
        Map<String, String> before = last;
        Map<String, String> now = query();
        last = now;
        return new Reading(now, (before == null || now == null) ? hasTool : !before.equals(now));
    }

    /** Returns false if the database is known to have no history. */
    public boolean mayChange() {
        return last == null || !answers.isEmpty();
    }

    /** Like {@link #read}, for any thread, but first repeats only the known queries. Returns null if they fail, or show no change. */
    public @Nullable Reading readIfChanged() {
        return mayChange() && System.nanoTime() - dueNanos >= 0 && hasOtherAnswers()
                ? new Reading(read().tables, true)
                : null;
    }

    private boolean hasOtherAnswers() {
        try {
            if (!(dataSource.get() instanceof DataSource source) || (SpringCheck.HAS_JDBC && Jdbc.mayShare(source))) {
                return false;
            }
            if (last == null || (SpringCheck.HAS_JDBC && Jdbc.isUnpooled(source))) {
                dueNanos = System.nanoTime() + COSTLY_PAUSE_NANOS;
            }
            if (last == null) {
                return query() != null;
            }
            try (Connection connection = source.getConnection()) {
                for (Map.Entry<String, String> known : answers.entrySet()) {
                    if (!summary(connection, known.getKey()).equals(known.getValue())) {
                        return true;
                    }
                }
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("The history of migrations cannot be read", e);
        }
        return false;
    }

    /** Loaded only with Spring JDBC. */
    private static final class Jdbc {
        /** Spring Boot makes such a data source for a migration tool with a user of its own. */
        static boolean isUnpooled(DataSource source) {
            return source instanceof AbstractDriverBasedDataSource;
        }

        /** Returns whether another thread may have a transaction on the connection that it gives. */
        static boolean mayShare(DataSource source) {
            return source instanceof SmartDataSource
                    || (source instanceof DelegatingDataSource outer
                            && outer.getTargetDataSource() instanceof DataSource target
                            && mayShare(target));
        }
    }

    /** Returns null after a failure. */
    private @Nullable Map<String, String> query() {
        try {
            if (!(dataSource.get() instanceof DataSource source)) {
                return Map.of();
            }
            try (Connection connection = source.getConnection()) {
                DatabaseMetaData database = connection.getMetaData();
                Map<String, String> summaries = new HashMap<>();
                Map<String, String> bySql = new HashMap<>();
                for (Table table : tables.get()) {
                    for (String sql : queries(database, table)) {
                        String summary = summary(connection, sql);
                        summaries.put(database.getURL() + " " + sql, summary);
                        if (!summary.isEmpty()) {
                            bySql.put(sql, summary);
                        }
                    }
                }
                answers = bySql;
                return summaries;
            }
        } catch (SQLException | RuntimeException | LinkageError e) {
            LOG.debug("The history of migrations cannot be read", e);
            return null;
        }
    }

    /** Searches all schemas, because the tool may migrate any of them, or one for each tenant. */
    private static Set<String> queries(DatabaseMetaData database, Table wanted) throws SQLException {
        String table = wanted.name;
        String quote = database.getIdentifierQuoteString().strip();
        Set<String> queries = new TreeSet<>();
        for (String spelling :
                Set.copyOf(List.of(table, table.toUpperCase(Locale.ROOT), table.toLowerCase(Locale.ROOT)))) {
            try (ResultSet columns = database.getColumns(null, null, spelling, "%")) {
                while (columns.next()) {
                    String name = Stream.of(columns.getString(1), columns.getString(2), columns.getString(3))
                            .filter(Objects::nonNull)
                            .map(part -> quoted(part, quote))
                            .collect(Collectors.joining("."));
                    String column = columns.getString(4);
                    if (wanted.column.equalsIgnoreCase(column)) {
                        queries.add("select count(*), max(" + quoted(column, quote) + ") from " + name);
                    }
                }
            }
        }
        return queries;
    }

    private static String quoted(String name, String quote) {
        return quote + name.replace(quote, quote + quote) + quote;
    }

    /** A table that the tool's user may not read is another application's. */
    private static String summary(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getLong(1) + " " + row.getString(2) : "";
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).startsWith("42")) {
                throw e;
            }
            return "";
        } finally {
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
    }
}
