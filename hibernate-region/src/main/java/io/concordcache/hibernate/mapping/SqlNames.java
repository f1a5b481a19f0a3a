package io.concordcache.hibernate.mapping;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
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

    private SqlNames() {}

    /** As {@link #normalize}, but keeps the schema of a table that has one. */
    public static String qualified(String table) {
        int dot = table.lastIndexOf('.');
        return dot < 0 ? normalize(table) : normalize(table.substring(0, dot)) + "." + normalize(table);
    }

    /** Returns the {@linkplain #qualified qualified names} of all that an SQL fragment selects from. */
    public static Set<String> sources(String sql) {
        Set<String> sources = new HashSet<>();
        BitSet isInFrom = new BitSet(); // by depth
        int depth = 0;
        boolean expectsSource = false;
        for (Matcher tokens = TOKEN.matcher(sql.toLowerCase(Locale.ROOT)); tokens.find(); ) {
            String token = tokens.group();
            switch (token) {
                case "(" -> isInFrom.set(++depth, expectsSource);
                case ")" -> depth = Math.max(0, depth - 1);
                case "," -> expectsSource = isInFrom.get(depth);
                case "from", "join", "table" -> {
                    isInFrom.set(depth);
                    expectsSource = true;
                }
                case "select", "where", "group", "order" -> {
                    isInFrom.clear(depth);
                    expectsSource = false;
                }
                default -> {
                    if (expectsSource && !SKIPPED.matcher(token).lookingAt()) {
                        sources.add(qualified(token));
                        expectsSource = false;
                    }
                }
            }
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
