package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Normalizes SQL identifiers by dropping quotes, qualifiers and case. Two tables may get the same name, which only causes needless invalidations.
 */
public final class SqlNames {

    private SqlNames() {}

    /** As {@link #normalize}, but keeps the schema of a table that has one. */
    public static String qualified(String table) {
        int dot = table.lastIndexOf('.');
        return dot < 0 ? normalize(table) : normalize(table.substring(0, dot)) + "." + normalize(table);
    }

    public static String normalize(String identifier) {
        return SqlText.normalize(identifier);
    }

    /** Returns the normalized {@linkplain SqlText#words words} that a fragment of a mapping has in any database. */
    static Set<String> words(String sql) {
        return SqlText.ofMapping(sql, SqlSyntax.UNKNOWN).words().stream()
                .map(SqlNames::normalize)
                .collect(Collectors.toSet());
    }
}
