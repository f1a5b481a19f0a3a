package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.sql.SqlSyntax;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Observes the data sources that a framework provides to one application, from before its session factories start. Thread-safe. */
public final class ApplicationObserver implements AutoCloseable {
    private final JdbcObserver connections = new JdbcObserver();
    private final List<Subscriber> factories = new CopyOnWriteArrayList<>();
    private final StartupRegions regions;
    private final Runnable endStartup;
    private volatile boolean hasDataSources;
    private volatile boolean isStarted;
    private volatile boolean hasFactory;

    /**
     * Creates the observer of an application that is starting.
     *
     * @param properties returns the Hibernate properties that its session factories will have in common. It is asked at most once, by a thread that
     *     writes before they start
     */
    public ApplicationObserver(Supplier<Map<String, Object>> properties) {
        regions = new StartupRegions(properties);
        endStartup = connections.subscribe(new StartupSubscriber(regions, factories, SqlSyntax.UNKNOWN));
    }

    /** Returns the observers in the properties of a session factory. */
    public static List<ApplicationObserver> in(Map<String, Object> properties) {
        return properties.get(JdbcObserver.PROPERTY) instanceof List<?> all
                ? all.stream().map(ApplicationObserver.class::cast).toList()
                : List.of();
    }

    public JdbcObserver connections() {
        return connections;
    }

    /** Records that the framework passes the connections of a data source to {@link #connections}. */
    public void addDataSource() {
        hasDataSources = true;
    }

    /** Follows the subscription of a session factory, and returns whether its regions must be cleared, because it has missed a write. */
    public boolean admit(Subscriber factory) {
        factories.add(factory);
        afterFactory();
        return regions.wereRequested();
    }

    /** Follows the start of a session factory, whichever cache it has. Also tells that the application has none. */
    public void afterFactory() {
        hasFactory = true;
        endStartupIfComplete();
    }

    /** Follows the start of the application, which may still lack a session factory that is lazy or starts in the background. */
    public void afterStartup() {
        isStarted = true;
        endStartupIfComplete();
    }

    private void endStartupIfComplete() {
        if (isStarted && hasFactory) {
            endStartup.run();
            factories.clear();
        }
    }

    /** Says in one line which writes a session factory with these observers sees. */
    public static String describe(List<ApplicationObserver> observers) {
        return "The second-level cache sees the writes on Hibernate's connections, and on "
                + (observers.stream().anyMatch(each -> each.hasDataSources)
                        ? "the application's data sources"
                        : "data sources from ConcordDataSource.wrap");
    }

    @Override
    public void close() {
        endStartup.run();
        regions.close();
    }
}
