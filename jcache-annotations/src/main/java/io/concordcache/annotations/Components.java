package io.concordcache.annotations;

import java.util.List;
import java.util.Set;
import javax.cache.CacheManager;

/**
 * Supplies the objects that annotated methods depend on, from a container or by calling constructors. Implementations
 * must be thread-safe.
 */
public interface Components {
    /**
     * Returns an instance of a class named in an annotation, never null. The caller keeps it.
     *
     * @throws javax.cache.CacheException if no instance is available; the message says why
     */
    <T> T get(Class<T> type);

    /**
     * Returns the manager in which caches are looked up by name, never null. Called when a name must be resolved; the
     * caller does not close it.
     */
    CacheManager cacheManager();

    /** Returns the classes of the application's beans, to find those that inherit the same method. The result is kept. */
    default Set<Class<?>> beanClasses() {
        return Set.of();
    }

    /** Returns the application's JDBC data sources, never null. Called at the first miss; the result is kept. */
    default List<?> dataSources() {
        return List.of();
    }

    /** Returns the application's transactions, never null. Called at the first miss or update; the result is kept. */
    default Transactions transactions() {
        return Transactions.NONE;
    }
}
