package io.concordcache.hibernate.mapping;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Normalizes SQL identifiers by dropping quotes, qualifiers and case. Two tables may get the same name, which only causes needless invalidations.
 */
public final class SqlNames {
    private static final Pattern QUOTES = Pattern.compile("[\"`\\[\\]]");
    private static final Pattern WORD = Pattern.compile("\"[^\"]+\"|`[^`]+`|[\\p{L}\\p{N}_$#]+");

    private SqlNames() {}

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
