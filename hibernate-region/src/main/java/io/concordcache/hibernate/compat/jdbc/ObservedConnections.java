package io.concordcache.hibernate.compat.jdbc;

import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;

/** Finds Concord's proxy among the wrappers of a connection. */
public final class ObservedConnections {
    private ObservedConnections() {}

    /**
     * A connection that is observed twice only has its changes locked twice, so any doubt counts as false. Makes a lazy proxy fetch its target, before
     * which the application may still want to mark it as read-only.
     */
    public static boolean isObserved(Connection connection) {
        try {
            return connection instanceof DriverConnections.Observed
                    || connection.isWrapperFor(DriverConnections.Observed.class);
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            return false;
        }
    }
}
