package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.cache.ReplicaSettings;
import java.util.Locale;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** The Hibernate properties that put the second-level cache on a store. */
final class HibernateStoreProperties {
    static final String FACTORY = "hibernate.cache.region.factory_class";
    static final String PREFIX = "hibernate.cache.concord.";
    static final String STORE = PREFIX + "store";
    static final String STORE_URI = PREFIX + "uri";

    private HibernateStoreProperties() {}

    static boolean namesStore(Map<String, Object> properties) {
        return properties.containsKey(STORE_URI) || properties.containsKey(STORE);
    }

    /** Returns the properties that Spring Boot gives to its session factory. */
    static Map<String, String> ofJpa(Environment environment) {
        return Binder.get(environment)
                .bind("spring.jpa.properties", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of);
    }

    /** Adds {@code concord.hibernate.*}, where the session factory has no value of its own. */
    static void addSettings(Map<String, Object> properties, ConfigurableEnvironment environment) {
        new ConcordProperties(environment)
                .hibernateSettings()
                .forEach((key, value) -> properties.putIfAbsent(PREFIX + key, value));
    }

    static void addReplicaLag(Map<String, Object> properties, ReplicaSettings replicas) {
        if (replicas.isExplicit()) {
            properties.putIfAbsent(PREFIX + "replica-lag", replicas.lag().toMillis() + "ms");
        }
    }

    static void addClassFilter(Map<String, Object> properties, ConcordSettings settings) {
        properties.putIfAbsent(
                PREFIX + "serialization-filter", settings.filterMode().name().toLowerCase(Locale.ROOT));
        properties.putIfAbsent(PREFIX + "serialization-allow", String.join(",", settings.serializationAllow()));
    }
}
