package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds what a query or a fragment selects from. */
public final class SqlSources {
    /** Stands for the sources of an unreadable text, which may be any. */
    public static final String ANY = "*";

    private static final List<String> BEFORE_SOURCE = List.of("from", "join", "straight_join", "table");
    private static final List<String> CALLS_WITH_FROM = List.of("extract", "trim", "substring", "substr", "overlay");
    private static final List<String> OTHER_CLAUSES = List.of("select", "where", "group", "order");
    private static final List<String> MODIFIERS = List.of("only", "lateral");
    private static final List<String> BEFORE_APPLY = List.of("cross", "outer");

    /** What follows {@code for} in MySQL's index hints, and then begins no clause. */
    private static final List<String> INDEX_USES = List.of("join", "order", "group");

    /** A catalog, a schema and a name, with their dots. */
    private static final int MAX_NAME_TOKENS = 5;

    private SqlSources() {}

    /** Returns the {@linkplain SqlNames#qualified qualified names} of all sources, and {@link #ANY} if the text is unreadable. */
    public static Set<String> of(SqlText text) {
        Set<String> sources = text.union(tokens -> startsOfSources(tokens).stream()
                .map(start -> SqlNames.qualified(nameAt(tokens, start).joined()))
                .toList());
        if (!text.isReadable()) {
            sources.add(ANY);
        }
        return sources;
    }

    /** Returns the names of the tables and views. Omits functions and common table expressions. */
    public static List<SqlTokens> relations(SqlTokens tokens) {
        Set<String> omitted = commonTables(tokens);
        omitted.add("dual");
        return startsOfSources(tokens).stream()
                .filter(start -> !tokens.is(tokens.endOfName(start), '('))
                .map(start -> nameAt(tokens, start))
                .filter(name -> name.size() <= MAX_NAME_TOKENS && !omitted.contains(SqlNames.qualified(name.joined())))
                .toList();
    }

    /** Returns a new set of the normalized names of the common table expressions. */
    static Set<String> commonTables(SqlTokens tokens) {
        return IntStream.range(0, tokens.size())
                .filter(i -> definesCommonTable(tokens, i))
                .mapToObj(i -> SqlNames.normalize(tokens.text(i)))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static SqlTokens nameAt(SqlTokens tokens, int start) {
        return tokens.slice(start, tokens.endOfName(start));
    }

    static boolean definesCommonTable(SqlTokens tokens, int name) {
        if (!tokens.isName(name)
                || !(tokens.is(name - 1, "with") || tokens.is(name - 1, "recursive") || tokens.is(name - 1, ','))) {
            return false;
        }
        int as = tokens.is(name + 1, '(') ? tokens.skip(name + 1) : name + 1;
        int query = tokens.is(as + 1, "not") ? as + 2 : as + 1;
        return tokens.is(as, "as") && tokens.is(tokens.is(query, "materialized") ? query + 1 : query, '(');
    }

    static List<Integer> startsOfSources(SqlTokens tokens) {
        List<Integer> starts = new ArrayList<>();
        boolean[] isInFrom = new boolean[tokens.size() + 1]; // by depth
        boolean[] isInCall = new boolean[tokens.size() + 1];
        int depth = 0;
        boolean expectsSource = false;
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.is(i, '(') || tokens.is(i, '[')) {
                isInFrom[++depth] = expectsSource;
                isInCall[depth] = tokens.isAny(i - 1, CALLS_WITH_FROM);
            } else if (tokens.is(i, ')') || tokens.is(i, ']')) {
                depth = Math.max(0, depth - 1);
                expectsSource = false;
            } else if (tokens.is(i, ',')) {
                expectsSource = isInFrom[depth];
            } else if (tokens.is(i - 1, "for") && tokens.isAny(i, INDEX_USES)) {
                expectsSource = false;
            } else if (tokens.isAny(i, BEFORE_SOURCE) || (tokens.is(i, "apply") && tokens.isAny(i - 1, BEFORE_APPLY))) {
                boolean isOperator = isInCall[depth] || tokens.is(i - 1, "distinct");
                if (!isOperator && (!tokens.is(i, "straight_join") || isInFrom[depth])) {
                    isInFrom[depth] = true;
                    expectsSource = true;
                }
            } else if (tokens.is(i, "with") || tokens.is(i, "values")) {
                // After a source, WITH begins a hint or WITH ORDINALITY.
                isInFrom[depth] &= !(expectsSource && tokens.is(i - 1, '('));
                expectsSource = false;
            } else if (tokens.isAny(i, OTHER_CLAUSES)) {
                isInFrom[depth] = false;
                isInCall[depth] = false;
                expectsSource = false;
            } else if (expectsSource && !precedesSource(tokens, i)) {
                if (tokens.isName(i)) {
                    starts.add(i);
                }
                expectsSource = false;
            }
        }
        return starts;
    }

    /** Includes JDBC's escape for outer joins. */
    private static boolean precedesSource(SqlTokens tokens, int index) {
        return tokens.isAny(index, MODIFIERS)
                || tokens.is(index, '{')
                || (tokens.is(index, "oj") && tokens.is(index - 1, '{'));
    }
}
