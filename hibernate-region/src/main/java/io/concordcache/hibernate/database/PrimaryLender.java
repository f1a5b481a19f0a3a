package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.jdbc.BackgroundLoans;
import io.concordcache.raft.jdbc.PrimaryConnections;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Lends a session factory's connections to the measurement of its replicas' lag. */
public record PrimaryLender(Supplier<SessionFactoryImplementor> factory) implements PrimaryConnections {
    @Override
    public void lend(PrimaryConnections.Work work) throws SQLException {
        if (Connections.areSpare(factory.get())) {
            var _ = BackgroundLoans.during(() -> Connections.run(factory.get(), connection -> {
                work.run(connection);
                return true;
            }));
        }
    }
}
