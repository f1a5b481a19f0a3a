package io.concordcache.hibernate.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InputReaderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            POSTGRESQL | select * from a, "S".b join (c cross join d) on true, lateral (select 1 from e) x | a c d e s.b |
            POSTGRESQL | select 'from x', extract(day from t) /* now() */ from a where u is distinct from v | a |
            POSTGRESQL | select cast(x as money(2)), y::geometry(point) from (values (1)) t(x), unnest(z) with ordinality u(a, b) | |
            POSTGRESQL | select distinct on (a) age(b), s.lower(c) from f(1) | | age f s.lower
            POSTGRESQL | select a.user, a.current_date, x as user from a where tags @> ? | a |
            MYSQL      | select user, unix_timestamp(t), unix_timestamp() from user use index (i) | user | unix_timestamp
            POSTGRESQL | select array_shuffle(x), array_sample(x, 1), array_length(x, 1) from apply where x is not null | apply | array_sample array_shuffle
            MYSQL      | select apply, b from a use index for order by (i) ignore key for group by (j), c force index for join (k), d | a c d |
            H2         | select * from values (1), (2), a | a |
            SQLITE     | select 1 from a where id in b and id not in main.c | a b main.c |
            H2         | select stringdecode(x), natural_sort_key(x), mbrcontains(x, y), trim_scale(x) from a | a |
            SQLITE     | select date(), date(t) from main.a | main.a | date
            SQL_SERVER | select top (1) newid(a) from a with (nolock) cross apply b | a b | newid
            """)
    void findsRelationsAndImpureCalls(SqlSyntax syntax, String sql, String relations, String calls) {
        SqlInputs inputs = InputReader.ofQuery(sql, syntax);

        assertThat(inputs.unknown()).isNull();
        assertThat(inputs.relations()).map(SqlInputs.Name::qualified).containsExactlyInAnyOrder(names(relations));
        assertThat(inputs.functions())
                .filteredOn(call -> !call.isImplied())
                .filteredOn(call -> !BuiltInNames.isPure(call.function().qualified(), call.hasArguments()))
                .map(call -> call.function().qualified())
                .containsExactlyInAnyOrder(names(calls));
    }

    private static String[] names(String list) {
        return list == null ? new String[0] : list.split(" ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            POSTGRESQL | select 1 from a where t > CURRENT_TIMESTAMP(3) | current_timestamp
            POSTGRESQL | select 1 from a where owner = user | user
            POSTGRESQL | select 1 from a where t > ' Today '::date | today
            POSTGRESQL | select 1 from a where t > timestamp 'yesterday 18:00' | yesterday
            MYSQL      | select sql_calc_found_rows id from a limit 1 | sql_calc_found_rows
            POSTGRESQL | select 1 from a tablesample system (1) | tablesample
            POSTGRESQL | select 1 from a for no key update | lock
            POSTGRESQL | with d as (delete from a returning id) select * from d | writes
            POSTGRESQL | show search_path | cannot be read
            POSTGRESQL | select 'open | cannot be read
            MYSQL      | select 1 from a where org = @org | variable
            MYSQL      | select 1 /*! , @@time_zone */ | variable
            H2         | select next value for s | sequence
            ORACLE     | select s.nextval from dual | sequence
            DERBY      | select 1 from a where t > current timestamp | current timestamp
            SQLITE     | select date('now') | now
            """)
    void namesAnInputThatIsNoRelation(SqlSyntax syntax, String sql, String input) {
        assertThat(InputReader.ofQuery(sql, syntax).unknown()).contains(input);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            with a as (select * from a) select * from a
            with recursive b (n) as (select 1), a as materialized (select * from a) table a
            """)
    void aCommonTableMayHideATableOfItsName(String sql) {
        assertThat(InputReader.ofQuery(sql, SqlSyntax.POSTGRESQL).shadowed()).contains(new SqlInputs.Name("", "a"));
    }
}
