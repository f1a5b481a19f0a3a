package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SqlRedactionTest {
    @ParameterizedTest
    @EnumSource
    void replacesLiteralsAndDropsComments(SqlSyntax syntax) {
        assertThat(SqlRedaction.of(
                        "/* secret */ select t1_0.a2\n from t t1_0 where b='it''s' and c in (1, 2.5e3,?) and d=true -- secret",
                        syntax))
                .isEqualTo("select t1_0.a2 from t t1_0 where b=? and c in (?) and d=?");
    }

    @ParameterizedTest
    @EnumSource
    void showsNoPartOfAnyLiteral(SqlSyntax syntax) {
        for (String literal : List.of(
                "0x77ab77",
                "77_77.77",
                ".77",
                "$77.77",
                "x'77'",
                "N'77'",
                "date '1977-07-07'",
                "'77",
                "'a\\' and c='77\\' or d='77'",
                "array['77', 77]")) {
            if (!literal.startsWith("array") || syntax == SqlSyntax.H2 || syntax == SqlSyntax.POSTGRESQL) {
                assertThat(SqlRedaction.of("select a from t where b=" + literal, syntax))
                        .as(literal)
                        .doesNotContain("7");
            }
        }
    }

    @Test
    void followsTheQuotesOfEachDatabase() {
        assertThat(SqlRedaction.of("select \"a\", $x$secret$x$, e'\\'secret'", SqlSyntax.POSTGRESQL))
                .isEqualTo("select \"a\", ?, ?");
        assertThat(SqlRedaction.of("select `a`, \"secret\" # secret", SqlSyntax.MYSQL))
                .isEqualTo("select `a`, ?");
        assertThat(SqlRedaction.of("select q'[it's secret]'", SqlSyntax.ORACLE)).isEqualTo("select ?");
    }

    @Test
    void keepsBothEndsOfALongText() {
        assertThat(SqlRedaction.of("select " + "a, ".repeat(5_000) + "b from t", SqlSyntax.H2))
                .hasSize(SqlRedaction.MAX_LENGTH)
                .startsWith("select a")
                .endsWith("b from t");
    }
}
