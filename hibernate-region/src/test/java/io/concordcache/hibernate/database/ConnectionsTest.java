package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
    @Test
    void aPoolMayReturnTheConnectionThatASessionHasJustReleased() throws SQLException {
        try (SessionFactory factory = new Databases()
                .open(
                        Map.of(
                                "hibernate.cache.use_second_level_cache",
                                "false",
                                "hibernate.cache.use_query_cache",
                                "false"),
                        new Class<?>[0])) {
            Connection released = factory.fromSession(session -> session.doReturningWork(connection -> connection));

            Connection used =
                    Connections.runBeside(released, (SessionFactoryImplementor) factory, connection -> connection);

            assertThat(used).isNotNull().isNotSameAs(released);
        }
    }
}
