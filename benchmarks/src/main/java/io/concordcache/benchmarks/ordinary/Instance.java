package io.concordcache.benchmarks.ordinary;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.hibernate.Cache;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** One instance of the shop on its own database. */
final class Instance implements AutoCloseable {
    private final ShopDatabase database;
    private final SessionFactory factory;
    private final BiConsumer<Cache, Request> afterCommit;

    Instance(ShopDatabase database, Map<String, ?> cacheSettings, BiConsumer<Cache, Request> afterCommit) {
        this.database = database;
        this.afterCommit = afterCommit;
        Configuration configuration = new Configuration()
                .setProperty("hibernate.hbm2ddl.auto", "create-only")
                .setProperty("hibernate.cache.concord.database", "shop") // the statement log is no listed data source
                .setProperty("hibernate.cache.use_query_cache", "true");
        configuration.getProperties().put("jakarta.persistence.nonJtaDataSource", database.dataSource());
        configuration.getProperties().putAll(cacheSettings);
        Shop.ENTITIES.forEach(configuration::addAnnotatedClass);
        factory = configuration.buildSessionFactory();
    }

    /** Fills the database, and warms the cache by reads alone. */
    void prepare() {
        factory.inTransaction(InitialData::insert);
        factory.getCache().evictAllRegions();
        serve(Traffic.everyPage());
    }

    /** Serves each request in its own transaction. */
    List<Response> serve(List<Request> requests) {
        List<Response> responses = new ArrayList<>();
        for (Request request : requests) {
            List<String> page = factory.fromTransaction(session -> new Shop(session, request).serve());
            afterCommit.accept(factory.getCache(), request);
            responses.add(new Response(request, page, database.drainStatements()));
        }
        return responses;
    }

    @Override
    public void close() {
        factory.close();
    }
}
