package io.concordcache.spring.cache;

import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.spring.compat.BoundConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The drivers' connections of a transaction that is about to end. Sends nothing to the database. Loaded only with Spring JDBC. */
final class CommitConnections {
    private final List<Connection> connections = new ArrayList<>();

    CommitConnections() {
        addBound();
    }

    private void addBound() {
        BoundConnection.all().forEach(bound -> connections.add(DriverConnections.of(bound.connection())));
    }

    boolean isAborted() {
        return connections.stream().anyMatch(DriverConnections::isAborted);
    }

    /** Call just before the commit. Spring has released the connections of other data sources by then. */
    void dropClosed() {
        connections.removeIf(CommitConnections::isClosed);
    }

    /** Call after a failed commit. A driver closes a connection on which an answer is missing. */
    boolean isLost() {
        addBound(); // the flush may have acquired one
        return connections.stream().anyMatch(CommitConnections::isClosed);
    }

    private static boolean isClosed(Connection connection) {
        try {
            return connection.isClosed();
        } catch (SQLException e) {
            return true;
        }
    }
}
