package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;

/** What a statement may do to the transaction in which it runs. */
public enum SqlEffect {
    NONE,
    /** A procedure call, or an unknown statement. */
    MAY_COMMIT,
    /** An explicit commit, or DDL. Unreadable text counts as that too. */
    COMMITS;

    private static final List<String> DML = List.of("select", "insert", "update", "delete", "merge", "with");
    private static final List<String> HARMLESS =
            List.of("replace", "values", "show", "explain", "savepoint", "release", "rollback");
    private static final List<String> DDL = List.of(
            "truncate", "create", "alter", "drop", "rename", "comment", "grant", "revoke", "analyze", "optimize");

    private static final Pattern ROLLBACK = Pattern.compile("rollback", Pattern.CASE_INSENSITIVE | Pattern.LITERAL);

    /** Returns whether a statement or script may roll back, to a savepoint or entirely. */
    public static boolean mayRollBack(String sql) {
        return !isPlainDml(sql)
                && ROLLBACK.matcher(sql).find()
                && SqlText.of(sql, SqlSyntax.UNKNOWN)
                        .may(script -> script.statements().stream().anyMatch(each -> each.is(0, "rollback")));
    }

    /** In a transaction on PostgreSQL, neither DDL nor a procedure can commit. */
    static boolean commitsOnlyExplicitly(Dialect dialect) {
        return dialect instanceof PostgreSQLDialect;
    }

    /** @param sql one statement, or a script */
    static SqlEffect of(String sql, Dialect dialect) {
        if (isPlainDml(sql)) {
            return NONE;
        }
        SqlText text = SqlText.of(sql, SqlSyntax.of(dialect));
        if (!text.isReadable()) {
            return COMMITS;
        }
        return text.readings().stream()
                .flatMap(script -> script.statements().stream())
                .map(each -> ofStatement(each, dialect))
                .max(Comparator.naturalOrder())
                .orElse(NONE);
    }

    /** Returns whether the first statement certainly reads or writes rows. */
    static boolean beginsWithDml(String sql, Dialect dialect) {
        return isPlainDml(sql)
                || SqlText.of(sql, SqlSyntax.of(dialect)).must(tokens -> tokens.isAny(tokens.head(), DML));
    }

    /** Recognizes most of Hibernate's own statements without reading them. Text without a semicolon is one statement in any reading. */
    public static boolean isPlainDml(String sql) {
        return (sql.startsWith("select ")
                        || sql.startsWith("insert ")
                        || sql.startsWith("update ")
                        || sql.startsWith("delete "))
                && sql.indexOf(';') < 0;
    }

    private static SqlEffect ofStatement(SqlTokens statement, Dialect dialect) {
        int head = statement.head();
        boolean isTemporaryDdl =
                (statement.is(head, "create") || statement.is(head, "drop")) && statement.is(head + 1, "temporary");
        if (statement.isAny(head, DML)
                || statement.isAny(head, HARMLESS)
                || (statement.is(head, "call") && statement.is(head + 1, "next") && statement.is(head + 2, "value"))
                || (isTemporaryDdl && dialect instanceof MySQLDialect)) {
            return NONE;
        }
        if (statement.is(head, "commit")) {
            return COMMITS;
        }
        if (commitsOnlyExplicitly(dialect)) {
            boolean ends = statement.is(head, "end")
                    || (statement.is(head, "prepare") && statement.is(head + 1, "transaction"));
            return ends ? MAY_COMMIT : NONE;
        }
        return statement.isAny(head, DDL) ? COMMITS : MAY_COMMIT;
    }
}
