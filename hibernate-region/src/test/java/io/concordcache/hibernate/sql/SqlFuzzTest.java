package io.concordcache.hibernate.sql;

import io.concordcache.hibernate.mapping.Assignments;
import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.raft.fuzz.Fuzz;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Any text is either read into well-formed tokens or reported as unreadable, and no question about it fails. */
@Tag("sampled")
class SqlFuzzTest {
    private static final List<byte[]> VALID = Stream.of(
                    "select a.b, \"c\" from s.t a join (select 1.5e3 from u) v on a.b like ? escape '\\\\' -- d\n",
                    "/* a */ update t x set a = f(?, 'it''s'), `b` = null where c in (1, 2); commit",
                    "with c(x) as (delete from t returning a) insert into u(a) select x from c",
                    "")
            .map(sql -> sql.getBytes(StandardCharsets.UTF_8))
            .toList();

    @ParameterizedTest
    @EnumSource
    void anyText(SqlSyntax syntax) throws Exception {
        new Fuzz<>("SQL of " + syntax, VALID, bytes -> read(new String(bytes, StandardCharsets.UTF_8), syntax))
                .refusing(ParseException.class)
                .withWords(
                        "'",
                        "\"",
                        "`",
                        "\\",
                        "\\'",
                        "E'",
                        "q'[",
                        "]'",
                        "U&\"\\0041\"",
                        "U&\"",
                        "\\+",
                        "$$",
                        "$a$",
                        "[",
                        "]",
                        "(",
                        ")",
                        "/*",
                        "*/",
                        "/*!",
                        "/*M!100100",
                        "-- ",
                        "#",
                        "//",
                        "\r",
                        "\n",
                        ";",
                        ".",
                        "\u00a0",
                        " from ",
                        " update ")
                .then(sql -> SqlText.of(sql, syntax).readings().forEach(each -> Readings.assertWellFormed(each, sql)))
                .allocating(300L * syntax.modes.length, 200_000)
                .share(SqlSyntax.values().length)
                .run();
    }

    private static String read(String sql, SqlSyntax syntax) throws ParseException {
        SqlText text = SqlText.of(sql, syntax);
        text.words();
        SqlSources.of(text);
        for (SqlTokens tokens : text.readings()) {
            SqlSources.relations(tokens);
            tokens.statements().forEach(Assignments::ofUpdate);
            for (int i = 0; i < tokens.size(); i++) {
                WriteSyntax.tableOf(tokens, i);
                if (tokens.is(i, SqlTokens.Kind.STRING) || tokens.isQuotedName(i)) {
                    SqlText.guess(tokens.content(i));
                    tokens.name(i);
                }
            }
        }
        if (!text.isReadable()) {
            throw new ParseException("unreadable", 0);
        }
        return sql;
    }
}
