package io.concordcache.hibernate.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The schemas in which a PostgreSQL connection looks for unqualified tables, including those that do not exist yet, and its current role. */
record SearchPath(List<String> schemas, String user) {
    private static final Pattern ELEMENT = Pattern.compile("\"((?:[^\"]|\"\")*)\"|[^\\s,]+");

    static SearchPath of(Connection connection) throws SQLException {
        List<String> settings = show(connection);
        String user = settings.get(settings.get(1).equals("none") ? 2 : 1);
        List<String> schemas = new ArrayList<>();
        for (Matcher each = ELEMENT.matcher(settings.get(0)); each.find(); ) {
            String name = each.group(1) == null
                    ? each.group().toLowerCase(Locale.ROOT)
                    : each.group(1).replace("\"\"", "\"");
            schemas.add(name.equals("$user") ? user : name);
        }
        schemas.add("pg_catalog");
        return new SearchPath(schemas, user);
    }

    /** Takes one round trip. A select would fix the transaction's snapshot. */
    private static List<String> show(Connection connection) throws SQLException {
        List<String> settings = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            boolean hasResult = statement.execute("show search_path; show role; show session_authorization");
            for (; hasResult; hasResult = statement.getMoreResults()) {
                try (ResultSet row = statement.getResultSet()) {
                    settings.add(row.next() ? row.getString(1) : "");
                }
            }
        }
        return settings;
    }

    /** Returns in which of its schemas a table is found, or null if in none. */
    @Nullable
    String resolve(Set<String> candidates) {
        return schemas.stream().filter(candidates::contains).findFirst().orElse(null);
    }
}
