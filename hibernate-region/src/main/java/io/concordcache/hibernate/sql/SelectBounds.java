package io.concordcache.hibernate.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the values to which the conditions of a select restrict its columns. Used once. */
final class SelectBounds {
    private static final Pattern INTEGER = Pattern.compile("\\d{1,18}");
    private static final Pattern PLAIN_STRING = Pattern.compile("'[^'\\\\]*'");

    /** Bounds the recursion. */
    private static final int MAX_DEPTH = 32;

    record Column(String alias, String name) {}

    /** @param outer the alias whose left join has this equality, with the first column; null if it holds for all rows */
    private record Equality(
            Column one, Column other, @Nullable String outer) {}

    /** The index of each parameter, by its offset in the text. */
    private final Map<Integer, Integer> parameters = new HashMap<>();

    private final Map<Column, SelectText.Bound> bounds = new HashMap<>();
    private final List<Equality> equalities = new ArrayList<>();

    /** The aliases without whose row a condition fails, so that their outer joins are inner ones. */
    private final Set<String> required = new HashSet<>();

    SelectBounds(SqlTokens select) {
        for (int at = 0; at < select.size(); at++) {
            if (select.is(at, '?')) {
                parameters.put(select.start(at), parameters.size() + 1);
            }
        }
    }

    /** Returns null unless the tokens are an alias and a name. */
    static @Nullable Column columnOf(SqlTokens tokens) {
        return tokens.size() == 3 && tokens.is(0, SqlTokens.Kind.WORD) && tokens.is(1, '.') && tokens.isName(2)
                ? new Column(TableReference.nameAt(tokens, 0), TableReference.nameAt(tokens, 2))
                : null;
    }

    /** Adds the condition of the where clause, or of an inner join. */
    void addRestriction(SqlTokens condition) {
        add(condition, null, 0);
    }

    /** Adds the condition of a left join, which restricts only the joined table. */
    void addOuterJoin(String alias, SqlTokens condition) {
        add(condition, alias, 0);
    }

    /** Adds the conjuncts. MySQL takes {@code ||} for {@code or}. */
    private void add(SqlTokens condition, @Nullable String outer, int depth) {
        List<SqlTokens> conjuncts = new ArrayList<>();
        int start = 0;
        int cases = 0;
        int ranges = 0;
        for (int at = 0; at < condition.size(); at = condition.skip(at)) {
            cases += condition.is(at, "case") ? 1 : condition.is(at, "end") ? -1 : 0;
            if (cases != 0) {
                continue;
            }
            if (condition.is(at, "or") || condition.is(at, '|')) {
                return;
            }
            if (condition.is(at, "between")) {
                ranges++;
            } else if (condition.is(at, "and") && ranges > 0) {
                ranges--;
            } else if (condition.is(at, "and")) {
                conjuncts.add(condition.slice(start, at));
                start = at + 1;
            }
        }
        conjuncts.add(condition.slice(start, condition.size()));
        for (SqlTokens each : conjuncts) {
            if (!isEnclosed(each, 0)) {
                addConjunct(each, outer);
            } else if (depth < MAX_DEPTH) {
                add(each.slice(1, each.size() - 1), outer, depth + 1);
            }
        }
    }

    /** Returns whether parentheses enclose the rest of the tokens. */
    private static boolean isEnclosed(SqlTokens tokens, int from) {
        return tokens.is(from, '(') && tokens.skip(from) == tokens.size();
    }

    private void addConjunct(SqlTokens conjunct, @Nullable String outer) {
        int in = conjunct.find(0, List.of("in"));
        List<SqlTokens> sides = conjunct.split('=');
        if (isEnclosed(conjunct, in + 1)) {
            addValues(
                    conjunct.slice(0, in),
                    conjunct.slice(in + 2, conjunct.size() - 1).split(','),
                    outer);
        } else if (sides.size() == 2) {
            if (columnOf(sides.get(0)) instanceof Column one && columnOf(sides.get(1)) instanceof Column other) {
                addEquality(one, other, outer);
            } else {
                addValues(sides.get(0), List.of(sides.get(1)), outer);
                addValues(sides.get(1), List.of(sides.get(0)), outer);
            }
        }
    }

    private void addEquality(Column one, Column other, @Nullable String outer) {
        if (outer == null) {
            required.add(one.alias);
            required.add(other.alias);
            equalities.add(new Equality(one, other, null));
        } else if (one.alias.equals(outer) != other.alias.equals(outer)) {
            equalities.add(one.alias.equals(outer) ? new Equality(one, other, outer) : new Equality(other, one, outer));
        }
    }

    private void addValues(SqlTokens operand, List<SqlTokens> list, @Nullable String outer) {
        Column column = columnOf(withoutCase(operand));
        List<Object> values = new ArrayList<>();
        for (SqlTokens each : list) {
            Object value = valueOf(withoutCase(each));
            if (value == null) {
                return;
            }
            values.add(value);
        }
        if (column != null && (outer == null || outer.equals(column.alias))) {
            bounds.merge(
                    column,
                    new SelectText.Bound(List.copyOf(values), false),
                    (known, next) -> known.values().size() <= next.values().size() ? known : next);
            if (outer == null) {
                required.add(column.alias);
            }
        }
    }

    private static SqlTokens withoutCase(SqlTokens operand) {
        return (operand.is(0, "lower") || operand.is(0, "upper")) && isEnclosed(operand, 1)
                ? operand.slice(2, operand.size() - 1)
                : operand;
    }

    private @Nullable Object valueOf(SqlTokens operand) {
        if (operand.size() != 1) {
            return null;
        }
        String text = operand.text(0);
        if (operand.is(0, '?') && parameters.get(operand.start(0)) instanceof Integer index) {
            return new SelectText.Parameter(index);
        }
        if (INTEGER.matcher(text).matches()) {
            return Long.valueOf(text);
        }
        return PLAIN_STRING.matcher(text).matches() ? operand.content(0) : null;
    }

    /** Returns the bounds, with those that follow from the equalities. */
    Map<Column, SelectText.Bound> resolve() {
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = false;
            for (Equality each : equalities) {
                hasGrown |= carry(each.other, each.one);
                if (each.outer == null || required.contains(each.outer)) {
                    hasGrown |= required.add(each.other.alias);
                    hasGrown |= carry(each.one, each.other);
                }
            }
        }
        return bounds;
    }

    private boolean carry(Column from, Column to) {
        return bounds.get(from) instanceof SelectText.Bound known
                && bounds.putIfAbsent(to, new SelectText.Bound(known.values(), true)) == null;
    }
}
