package io.concordcache.hibernate.statement;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectPolicyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            /* a */ select a, b from t where c in (1, 2)  | true
            select count(*) from t                        | false
            select 'from', count(*) from t                | false
            select a from t having a is null              | false
            select a from t /*!50001 union select 1 */    | false
            """)
    void theQueriesWhoseRowsComeFromATable(String sql, boolean isPlain) {
        assertThat(SqlText.of(sql, SqlSyntax.MYSQL).must(SelectPolicy::hasPlainColumns))
                .isEqualTo(isPlain);
    }
}
