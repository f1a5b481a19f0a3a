package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads all tables by JDBC, including the rows and columns that no entity shows. */
final class TableDump {
    private final List<String> tables = new ArrayList<>();

    TableDump(Connection connection) throws SQLException {
        try (ResultSet found = connection
                .getMetaData()
                .getTables(connection.getCatalog(), connection.getSchema(), "%", new String[] {"TABLE"})) {
            while (found.next()) {
                tables.add(found.getString("TABLE_NAME"));
            }
        }
        assertThat(tables).isNotEmpty();
    }

    /** Returns the sorted rows of each table. */
    Map<String, List<String>> read(Connection connection) throws SQLException {
        Map<String, List<String>> all = new TreeMap<>();
        for (String table : tables) {
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("select * from " + table)) {
                all.put(table, print(rows));
            }
        }
        return all;
    }

    private static List<String> print(ResultSet rows) throws SQLException {
        List<String> printed = new ArrayList<>();
        while (rows.next()) {
            Map<String, String> row = new TreeMap<>();
            for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                row.put(rows.getMetaData().getColumnName(column), rows.getString(column));
            }
            printed.add(row.toString());
        }
        Collections.sort(printed);
        return printed;
    }
}
