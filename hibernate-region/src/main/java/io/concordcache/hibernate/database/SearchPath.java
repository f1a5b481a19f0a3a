package io.concordcache.hibernate.database;

import java.sql.Connection;
import java.sql.SQLException;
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
        List<String> schemas = new ArrayList<>();
        StringBuilder user = new StringBuilder();
        Connections.forEachRow(
                connection, "select pg_catalog.current_setting('search_path'), current_user", List.of(), row -> {
                    user.append(row.getString(2));
                    for (Matcher each = ELEMENT.matcher(row.getString(1)); each.find(); ) {
                        String name = each.group(1) == null
                                ? each.group().toLowerCase(Locale.ROOT)
                                : each.group(1).replace("\"\"", "\"");
                        schemas.add(name.equals("$user") ? row.getString(2) : name);
                    }
                });
        schemas.add("pg_catalog");
        return new SearchPath(schemas, user.toString());
    }

    /** Returns in which of its schemas a table is found, or null if in none. */
    @Nullable
    String resolve(Set<String> candidates) {
        return schemas.stream().filter(candidates::contains).findFirst().orElse(null);
    }
}
