package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.sql.SqlSyntax;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes the data sources that a framework provides to one application, from before its session factories start. Thread-safe. */
public final class ApplicationObserver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationObserver.class);

    private final JdbcObserver connections = new JdbcObserver();
    private final List<Subscriber> factories = new CopyOnWriteArrayList<>();
    private final StartupRegions regions;
    private final Runnable endStartup;
    private final Set<String> unobserved = new CopyOnWriteArraySet<>();
    private final boolean seesStartup;
    private volatile boolean isActive;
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
        this(properties, true);
    }

    private ApplicationObserver(Supplier<Map<String, Object>> properties, boolean seesStartup) {
        this.seesStartup = seesStartup;
        isActive = seesStartup;
        regions = new StartupRegions(properties);
        endStartup = seesStartup
                ? connections.subscribe(new StartupSubscriber(regions, factories, SqlSyntax.UNKNOWN))
                : () -> {};
    }

    /** Creates the observer of an application that may not use this cache. It becomes active with the first session factory that does. */
    public static ApplicationObserver onStandby() {
        return new ApplicationObserver(Map::of, false);
    }

    /** Returns whether the framework must pass the connections that it lends now to {@link #connections}. */
    public boolean isActive() {
        return isActive;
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

    /** Records a data source whose connections the framework cannot pass. Its writes could leave any entry stale, so the caches serve no more reads. */
    public synchronized void addUnobservedSource(String warning) {
        if (unobserved.add(warning) && isActive) {
            LOG.warn(warning);
        }
    }

    public boolean hasUnobservedSource() {
        return !unobserved.isEmpty();
    }

    private synchronized void activate() {
        if (!isActive) {
            isActive = true;
            unobserved.forEach(LOG::warn);
        }
    }

    /** Follows the subscription of a session factory, and returns whether its regions must be cleared, because it may have missed a write. */
    public boolean admit(Subscriber factory) {
        activate();
        factories.add(factory);
        afterFactory();
        return regions.wereRequested() || (!seesStartup && hasDataSources);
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
                        : "data sources from CDI or ConcordDataSource.wrap");
    }

    @Override
    public void close() {
        endStartup.run();
        regions.close();
    }
}
