package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.jdbc.BackgroundLoans;
import io.concordcache.raft.jdbc.ReplicaLagMeter;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Lends a session factory's connections to the measurement of its replicas' lag. */
public record PrimaryLender(Supplier<SessionFactoryImplementor> factory) implements ReplicaLagMeter.Primary {
    @Override
    public void lend(ReplicaLagMeter.Work work) throws SQLException {
        if (Connections.areSpare(factory.get())) {
            var _ = BackgroundLoans.during(() -> Connections.run(factory.get(), connection -> {
                work.run(connection);
                return true;
            }));
        }
    }
}
