package io.concordcache.hibernate.sql;

import java.util.List;

/** Recognizes where a statement that changes rows begins. */
public final class WriteSyntax {
    private static final List<String> VERBS = List.of("insert", "update", "delete", "merge", "replace");

    private static final List<String> UPDATE_OPTIONS = List.of("low_priority", "ignore");
    private static final List<String> OPTIONS = List.of("low_priority", "high_priority", "delayed", "quick", "ignore");

    private WriteSyntax() {}

    /** Returns whether a token is a keyword with which a write can begin. It may also be a function, or part of a clause. */
    public static boolean isVerb(SqlTokens tokens, int index) {
        return tokens.isAny(index, VERBS);
    }

    /** Returns whether a token is the {@code update} in {@code on conflict do update} or {@code on duplicate key update}. */
    public static boolean isUpsertClause(SqlTokens tokens, int index) {
        return tokens.is(index, "update")
                && ((tokens.is(index - 1, "do") && tokens.is(index + 1, "set"))
                        || (tokens.is(index - 1, "key") && tokens.is(index - 2, "duplicate")));
    }

    /** Returns the index at which a write names its first table, or -1 if no write of such a form begins at the given index. */
    public static int tableOf(SqlTokens tokens, int index) {
        if (!isVerb(tokens, index)) {
            return -1;
        }
        boolean isUpdate = tokens.is(index, "update");
        int at = tokens.is(index + 1, "or") ? index + 3 : index + 1; // as in SQLite's insert or ignore
        while (tokens.isAny(at, isUpdate ? UPDATE_OPTIONS : OPTIONS)) {
            at++;
        }
        boolean isLockClause =
                tokens.is(index - 1, "for") || (tokens.is(index - 1, "key") && tokens.is(index - 2, "no"));
        boolean isDelete = tokens.is(index, "delete");
        if (!isUpdate && tokens.is(at, isDelete ? "from" : "into")) {
            at++;
        } else if (isDelete || tokens.is(index, "merge") || isLockClause || isUpsertClause(tokens, index)) {
            return -1;
        }
        return tokens.is(at, "only") ? at + 1 : at;
    }
}
