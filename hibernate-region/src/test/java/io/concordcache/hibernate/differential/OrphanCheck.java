package io.concordcache.hibernate.differential;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects rows that violate a foreign key. H2 does not lock the referenced row, so it commits both the delete of a parent and a concurrent link to
 * it. No answer is right after that.
 */
final class OrphanCheck {
    private final List<String> queries = new ArrayList<>();

    OrphanCheck(Connection connection) throws SQLException {
        if (connection.getMetaData().getDatabaseProductName().equals("H2")) {
            try (ResultSet tables =
                    connection.getMetaData().getTables(null, connection.getSchema(), "%", new String[] {"TABLE"})) {
                while (tables.next()) {
                    addQueries(connection, tables.getString("TABLE_NAME"));
                }
            }
        }
    }

    private void addQueries(Connection connection, String table) throws SQLException {
        Map<String, String> joins = new HashMap<>();
        Map<String, String> conditions = new HashMap<>();
        try (ResultSet keys = connection.getMetaData().getImportedKeys(null, connection.getSchema(), table)) {
            while (keys.next()) {
                String name = keys.getString("FK_NAME");
                String child = "c." + keys.getString("FKCOLUMN_NAME");
                String parent = "p." + keys.getString("PKCOLUMN_NAME");
                joins.putIfAbsent(name, keys.getString("PKTABLE_NAME") + " p on true");
                joins.merge(name, " and " + child + " = " + parent, String::concat);
                conditions.put(name, child + " is not null and " + parent + " is null");
            }
        }
        joins.forEach((name, join) ->
                queries.add("select 1 from " + table + " c left join " + join + " where " + conditions.get(name)));
    }

    boolean findsAny(Connection connection) throws SQLException {
        for (String query : queries) {
            try (PreparedStatement statement = connection.prepareStatement(query);
                    ResultSet rows = statement.executeQuery()) {
                if (rows.next()) {
                    return true;
                }
            }
        }
        return false;
    }
}
