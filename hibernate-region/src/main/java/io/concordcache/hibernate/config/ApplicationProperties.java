package io.concordcache.hibernate.config;

import java.net.URL;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lets a framework supply its settings and its store to session factories. Loaded by
 * {@code ServiceLoader}; not API.
 */
public interface ApplicationProperties {
    /** Adds the application's cache, if it has one, to a factory that names neither a store nor another cache. Runs on the thread that builds the factory; may block. */
    void addTo(Map<String, Object> properties);

    /** Adds the settings that the application has for all its session factories, before a region factory is selected. */
    default void addDefaults(Map<String, Object> properties) {}

    /** Completes the properties once they name Concord's region factory. Runs as {@link #addTo} does. */
    default void complete(Map<String, Object> properties) {}

    /** Warns if the application has a shared store. Called for a session factory that uses Concord and has been given no store. */
    default void checkDefaultStore(Map<String, Object> properties) {}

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
