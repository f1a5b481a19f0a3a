package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the reading of generated statements with what H2 does. A failure names the statement. */
class SqlReaderPropertiesTest {
    private static final long SEED = Long.getLong("seed", 115);
    private static final int RUNS = Integer.getInteger("runs", 600);
    private static final List<String> COLUMNS = List.of("id", "a", "b");

    private final Random random = new Random(SEED);
    private final List<Long> parameters = new ArrayList<>();

    @Test
    void eachChangedRowIsCovered() throws SQLException {
        assertThat(compare(UnaryOperator.identity())).isEmpty();
    }

    @Test
    void aReaderThatTakesOrForAndIsCaught() throws SQLException {
        assertThat(compare(sql -> sql.replace(" or ", " and "))).isNotEmpty();
    }

    /** Returns the statements that change a row which their reading does not cover. */
    private List<String> compare(UnaryOperator<String> misreading) throws SQLException {
        List<String> wrong = new ArrayList<>();
        int precise = 0;
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:")) {
            execute(connection, "create table t as select x id, mod(x, 3) a, mod(x, 4) b from system_range(0, 11)");
            connection.setAutoCommit(false);
            Set<List<Long>> before = rows(connection);
            for (int run = 0; run < RUNS; run++) {
                parameters.clear();
                String sql = statement();
                execute(connection, sql);
                Set<List<Long>> after = rows(connection);
                connection.rollback();
                SqlSummary read = SqlReader.read(misreading.apply(sql), SqlSyntax.H2);
                assertThat(read.isOpaque()).as(sql).isFalse();
                SqlWrite write = read.writes().getFirst();
                if (!covers(write.before(), before, after) || !covers(write.after(), after, before)) {
                    wrong.add(sql + " " + parameters);
                }
                precise += write.before().contains(SqlWrite.Rows.ANY) ? 0 : 1;
            }
        }
        assertThat(precise).isGreaterThan(RUNS / 4);
        return wrong;
    }

    private boolean covers(List<SqlWrite.Rows> read, Set<List<Long>> rows, Set<List<Long>> unchanged) {
        return rows.stream()
                .filter(row -> !unchanged.contains(row))
                .allMatch(row -> read.stream()
                        .anyMatch(each -> each.values().entrySet().stream()
                                .allMatch(column -> column.getValue().stream()
                                        .map(this::evaluate)
                                        .anyMatch(row.get(COLUMNS.indexOf(column.getKey()))::equals))));
    }

    private Object evaluate(SqlValue value) {
        return value instanceof SqlValue.Parameter(int position)
                ? parameters.get(position - 1)
                : ((SqlValue.Literal) value).value();
    }

    private String statement() {
        return switch (random.nextInt(5)) {
            case 0 -> "insert into t (b, id, a) values " + row() + ", " + row();
            case 1, 2 -> "delete from t where " + condition(3);
            default -> "update t set a = " + value() + pick("", ", id = id + 20", ", b = 7") + " where " + condition(3);
        };
    }

    private String row() {
        return "(" + value() + ", " + value() + ", " + value() + ")";
    }

    private String condition(int depth) {
        String column = pick("id", "a", "t.b", "\"ID\"", "/* ? */ t.id");
        return switch (random.nextInt(depth == 0 ? 5 : 14)) {
            case 0, 1 -> column + " = " + value();
            case 2 -> column + pick(" in ", " in ", " not in ") + row();
            case 3 -> column + pick(" between ", " not between ") + value() + " and " + value();
            case 4 -> column + pick(" >= ", " <> ", " is distinct from ") + value();
            case 5 -> "(" + condition(depth - 1) + ")" + pick("", " is false");
            case 6 -> "not " + condition(depth - 1);
            case 7 -> condition(depth - 1) + " or " + condition(depth - 1);
            case 8 -> "case when " + condition(depth - 1) + " then false else true end";
            case 9 -> "(select count(*) > 0 from t where " + condition(depth - 1) + ")";
            default -> condition(depth - 1) + pick(" and ", " AND -- or ?\n") + condition(depth - 1);
        };
    }

    private String value() {
        long value = random.nextInt(4);
        if (random.nextBoolean()) {
            return value + pick("", "", "", " + 1");
        }
        parameters.add(value);
        return pick("?", "?", "cast(? as bigint)");
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private void execute(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setLong(i + 1, parameters.get(i));
            }
            statement.execute();
        }
    }

    private static Set<List<Long>> rows(Connection connection) throws SQLException {
        Set<List<Long>> rows = new HashSet<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select id, a, b from t")) {
            while (row.next()) {
                rows.add(List.of(row.getLong(1), row.getLong(2), row.getLong(3)));
            }
        }
        return rows;
    }

    @Test
    void noTextMakesTheReaderFail() {
        String[] words =
                ("update delete insert merge into from set where values using key on conflict do call t u . . , , ( ) = ? 1 'a'"
                                + " { } ; as join only and in between truncate copy create drop table temp refresh materialized view language $$")
                        .split(" ");
        for (int run = 0; run < 20 * RUNS; run++) {
            String sql = Stream.generate(() -> pick(words) + pick(" ", " ", " ", " ", " t ", " (t) ", ""))
                    .limit(random.nextInt(10))
                    .collect(Collectors.joining(
                            "", pick("", "update ", "delete ", "insert into t ", "merge into t "), ""));
            SqlSyntax syntax = SqlSyntax.values()[random.nextInt(SqlSyntax.values().length)];
            assertThatCode(() -> List.of(
                            SqlReader.read(sql, syntax),
                            SqlReader.readBody(sql, syntax),
                            SqlReader.guessWrites(sql, syntax)))
                    .as("%s: %s", syntax, sql)
                    .doesNotThrowAnyException();
        }
    }
}
