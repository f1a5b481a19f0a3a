package io.concordcache.benchmarks.ordinary;

import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Model;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;

/** The shop as it is deployed with one cache. */
record ShopModel(CacheSetup cache) implements Model<Request> {
    private static final Map<String, List<Class<?>>> ENTITIES_BY_REGION = Map.of(
            "catalog", List.of(Category.class, Product.class, Review.class),
            "customers", List.of(Customer.class, Address.class),
            "carts", List.of(Cart.class, CartLine.class));

    @Override
    public List<Class<?>> entities() {
        return List.of(
                Category.class,
                Product.class,
                Review.class,
                Customer.class,
                Address.class,
                Cart.class,
                CartLine.class,
                AuditEntry.class);
    }

    @Override
    public Map<String, String> regions() {
        Map<String, String> regions = new HashMap<>();
        ENTITIES_BY_REGION.forEach((region, entities) ->
                entities.stream().flatMap(Model::roles).forEach(role -> regions.put(role, region)));
        return regions;
    }

    /** Verification samples hits by time, so that the counts would vary. */
    @Override
    public Map<String, ?> settings() {
        return Map.of("hibernate.cache.concord.verify", "off");
    }

    @Override
    public void populate(Session session) {
        InitialData.insert(session);
    }

    @Override
    public Function<Request, List<String>> start(SessionFactory factory, Caching caching) {
        return request -> {
            List<String> page = factory.fromTransaction(session -> new Shop(session, request, caching).serve());
            if (cache == CacheSetup.EHCACHE_MANUAL
                    && (request.action() == Action.ADD_REVIEW || request.action() == Action.EDIT_REVIEW)) {
                factory.getCache().evictCollectionData(Product.class.getName() + ".reviews", request.product());
            }
            return page;
        };
    }
}
