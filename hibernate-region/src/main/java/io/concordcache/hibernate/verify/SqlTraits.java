package io.concordcache.hibernate.verify;

import java.util.regex.Pattern;

/** Tells from a statement's text how two executions on the same data may differ. A wrong guess only prevents a report. */
final class SqlTraits {
    private static final Pattern ARBITRARY = words(
            "\\w*agg|group_concat|any_value|mode(?=\\s*\\()|over|distinct\\s+on|sample(?=\\s*\\()|readpast|nolock");
    private static final Pattern LIMIT = words("limit|offset|top|rownum|fetch\\s+(?:first|next)");
    private static final Pattern SELECT = words("select");
    private static final Pattern AGGREGATE =
            words("distinct|group\\s+by|union|intersect|except|min|max|sum|avg|stddev\\w*|var_\\w+|variance");
    private static final Pattern ORDER = words("order\\s+by");

    private SqlTraits() {}

    private static Pattern words(String alternatives) {
        return Pattern.compile("(?i)(?<![.\\w])(?:" + alternatives + ")\\b");
    }

    /** Returns whether the result depends on chance or the query plan. */
    static boolean isVolatile(String sql) {
        return ARBITRARY.matcher(sql).find();
    }

    static boolean hasLimit(String sql) {
        return LIMIT.matcher(sql).find();
    }

    static boolean hasSubquery(String sql) {
        return SELECT.matcher(sql).results().count() > 1;
    }

    static boolean mergesRows(String sql) {
        return AGGREGATE.matcher(sql).find();
    }

    static boolean hasOrder(String sql) {
        return ORDER.matcher(sql).find();
    }
}
