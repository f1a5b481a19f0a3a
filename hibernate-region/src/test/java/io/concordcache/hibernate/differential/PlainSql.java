package io.concordcache.hibernate.differential;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A statement by JDBC on any table, whatever it is to the mapping. The numbers choose from what the database has. */
record PlainSql(Kind kind, int table, int column, int row) {
    enum Kind {
        COPY_VALUE,
        DELETE,
        TRUNCATE
    }

    static PlainSql random(Random random) {
        int kind = random.nextInt(8);
        return new PlainSql(
                kind == 0 ? Kind.TRUNCATE : kind < 3 ? Kind.DELETE : Kind.COPY_VALUE,
                random.nextInt(60),
                random.nextInt(60),
                random.nextInt(2));
    }

    /** Returns the statement and its result. */
    List<String> run(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            String name = pick(
                    statement,
                    "select tablename from pg_tables where schemaname = 'public' and tablename not like 'concord%'",
                    table);
            String field = pick(
                    statement,
                    "select attname from pg_attribute where attnum > 0 and attrelid = '" + name + "'::regclass",
                    column);
            String ofRow = " from " + name + " t order by t::text limit 1 offset ";
            String where = " where ctid = (select ctid" + ofRow + row + ")";
            String sql = switch (kind) {
                case COPY_VALUE ->
                    "update " + name + " set " + field + " = coalesce((select " + field + ofRow + (1 - row) + "), "
                            + field + ")" + where;
                case DELETE -> "delete from " + name + where;
                case TRUNCATE -> "truncate " + name + " cascade";
            };
            try {
                return List.of(sql, statement.executeUpdate(sql) + " rows");
            } catch (SQLException constraint) {
                return List.of(sql, ScriptRunner.FAILED + constraint.getSQLState());
            }
        }
    }

    private static String pick(Statement statement, String query, int number) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet found = statement.executeQuery(query + " order by 1")) {
            while (found.next()) {
                names.add(found.getString(1));
            }
        }
        return names.get(number % names.size());
    }
}
