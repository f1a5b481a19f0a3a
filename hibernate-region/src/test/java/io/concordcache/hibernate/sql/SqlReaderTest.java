package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is read from statements and routines. A write is shown as its type, its table, its columns, and its rows before and after. */
class SqlReaderTest {
    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
            POSTGRESQL => select a, replace(b, ?, ?) from t where x.update = 1 for no key update of t => ~~
            POSTGRESQL => update "S"."T" set a = ? where b > ? and "S"."T"."ID" = ? => UPDATE s.t [a] {id=?3} {a=?1, id=?3}
            POSTGRESQL => update t x set id = 2 where (x.id in (1, -3) and y.k = 1) returning a and b = 1 => UPDATE t [id] {id=1|-3} {id=2}
            POSTGRESQL => update t set a = b is distinct from c, k = k + 1 where k = 'it''s' => UPDATE t [a, k] {k=it's} {}
            POSTGRESQL => update t set (a, b) = (1, 2) from u where id = 1 and t.k = ?::uuid => UPDATE t [a, b] {k=?1} {k=?1}
            POSTGRESQL => update t set a[1] = 1 where id = 1 => UPDATE t {id=1} {}
            POSTGRESQL => delete from t where j ?? 'a' and id = ? => DELETE t {}
            POSTGRESQL => delete from t where a between 1 and id = 2 and k = 3 => DELETE t {k=3}
            POSTGRESQL => delete from t where (select a from u where b and id = 1) => DELETE t {}
            POSTGRESQL => delete from only t using u where t.id = 1 and id = 2 => DELETE t {id=1}
            POSTGRESQL => insert into t (id, k) values (?, null), (f(?), ?) returning id => INSERT t {id=?1, k=null} {k=?3}
            POSTGRESQL => insert into t (id) values (1) union select 2 => INSERT t {}
            POSTGRESQL => insert into t (id, k) values (1, 2) on conflict (id) do update set a = 3 => INSERT t {id=1, k=2}; UPDATE t [a] {id=1} {a=3, id=1}
            POSTGRESQL => with d as (delete from t where id = ? returning *) insert into u table d => DELETE t {id=?1}; INSERT u {}
            POSTGRESQL => merge into t using u on a when matched then delete when not matched then insert (a) values (1) => INSERT t {}; DELETE t {}
            POSTGRESQL => select ?; explain analyze delete from t where id = ? => DELETE t {id=?2}
            POSTGRESQL => truncate t, only u restart identity; copy v (a) from stdin; copy w to stdout => TRUNCATE t {}; TRUNCATE u {}; INSERT v {}
            POSTGRESQL => truncate t cascade => opaque
            POSTGRESQL => do $$ begin delete from t where id = 1; end $$ => DELETE t {}
            POSTGRESQL => do $$ x $$ language plperl => opaque MAY_COMMIT
            POSTGRESQL => execute p(1) => opaque MAY_COMMIT
            POSTGRESQL => select 'unterminated => opaque MAY_COMMIT
            POSTGRESQL => {? = call s.f(?)} => call f
            POSTGRESQL => begin; delete from t; commit => DELETE t {} MAY_COMMIT BEGINS ENDS
            POSTGRESQL => commit; delete from t => DELETE t {} MAY_COMMIT
            POSTGRESQL => commit and chain => MAY_COMMIT BEGINS
            POSTGRESQL => savepoint s; rollback to s; set local x = 1 => ~~
            POSTGRESQL => alter table t add foreign key (a) references u on delete cascade => opaque CHANGES_SCHEMA
            POSTGRESQL => create table t (a int references u on delete cascade) => CREATE t {} CHANGES_SCHEMA
            MYSQL => create or replace table t (a int) => opaque MAY_COMMIT CHANGES_SCHEMA
            POSTGRESQL => create unique index i on t (a) => CHANGES_SCHEMA
            POSTGRESQL => create function f() returns int begin atomic select 1; end => opaque MAY_COMMIT CHANGES_SCHEMA
            MYSQL => update t set a = 1 where id = 1 /*! or 1 */ => UPDATE t [a] {} {a=1}
            MYSQL => delete from t where id = 1 and a || b => DELETE t {}
            MYSQL => delete from t where "id" = 0 => DELETE t {}
            MYSQL => delete from t where id = 0x1F => DELETE t {}
            MYSQL => delete p from t p where p.id = ? => DELETE t {id=?1}
            MYSQL => delete from a using t a join u b on a.x = b.x where b.id = 1 => DELETE t {}
            MYSQL => update t a join u b on a.x = b.x set b.n = 1 where a.id = 1 and b.id = 2 => UPDATE u [b, n] {id=2} {id=2, n=1}
            MYSQL => update t, u set n = 1 where id = 1 => UPDATE t [n] {} {n=1}; UPDATE u [n] {} {n=1}
            MYSQL => update t set k = 1, k = k + 1 => UPDATE t [k] {} {}
            MYSQL => insert ignore t (id) values (1) on duplicate key update a = 2 => INSERT t {id=1}; UPDATE t [a] {} {a=2}
            MYSQL => replace t values (1) => INSERT t {}; UPDATE t {} {}; DELETE t {}
            MYSQL => set statement a = 1 for update t set a = 1 => opaque MAY_COMMIT
            MYSQL => set @@session.autocommit = 0 => MAY_COMMIT SETS_AUTO_COMMIT
            MYSQL => set completion_type = 1 => MAY_COMMIT SETS_AUTO_COMMIT
            MYSQL => load data infile 'f' into table t => opaque MAY_COMMIT
            H2 => merge into t (a, id) key (id) values (?, ?) => INSERT t {}; UPDATE t {id=?2} {id=?2}
            H2 => select * from final table (update t set a = ?2 where id = ?1) => UPDATE t [a] {} {}
            H2 => call next value for s => ~~
            ORACLE => begin p; commit; end; => opaque MAY_COMMIT
            ORACLE => insert all into t values (1) into u values (1) select 1 from dual => opaque
            SQL_SERVER => insert into t (a) output inserted.id values (?) => INSERT t {}
            SQL_SERVER => delete from t output deleted.id into u => opaque MAY_COMMIT
            UNKNOWN => select a from t for read only with rs use and keep update locks => ~~
            SQL_SERVER => select 1 exec p => opaque MAY_COMMIT
            SQL_SERVER => update u set a = 1 from t u where u.id = 1 => UPDATE t {} {}; UPDATE u {} {}
            SQLITE => insert or replace into t (id) values (1) => opaque
            """)
    void aStatement(SqlSyntax syntax, String sql, String expected) {
        assertThat(describe(SqlReader.read(sql, syntax))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
            POSTGRESQL => begin if a then update t set n = 1 where id = 1; else insert into u values (1); end if; end => UPDATE t [n] {} {}; INSERT u {}
            POSTGRESQL => select 1 from c for update nowait; raise 'update d'; truncate table a -- delete from e => TRUNCATE a {}
            POSTGRESQL => raise $$it's$$; do $x$ begin call p(); commit; end $x$ => call p MAY_COMMIT
            POSTGRESQL => create temp table x on commit drop as select 1; refresh materialized view concurrently m => UPDATE m {} {}
            POSTGRESQL => return query execute 'select 1' => opaque MAY_COMMIT
            POSTGRESQL => instead (delete from a; delete from b;) => DELETE a {}; DELETE b {}
            MYSQL => while n < 1 do update a set x = "it's"; end while; set y = truncate(1, 2) => UPDATE a [x] {} {}
            MYSQL => declare exit handler for sqlexception delete from a; start transaction => DELETE a {} MAY_COMMIT BEGINS
            """)
    void aBody(SqlSyntax syntax, String source, String expected) {
        assertThat(describe(SqlReader.readBody(source, syntax))).isEqualTo(expected);
    }

