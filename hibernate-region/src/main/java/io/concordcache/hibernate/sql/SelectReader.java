package io.concordcache.hibernate.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Reads a select with inner and left joins, in which each column has the alias of its table. It understands only the words that it lists. Used once. */
public final class SelectReader {
    private static final List<String> CLAUSES =
            List.of("where", "group", "having", "order", "limit", "offset", "fetch");
    private static final List<String> LIMITS = List.of("limit", "offset", "fetch");
    private static final List<String> LIMIT_WORDS =
            List.of("limit", "offset", "fetch", "first", "next", "rows", "row", "only");
    private static final List<String> JOINS = List.of("join", "inner", "left", "cross");
    private static final List<String> NO_ALIASES = List.of("on", "right", "full", "natural", "using", "as");
    private static final List<String> FUNCTIONS = List.of(
            "count",
            "sum",
            "min",
            "max",
            "avg",
            "lower",
            "upper",
            "coalesce",
            "nullif",
            "abs",
            "length",
            "character_length",
            "concat",
            "replace",
            "mod");

    /** These are reserved, so none names a column. */
    private static final List<String> WORDS = List.of(
            "distinct",
            "where",
            "group",
            "having",
            "order",
            "by",
            "and",
            "or",
            "not",
            "in",
            "is",
            "null",
            "true",
            "false",
            "like",
            "between",
            "case",
            "when",
            "then",
            "else",
            "asc",
            "desc");

    /** These count as keywords only after an operand. */
    private static final List<String> AFTER_OPERAND = List.of("ilike", "escape", "end", "nulls");

    private static final String SYMBOLS = "(),=<>!+-*/%|?";

    private final Map<String, SelectText.Source> sources = new LinkedHashMap<>();
    private final List<SqlTokens> expressions = new ArrayList<>();
    private final SelectBounds bounds;

    private SelectReader(SqlTokens select) {
        bounds = new SelectBounds(select);
    }

    /** Returns {@link SelectText#OPAQUE} for a subquery, a lock or an unknown function. Never throws. */
    public static SelectText read(String sql, SqlSyntax syntax) {
        return SqlText.of(sql, syntax).agreed(tokens -> new SelectReader(tokens).read(tokens), SelectText.OPAQUE);
    }

    private SelectText read(SqlTokens select) {
        int from = select.find(0, List.of("from"));
        int clauses = select.find(from, CLAUSES);
        int limits = select.find(clauses, LIMITS);
        if (!select.is(0, "select")
                || !readSources(select.slice(from + 1, clauses))
                || !isLimit(select.slice(limits, select.size()))) {
            return SelectText.OPAQUE;
        }
        List<SqlTokens> items =
                select.slice(select.is(1, "distinct") ? 2 : 1, from).split(',');
        readItems(items);
        for (int at = select.find(clauses, List.of("by")); at < limits; at++) {
            if (select.is(at, SqlTokens.Kind.NUMBER)) { // may be the position of an item to group or sort by
                String position = select.text(at);
                IntStream.range(0, items.size())
                        .filter(i -> position.equals(String.valueOf(i + 1)))
                        .forEach(i -> expressions.add(items.get(i)));
            }
        }
        expressions.add(select.slice(clauses, limits));
        if (!expressions.stream().allMatch(this::readColumns)) {
            return SelectText.OPAQUE;
        }
        if (select.is(clauses, "where")) {
            bounds.addRestriction(select.slice(clauses + 1, select.find(clauses + 1, CLAUSES)));
        }
        bounds.resolve().forEach((column, bound) -> sourceOf(column).bounds().put(column.name(), bound));
        return new SelectText(List.copyOf(sources.values()), items.size());
    }

    private SelectText.Source sourceOf(SelectBounds.Column column) {
        return Objects.requireNonNull(sources.get(column.alias()));
    }

