package io.concordcache.hibernate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.MariaDBDialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlEffectTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            update t set a = 1                    | NONE       | NONE
            /* drop; */ (SELECT 'a; commit');     | NONE       | NONE
            rollback to savepoint a               | NONE       | NONE
            create temporary table t (a int)      | NONE       | NONE
            call next value for ids               | NONE       | NONE
            {call archive(?)}                     | MAY_COMMIT | NONE
            lock tables t write                   | MAY_COMMIT | NONE
            set autocommit = 1                    | MAY_COMMIT | NONE
            end                                   | MAY_COMMIT | MAY_COMMIT
            /* a */ /* b */ TRUNCATE t            | COMMITS    | NONE
            delete from t; alter table t drop a   | COMMITS    | NONE
            insert into t values ('it''s');commit | COMMITS    | COMMITS
            /*!50001 truncate t */                | COMMITS    | NONE
            /*M!100100 commit*/                   | COMMITS    | NONE
            /* a */ /*!create*//*! table t (a int)*/ | COMMITS | NONE
            /*!99999 select */ truncate t         | COMMITS    | NONE
            select 1 /*! ; call archive() */      | MAY_COMMIT | NONE
            /*!50001 update t set a = 1 */        | NONE       | NONE
            insert /*! ignore */ into t values ('/*! ; commit */') | NONE | NONE
            with c as (select 1) select * from c where a like ? escape '\\' | NONE | NONE
            /* a */ update t set a = ';' where a like ? escape '\\\\' | NONE | NONE
            /* a */ update t set a = 'unterminated | COMMITS | COMMITS
            """)
    void theStrongestStatementCounts(String sql, SqlEffect onMariaDb, SqlEffect onPostgresql) {
        assertThat(SqlEffect.of(sql, new MariaDBDialect())).isEqualTo(onMariaDb);
        assertThat(SqlEffect.of(sql, new PostgreSQLDialect())).isEqualTo(onPostgresql);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set a = 'it\\'s'; commit; select 'b'",
                "update t set a = \"it's\"; commit; select \"it's\"",
                "update t set `it's` = 1; commit; select `it's` from t",
                "update t set a = 1 # it's\n; commit # it's",
                "update t set a = 1--1; commit",
                "/*!99999 select */ /*!50001 truncate t */"
            })
    void noQuoteOrCommentHidesACommitOnMariaDb(String sql) {
        assertThat(SqlEffect.of(sql, new MariaDBDialect())).isEqualTo(SqlEffect.COMMITS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set a = E'it\\'s'; commit; select 'b'",
                "update t set a = $$it's$$; commit; select $x$it's$x$",
                "/* a /* b */ select */ commit",
                "select 1; -- a\rcommit"
            })
    void noQuoteOrCommentHidesACommitOnPostgresql(String sql) {
        assertThat(SqlEffect.of(sql, new PostgreSQLDialect())).isEqualTo(SqlEffect.COMMITS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/* a /* b */ select */ truncate table t", "select 1 // it's\n; commit // it's"})
    void noCommentHidesACommitOnH2(String sql) {
        assertThat(SqlEffect.of(sql, new H2Dialect())).isEqualTo(SqlEffect.COMMITS);
    }

    @Test
    void aTemporaryTableCommitsOnH2() {
        assertThat(SqlEffect.of("create temporary table t (a int)", new H2Dialect()))
                .isEqualTo(SqlEffect.COMMITS);
    }
}
