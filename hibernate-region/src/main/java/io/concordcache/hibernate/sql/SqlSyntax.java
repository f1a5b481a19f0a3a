package io.concordcache.hibernate.sql;

import static io.concordcache.hibernate.sql.LexicalRule.ALTERNATIVE_QUOTES;
import static io.concordcache.hibernate.sql.LexicalRule.ANSI_QUOTES;
import static io.concordcache.hibernate.sql.LexicalRule.BACKSLASH_ESCAPES;
import static io.concordcache.hibernate.sql.LexicalRule.BRACKET_NAMES;
import static io.concordcache.hibernate.sql.LexicalRule.CONDITIONS_HOLD;
import static io.concordcache.hibernate.sql.LexicalRule.DASHES_NEED_SPACE;
import static io.concordcache.hibernate.sql.LexicalRule.DIGITS_BEGIN_NAMES;
import static io.concordcache.hibernate.sql.LexicalRule.DOLLAR_QUOTES;
import static io.concordcache.hibernate.sql.LexicalRule.DOLLAR_TAGS;
import static io.concordcache.hibernate.sql.LexicalRule.DOUBLED_BRACKETS;
import static io.concordcache.hibernate.sql.LexicalRule.DOUBLE_QUOTED_STRINGS;
import static io.concordcache.hibernate.sql.LexicalRule.ESCAPE_STRINGS;
import static io.concordcache.hibernate.sql.LexicalRule.EXECUTABLE_COMMENTS;
import static io.concordcache.hibernate.sql.LexicalRule.HASH_COMMENTS;
import static io.concordcache.hibernate.sql.LexicalRule.HASH_IN_NAMES;
import static io.concordcache.hibernate.sql.LexicalRule.NESTED_COMMENTS;
import static io.concordcache.hibernate.sql.LexicalRule.OPEN_COMMENTS;
import static io.concordcache.hibernate.sql.LexicalRule.RETURN_ENDS_COMMENT;
import static io.concordcache.hibernate.sql.LexicalRule.SLASH_COMMENTS;
import static io.concordcache.hibernate.sql.LexicalRule.UNICODE_ESCAPES;
import static io.concordcache.hibernate.sql.LexicalRule.UNICODE_SPACES;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.dialect.CockroachDialect;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.OracleDialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.dialect.SQLServerDialect;

/**
 * The lexical rules of a database: those that always hold, and those that depend on a setting or the version. Backticks quote a name in each syntax,
 * because Hibernate's mappings use them for any database.
 */
@SuppressWarnings("ImmutableEnumChecker") // the modes are never changed
public enum SqlSyntax {
    /** The mode depends on {@code standard_conforming_strings}. */
    POSTGRESQL(
            List.of(ESCAPE_STRINGS, DOLLAR_QUOTES, DOLLAR_TAGS, UNICODE_ESCAPES, NESTED_COMMENTS, RETURN_ENDS_COMMENT),
            List.of(BACKSLASH_ESCAPES)),
    /** Also MariaDB, whose {@code sql_mode} can allow brackets. They are an error otherwise. */
    MYSQL(
            List.of(
                    DOUBLE_QUOTED_STRINGS,
                    BRACKET_NAMES,
                    DOUBLED_BRACKETS,
                    DIGITS_BEGIN_NAMES,
                    HASH_COMMENTS,
                    DASHES_NEED_SPACE,
                    EXECUTABLE_COMMENTS),
            List.of(BACKSLASH_ESCAPES, ANSI_QUOTES, CONDITIONS_HOLD)),
    /** The mode depends on the database that H2 imitates. */
    H2(
            List.of(
                    DOLLAR_QUOTES,
                    UNICODE_ESCAPES,
                    UNICODE_SPACES,
                    NESTED_COMMENTS,
                    SLASH_COMMENTS,
                    RETURN_ENDS_COMMENT),
            List.of(BRACKET_NAMES, HASH_IN_NAMES)),
    ORACLE(List.of(ALTERNATIVE_QUOTES, HASH_IN_NAMES), List.of(UNICODE_SPACES, RETURN_ENDS_COMMENT)),
    SQL_SERVER(
            List.of(DOUBLE_QUOTED_STRINGS, BRACKET_NAMES, DOUBLED_BRACKETS, HASH_IN_NAMES, NESTED_COMMENTS),
            List.of(UNICODE_SPACES, RETURN_ENDS_COMMENT)),
    DERBY(List.of(NESTED_COMMENTS, RETURN_ENDS_COMMENT), List.of()),
    SQLITE(List.of(DOUBLE_QUOTED_STRINGS, BRACKET_NAMES, OPEN_COMMENTS), List.of()),
    /** Has the modes of all others. */
    UNKNOWN(POSTGRESQL, MYSQL, H2, ORACLE, SQL_SERVER, DERBY, SQLITE);

    /** Each set of rules that a session may follow. */
    final int[] modes;

    /** The rules in which they differ. */
    final int uncertainRules;

    SqlSyntax(List<LexicalRule> certain, List<LexicalRule> possible) {
        this(combinations(certain, possible));
    }

    SqlSyntax(SqlSyntax... any) {
        this(Stream.of(any).flatMapToInt(each -> Arrays.stream(each.modes)).toArray());
    }

    SqlSyntax(int[] modes) {
        this.modes = modes;
        uncertainRules = Arrays.stream(modes).map(mode -> mode ^ modes[0]).reduce(0, (one, other) -> one | other);
    }

    private static int[] combinations(List<LexicalRule> certain, List<LexicalRule> possible) {
        int[] modes = {certain.stream().mapToInt(LexicalRule::bit).sum()};
        for (LexicalRule rule : possible) {
            modes = Arrays.stream(modes)
                    .flatMap(mode -> IntStream.of(mode, mode | rule.bit()))
                    .toArray();
        }
        return modes;
    }

    /** Returns {@link #UNKNOWN} for a dialect that extends none of the known ones. */
    public static SqlSyntax of(Dialect dialect) {
        if (dialect instanceof PostgreSQLDialect || dialect instanceof CockroachDialect) {
            return POSTGRESQL;
        }
        if (dialect instanceof MySQLDialect) {
            return MYSQL;
        }
        if (dialect instanceof H2Dialect) {
            return H2;
        }
        if (dialect instanceof OracleDialect) {
            return ORACLE;
        }
        return dialect instanceof SQLServerDialect ? SQL_SERVER : ofCommunityDialect(dialect);
    }

    /** These classes are in an optional module of Hibernate. */
    private static SqlSyntax ofCommunityDialect(Dialect dialect) {
        for (Class<?> type = dialect.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getSimpleName().equals("DerbyDialect")) {
                return DERBY;
            }
            if (type.getSimpleName().equals("SQLiteDialect")) {
                return SQLITE;
            }
        }
        return UNKNOWN;
    }
}
