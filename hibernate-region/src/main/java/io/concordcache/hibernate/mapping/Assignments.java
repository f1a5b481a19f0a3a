package io.concordcache.hibernate.mapping;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the expression that a statement assigns to each {@linkplain SqlNames normalized} column. Parentheses in expressions are emptied. */
public final class Assignments {
    private static final Pattern UPDATE =
            Pattern.compile("(?i) ?update \\S+(?: (?:as )?\\w+)? set (.*?)(?: where .*)?");
    private static final Pattern INSERT =
            Pattern.compile("(?i) ?insert into [^(]+\\(([^)]*)\\) ?(?:values ?\\(|select )(.*)");
    private static final Pattern AS_BOUND = Pattern.compile("(?i)\\?\\d*|null");

    private Assignments() {}

    /**
     * For another form than {@code update t set a = ..., b = ...}, returns nothing or keys that name no column.
     *
     * @param sql with single spaces, and without the text of literals
     */
    public static Map<String, String> ofUpdate(String sql) {
        Map<String, String> found = new HashMap<>();
        Matcher update = UPDATE.matcher(SqlNames.topLevel(sql));
        if (update.matches()) {
            for (String assignment : update.group(1).split(",", -1)) {
                String[] sides = assignment.split("=", 2);
                found.put(SqlNames.normalize(sides[0].strip()), sides[sides.length - 1].strip());
            }
        }
        return found;
    }

    /** Returns the columns to which a custom statement gives another value than a parameter or null. */
    static Set<String> computedBy(String customSql) {
        String sql = customSql.replaceAll("'[^']*'", "''").replaceAll("\\s+", " ");
        Map<String, String> found = ofUpdate(sql);
        Matcher insert = INSERT.matcher(sql);
        if (insert.matches()) {
            String[] columns = insert.group(1).split(",", -1);
            String[] values = SqlNames.topLevel(insert.group(2)).split(",", -1);
            for (int i = 0; i < columns.length; i++) {
                found.put(SqlNames.normalize(columns[i].strip()), i < values.length ? values[i].strip() : "");
            }
        }
        found.values().removeIf(AS_BOUND.asMatchPredicate());
        return found.keySet();
    }
}
