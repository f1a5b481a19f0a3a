package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.mapping.SqlNames;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is read from the text of queries, triggers and grants. */
class SqlTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select x.note, y from a x, "S"."B" z where y in (1, c) order by d, e | a s.b
            select 'from x' from /* y */ only a left join (b join c on f(d, e)) on g, h | a b c h
            select (select 1 from {h-schema}a), b from (select c, d from e) f, db.s.g | a e s.g
            """)
    void theSourcesOfAQuery(String sql, String sources) {
        assertThat(SqlNames.sources(sql)).containsExactlyInAnyOrder(sources.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select extract(year from d), trim(both from (select e from a)) from "S"."B" where x is distinct from y | a "S"."B"
            with c(x) as (select 1 from dual), d as (select 2 from A) select * from c, d, unnest(z) with ordinality u, b | A b
            select straight_join x from (`d`.`a` straight_join `d`.`b`), (values (1), (y)) v limit 1, 2 | `d`.`a` `d`.`b`
            """)
    void theTablesAndViewsOfAQuery(String sql, String relations) {
        assertThat(SqlNames.relations(sql)).containsExactlyInAnyOrder(relations.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            UPDATE ONLY app."A" set x = 1; update own set x = 1; update audit.b set x = 1          | UPDATE:a
            insert into a(x) values (1); insert into b values (1) on conflict do update set x = 2 | INSERT:a UPDATE:b
            insert ignore into `a` set x = 1 on duplicate key update y = 2; delete z from b z      | UPDATE:a DELETE:b
            select 1 from c for update nowait; raise 'update d'; truncate table a -- delete from e | UPDATE:a
            execute 'delete from a where id = $1' using old.id; perform app.helper(1)              | DELETE:a UPDATE:m
            """)
    void theTablesThatATriggerWrites(String source, String writes) {
        TriggerSources sources = TriggerSources.ofPostgresql();
        sources.addTrigger("t", "own", source);
        sources.addRoutine("helper", "perform helper(2); refresh materialized view concurrently m");

        assertThat(sources.examine(Set.of("app")))
                .flatMap(Trigger::writes)
                .map(write -> write.type() + ":" + write.table())
                .containsExactlyInAnyOrder(writes.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            begin if new.a = 1 then NEW."B" := 2; end if; return new; end | a b
            begin select 1 into new.a; return new; end                    | a
            begin new := f(new); return new; end                          | *
            begin return old; end                                         | *
            set new.a = 1, new.`b` = 2                                    | a b
            """)
    void theColumnsThatATriggerCanChange(String source, String columns) {
        assertThat(TriggerBody.of(source).reachable()).containsExactlyInAnyOrder(columns.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GRANT ALL PRIVILEGES ON `my\\_%`.* TO u                                   | true
            GRANT SELECT, TRIGGER, EVENT ON *.* TO u                                 | true
            GRANT TRIGGER ON `my_db`.`other` TO u                                    | false
            GRANT SELECT ON `my_db`.* TO u                                           | false
            GRANT TRIGGER ON *.* TO u;REVOKE TRIGGER ON `my_db`.* FROM u             | false
            """)
    void theGrantsThatShowTriggers(String lines, boolean isShown) {
        MysqlGrants grants = new MysqlGrants();
        Stream.of(lines.split(";")).forEach(grants::add);

        assertThat(grants.showsTriggers("my_db", "note")).isEqualTo(isShown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            update b u join app.a as x on x.id = u.id set x.n = if(u.n = 1, 2, 3) where u.n = 1 | UPDATE:a
            update a x, b, audit.c set b.n = x.n, c.n = 1; update d set n = 1                   | UPDATE:b UPDATE:d
            update a left join `b` `y` using (id) set n = 1                                     | UPDATE:a UPDATE:b
            update (select id from c) z join a on a.id = z.id set a.n = 1                       | UPDATE:a
            begin # don't delete from b<br> update `a#` set n = 1 where 'a' = '#'; end          | UPDATE:a#
            replace a values (1); insert low_priority ignore b set n = replace (n, 1, 2)        | UPDATE:a INSERT:b
            """)
    void theTablesThatAMysqlTriggerWrites(String source, String writes) {
        TriggerSources sources = TriggerSources.ofMysql();
        sources.addTrigger("t", "own", source.replace("<br>", "\n"));

        assertThat(sources.examine(Set.of("app")))
                .flatMap(Trigger::writes)
                .map(write -> write.type() + ":" + write.table())
                .containsExactlyInAnyOrder(writes.split(" "));
    }
}
