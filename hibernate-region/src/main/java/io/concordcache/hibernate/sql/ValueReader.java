package io.concordcache.hibernate.sql;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the values that the expressions and conditions of one script give to columns. */
final class ValueReader {
    private static final Pattern INTEGER = Pattern.compile("[0-9]{1,18}");
    private static final List<String> LOSSLESS_CASTS = List.of("bigint", "int8", "integer", "int", "int4", "uuid");
    private static final List<String> NO_CONJUNCTION = List.of("or", "xor", "case", "select");
    private static final List<String> QUERIES = List.of("with", "values", "table");
    private static final List<String> AFTER_CONDITION =
            List.of("returning", "return", "order", "limit", "fetch", "option", "log");
    private static final int MAX_DEPTH = 16;

    private record Field(String column) {}

    /** The offsets of the parameters in the text; none if their positions are uncertain. */
    private final int[] parameters;

    private final Set<String> rows;

    /** @param rows the variables that hold the row of a trigger */
    ValueReader(SqlTokens script, Set<String> rows) {
        this.rows = rows;
        int[] marks =
                IntStream.range(0, script.size()).filter(i -> script.is(i, '?')).toArray();
        // PostgreSQL's driver takes ?? for an operator, and H2 and SQLite can number and name parameters.
        boolean isUncertain =
                Arrays.stream(marks).anyMatch(i -> script.is(i + 1, '?') || script.is(i + 1, SqlTokens.Kind.NUMBER))
                        || IntStream.range(0, script.size()).anyMatch(i -> isNamedParameter(script, i));
        parameters = isUncertain
                ? new int[0]
                : Arrays.stream(marks).map(script::start).toArray();
    }

    /** Returns the value that stands for a column of a trigger's row. It is only compared, and never becomes a key. */
    static SqlValue field(String column) {
        return new SqlValue.Literal(new Field(column));
    }

    private static boolean isNamedParameter(SqlTokens script, int at) {
        return (script.is(at, '$') || (script.is(at, ':') && !script.is(at - 1, ':')))
                && script.touchesNext(at)
                && !script.is(at + 1, SqlTokens.Kind.SYMBOL);
    }

    /** Returns null unless the tokens are a parameter, a plain literal, or a column of a trigger's row. */
    @Nullable
    SqlValue valueOf(SqlTokens expression) {
        SqlTokens value = withoutCast(expression);
        if (value.size() == 3 && value.endOfName(0) == 3 && rows.contains(TableReference.nameAt(value, 0))) {
            return field(TableReference.nameAt(value, 2));
        }
        boolean isNegative = value.is(0, '-');
        int last = isNegative ? 1 : 0;
        if (value.size() != last + 1) {
            return null;
        }
        String text = value.text(last);
        if (value.is(last, SqlTokens.Kind.NUMBER) && INTEGER.matcher(text).matches()) {
            return new SqlValue.Literal(isNegative ? -Long.parseLong(text) : Long.parseLong(text));
        }
        if (value.is(0, '?')) {
            int index = Arrays.binarySearch(parameters, value.start(0));
            return index < 0 ? null : new SqlValue.Parameter(index + 1);
        }
        if (value.is(0, SqlTokens.Kind.STRING) && text.startsWith("'") && text.indexOf('\\') < 0) {
            return new SqlValue.Literal(value.content(0).replace("''", "'"));
        }
        return value.is(0, "null") ? new SqlValue.Null() : null;
    }

    private static SqlTokens withoutCast(SqlTokens value) {
        if (value.size() == 4 && value.is(1, ':') && value.is(2, ':') && value.isAny(3, LOSSLESS_CASTS)) {
            return value.slice(0, 1);
        }
        boolean isCast = value.size() == 6
                && value.is(0, "cast")
                && value.is(1, '(')
                && value.is(3, "as")
                && value.isAny(4, LOSSLESS_CASTS);
        return isCast ? value.slice(2, 3) : value;
    }

    /**
     * Returns the rows to which a condition is certainly confined.
     *
     * @param condition extends to the end of its statement
     * @param isTarget tests the qualifier of a column, which is empty if it has none
     */
    SqlWrite.Rows rowsOf(SqlTokens condition, Predicate<String> isTarget) {
        Map<String, List<SqlValue>> values = new HashMap<>();
        addConjunction(condition, isTarget, values, 0);
        return new SqlWrite.Rows(values);
    }

    private void addConjunction(
            SqlTokens tokens, Predicate<String> isTarget, Map<String, List<SqlValue>> values, int depth) {
        if (depth > MAX_DEPTH || !isConjunction(tokens)) {
            return;
        }
        SqlTokens condition = tokens.slice(0, tokens.find(0, AFTER_CONDITION));
        int start = 0;
        int ranges = 0;
        for (int at = 0; start < condition.size(); at = condition.skip(at)) {
            if (condition.is(at, "between")) {
                ranges++;
            } else if (condition.is(at, "and") && ranges > 0) {
                ranges--;
            } else if (condition.is(at, "and") || at == condition.size()) {
                SqlTokens term = condition.slice(start, at);
                if (term.is(0, '(') && term.skip(0) == term.size()) {
                    addConjunction(term.slice(1, term.size() - 1), isTarget, values, depth + 1);
                } else {
                    addComparison(term, isTarget, values);
                }
                start = at + 1;
            }
        }
    }

    /** In MySQL, {@code ||} and {@code :=} bind more loosely than {@code and}. Braces may hide a condition. */
    private static boolean isConjunction(SqlTokens condition) {
        for (int at = 0; at < condition.size(); at = condition.skip(at)) {
            if (condition.isAny(at, NO_CONJUNCTION)
                    || condition.is(at, '{')
                    || (condition.is(at, '|') && condition.is(at + 1, '|'))
                    || (condition.is(at, ':') && condition.is(at + 1, '='))) {
                return false;
            }
        }
        return !condition.isAny(0, QUERIES);
    }

    private void addComparison(SqlTokens term, Predicate<String> isTarget, Map<String, List<SqlValue>> values) {
        int end = term.endOfName(0);
        if (end == 0
                || (end == 1 && term.is(0, SqlTokens.Kind.NAME_OR_STRING))
                || !isTarget.test(TableReference.qualifierOf(term, 0))) {
            return;
        }
        List<SqlTokens> operands = List.of();
        if (term.is(end, '=')) {
            operands = List.of(term.slice(end + 1, term.size()));
        } else if (term.is(end, "in") && term.is(end + 1, '(') && term.skip(end + 1) == term.size()) {
            operands = term.slice(end + 2, term.size() - 1).split(',');
        }
        List<SqlValue> known = operands.stream()
                .flatMap(each -> Stream.ofNullable(valueOf(each)))
                .toList();
        if (!known.isEmpty() && known.size() == operands.size()) {
            values.putIfAbsent(TableReference.nameAt(term, end - 1), known);
        }
    }
}
