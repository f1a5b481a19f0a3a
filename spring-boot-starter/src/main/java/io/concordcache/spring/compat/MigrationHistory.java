package io.concordcache.spring.compat;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;

/** The history tables of a bean of Flyway or Liquibase, and what they held before it ran. Needs neither tool on the class path. */
public final class MigrationHistory {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationHistory.class);

    /** The class of a tool's bean, the paths of two of its properties, and the column that tells when a migration ran. */
    private record Tool(String className, String dataSource, String table, String column) {}

    private static final List<Tool> TOOLS = List.of(
            new Tool("org.flywaydb.core.Flyway", "configuration.dataSource", "configuration.table", "installed_on"),
            new Tool(
                    "liquibase.integration.spring.SpringLiquibase",
                    "dataSource",
                    "databaseChangeLogTable",
                    "dateexecuted"));

    private static final String LIQUIBASE_TABLE = "databasechangelog";

    private final Tool tool;
    private final BeanWrapper bean;
    private final @Nullable List<String> before;

    /** Queries the database of a bean that {@linkplain #isTool is a tool's}, and never fails. */
    public MigrationHistory(Object bean) {
        tool = Objects.requireNonNull(toolOf(bean));
        this.bean = PropertyAccessorFactory.forBeanPropertyAccess(bean);
        before = read();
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

    /** Returns whether a migration may have run since construction. Queries the database, and never fails. */
    public boolean hasChanged() {
        return before == null || !before.equals(read());
    }

    /** Returns null after a failure. */
    private @Nullable List<String> read() {
        try {
            if (!(bean.getPropertyValue(tool.dataSource) instanceof DataSource source)) {
                return List.of();
            }
            try (Connection connection = source.getConnection()) {
                List<String> summaries = new ArrayList<>();
                for (String sql : queries(connection.getMetaData())) {
                    summaries.add(summary(connection, sql));
                }
                return summaries;
            }
        } catch (SQLException | RuntimeException | LinkageError e) {
            LOG.debug("The history of migrations cannot be read", e);
            return null;
        }
    }

    /** Searches all schemas, because the tool may migrate any of them, or one for each tenant. */
    private Set<String> queries(DatabaseMetaData database) throws SQLException {
        String table = Objects.toString(bean.getPropertyValue(tool.table), LIQUIBASE_TABLE);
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
                    if (tool.column.equalsIgnoreCase(column)) {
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
