package io.concordcache.hibernate.config;

import java.net.URL;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lets a framework supply its store to a session factory that names neither a store nor another cache. Loaded by
 * {@code ServiceLoader}; not API.
 */
public interface ApplicationProperties {
    /** Adds the application's cache properties, if it has any. Runs on the thread that builds the factory; may block. */
    void addTo(Map<String, Object> properties);

    /**
     * Changes the properties to Concord's region factory if {@code hibernate-jcache} would use Concord in a cluster, where it is not correct. Runs as
     * {@link #addTo} does.
     */
    default void replaceJCache(Map<String, Object> properties, JCacheFactory factory) {}

    /**
     * The region factory of {@code hibernate-jcache} that a session factory is about to use.
     *
     * @param type its class, which may be the application's subclass
     * @param hasOtherProviders whether the class path has a JCache provider besides Concord's
     * @param loader Hibernate's class loader
     * @param resources locates a resource as Hibernate does
     */
    record JCacheFactory(
            Class<?> type, boolean hasOtherProviders, ClassLoader loader, Function<String, Optional<URL>> resources) {}
}
