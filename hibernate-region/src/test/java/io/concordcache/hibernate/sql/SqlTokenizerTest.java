package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.hibernate.dialect.CockroachDialect;
import org.hibernate.dialect.DB2Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.MariaDBDialect;
import org.hibernate.dialect.OracleDialect;
import org.hibernate.dialect.SQLServerDialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables separate tokens by a middle dot, and readings by a slash between spaces. */
class SqlTokenizerTest {
    private static SqlText read(String sql, SqlSyntax syntax) {
        return SqlText.of(
                sql.replace("<lf>", "\n")
                        .replace("<cr>", "\r")
                        .replace("<nul>", "\0")
                        .replace("<nbsp>", "\u00a0"),
                syntax);
    }

    private static List<String> shown(SqlText text) {
        assertThat(text.isReadable()).as("is readable").isTrue();
        return text.readings().stream()
                .map(tokens -> String.join("·", Readings.texts(tokens)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            POSTGRESQL | a.b>=1.5e-3from 'it''s'"x""y"?        | a·.·b·>·=·1.5e-3·from·'it''s'·"x""y"·?
            POSTGRESQL | E'\\'' e'\\\\'<lf>'\\'' x '\\'            | E'\\''·e'\\\\'·'\\''·x·'\\'
            POSTGRESQL | $$'$$ $a$ $$ $b$ $a$ $1 a$$           | $$'$$·$a$ $$ $b$ $a$·$·1·a$$
            POSTGRESQL | U&'\\0041' u&"\\0041\\+000042\\\\" u & x  | U&'\\0041'·"AB\\"·u·&·x
            POSTGRESQL | a /* /* ' */ ' */ b --'<cr>c#d[1]     | a·b·c·#·d·[·1·]
            POSTGRESQL | a /*! b */ 1c                         | a·1·c
            MYSQL      | 'it\\'s' "it\\"s" `a\\` `a``b`          | 'it\\'s'·"it\\"s"·`a\\`·`a``b`
            MYSQL      | a#'<cr>b<lf>1--1 -- '<lf>c --         | a·1·-·-·1·c
            MYSQL      | /* /* */ 1a $$ 1e1b .5c t.5d \\N       | 1a·$$·1e1·b·.·5·c·t·.·5d·\\·N
            MYSQL      | a /*! b '*/' */ c                     | a·b·'*/'·c
            H2         | a // '<lf>$$'$$<nbsp>b /*/**/'*/      | a·$$'$$·b
            ORACLE     | q'[']' Nq'!'!' a#b /* /* */ c         | q'[']'·Nq'!'!'·a#b·c
            SQL_SERVER | [a']]b] #t N'\\' db..t /*/**/'*/       | [a']]b]·#t·N·'\\'·db·.·.·t
            DERBY      | '\\' /*/**/'*/ "a'" --<cr>b            | '\\'·"a'"·b
            SQLITE     | [a'] `b'` '\\' --<cr>'<lf>c /* '       | [a']·`b'`·'\\'·c
            UNKNOWN    | a = 'b' /* c */ -- d                  | a·=·'b'
            """)
    void aTextHasOneReading(SqlSyntax syntax, String sql, String tokens) {
        assertThat(shown(read(sql, syntax))).containsExactly(tokens);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            POSTGRESQL | '\\' a -- '               | '\\'·a / '\\' a -- '
            MYSQL      | "\\" a # "                | "\\"·a / "\\" a # "
            MYSQL      | a /*!50001 b */ c        | a·c / a·b·c
            MYSQL      | /*M! a */ b /*M! c */    | b / a·b·c
            MYSQL      | '\\''; commit; '          | '\\''; commit; ' / '\\''·;·commit·;
            H2         | a[1]                     | a·[·1·] / a·[1]
            UNKNOWN    | a #b                     | a·#·b / a / a·#b
            """)
    void aTextHasTheReadingOfEachModeThatRunsIt(SqlSyntax syntax, String sql, String readings) {
        assertThat(shown(read(sql, syntax))).containsExactlyInAnyOrder(readings.split(" / "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            UNKNOWN    | 'a
            UNKNOWN    | "a
            UNKNOWN    | (a
            UNKNOWN    | a)
            UNKNOWN    | a \\ b
            POSTGRESQL | (a]
            POSTGRESQL | $a$ b $A$
            POSTGRESQL | /* /* */
            POSTGRESQL | U&"!0041" uescape '!'
            MYSQL      | /*! a
            MYSQL      | /*!50001 a */ /*!80000 b */
            MYSQL      | /*!50001 a /* b */ c */
            MYSQL      | set sql_mode = ''; select '\\'
            ORACLE     | q'[a]
            SQL_SERVER | [a]]
            SQLITE     | a /*<nul>*/ where b
            """)
    void anUnreadableTextMayBeAnything(SqlSyntax syntax, String sql) {
        SqlText text = read(sql, syntax);

        assertThat(text.isReadable()).isFalse();
        assertThat(text.may(tokens -> false)).isTrue();
        assertThat(text.must(tokens -> true)).isFalse();
        assertThat(text.agreed(SqlTokens::size, -1)).isEqualTo(-1);
    }

    @ParameterizedTest
    @EnumSource
    void hibernatesEscapeCharactersAreCertain(SqlSyntax syntax) {
        for (String escape : List.of("'\\'", "'\\\\'")) {
            for (int count = 1; count <= 3; count++) {
                String sql = ("a like ? escape " + escape + " and b='c' or ").repeat(count);

                assertThat(SqlText.of(sql, syntax).readings())
                        .map(SqlTokens::size)
                        .containsExactly(10 * count);
            }
        }
    }

    @Test
    void aKeywordIsNeitherQuotedNorQualified() {
        SqlTokens tokens = SqlText.of("FROM t.from \"from\" 'from' 1.from", SqlSyntax.H2)
                .readings()
                .get(0);

        assertThat(List.of(-1, 0, 1, 2, 3, 4, 5, 6, 7, 8))
                .filteredOn(index -> tokens.is(index, "from"))
                .containsExactly(0, 7);
    }

    @Test
    void theWordsIncludeThoseOfStringsAndComments() {
        assertThat(SqlText.of("a#1 \"b c\" '\"d' e '\"' -- f", SqlSyntax.POSTGRESQL)
                        .words())
                .containsExactlyInAnyOrder("a", "1", "\"b c\"", "d", "e", "f");
        assertThat(SqlText.of("'\" a '\"' b", SqlSyntax.POSTGRESQL).words()).contains("a", "b");
    }

    @Test
    void hibernatesPlaceholdersAreNoStrings() {
        assertThat(shown(SqlText.ofMapping("{h-schema}t $PlaceHolder$.a\\:\\:b, $element$", SqlSyntax.POSTGRESQL)))
                .containsExactly("t·{·alias·}·.·a·:·:·b·,·{·alias·}");
    }

    @Test
    void theDialectChoosesTheSyntax() {
        // A community dialect is recognized by its name. The runs with other versions of Hibernate lack the real one.
        class SQLiteDialect extends DB2Dialect {}
        assertThat(List.of(
                        new CockroachDialect(),
                        new MariaDBDialect(),
                        new H2Dialect(),
                        new OracleDialect(),
                        new SQLServerDialect(),
                        new SQLiteDialect() {},
                        new DB2Dialect()))
                .map(SqlSyntax::of)
                .containsExactly(
                        SqlSyntax.POSTGRESQL,
                        SqlSyntax.MYSQL,
                        SqlSyntax.H2,
                        SqlSyntax.ORACLE,
                        SqlSyntax.SQL_SERVER,
                        SqlSyntax.SQLITE,
                        SqlSyntax.UNKNOWN);
    }

    @Test
    void nestingNeedsNoStack() {
        int depth = 200_000;
        String sql = "(".repeat(depth) + "/*".repeat(depth) + " */".repeat(depth) + ")".repeat(depth);

        assertThat(SqlText.of(sql, SqlSyntax.POSTGRESQL).agreed(tokens -> tokens.skip(0), 0))
                .isEqualTo(2 * depth);
    }

    /** Quadratic work on any of these would take minutes. */
    @ParameterizedTest
    @ValueSource(strings = {"$a ", "$", "'\\", "/*", "/*!*/", "[", "]]", "q'", "1", "1e", "u&", "-"})
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void repetitionTakesLinearTime(String part) {
        assertThat(SqlText.of("first " + part.repeat(200_000), SqlSyntax.UNKNOWN)
                        .readings())
                .allMatch(tokens -> tokens.is(0, "first"));
    }
}
