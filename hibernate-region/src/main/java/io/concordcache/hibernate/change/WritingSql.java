package io.concordcache.hibernate.change;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the queries and calls that may change rows which Hibernate does not know of. */
final class WritingSql {
    private static final Pattern CALL_OR_WRITE = Pattern.compile(
            "(?<![\\w$])([\\w$]++)\"?+\\s*+\\(|\\(\\s*+(?:insert|update|delete|merge)\\s|\\breturning\\b",
            Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CHARACTER_CLASS);

    private WritingSql() {}

    /** @param routines the lower-case names of the functions and procedures that may write */
    static boolean mayWrite(String sql, Set<String> routines) {
        return CALL_OR_WRITE
                .matcher(sql)
                .results()
                .anyMatch(found -> found.group(1) == null
                        || routines.contains(found.group(1).toLowerCase(Locale.ROOT)));
    }
}
