package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import java.io.StringReader;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Adds routines, views and the driver's own API. */
@Tag("system")
class PostgresqlJdbcWritesTest extends JdbcWritesContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }

    @Override
    String createDatabase() throws IOException {
        return SharedServers.takePostgresql().createDatabase();
    }

    @Override
    String upsert() {
        return "insert into Product values (1, 'tea', 12, 1) on conflict (id) do update set price = excluded.price";
    }

    @Override
    void createRoutines() {
        DatabaseServer.execute(
                url,
                "create function bonus_of(k bigint) returns int language sql as 'update Product set price = 12 where id = k returning price'",
                "create procedure bonus() language plpgsql as 'begin perform bonus_of(1); end'",
                "create procedure dynamic() language plpgsql as $$begin execute 'update Pro' || 'duct set price = 12'; end$$",
                "create view Offer as select id, price from Product");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "call bonus()",
                "select bonus_of(1)",
                "update Offer set price = 12 where id = 1",
                "with raised as (update Product set price = 12 returning id) select * from raised",
                "insert into Visit values (1); update Product set price = 12 where id = 1"
            })
    void aRoutineOrViewInvalidatesWhatItWrites(String sql) throws Exception {
        jdbc(connection -> execute(connection, sql));
        assertThat(price(reader)).isEqualTo(12);
        assertThat(isHit(reader, session -> session.find(Shelf.class, 1L))).isTrue();
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @ValueSource(strings = {"call dynamic()", "do 'begin call bonus(); end'"})
    void dynamicSqlIsSeen(String sql) throws Exception {
        jdbc(connection -> execute(connection, sql));
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @Test
    void aFunctionInANativeQueryIsSeen() {
        writer.inTransaction(session ->
                session.createNativeQuery("select bonus_of(1)", Integer.class).getSingleResult());
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @Test
    void aProcedureThatJpaCallsIsSeen() {
        writer.inTransaction(
                session -> session.createStoredProcedureQuery("bonus").execute());
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @Test
    void aWriteWithAnOpenResultIsSeenAndItsLockEndsWithTheStatement() throws Exception {
        jdbc(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(RAISE + " returning price")) {
                statement.setLong(1, 1);
                ResultSet rows = statement.executeQuery();
                assertThat(price(reader)).isEqualTo(12);
                assertThat(rows.next()).isTrue();
            }
            assertNoNodeIsStale();
        });
    }

    @Test
    void copyIsSeen() throws Exception {
        jdbc(connection -> {
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            view(reader);
            copy.copyIn("copy Product from stdin with csv", new StringReader("3,salt,1,1"));
            assertThat(view(reader)).contains(31L);
        });
        assertNoNodeIsStale();
    }

    @Test
    void theDriversInterfaceCostsNoHit() throws Exception {
        jdbc(connection -> {
            assertThat(connection.unwrap(PGConnection.class).getBackendPID()).isPositive();
            assertThat(((PGConnection) connection).getNotifications()).isNullOrEmpty();
            assertThat(isHit(reader, ShopFixture::view)).isTrue();
        });
    }
}
