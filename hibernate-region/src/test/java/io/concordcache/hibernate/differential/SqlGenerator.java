package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.NativeCalls.Syntax;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Generates one write of a table, in the many ways in which applications spell it. Most values come from the table's rows. Used once. */
public final class SqlGenerator {
    /** A statement and its parameters. */
    record Sql(String text, List<Object> parameters) {
        @Override
        public String toString() {
            return text + " " + Arrays.deepToString(parameters.toArray());
        }
    }

    private final Syntax syntax;
    private final SqlTable table;
    private final List<Map<String, Object>> rows;
    private final Random form;
    private final Random values;
    private final List<Object> parameters = new ArrayList<>();
    private final boolean inlines;
    private boolean addsKeys;

    /**
     * @param rows not empty
     * @param form decides on the text. Unless it has literals, equal seeds give equal texts
     * @param values decides on the values
     */
    SqlGenerator(Syntax syntax, SqlTable table, List<Map<String, Object>> rows, Random form, Random values) {
        this.syntax = syntax;
        this.table = table;
        this.rows = rows;
        this.form = form;
        this.values = values;
        inlines = form.nextInt(4) == 0;
    }

    /** Returns the statements that create a procedure and a function which change the amounts of a table. */
    static List<String> routinesOf(Syntax syntax, SqlTable table) {
        String name = table.name();
        String update = "update " + name + " set amount = mod(amount + 1, " + Step.VALUES + ") where amount >= bound";
        String alias = " for '" + SqlGenerator.class.getName() + ".raise'";
        return switch (syntax) {
            case H2 -> List.of("create alias raise_" + name + alias, "create alias raised_" + name + alias);
            case POSTGRESQL ->
                List.of(
                        "create procedure raise_" + name + "(t varchar, bound int) language plpgsql as $$ begin "
                                + update + "; end $$",
                        "create function raised_" + name
                                + "(t varchar, n int) returns int language plpgsql as $$ begin call raise_" + name
                                + "(t, n); return n; end $$");
            case MYSQL ->
                List.of(
                        "create procedure raise_" + name + "(t text, bound int) " + update,
                        "create function raised_" + name + "(t text, n int) returns int begin call raise_" + name
                                + "(t, n); return n; end");
        };
    }

