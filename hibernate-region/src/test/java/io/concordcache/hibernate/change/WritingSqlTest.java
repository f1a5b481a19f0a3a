package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WritingSqlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            select query_to_xml('select archive()', true, true, '')       | true
            select count(*), 'archive' from t   where a like ? escape '\\' | false
            insert into t values (1) on conflict do nothing               | false
            select app.Archive (1)                                        | true
            select archive /* all */ (1)                                  | true
            select "close day"()                                          | true
            with c as (/* all */ delete from t) select 1                  | true
            update t set a = 1 returning a                                | true
            do $$ begin perform archive(1); end $$                        | true
            select 'unterminated                                          | true
            """)
    void theStatementsThatMayWriteUnseen(String sql, boolean mayWrite) {
        assertThat(WritingSql.mayWrite(sql, Set.of("archive", "close day"))).isEqualTo(mayWrite);
    }
}
