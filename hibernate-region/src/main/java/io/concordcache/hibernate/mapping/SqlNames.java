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
        return QUOTES.matcher(identifier.substring(identifier.lastIndexOf('.') + 1))
                .replaceAll("")
                .toLowerCase(Locale.ROOT);
    }

    /** Returns the normalized identifiers and keywords of an SQL fragment. */
    static Set<String> words(String sql) {
        return WORD.matcher(sql).results().map(word -> normalize(word.group())).collect(Collectors.toSet());
    }
}
