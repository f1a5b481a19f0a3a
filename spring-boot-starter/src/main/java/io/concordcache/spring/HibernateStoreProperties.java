package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.cache.ReplicaSettings;
import java.util.Locale;
import java.util.Map;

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