    private static String describe(SqlSummary summary) {
        return Stream.of(
                        summary.isOpaque()
                                ? Stream.of("opaque")
                                : Stream.of(summary.writes().stream()
                                        .map(SqlReaderTest::describe)
                                        .collect(Collectors.joining("; "))),
                        summary.procedures().stream().map(name -> "call " + name),
                        summary.traits().stream().sorted().map(SqlTrait::name))
                .flatMap(words -> words)
                .collect(Collectors.joining(" "))
                .strip();
    }

    private static String describe(SqlWrite write) {
        return write.type() + " " + (write.schema().isEmpty() ? "" : write.schema() + ".") + write.table()
                + (write.columns() == null ? "" : " " + new TreeSet<>(write.columns()))
                + Stream.concat(write.before().stream(), write.after().stream())
                        .map(SqlReaderTest::describe)
                        .collect(Collectors.joining(" ", " ", ""));
    }

    private static String describe(SqlWrite.Rows rows) {
        Map<String, String> columns = new TreeMap<>();
        rows.values()
                .forEach((column, values) -> columns.put(
                        column,
                        values.stream()
                                .map(value -> switch (value) {
                                    case SqlValue.Parameter(int position) -> "?" + position;
                                    case SqlValue.Literal(Object literal) -> literal.toString();
                                    case SqlValue.Null _ -> "null";
                                })
                                .collect(Collectors.joining("|"))));
        return columns.toString();
    }
}
