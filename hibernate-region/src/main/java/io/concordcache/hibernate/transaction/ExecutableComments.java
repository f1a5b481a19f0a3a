package io.concordcache.hibernate.transaction;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the comments whose content MySQL and MariaDB execute, which begin with {@code /*!} or {@code /*M!}. */
public final class ExecutableComments {
    /** The group is a delimiter of such a comment. The other alternatives skip literals and plain comments. */
    private static final Pattern TOKEN =
            Pattern.compile("(?s)(/\\*M?!(?:\\d{5,6})?|\\*/(?!\\*))|'[^']*'|--[^\\n]*|/\\*.*?\\*/");

    private ExecutableComments() {}

    /**
     * Returns the SQL, and if it has such comments, also the SQL with their content in their place. A caller must allow for both, because a server
     * skips a comment that names another version or product.
     */
    public static List<String> readings(String sql) {
        if (!sql.contains("/*!") && !sql.contains("/*M!")) {
            return List.of(sql);
        }
        return List.of(
                sql,
                TOKEN.matcher(sql)
                        .replaceAll(token -> token.group(1) == null ? Matcher.quoteReplacement(token.group()) : " "));
    }
}
