package io.concordcache.benchmarks.ordinary;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.hibernate.Cache;
import org.hibernate.cache.spi.RegionFactory;

/** A second-level cache on which the shop runs, in this JVM. */
enum CacheSetup {
    NONE("no cache"),
    SINGLE_NODE("Concord single node"),
    CLIENT("Concord client"),
    EHCACHE("Ehcache"),
    EHCACHE_AUTO_EVICT("Ehcache, auto-evict"),
    /** The application evicts exactly the collections that would be stale. */
    EHCACHE_MANUAL("Ehcache, manual eviction");

    static final List<Integer> WRITE_PERCENTS = List.of(1, 5);

    private static final String FACTORY = "hibernate.cache.region.factory_class";

    /** By default it samples hits by time, so that the counts would vary. */
    private static final String VERIFY = "hibernate.cache.concord.verify";

    final String title;

    CacheSetup(String title) {
        this.title = title;
    }

    /** Returns a run for each of {@link #WRITE_PERCENTS}. The check of one run warms the cache for the next. */
    Map<Integer, Run> measure(ShopDatabase database) throws IOException {
        return switch (this) {
            case NONE ->
                run(
                        database,
                        Map.of(
                                "hibernate.cache.use_second_level_cache",
                                "false",
                                "hibernate.cache.use_query_cache",
                                "false"));
            case SINGLE_NODE -> run(database, Map.of(FACTORY, "concord", VERIFY, "off"));
            case CLIENT -> runClient(database);
            case EHCACHE, EHCACHE_AUTO_EVICT, EHCACHE_MANUAL ->
                run(
                        database,
                        Map.of(
                                FACTORY,
                                "jcache",
                                "hibernate.javax.cache.cache_manager",
                                ehcache(),
                                "hibernate.javax.cache.missing_cache_strategy",
                                "fail",
                                "hibernate.cache.auto_evict_collection_cache",
                                this == EHCACHE_AUTO_EVICT));
        };
    }

    private Map<Integer, Run> run(ShopDatabase database, Map<String, ?> settings) {
        try (Instance instance = new Instance(database, settings, this::afterCommit)) {
            instance.prepare();
            Map<Integer, Run> runs = new LinkedHashMap<>();
            for (int percent : WRITE_PERCENTS) {
                runs.put(
                        percent,
                        new Run(
                                instance.serve(Traffic.readOnlyPages()),
                                instance.serve(Traffic.mix(percent)),
                                instance.serve(Traffic.everyPage())));
            }
            return runs;
        }
    }

    private Map<Integer, Run> runClient(ShopDatabase database) throws IOException {
        String address;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + socket.getLocalPort();
        }
        URI member = URI.create("concord:local?durability=memory&members=" + address + "&member=" + address);
        CacheManager server = Caching.getCachingProvider("io.concordcache.jcache.ConcordCachingProvider")
                .getCacheManager(member, null);
        try (server) {
            return run(
                    database,
                    Map.of(
                            FACTORY,
                            "concord",
                            "hibernate.cache.concord.uri",
                            "concord://" + address,
                            VERIFY,
                            "off",
                            "hibernate.cache.concord.read-timeout",
                            "off"));
        }
    }

    private void afterCommit(Cache cache, Request request) {
        if (this == EHCACHE_MANUAL
                && (request.action() == Action.ADD_REVIEW || request.action() == Action.EDIT_REVIEW)) {
            cache.evictCollectionData(Product.class.getName() + ".reviews", request.product());
        }
    }

    /** The session factory closes the manager. */
    private static CacheManager ehcache() {
        CacheManager manager = Caching.getCachingProvider("org.ehcache.jsr107.EhcacheCachingProvider")
                .getCacheManager();
        Stream.of(
                        Shop.CATALOG_REGION,
                        Shop.CUSTOMER_REGION,
                        Shop.CART_REGION,
                        RegionFactory.DEFAULT_QUERY_RESULTS_REGION_UNQUALIFIED_NAME,
                        RegionFactory.DEFAULT_UPDATE_TIMESTAMPS_REGION_UNQUALIFIED_NAME)
                .forEach(region -> manager.createCache(region, new MutableConfiguration<>().setStoreByValue(false)));
        return manager;
    }
}
