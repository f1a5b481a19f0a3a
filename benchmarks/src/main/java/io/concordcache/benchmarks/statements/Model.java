package io.concordcache.benchmarks.statements;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.jpa.HibernatePersistenceConfiguration;
import org.hibernate.query.SelectionQuery;

/**
 * An application under test. Its classes have no cache annotations, so that it can run with and without declaring what to cache.
 *
 * @param <R> a request
 */
public interface Model<R> {
    /** Whether the application tells Hibernate what to cache. */
    enum Caching {
        /** The roles of {@link #regions} are cached as by {@code @Cache(usage = READ_WRITE)}, and queries have the cacheable hint. */
        DECLARED,
        UNDECLARED;

        /** Gives the query the hint, or leaves it as it is. */
        public <T> SelectionQuery<T> hint(SelectionQuery<T> query) {
            return this == DECLARED ? query.setCacheable(true) : query;
        }
    }

    List<Class<?>> entities();

    /** Returns the region of each entity and collection that the application declares as cached. */
    Map<String, String> regions();

    /** Returns the settings of Hibernate that the application has with every cache. */
    default Map<String, ?> settings() {
        return Map.of();
    }

    /** Fills the empty tables. */
    void populate(Session session);

    /** Returns a thread-safe instance, which serves a request in one transaction and returns the lines of its page. */
    Function<R, List<String>> start(SessionFactory factory, Caching caching);

    /** Returns the names of an entity and of its collections. */
    static Stream<String> roles(Class<?> entity) {
        return Stream.concat(
                Stream.of(entity.getName()),
                Arrays.stream(entity.getDeclaredFields())
                        .filter(field -> Collection.class.isAssignableFrom(field.getType()))
                        .map(field -> entity.getName() + "." + field.getName()));
    }

    /** Opens a session factory. The settings name its database and its cache. */
    default SessionFactory open(Caching caching, Map<String, ?> settings) {
        HibernatePersistenceConfiguration configuration = new HibernatePersistenceConfiguration("benchmark");
        entities().forEach(configuration::managedClass);
        if (caching == Caching.DECLARED) {
            configuration.property("hibernate.cache.use_query_cache", "true");
            regions().forEach((role, region) -> {
                boolean isEntity =
                        entities().stream().anyMatch(entity -> entity.getName().equals(role));
                configuration.property(
                        (isEntity ? "hibernate.classcache." : "hibernate.collectioncache.") + role,
                        "read-write," + region);
            });
        }
        return configuration.properties(settings()).properties(settings).createEntityManagerFactory();
    }

    /** Creates and fills the tables, without a cache. */
    default void install(DataSource database) {
        try (SessionFactory factory = open(
                Caching.UNDECLARED,
                Map.of(
                        "jakarta.persistence.nonJtaDataSource", database,
                        "hibernate.hbm2ddl.auto", "create-only",
                        "hibernate.cache.use_second_level_cache", "false"))) {
            factory.inTransaction(this::populate);
        }
    }
}
