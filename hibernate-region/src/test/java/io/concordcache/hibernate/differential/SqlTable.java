package io.concordcache.hibernate.differential;

import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A table as JDBC describes it, whatever it is to the mapping.
 *
 * @param key the primary key, or else all columns
 * @param references the columns of foreign keys
 */
record SqlTable(String name, List<String> columns, List<String> key, Set<String> references) {
    static List<SqlTable> readAll(Connection connection) throws SQLException {
        DatabaseMetaData meta = connection.getMetaData();
        String catalog = connection.getCatalog();
        String schema = connection.getSchema();
        List<SqlTable> tables = new ArrayList<>();
        for (String name : names(meta.getTables(catalog, schema, "%", new String[] {"TABLE"}), "TABLE_NAME")) {
            List<String> columns = List.copyOf(names(meta.getColumns(catalog, schema, name, "%"), "COLUMN_NAME"));
            List<String> key = List.copyOf(names(meta.getPrimaryKeys(catalog, schema, name), "COLUMN_NAME"));
            Set<String> references = names(meta.getImportedKeys(catalog, schema, name), "FKCOLUMN_NAME");
            tables.add(new SqlTable(name, columns, key.isEmpty() ? columns : key, references));
        }
        return tables;
    }

    private static Set<String> names(ResultSet rows, String column) throws SQLException {
        try (rows) {
            Set<String> names = new TreeSet<>();
            while (rows.next()) {
                names.add(rows.getString(column));
            }
            return names;
        }
    }

    boolean hasAmount() {
        return columns.stream().anyMatch("amount"::equalsIgnoreCase);
    }

    /** Returns the rows in an order that depends only on their values. */
    List<Map<String, Object>> rows(Connection connection) throws SQLException {
        List<Map<String, Object>> all = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select * from " + name)) {
            while (rows.next()) {
                Map<String, Object> row = new LinkedHashMap<>();
                for (String column : columns) {
                    Object value = rows.getObject(column);
                    row.put(
                            column,
                            switch (value) {
                                case Clob _ -> rows.getString(column);
                                case Blob _ -> rows.getBytes(column);
                                case null, default -> value;
                            });
                }
                all.add(row);
            }
        }
        all.sort(Comparator.comparing(row -> Arrays.deepToString(row.values().toArray())));
        return all;
    }
}
