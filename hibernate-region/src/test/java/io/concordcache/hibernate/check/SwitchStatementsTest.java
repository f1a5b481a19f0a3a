package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.database.ConnectionDefaults;
import io.concordcache.hibernate.sql.SqlSyntax;
import java.time.ZoneId;
import java.util.List;
import org.hibernate.dialect.MariaDBDialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SwitchStatementsTest {
    private static boolean switches(String sql, SqlSyntax syntax, ConnectionDefaults defaults) {
        return SwitchStatements.maySwitch(sql)
                && SwitchStatements.switches(sql, syntax, at -> at == 2 ? "public" : "acme", defaults);
    }

    private static boolean switchesPostgresql(String sql) {
        return switches(
                sql,
                SqlSyntax.POSTGRESQL,
                new ConnectionDefaults(null, "public", List.of("app", "public", "pg_catalog"), "app"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set search_path = acme",
                " SET LOCAL search_path TO acme, public",
                "set search_path to public, acme",
                "/* tenant */ set schema 'acme'",
                "-- tenant\nset role acme",
                "set session authorization acme",
                "select 1; set session role \"Acme\"",
                "select pg_catalog.set_config('search_path', ?, true)",
                "select set_config('role', lower('X'), false)",
                "set time zone interval '+05:43' hour to minute",
                "select set_config('TimeZone', ?, true)",
                "alter session set current_schema = acme"
            })
    void findsASwitch(String sql) {
        assertThat(switchesPostgresql(sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update users set role = 'acme';",
                "select 'a; set role acme'",
                "set search_path = public",
                "set search_path to default",
                "set role 'app'",
                "set role none",
                "set time zone local",
                "set local statement_timeout = 5",
                "alter table note set schema acme",
                "select set_config('search_path', '\"$user\", public', false)",
                "select set_config('search_path', 'public,\"$user\", public', false)",
                "select ?, set_config('search_path', ?, true)",
                "select set_config('app.user', ?, true)"
            })
    void ignoresWhatKeepsTheRows(String sql) {
        assertThat(switchesPostgresql(sql)).isFalse();
    }

    @Test
    void theZoneOfTheJvmIsNoSwitch() {
        assertThat(switchesPostgresql("set timezone = '" + ZoneId.systemDefault() + "'"))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            true  | begin set local role acme; end
            true  | begin if t <> '' then execute 'set search_path = ' || t; end if; end
            true  | begin perform set_config('search_path', t || ', public', true); end
            false | begin update users set role = r; perform set_config('app.' || k, v, true); end
            false | begin insert into users values (r) on conflict (id) do update set role = r; end
            false | begin alter table note set schema acme; reset role; end
            """)
    void readsTheSourceOfARoutine(boolean switches, String source) {
        ConnectionDefaults defaults = new ConnectionDefaults(null, "public", List.of("public"), "app");

        assertThat(SwitchStatements.switchesInRoutine(source, defaults)).isEqualTo(switches);
    }

    @Test
    void readsTheDatabaseOfMysql() {
        SqlSyntax syntax = SqlSyntax.of(new MariaDBDialect());
        ConnectionDefaults defaults = new ConnectionDefaults("shop", null, List.of(), null);
        assertThat(switches("use acme", syntax, defaults)).isTrue();
        assertThat(switches("USE `shop`", syntax, defaults)).isFalse();
        assertThat(switches("set role admin", syntax, defaults)).isFalse();
    }
}
