package io.concordcache.hibernate.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AssignmentsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            update {h-schema}t x set x.a = ?, "B" = upper(?), c = null, d = ?1 where e = 1 | b
            update t set a = f(1, 2), b = array[?, ?], c = ?                              | a b
            /* custom */ update t set a = upper(?) where id = ?                           | a
            update t set a = $$ where $$, b = upper(?)                                    | a b
            update t set "it's" = ?, b = upper(?), "that's" = ?                           | b
            insert into s.t (a, b, c) values (?, coalesce(?, 1), ?)                       | b
            insert into t(a, b) select lower(?), ?                                        | a
            """)
    void theColumnsThatCustomSqlComputes(String sql, String columns) {
        assertThat(SqlText.ofMapping(sql, SqlSyntax.POSTGRESQL).union(Assignments::computedBy))
                .containsExactlyInAnyOrder(columns.split(" "));
    }
}
