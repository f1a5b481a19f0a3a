package io.concordcache.hibernate.change;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import io.concordcache.hibernate.sql.WriteSyntax;
import java.util.Locale;
import java.util.Set;

/** Recognizes the queries and calls that may change rows which Hibernate does not know of. */
final class WritingSql {
    private WritingSql() {}

    /** @param routines the lower-case names of the functions and procedures that may write */
    static boolean mayWrite(String sql, Set<String> routines) {
        return SqlText.of(sql, SqlSyntax.POSTGRESQL).may(tokens -> callsAny(tokens, routines) || writes(tokens))
                || callsAny(SqlText.guess(sql), routines); // a function may run a string
    }

    private static boolean callsAny(SqlTokens tokens, Set<String> routines) {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.isName(i)
                    && tokens.is(i + 1, '(')
                    && routines.contains(tokens.name(i).toLowerCase(Locale.ROOT))) {
                return true;
            }
        }
        return false;
    }

    private static boolean writes(SqlTokens tokens) {
        for (int i = 0; i < tokens.size(); i++) {
            boolean runsBlock = tokens.is(i, "do") && (i == 0 || tokens.is(i - 1, ';'));
            boolean embedsWrite = tokens.is(i - 1, '(') && tokens.isName(WriteSyntax.tableOf(tokens, i));
            if (runsBlock || embedsWrite || tokens.is(i, "returning")) {
                return true;
            }
        }
        return false;
    }
}
