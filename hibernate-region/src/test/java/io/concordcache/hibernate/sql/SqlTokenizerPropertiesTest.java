package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Writes tokens with hostile content as a session in some mode would, and reads them without knowing that mode. */
class SqlTokenizerPropertiesTest {
    private static final String HOSTILE = "'\"`\\$[]()#-/*;!\n\r eq";

    private static final UnaryOperator<String> STANDARD_STRING = text -> "'" + text.replace("'", "''") + "'";
    private static final UnaryOperator<String> ESCAPED_STRING = text -> escaped(text, "'");
    private static final UnaryOperator<String> STANDARD_NAME = text -> '"' + text.replace("\"", "\"\"") + '"';
    private static final UnaryOperator<String> BACKTICKS = text -> '`' + text.replace("`", "``") + '`';
    private static final UnaryOperator<String> DOLLARS = text -> "$$" + text.replace("$", "") + "$$";
    private static final UnaryOperator<String> DASHES = text -> "-- " + text.replaceAll("[\r\n]", "") + "\n";
    private static final UnaryOperator<String> BLOCK = text -> "/* " + text.replace("*", "") + " */";
    private static final UnaryOperator<String> NESTED = text -> "/* " + BLOCK.apply(text) + " ' */";

    /** How a session writes any text as a token, and as a comment. */
    record Mode(SqlSyntax syntax, List<UnaryOperator<String>> tokens, List<UnaryOperator<String>> comments) {}

    /** @param tokens those that the text was written from */
    record Script(SqlSyntax syntax, String sql, List<String> tokens) {}

    private static String escaped(String text, String quote) {
        return quote + text.replace("\\", "\\\\").replace(quote, "\\" + quote) + quote;
    }

    private static List<Mode> modes() {
        UnaryOperator<String> tagged = text -> "$tag$" + text + "$tag$";
        UnaryOperator<String> escapeString = text -> "E" + escaped(text, "'");
        List<UnaryOperator<String>> ofMysql = List.of(
                DASHES, text -> "#" + text.replace("\n", "") + "\n", text -> "/* " + text.replace("*/", "* /") + " */");
        return List.of(
                new Mode(
                        SqlSyntax.POSTGRESQL,
                        List.of(STANDARD_STRING, STANDARD_NAME, DOLLARS, tagged, escapeString),
                        List.of(DASHES, NESTED)),
                new Mode(SqlSyntax.POSTGRESQL, List.of(ESCAPED_STRING, STANDARD_NAME, tagged), List.of(DASHES, BLOCK)),
                new Mode(SqlSyntax.MYSQL, List.of(ESCAPED_STRING, text -> escaped(text, "\""), BACKTICKS), ofMysql),
                new Mode(SqlSyntax.MYSQL, List.of(ESCAPED_STRING, STANDARD_NAME, BACKTICKS), ofMysql),
                new Mode(SqlSyntax.MYSQL, List.of(STANDARD_STRING, STANDARD_NAME, BACKTICKS), ofMysql),
                new Mode(
                        SqlSyntax.H2,
                        List.of(STANDARD_STRING, STANDARD_NAME, BACKTICKS, DOLLARS),
                        List.of(DASHES, NESTED, text -> "//" + DASHES.apply(text))),
                new Mode(
                        SqlSyntax.ORACLE,
                        List.of(STANDARD_STRING, text -> "q'{" + text + "}'"),
                        List.of(DASHES, BLOCK)),
                new Mode(
                        SqlSyntax.SQL_SERVER,
                        List.of(STANDARD_STRING, STANDARD_NAME, text -> "[" + text.replace("]", "]]") + "]"),
                        List.of(DASHES, NESTED)),
                new Mode(SqlSyntax.DERBY, List.of(STANDARD_STRING, STANDARD_NAME), List.of(DASHES, NESTED)),
                new Mode(
                        SqlSyntax.SQLITE,
                        List.of(STANDARD_STRING, STANDARD_NAME, BACKTICKS, text -> "[" + text.replace("]", "") + "]"),
                        List.of(DASHES, BLOCK)));
    }

    private static Arbitrary<String> written(List<UnaryOperator<String>> forms) {
        return Combinators.combine(
                        Arbitraries.of(forms),
                        Arbitraries.strings().withChars(HOSTILE).ofMaxLength(6))
                .as(UnaryOperator::apply);
    }

    @Provide
    Arbitrary<Script> scripts() {
        return Arbitraries.of(modes())
                .flatMap(mode -> Combinators.combine(
                                Arbitraries.oneOf(written(mode.tokens), Arbitraries.of("select", "a1", "1.5", "?")),
                                Arbitraries.oneOf(written(mode.comments), Arbitraries.of("", " ", "\r\n")),
                                Arbitraries.of(",", ";", "="))
                        .as(List::of)
                        .list()
                        .ofMaxSize(6)
                        .map(parts -> {
                            List<String> tokens = new ArrayList<>();
                            parts.forEach(part -> tokens.addAll(List.of(part.get(0), part.get(2))));
                            String sql = parts.stream().flatMap(List::stream).collect(Collectors.joining());
                            return new Script(mode.syntax, sql, tokens);
                        }));
    }

    @Provide
    Arbitrary<String> noise() {
        return Arbitraries.strings().withChars(HOSTILE).ofMaxLength(12);
    }

    @Property
    void theWrittenTokensAreAReading(@ForAll("scripts") Script script) {
        SqlText text = SqlText.of(script.sql, script.syntax);

        assertThat(text.may(tokens -> Readings.texts(tokens).equals(script.tokens)))
                .isTrue();
        assertThat(text.isReadable() || script.sql.contains("/*!")).isTrue();
    }

    @Property
    void withoutBackslashesTheyAreTheOnlyReading(@ForAll("scripts") Script script) {
        Assume.that(!script.sql.contains("\\"));

        assertThat(SqlText.of(script.sql, script.syntax).readings())
                .map(Readings::texts)
                .containsExactly(script.tokens);
    }

    @Property
    void anUnknownDialectHasTheReadingsOfAllOthers(@ForAll("noise") String sql, @ForAll SqlSyntax syntax) {
        SqlText known = SqlText.of(sql, syntax);
        SqlText unknown = SqlText.of(sql, SqlSyntax.UNKNOWN);

        for (SqlTokens reading : known.isReadable() ? known.readings() : List.<SqlTokens>of()) {
            Readings.assertWellFormed(reading, sql);
            assertThat(unknown.may(reading::hasSameTokens)).isTrue();
        }
    }
}
