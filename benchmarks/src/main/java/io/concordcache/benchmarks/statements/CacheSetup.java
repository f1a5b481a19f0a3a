package io.concordcache.benchmarks.statements;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.hibernate.cache.spi.RegionFactory;

/** A second-level cache on which a model runs, in this JVM. */
public enum CacheSetup {
    NONE("no cache"),
    SINGLE_NODE("Concord single node"),
    CLIENT("Concord client"),
    TWO_CLIENTS("Concord, two clients"),
    /** The application declares nothing as cached. */
    AUTOMATIC("Concord single node, `automatic`"),
    AUTOMATIC_CLIENTS("Concord, two clients, `automatic`"),
    EHCACHE("Ehcache"),
    EHCACHE_AUTO_EVICT("Ehcache, auto-evict"),
    /** The application evicts exactly the collections that would be stale. */
    EHCACHE_MANUAL("Ehcache, manual eviction"),
    /** The local region factory, on one member. It needs the class path of the application benchmark. */
    HAZELCAST("Hazelcast");

    private static final String FACTORY = "hibernate.cache.region.factory_class";

    private final String title;

    CacheSetup(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    Model.Caching caching() {
        return this == NONE || this == AUTOMATIC || this == AUTOMATIC_CLIENTS
                ? Model.Caching.UNDECLARED
                : Model.Caching.DECLARED;
    }

    int instances() {
        return this == TWO_CLIENTS || this == AUTOMATIC_CLIENTS ? 2 : 1;
    }

    /** Returns the settings of an instance, and asks for its URI if it is a client. */
    Map<String, Object> settings(Collection<String> regions, Supplier<String> clientUri) {
        return switch (this) {
            case NONE -> Map.of("hibernate.cache.use_second_level_cache", "false");
            case SINGLE_NODE, AUTOMATIC -> concord(Map.of());
            case CLIENT, TWO_CLIENTS, AUTOMATIC_CLIENTS ->
                concord(Map.of(
                        "hibernate.cache.concord.uri", clientUri.get(), "hibernate.cache.concord.read-timeout", "off"));
            case EHCACHE, EHCACHE_AUTO_EVICT, EHCACHE_MANUAL ->
                Map.of(
                        FACTORY,
                        "jcache",
                        "hibernate.javax.cache.cache_manager",
                        ehcache(regions),
                        "hibernate.javax.cache.missing_cache_strategy",
                        "fail",
                        "hibernate.cache.auto_evict_collection_cache",
                        this == EHCACHE_AUTO_EVICT);
            case HAZELCAST -> {
                System.setProperty(
                        "hazelcast.phone.home.enabled", "false"); // the region factory ignores the member's properties
                yield Map.of(
                        FACTORY,
                        "com.hazelcast.hibernate.HazelcastLocalCacheRegionFactory",
                        "hibernate.cache.hazelcast.configuration_file_path",
                        "hazelcast-one-member.xml");
            }
        };
    }

    private Map<String, Object> concord(Map<String, String> topology) {
        Map<String, Object> settings = new HashMap<>(topology);
        settings.put(FACTORY, "concord");
        settings.put("hibernate.cache.concord.database", "benchmark"); // the statement log is no listed data source
        if (caching() == Model.Caching.UNDECLARED) {
            settings.put("hibernate.cache.concord.automatic", "true");
        }
        return settings;
    }

    /** Returns a manager whose caches store by reference, so that no hit is deserialized. The session factory closes it. */
    public static CacheManager ehcache(Collection<String> regions) {
        CacheManager manager = Caching.getCachingProvider("org.ehcache.jsr107.EhcacheCachingProvider")
                .getCacheManager();
        Stream.concat(
                        regions.stream(),
                        Stream.of(
                                RegionFactory.DEFAULT_QUERY_RESULTS_REGION_UNQUALIFIED_NAME,
                                RegionFactory.DEFAULT_UPDATE_TIMESTAMPS_REGION_UNQUALIFIED_NAME))
                .distinct()
                .forEach(region -> manager.createCache(region, new MutableConfiguration<>().setStoreByValue(false)));
        return manager;
    }
}
