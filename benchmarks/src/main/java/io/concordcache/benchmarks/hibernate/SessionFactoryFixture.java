package io.concordcache.benchmarks.hibernate;

import io.concordcache.benchmarks.LeftoverDirectories;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.logging.LogManager;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.ExtendedStatisticsSupport;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Session factories on one in-memory H2 database, with or without a second-level cache. */
final class SessionFactoryFixture implements AutoCloseable {
    static final int ITEMS = 1_000;

    private final List<SessionFactory> all = new ArrayList<>();
    private final SessionFactory chosen;
    private final Path directory = Files.createTempDirectory("concord-hibernate-");

    SessionFactoryFixture(CacheKind kind) throws IOException {
        LogManager.getLogManager().reset();
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        if (CacheKind.MEMBERS.contains(kind)) {
            open(url, settings(CacheKind.NONE), "create").close();
            // Start them concurrently, because each member waits for a quorum.
            members().stream()
                    .map(uri -> CompletableFuture.supplyAsync(() -> open(url, concord(uri), "none")))
                    .toList()
                    .forEach(opened -> all.add(opened.join()));
            chosen = all.get(CacheKind.MEMBERS.indexOf(kind));
        } else {
            chosen = open(url, settings(kind), "create");
            all.add(chosen);
        }
    }

    static Map<String, Object> settings(CacheKind kind) {
        return switch (kind) {
            case ALONE -> concord("concord:local");
            case EHCACHE ->
                Map.of(
                        "hibernate.cache.region.factory_class", "jcache",
                        "hibernate.javax.cache.cache_manager", ehcacheOnHeap(),
                        "hibernate.javax.cache.missing_cache_strategy", "fail");
            default -> Map.of("hibernate.cache.use_second_level_cache", "false");
        };
    }

    /** A cache that Hibernate creates has JCache's defaults, with which Ehcache would deserialize every hit. */
    private static CacheManager ehcacheOnHeap() {
        CacheManager manager = Caching.getCachingProvider("org.ehcache.jsr107.EhcacheCachingProvider")
                .getCacheManager();
        String article = Article.class.getName();
        List.of(
                        Item.class.getName(),
                        Author.class.getName(),
                        Comment.class.getName(),
                        article,
                        article + ".comments",
                        article + ".items")
                .forEach(region -> manager.createCache(region, new MutableConfiguration<>().setStoreByValue(false)));
        return manager;
    }

    private static Map<String, Object> concord(String uri) {
        return Map.of("hibernate.cache.region.factory_class", "concord", "hibernate.cache.concord.uri", uri);
    }

    private List<String> members() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < CacheKind.MEMBERS.size(); i++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            sockets.add(socket);
            addresses.add("127.0.0.1:" + socket.getLocalPort());
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        List<String> uris = new ArrayList<>();
        for (String address : addresses) {
            uris.add("concord:local?members=" + String.join(",", addresses) + "&member=" + address
                    + "&durability=disk&directory=" + directory.resolve(address.replace(':', '-')));
        }
        return uris;
    }

    /** Waits until a cache has stored what it has been offered. */
    static void settle(SessionFactory factory) {
        CacheImplementor cache = factory.unwrap(SessionFactoryImplementor.class).getCache();
        for (String name : cache.getCacheRegionNames()) {
            if (cache.getRegion(name) instanceof ExtendedStatisticsSupport region) {
                var _ = region.getElementCountInMemory();
            }
        }
    }

    static SessionFactory open(String url, Map<String, Object> settings, String schema) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("hibernate.connection.url", url);
        all.put("hibernate.hbm2ddl.auto", schema);
        all.put("hibernate.jdbc.batch_size", 50);
        StandardServiceRegistryBuilder registry = new StandardServiceRegistryBuilder().applySettings(all);
        return new MetadataSources(registry.build())
                .addAnnotatedClasses(Item.class, Article.class, Comment.class, Author.class, LogRecord.class)
                .buildMetadata()
                .buildSessionFactory();
    }

    SessionFactory factory() {
        return chosen;
    }

    void fill() {
        fill(chosen);
    }

    static void fill(SessionFactory factory) {
        factory.inTransaction(session -> {
            for (long id = 0; id < ITEMS; id++) {
                session.persist(new Item(id));
            }
            Operation.insertPages(session);
        });
    }

    @Override
    public void close() {
        all.forEach(SessionFactory::close);
        LeftoverDirectories.delete(directory);
    }
}
