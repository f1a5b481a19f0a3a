package io.concordcache.hibernate.transaction;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;

/** What a statement may do to the transaction in which it runs. */
enum SqlEffect {
    NONE,
    /** A procedure call, or an unknown statement. */
    MAY_COMMIT,
    /** An explicit commit, or DDL. */
    COMMITS;

    private static final Pattern NOISE = Pattern.compile("(?s)/\\*.*?\\*/|--[^\\n]*|'[^']*'");
    private static final Pattern DML = keywords(
            "select|insert|update|delete|merge|replace|with|values|show|explain|savepoint|release|rollback|call next value");
    private static final Pattern COMMIT = keywords("commit");
    private static final Pattern POSTGRESQL_END = keywords("end|prepare\\s+transaction");
    private static final Pattern DDL =
            keywords("truncate|create|alter|drop|rename|comment|grant|revoke|analyze|optimize");
    private static final Pattern TEMPORARY_DDL = keywords("(?:create|drop)\\s+temporary");

    private static Pattern keywords(String alternatives) {
        return Pattern.compile("(?i)[(\\s]*+(?:" + alternatives + ")\\b");
    }

    /** In a transaction on PostgreSQL, neither DDL nor a procedure can commit. */
    static boolean commitsOnlyExplicitly(Dialect dialect) {
        return dialect instanceof PostgreSQLDialect;
    }

    /** @param sql one statement, or a script */
    static SqlEffect of(String sql, Dialect dialect) {
        if (sql.indexOf(';') < 0 && isGeneratedDml(sql)) {
            return NONE;
        }
        List<String> readings = dialect instanceof MySQLDialect ? ExecutableComments.readings(sql) : List.of(sql);
        return readings.stream()
                .flatMap(each -> Stream.of(NOISE.matcher(each).replaceAll(" ").split(";", -1)))
                .map(each -> ofStatement(each, dialect))
                .max(Comparator.naturalOrder())
                .orElse(NONE);
    }

    static boolean isGeneratedDml(String sql) {
        return sql.startsWith("select ")
                || sql.startsWith("insert ")
                || sql.startsWith("update ")
                || sql.startsWith("delete ");
    }

    private static SqlEffect ofStatement(String code, Dialect dialect) {
        if (code.isBlank()
                || DML.matcher(code).lookingAt()
                || (dialect instanceof MySQLDialect
                        && TEMPORARY_DDL.matcher(code).lookingAt())) {
            return NONE;
        }
        if (COMMIT.matcher(code).lookingAt()) {
            return COMMITS;
        }
        if (commitsOnlyExplicitly(dialect)) {
            return POSTGRESQL_END.matcher(code).lookingAt() ? MAY_COMMIT : NONE;
        }
        return DDL.matcher(code).lookingAt() ? COMMITS : MAY_COMMIT;
    }
}
