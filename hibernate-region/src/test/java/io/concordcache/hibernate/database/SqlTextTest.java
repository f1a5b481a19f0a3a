package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.hibernate.sql.OwnRowUpdates;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import io.concordcache.raft.fuzz.SampleSize;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What is read from the text of queries, triggers and grants. */
class SqlTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select x.note, y from a x, "S"."B" z where y in (1, c) order by d, e | a s.b
            select 'from x' from /* y */ only a left join (b join c on f(d, e)) on g, h | a b c h
            select (select 1 from {h-schema}a), b from (select c, d from e) f, db.s.g | a e s.g
            select E'\\'', $$'$$ from a /* /* */ it's */ join b on x = array[c, d] and y = ''  | a b
            select x from {oj a left outer join b on c}, d                                    | a b d
            select x from a where y = 'unterminated                                           | a *
            """)
    void theSourcesOfAQuery(String sql, String sources) {
        assertThat(SqlSources.of(SqlText.ofMapping(sql, SqlSyntax.POSTGRESQL)))
                .containsExactlyInAnyOrder(sources.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select extract(year from d), trim(both from (select e from a)) from "S"."B" where x is distinct from y | a "S"."B"
            with c(x) as (select 1 from dual), d as (select 2 from A) select * from c, d, unnest(z) with ordinality u, b | A b
            select straight_join x from (`d`.`a` straight_join `d`.`b`), (values (1), (y)) v limit 1, 2 | `d`.`a` `d`.`b`
            select t.from from "S".U&"\\00c4B" t limit ?, ? for update | "S"."ÄB"
            """)
    void theTablesAndViewsOfAQuery(String sql, String relations) {
        assertThat(SqlSources.relations(SqlText.of(sql, SqlSyntax.H2).readings().get(0)))
                .map(SqlTokens::joined)
                .containsExactlyInAnyOrder(relations.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            begin if new.a = 1 then NEW."B" := 2; end if; return new; end | b
            begin select x, y into strict v.w, new.a from t where z = new.b; end | a
            begin if new.a > 0 then call p(1, new.b); end if; new.c[1] = new.d; end | b c
            begin new.a := row(new.*) is distinct from old; return coalesce(new, old); end | a =
            declare r alias for new; begin return new; end                | *
            begin old.a := 1; return old; end                             | a =
            begin select 1 into new.a; return new; end                    | a
            begin new := f(new); return new; end                          | *
            begin return r; end                                           | *
            set new.a = 1, new.`b` = 2                                    | a b
            begin new.a := 'a new return'; return new; end                | a
            begin new.a := 'unterminated; return new; end                 | *
            """)
    void theColumnsThatATriggerCanChange(String source, String columns) {
        assertThat(TriggerBody.assignedBy(source, SqlSyntax.POSTGRESQL)).containsExactlyInAnyOrder(columns.split(" "));
    }

    @Test
    void aMysqlTriggerChangesTheColumnsBetweenQuotesThatLostTheirEscapes() {
        assertThat(TriggerBody.assignedBy("set new.a = 'it's', new.b = 'it's'", SqlSyntax.MYSQL))
                .containsExactlyInAnyOrder("a", "b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            begin update t set a = f(1) where id = new.id and b > 0; end                          | a | 0
            if x then UPDATE s.T x SET a = 1, b = 2 WHERE x.id = OLD.id; end if; delete from u    | a b | 1
            update t set a = 1 where id = new.id; update t set b = 1                              | a | 1
            update t set a = 1 where id = new.id or b = 1                                         |   | 1
            update t set a = 1 where id = new.parent                                              |   | 1
            update t set a = 1 where id in (new.id, 2)                                            |   | 1
            update t set a = 1 where id = other.id                                                |   | 1
            update t set id = 1 where id = new.id                                                 |   | 1
            update audit.t set a = 1 where id = new.id                                            |   | 1
            update u set a = 1 where id = new.id                                                  |   | 1
            """)
    void theUpdatesOfATriggersOwnRow(String source, String columns, int otherWrites) {
        OwnRowUpdates updates = ownRowUpdates(source);

        assertThat(updates.columns()).containsExactlyInAnyOrder(columns == null ? new String[0] : columns.split(" "));
        assertThat(SqlReader.readBody(updates.rest(), SqlSyntax.POSTGRESQL).writes())
                .hasSize(otherWrites);
    }

    private static OwnRowUpdates ownRowUpdates(String source) {
        return OwnRowUpdates.of(
                source,
                SqlSyntax.POSTGRESQL,
                new OwnRowUpdates.Row("s", "t", Set.of("old", "new"), List.of(List.of("id"))));
    }

    static List<String> repeatedParts() {
        return SampleSize.select(new String[] {
            "update a set b = 1, ", "update ", "delete ", "insert into a ", "from a, ", "a.", "new.a ", ", a ("
        });
    }

    /** Quadratic work on any of these would take minutes. */
    @ParameterizedTest
    @MethodSource("repeatedParts")
    @Tag("sampled")
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void repetitionAndNestingTakeLinearTime(String part) {
        int count = 50_000;
        for (String text : List.of(part.repeat(count), (part + "(").repeat(count) + ")".repeat(count))) {
            String source = "execute x; delete from last; " + text;
            assertThat(SqlReader.readBody(source, SqlSyntax.POSTGRESQL).isOpaque())
                    .isTrue();
            assertThat(SqlSources.relations(
                            SqlText.of(source, SqlSyntax.H2).readings().get(0)))
                    .isNotEmpty();
            assertThat(TriggerBody.assignedBy(source, SqlSyntax.POSTGRESQL)).isSubsetOf("*");
            assertThat(ownRowUpdates(source).columns()).isEmpty();
        }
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
}