    /** The routines' body on H2. */
    public static int raise(Connection connection, String table, int bound) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(
                    "update " + table + " set amount = mod(amount + 1, " + Step.VALUES + ") where amount >= " + bound);
        }
        return bound;
    }

    Sql generate(JdbcWrites transaction) {
        addsKeys = transaction.addsKeys();
        int kind = form.nextInt(20);
        String text;
        if (kind < 2 && table.hasAmount()) {
            text = call();
        } else if (kind < 11) {
            text = update();
        } else if (kind < 14) {
            text = "delete from " + table.name() + where("");
        } else {
            text = kind < 18 ? insert() : upsert();
        }
        return new Sql(
                switch (form.nextInt(8)) {
                    case 0 -> text.startsWith("{") ? text : "/* where id = 0 */ " + text;
                    case 1 -> text.replace(" where ", " -- and so on\n WHERE ");
                    default -> text;
                },
                parameters);
    }

    private String call() {
        parameters.add(values.nextInt(Step.VALUES));
        String arguments = "_" + table.name() + "('" + table.name() + "', ?)";
        return switch (form.nextInt(3)) {
            case 0 -> "select raised" + arguments;
            case 1 -> syntax == Syntax.MYSQL ? "{call raise" + arguments + "}" : "call raise" + arguments;
            default -> "call raise" + arguments;
        };
    }

    private String update() {
        String alias = form.nextInt(4) == 0 ? " t" : "";
        String column = column();
        String value = column.equalsIgnoreCase("amount") && form.nextBoolean()
                ? "mod(amount + 1, " + Step.VALUES + ")"
                : bind(newValue(column));
        return "update " + table.name() + alias + " set " + spell(column) + " = " + value
                + where(alias.isEmpty() ? "" : "t.");
    }

    /** Prefers foreign keys. */
    private String column() {
        return Step.pick(
                table.references().isEmpty() || form.nextInt(3) > 0 ? table.columns() : List.copyOf(table.references()),
                form);
    }

    private String spell(String column) {
        return form.nextBoolean() ? column.toLowerCase(Locale.ROOT) : column.toUpperCase(Locale.ROOT);
    }

    private String where(String alias) {
        String first = alias + table.key().getFirst();
        return switch (form.nextInt(16)) {
            case 0 -> "";
            case 1 -> " where " + byKey(alias) + " or " + byKey(alias);
            case 2 -> " where not (" + byKey(alias) + ")";
            case 3 -> " where " + first + " >= " + anyKey();
            case 4, 5 -> " where " + first + " in (" + anyKey() + ", " + anyKey() + ")";
            case 6 -> " where " + anyKey() + " = " + first;
            case 7 ->
                " where " + first + " in (select " + table.key().getFirst() + " from (select * from " + table.name()
                        + ") s where " + byKey("s.") + ")";
            case 8, 9 -> " where " + byAnyColumn(alias);
            case 10 -> " where (" + byKey(alias) + ") and " + byAnyColumn(alias);
            case 11 -> " where " + byKey(alias) + " and 1 = 0 or " + byAnyColumn(alias);
            default -> " where " + byKey(alias);
        };
    }

    private String byAnyColumn(String alias) {
        String column = column();
        return alias + column + " = " + bind(row().get(column));
    }

    private String byKey(String alias) {
        Map<String, Object> row = row();
        return join(table.key(), " and ", column -> alias + spell(column) + " = " + bind(row.get(column)));
    }

    private String anyKey() {
        return bind(row().get(table.key().getFirst()));
    }

    private String insert() {
        String into = "insert into " + table.name() + " (" + String.join(", ", table.columns()) + ") ";
        return switch (form.nextInt(5)) {
            case 0 -> into + "select " + newRow();
            case 1 -> into + "values (" + newRow() + "), (" + newRow() + ")";
            default -> into + "values (" + newRow() + ")";
        };
    }

    private String upsert() {
        String columns = table.name() + " (" + String.join(", ", table.columns()) + ")";
        String key = String.join(", ", table.key());
        String column = column();
        String row = " values (" + newRow() + ")";
        return switch (syntax) {
            case H2 -> "merge into " + columns + " key (" + key + ")" + row;
            case POSTGRESQL ->
                "insert into " + columns + row + " on conflict (" + key + ") do update set " + column + " = excluded."
                        + column;
            case MYSQL ->
                form.nextBoolean()
                        ? "replace into " + columns + row
                        : "insert into " + columns + row + " on duplicate key update " + column + " = values(" + column
                                + ")";
        };
    }

    /** Returns a variant of a row, whose key may be free. */
    private String newRow() {
        Map<String, Object> row = new LinkedHashMap<>(row());
        for (String column : List.of(Step.pick(table.key(), values), Step.pick(table.columns(), values))) {
            row.put(column, newValue(column));
        }
        return join(table.columns(), ", ", column -> bind(row.get(column)));
    }

    /** Other columns only take values that they have, because their mappings may reject the rest. */
    private Object newValue(String column) {
        Object known = row().get(column);
        boolean isReference = table.references().contains(column);
        if (column.equalsIgnoreCase("amount")) {
            return values.nextInt(Step.VALUES);
        }
        if (isReference && values.nextInt(5) == 0) {
            return null;
        }
        return (addsKeys && known instanceof Long) || (isReference && known == null)
                ? Long.valueOf(values.nextInt(Step.IDS))
                : known;
    }

    private Map<String, Object> row() {
        return Step.pick(rows, values);
    }

    private String bind(Object value) {
        if (inlines && (value == null || value instanceof Long || value instanceof Integer)) {
            return String.valueOf(value);
        }
        if (inlines && value instanceof String text) {
            return "'" + text.replace("'", "''") + "'";
        }
        parameters.add(value instanceof Long number ? inAnyType(number) : value);
        return "?";
    }

    private Object inAnyType(Long number) {
        return switch (values.nextInt(8)) {
            case 0 -> Integer.valueOf(number.intValue());
            case 1 -> BigDecimal.valueOf(number).setScale(1);
            case 2 -> syntax == Syntax.POSTGRESQL ? number : "0" + number;
            default -> number;
        };
    }

    private static String join(List<String> columns, String separator, Function<String, String> term) {
        return columns.stream().map(term).collect(Collectors.joining(separator));
    }
}
