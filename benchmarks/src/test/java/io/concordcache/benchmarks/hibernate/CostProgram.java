package io.concordcache.benchmarks.hibernate;

import io.concordcache.benchmarks.jmh.AnnotatedHit;
import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.overhead.CostMeter;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.internal.util.SerializationHelper;

/** The operations of {@link CostTest}, on a single node and on a client. */
public final class CostProgram implements CostMeter.Program {
    static final String CANARY = "canary";

    private static final long NEW_ID = 1_000_000;

    @Override
    public void run(CostMeter meter) throws IOException {
        String address = FreePorts.address();
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            provider.getCacheManager(URI.create("concord:local?durability=memory&members=" + address), null);
            measureJCache(meter, "jcache-single-node", provider.getCacheManager());
            measureJCache(meter, "jcache-client", provider.getCacheManager(URI.create("concord://" + address), null));
            try (SessionFactory factory = open("concord:local")) {
                measureHibernate(meter, "hibernate-single-node", factory);
                measureCanaries(meter, factory);
            }
            try (SessionFactory factory = open("concord://" + address)) {
                measureHibernate(meter, "hibernate-client", factory);
            }
            measureJson(meter);
            AnnotatedHit cdi = new AnnotatedHit();
            AnnotatedHit.Next keys = new AnnotatedHit.Next();
            cdi.start();
            IntStream.range(0, 10_000).forEach(run -> cdi.annotated(keys));
            meter.measure("cdi-single-node", "ANNOTATED_HIT", run -> cdi.annotated(keys));
            cdi.end();
        }
    }

    private static void measureJCache(CostMeter meter, String setup, CacheManager manager) {
        Cache<String, String> cache = manager.createCache("texts", new MutableConfiguration<>());
        cache.put("customer-1", "a value");
        meter.measure(
                setup, "HIT", () -> cache.get("customer-1"), run -> Objects.requireNonNull(cache.get("customer-1")));
    }

    private static SessionFactory open(String uri) {
        SessionFactory factory = SessionFactoryFixture.open(
                "jdbc:h2:mem:" + UUID.randomUUID(),
                Map.of(
                        "hibernate.cache.region.factory_class", "concord",
                        "hibernate.cache.concord.uri", uri,
                        "hibernate.cache.concord.read-timeout", "1m"),
                "create");
        SessionFactoryFixture.fill(factory);
        return factory;
    }

    private static void measureHibernate(CostMeter meter, String setup, SessionFactory factory) {
        Runnable settle = () -> SessionFactoryFixture.settle(factory);
        for (Operation operation : Operation.values()) {
            meter.measure(setup, operation.name(), settle, run -> {
                if (run % Operation.RUNS == 0) {
                    operation.prepare(factory);
                }
                operation.run(factory, run % Operation.RUNS);
            });
        }
        meter.measure(
                setup,
                "UNCACHED_FIND_MULTIPLE",
                run -> factory.inSession(session -> session.findMultiple(LogRecord.class, List.of(1L, 2L))));
        Map<String, ObjLongConsumer<Session>> writes = new LinkedHashMap<>();
        writes.put("MERGE_OF_NEW", (session, id) -> session.merge(new Author(id)));
        writes.put("MERGE_OF_DETACHED", (session, id) -> session.merge(new Author(id)).name = "merged");
        writes.put(
                "INSERT_WITH_DETACHED",
                (session, id) -> session.persist(new Comment(id, session.find(Article.class, 0L), new Author(id))));
        writes.put("COLLECTION_CHANGE", (session, id) -> {
            Set<Item> items = session.find(Article.class, 0L).items;
            Item item = session.find(Item.class, 0L);
            if (!items.remove(item)) {
                items.add(item);
            }
        });
        writes.put("DELETE_OF_ONE", (session, id) -> session.remove(session.find(Comment.class, id)));
        writes.put(
                "HQL_UPDATE",
                (session, id) -> session.createMutationQuery("update Author set name = 'x' where id = 0")
                        .executeUpdate());
        writes.forEach((name, write) -> meter.measure(
                setup, name, settle, run -> factory.inTransaction(session -> write.accept(session, NEW_ID + run))));
        meter.measure(
                setup,
                "STATELESS_UPDATE",
                settle,
                run -> factory.inStatelessTransaction(session -> session.update(session.get(Item.class, 0L))));
    }

    private static void measureJson(CostMeter meter) {
        try (SessionFactory factory = new Configuration()
                .addAnnotatedClass(Offer.class)
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID())
                .setProperty("hibernate.hbm2ddl.auto", "create")
                .setProperty("hibernate.cache.region.factory_class", "concord")
                .setProperty("hibernate.cache.use_query_cache", "true")
                .setProperty("hibernate.cache.concord.read-timeout", "1m")
                .buildSessionFactory()) {
            factory.inTransaction(session -> session.persist(new Offer()));
            Runnable evict = () -> factory.getCache().evictAllRegions();
            meter.measure(
                    "hibernate-single-node",
                    "COLD_FIND_OF_JSON",
                    evict,
                    run -> factory.inSession(session -> session.find(Offer.class, 0L)));
            meter.measure(
                    "hibernate-single-node",
                    "COLD_QUERY_OF_JSON",
                    evict,
                    run -> factory.inSession(session -> session.createSelectionQuery(
                                    "select terms from Offer where id = :id", Object.class)
                            .setParameter("id", 0L)
                            .setCacheable(true)
                            .list()));
        }
    }

    private static void measureCanaries(CostMeter meter, SessionFactory factory) {
        Map<String, Supplier<Object>> additions = new LinkedHashMap<>();
        additions.put("WALK", Callers::isTransienceCheck);
        additions.put("EXCEPTION", IllegalStateException::new);
        additions.put("SERIALIZATION", () -> SerializationHelper.serialize("text"));
        additions.forEach(
                (name, addition) -> meter.measure(CANARY, name, () -> SessionFactoryFixture.settle(factory), run -> {
                    Operation.QUERY_OF_100.run(factory, 0);
                    Objects.requireNonNull(addition.get());
                }));
    }
}
