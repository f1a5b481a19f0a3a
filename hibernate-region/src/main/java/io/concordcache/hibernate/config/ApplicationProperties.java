package io.concordcache.hibernate.config;

import java.util.Map;

/**
 * Lets a framework supply its store to a session factory that names neither a store nor another cache. Loaded by
 * {@code ServiceLoader}; not API.
 */
public interface ApplicationProperties {
    /** Adds the application's cache properties, if it has any. Runs on the thread that builds the factory; may block. */
    void addTo(Map<String, Object> properties);
}
