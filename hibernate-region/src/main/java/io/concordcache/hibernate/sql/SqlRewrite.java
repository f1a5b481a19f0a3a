package io.concordcache.hibernate.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** How a statement differs from the one that it replaces. */
public enum SqlRewrite {
    /** At most in spaces, comments and hints for the optimizer. */
    NONE,
    /** Both only update or delete rows, and in the same tables. */
    SAME_TARGETS,
    ANY;

    private static final List<String> INDEX_HINTS = List.of("use", "force", "ignore");
    private static final List<String> SELECT_HINTS =
            List.of("straight_join", "sql_cache", "sql_no_cache", "sql_small_result", "sql_big_result");

    /** Compares two texts, in linear time. Never throws. */
    public static SqlRewrite of(String original, String rewritten, SqlSyntax syntax) {
        SqlText before = SqlText.of(original, syntax);
        SqlText after = SqlText.of(rewritten, syntax);
        if (before.isReadable() && after.isReadable() && meaningsOf(before).equals(meaningsOf(after))) {
            return NONE;
        }
        Set<List<Object>> targets = targetsOf(before, original, syntax);
        return !targets.isEmpty() && targets.equals(targetsOf(after, rewritten, syntax)) ? SAME_TARGETS : ANY;
    }

    private static Set<List<String>> meaningsOf(SqlText text) {
        return text.union(tokens -> List.of(withoutHints(tokens)));
    }

    private static List<String> withoutHints(SqlTokens tokens) {
        List<String> kept = new ArrayList<>();
        for (int at = 0; at < tokens.size(); ) {
            int end = endOfHint(tokens, at);
            if (end == at) {
                kept.add(tokens.text(end++));
            }
            at = end;
        }
        return kept;
    }

    /** Returns the index itself if no hint begins there. A final semicolon counts as one. */
    private static int endOfHint(SqlTokens tokens, int at) {
        boolean isIndexHint = tokens.isAny(at, INDEX_HINTS) && (tokens.is(at + 1, "index") || tokens.is(at + 1, "key"));
        if (isIndexHint && tokens.is(at + 2, '(')) {
            return tokens.skip(at + 2);
        }
        if (tokens.is(at, "option") && tokens.is(at + 1, '(') && tokens.skip(at + 1) == tokens.size()) {
            return tokens.size();
        }
        boolean isWord = tokens.isAny(at, SELECT_HINTS) && tokens.is(at - 1, "select");
        return isWord || (tokens.is(at, ';') && at == tokens.size() - 1) ? at + 1 : at;
    }

    /** Returns nothing unless the text is an update or a delete. */
    private static Set<List<Object>> targetsOf(SqlText text, String sql, SqlSyntax syntax) {
        return text.must(tokens -> tokens.is(0, "update") || tokens.is(0, "delete"))
                ? SqlReader.read(sql, syntax).writes().stream()
                        .map(write -> List.<Object>of(write.schema(), write.table(), write.type()))
                        .collect(Collectors.toSet())
                : Set.of();
    }
}
