package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.compat.jdbc.ConnectionProxy;
import io.concordcache.hibernate.compat.jdbc.ProviderDecorator;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;

/** Joins some observed connections with the caches that they must invalidate, usually those of one application context. Thread-safe. */
public final class JdbcObserver {
    /** The Hibernate property by which a framework passes the observer of its data sources, or a list of {@code ApplicationObserver}s. */
    public static final String PROPERTY = "io.concordcache.jdbc.observer";

    /** Observes the data sources that the application or a CDI container has wrapped. All session factories subscribe to it. */
    public static final JdbcObserver SHARED = new JdbcObserver();

    private final Audience audience = new Audience();

    /** Returns a proxy of the connection, unless it is observed already. */
    public Connection observe(Connection connection) {
        return connection instanceof DriverConnections.Observed
                ? connection
                : ConnectionProxy.of(connection, new ConnectionWrites(audience, connection));
    }

    /** The same for a connection whose transaction outlasts {@code close}. Its data source must lend the one proxy each time. */
    public Connection observeSingle(Connection connection) {
        return connection instanceof DriverConnections.Observed
                ? connection
                : ConnectionProxy.of(connection, ConnectionWrites.ofSingle(audience, connection));
    }

    public boolean hasSubscribers() {
        return !audience.subscribers().isEmpty();
    }

    /** Returns what observes the connections of Hibernate's providers. */
    public ProviderDecorator providerDecorator() {
        return new ProviderDecorator(
                connection -> new ConnectionWrites(audience, connection),
                advice -> advice instanceof ConnectionWrites writes && writes.reportsTo(audience));
    }

    /** Reports the later statements of all observers in this JVM to a cache, until the result is run. */
    public static Runnable subscribeToAll(Subscriber subscriber) {
        return Audience.GUESTS.add(subscriber);
    }

    /** Reports later statements to a cache, until the result is run. */
    public Runnable subscribe(Subscriber subscriber) {
        return audience.add(subscriber);
    }
}