    /** Returns false unless each source is a table with an alias of its own. */
    private boolean readSources(SqlTokens list) {
        int at = 0;
        boolean isOuter = false;
        while (true) {
            int alias = list.endOfName(at);
            if (alias == at
                    || !list.is(alias, SqlTokens.Kind.WORD)
                    || list.isAny(alias, JOINS)
                    || list.isAny(alias, NO_ALIASES)) {
                return false;
            }
            String name = TableReference.nameAt(list, alias);
            SelectText.Source source = new SelectText.Source(
                    TableReference.nameAt(list, alias - 1), new HashMap<>(), new HashSet<>(), new HashMap<>());
            int end = alias + 1;
            while (end < list.size() && !list.is(end, ',') && !list.isAny(end, JOINS)) {
                end = list.skip(end);
            }
            if (sources.put(name, source) != null || (end > alias + 1 && !list.is(alias + 1, "on"))) {
                return false;
            }
            SqlTokens condition = list.slice(alias + 2, end);
            expressions.add(condition);
            if (isOuter) {
                bounds.addOuterJoin(name, condition);
            } else {
                bounds.addRestriction(condition);
            }
            if (end == list.size()) {
                return true;
            }
            isOuter = list.is(end, "left");
            int join = list.is(end, ',') || list.is(end, "join")
                    ? end
                    : isOuter && list.is(end + 1, "outer") ? end + 2 : end + 1;
            if (join > end && !list.is(join, "join")) {
                return false;
            }
            at = join + 1;
        }
    }

    private void readItems(List<SqlTokens> items) {
        for (int i = 0; i < items.size(); i++) {
            if (SelectBounds.columnOf(items.get(i)) instanceof SelectBounds.Column column
                    && sources.containsKey(column.alias())) {
                sourceOf(column).items().putIfAbsent(column.name(), i);
            } else {
                expressions.add(items.get(i));
            }
        }
    }

    /** Returns false if a token is not understood. */
    private boolean readColumns(SqlTokens tokens) {
        int at = 0;
        while (at < tokens.size()) {
            if (SelectBounds.columnOf(tokens.slice(at, at + 3)) instanceof SelectBounds.Column column) {
                if (!sources.containsKey(column.alias()) || tokens.is(at + 3, '(')) {
                    return false;
                }
                sourceOf(column).evaluated().add(column.name());
                at += 3;
            } else if (isKnown(tokens, at)) {
                at++;
            } else {
                return false;
            }
        }
        return true;
    }

    private static boolean isKnown(SqlTokens tokens, int at) {
        if (tokens.is(at, '*')) {
            return endsOperand(tokens, at - 1) || tokens.is(at - 2, "count");
        }
        if (tokens.is(at, SqlTokens.Kind.SYMBOL)) {
            return SYMBOLS.contains(tokens.text(at));
        }
        return tokens.is(at, SqlTokens.Kind.STRING)
                || tokens.is(at, SqlTokens.Kind.NUMBER)
                || tokens.isAny(at, WORDS)
                || (tokens.isAny(at, FUNCTIONS) && tokens.is(at + 1, '('))
                || (tokens.isAny(at, AFTER_OPERAND) && endsOperand(tokens, tokens.is(at - 1, "not") ? at - 2 : at - 1))
                || (tokens.is(at - 1, "nulls") && (tokens.is(at, "first") || tokens.is(at, "last")));
    }

    private static boolean endsOperand(SqlTokens tokens, int at) {
        return tokens.is(at - 1, '.')
                || tokens.is(at, SqlTokens.Kind.STRING)
                || tokens.is(at, SqlTokens.Kind.NUMBER)
                || tokens.is(at, ')')
                || tokens.is(at, '?')
                || tokens.isAny(at, List.of("null", "true", "false", "end", "asc", "desc"));
    }

    private static boolean isLimit(SqlTokens tokens) {
        for (int at = 0; at < tokens.size(); at++) {
            if (!tokens.isAny(at, LIMIT_WORDS)
                    && !tokens.is(at, SqlTokens.Kind.NUMBER)
                    && !tokens.is(at, '?')
                    && !tokens.is(at, ',')) {
                return false;
            }
        }
        return true;
    }
}
