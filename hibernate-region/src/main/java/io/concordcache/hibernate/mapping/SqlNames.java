package io.concordcache.hibernate.mapping;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Normalizes SQL identifiers by dropping quotes, qualifiers and case. Two tables may get the same name, which only causes needless invalidations.
 */
public final class SqlNames {
    private static final Pattern QUOTES = Pattern.compile("[\"`\\[\\]]");
    private static final Pattern WORD = Pattern.compile("\"[^\"]+\"|`[^`]+`|[\\p{L}\\p{N}_$#]+");

    private static final Pattern TOKEN =
            Pattern.compile("(?s)'[^']*'|--[^\\n]*|/\\*.*?\\*/|\\{h-\\w+}|[(),]|(?:\\.|" + WORD.pattern() + ")++");
    private static final Pattern SKIPPED = Pattern.compile("--|/\\*|\\{|only$|lateral$");
    private static final Pattern COMMON_TABLE = Pattern.compile("(?i)(?:\\bwith|\\brecursive|,)\\s*(" + WORD.pattern()
            + ")\\s*(?:\\([^()]*\\)\\s*)?\\bas(?: not)?(?: materialized)?\\s*\\(");
    private static final Pattern RELATION =
            Pattern.compile("(?!\\d+$)(?:(?:" + WORD.pattern() + ")\\.){0,2}(?:" + WORD.pattern() + ")");
    private static final Set<String> CALLS_WITH_FROM = Set.of("extract", "trim", "substring", "substr", "overlay");

    private SqlNames() {}

    /** As {@link #normalize}, but keeps the schema of a table that has one. */
    public static String qualified(String table) {
        int dot = table.lastIndexOf('.');
        return dot < 0 ? normalize(table) : normalize(table.substring(0, dot)) + "." + normalize(table);
    }

    /** Returns the {@linkplain #qualified qualified names} of all that an SQL fragment selects from. */
    public static Set<String> sources(String sql) {
        return sourcesIn(sql).stream().map(each -> qualified(each.group())).collect(Collectors.toSet());
    }

    /** Returns the tables and views that an SQL fragment selects from, as they are written. Omits functions and common table expressions. */
    public static Set<String> relations(String sql) {
        List<MatchResult> sources = sourcesIn(sql);
        if (sources.isEmpty()) {
            return Set.of();
        }
        Set<String> omitted = COMMON_TABLE
                .matcher(sql)
                .results()
                .map(each -> normalize(each.group(1)))
                .collect(Collectors.toCollection(HashSet::new));
        omitted.add("dual");
        return sources.stream()
                .filter(each -> !sql.substring(each.end()).stripLeading().startsWith("("))
                .map(MatchResult::group)
                .filter(name -> RELATION.matcher(name).matches() && !omitted.contains(qualified(name)))
                .collect(Collectors.toSet());
    }

    private static List<MatchResult> sourcesIn(String sql) {
        List<MatchResult> sources = new ArrayList<>();
        BitSet isInFrom = new BitSet(); // by depth
        BitSet isInCall = new BitSet();
        int depth = 0;
        boolean expectsSource = false;
        String previous = "";
        for (Matcher tokens = TOKEN.matcher(sql); tokens.find(); ) {
            String token = tokens.group().toLowerCase(Locale.ROOT);
            switch (token) {
                case "(" -> {
                    isInFrom.set(++depth, expectsSource);
                    isInCall.set(depth, CALLS_WITH_FROM.contains(previous));
                }
                case ")" -> depth = Math.max(0, depth - 1);
                case "," -> expectsSource = isInFrom.get(depth);
                case "from", "join", "straight_join", "table" -> {
                    boolean isOperator = isInCall.get(depth) || previous.equals("distinct");
                    if (!isOperator && (!token.equals("straight_join") || isInFrom.get(depth))) {
                        isInFrom.set(depth);
                        expectsSource = true;
                    }
                }
                case "with", "values" -> { // after a source, WITH begins a hint or WITH ORDINALITY
                    isInFrom.set(depth, isInFrom.get(depth) && !expectsSource);
                    expectsSource = false;
                }
                case "select", "where", "group", "order" -> {
                    isInFrom.clear(depth);
                    isInCall.clear(depth);
                    expectsSource = false;
                }
                default -> {
                    if (expectsSource && !SKIPPED.matcher(token).lookingAt()) {
                        sources.add(tokens.toMatchResult());
                        expectsSource = false;
                    }
                }
            }
            previous = token;
        }
        return sources;
    }

    public static String normalize(String identifier) {
        String name = identifier.substring(identifier.lastIndexOf('.') + 1);
        boolean isQuoted =
                name.indexOf('"') >= 0 || name.indexOf('`') >= 0 || name.indexOf('[') >= 0 || name.indexOf(']') >= 0;
        return (isQuoted ? QUOTES.matcher(name).replaceAll("") : name).toLowerCase(Locale.ROOT);
    }

    /** Returns the normalized identifiers and keywords of an SQL fragment. */
    static Set<String> words(String sql) {
        return WORD.matcher(sql).results().map(word -> normalize(word.group())).collect(Collectors.toSet());
    }

    /** Empties the parentheses in SQL without literals, and cuts it off where the enclosing one closes. */
    public static String topLevel(String sql) {
        StringBuilder outer = new StringBuilder();
        int depth = 0;
        for (int i = 0; i < sql.length() && depth >= 0; i++) {
            char next = sql.charAt(i);
            depth -= next == ')' ? 1 : 0;
            if (depth == 0) {
                outer.append(next);
            }
            depth += next == '(' ? 1 : 0;
        }
        return outer.toString();
    }
}
