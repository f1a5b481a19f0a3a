package io.concordcache.hibernate;

import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Statement;
import java.util.Map;
import java.util.UUID;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;

/** Opens session factories on one in-memory database. */
public final class Databases {
    /** The setting that names a resource whose XML overrides the annotations. */
    public static final String MAPPING_FILE = "test.mapping-file";

    private static final Class<?>[] ALL = {Item.class, VersionedItem.class, LooseItem.class, Order.class, Fact.class};

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    String url() {
        return url;
    }

    SessionFactory open(Map<String, ?> settings) {
        return open(settings, ALL);
    }

    /** Returns the number of statements that the work sends to the database. */
    public static long selects(SessionFactory factory, Runnable work) {
        long before = factory.getStatistics().getPrepareStatementCount();
        work.run();
        return factory.getStatistics().getPrepareStatementCount() - before;
    }

    /** Writes in the session's transaction, but below the JDBC observer, so that the cache becomes stale. */
    public static void updateUnseen(Session session, String sql) {
        session.doWork(connection -> {
            try (Statement statement = DriverConnections.of(connection).createStatement()) {
                statement.executeUpdate(sql);
            }
        });
    }

    /** Returns whether a statement compares hits with their rows before they are written. */
    public static boolean isWriteBackCheck(String sql) {
        return sql.startsWith("select c0.");
    }

    public SessionFactory open(Map<String, ?> settings, Class<?>... entities) {
        return open(
                new StandardServiceRegistryBuilder().applySettings(ReadTimeoutExtension.settings()),
                settings,
                entities);
    }

    public SessionFactory open(ClassLoader loader, Map<String, ?> settings, Class<?>... entities) {
        return open(
                new StandardServiceRegistryBuilder(new BootstrapServiceRegistryBuilder()
                                .applyClassLoader(loader)
                                .build())
                        .applySettings(ReadTimeoutExtension.settings()),
                settings,
                entities);
    }

    SessionFactory open(StandardServiceRegistryBuilder registry, Map<String, ?> settings, Class<?>... entities) {
        registry.applySetting("hibernate.connection.url", url)
                .applySetting("hibernate.hbm2ddl.auto", "update")
                .applySetting("hibernate.cache.use_query_cache", "true")
                .applySetting("hibernate.cache.use_second_level_cache", "true")
                .applySetting("hibernate.generate_statistics", "true");
        if (settings.containsKey("hibernate.cache.concord.store")
                || "concord".equals(settings.get("hibernate.cache.region.factory_class"))) {
            registry.applySetting(VerifiedHits.SETTING, "off"); // the default samples by time, so counts would vary
        }
        if (settings.containsKey("hibernate.cache.concord.store")
                || settings.containsKey("hibernate.cache.concord.uri")) {
            // Whether a test's first query meets a standing lock would depend on how long its earlier commits took.
            registry.applySetting("hibernate.cache.concord.standing-locks", "false");
        }
        settings.forEach(registry::applySetting);
        MetadataSources sources = new MetadataSources(registry.build()).addAnnotatedClasses(entities);
        if (settings.get(MAPPING_FILE) instanceof String resource) {
            sources.addResource(resource);
        }
        return sources.buildMetadata().buildSessionFactory();
    }
}
