package io.concordcache.hibernate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IsolationStatementTest {
    /** The levels are the constants of JDBC, from 1 for READ UNCOMMITTED to 8 for SERIALIZABLE. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            set session characteristics as transaction isolation level read committed | 2
            set @@session.tx_isolation = 'READ-UNCOMMITTED'                           | 1
            set names utf8; /* a */ /* b */ SET TRANSACTION ISOLATION LEVEL SNAPSHOT  | 4
            /*!99999 set transaction isolation level read committed */                | 8
            /*!99999 set transaction isolation level read uncommitted */              | 1
            set transaction isolation level read committed; select 'unterminated      | 8
            set @note = 'isolation level serializable'                                | -1
            update t set isolation = 'serializable'                                   | -1
            """)
    void theLevelThatSqlSets(String sql, int level) {
        assertThat(IsolationStatement.levelOf(SqlText.of(sql, SqlSyntax.MYSQL)).orElse(-1))
                .isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            set transaction isolation level serializable                  | false
            set names 'utf8'; begin isolation level serializable          | false
            set local transaction_isolation = 'serializable'              | false
            select 1; set default_transaction_isolation = 'serializable'  | true
            """)
    void whetherALevelStaysOnTheConnection(String sql, boolean stays) {
        Dialect dialect = new PostgreSQLDialect();
        assertThat(IsolationStatement.mayOutlastTransaction(SqlText.of(sql, SqlSyntax.of(dialect)), dialect))
                .isEqualTo(stays);
    }
}
