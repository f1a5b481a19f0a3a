package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartupStatementTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "select count(*) from product",
                "SELECT pg_try_advisory_xact_lock(1)",
                "set role 'shop'",
                "insert into \"public\".\"flyway_schema_history\" (\"version\") values (?)",
                "UPDATE public.DATABASECHANGELOGLOCK SET LOCKED = TRUE, LOCKGRANTED = NOW() WHERE ID = 1",
                "create table if not exists audit (id bigint, at timestamp with time zone)",
                "create sequence ids start with 1 increment by 50",
                "alter table if exists product drop constraint if exists uk",
                "alter table product add constraint uk unique (name, price)"
            })
    void theStatementsOfEachStartWriteNothing(String sql) {
        assertThat(StartupStatement.of(sql, SqlSyntax.POSTGRESQL).writes()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update product set price = 12",
                "delete from flyway_schema_history; delete from product",
                "select bonus_of(1)",
                "call bonus()",
                "do $$ begin execute 'x'; end $$",
                "truncate product",
                "drop table product",
                "create table copy as select bonus_of(1)",
                "create or replace view cheap as select * from product",
                "alter table product alter price type bigint using price * 100",
                "alter table product drop constraint uk, drop name",
                "select 'unterminated"
            })
    void anythingElseMayWrite(String sql) {
        assertThat(StartupStatement.of(sql, SqlSyntax.POSTGRESQL).writes()).isTrue();
    }

    @Test
    void aHarmlessDefinitionMayStillCommitEarlierWrites() {
        assertThat(StartupStatement.of("create table audit (id int)", SqlSyntax.MYSQL)
                        .traits())
                .containsExactly(SqlTrait.MAY_COMMIT);
    }
}
