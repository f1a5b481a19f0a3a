package io.concordcache.jcache.undeploy;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.raft.store.ClusterAdmin;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.Duration;
import javax.cache.expiry.TouchedExpiryPolicy;

/** Uses many features of a cache, with application classes and JDK classes, and closes the provider at the end. */
public final class CachingServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    /** Static, as in many applications, so it is reachable for as long as the class loader. */
    private static Cache<Object, Object> cache;

    public record Sku(String name, LocalDate since) implements Serializable {}

    public static final class Product implements Serializable {
        private static final long serialVersionUID = 1;

        final List<Object> details = new ArrayList<>(List.of(new Date(0), BigDecimal.TEN, new int[] {1}));
    }

    public static final class Listener implements CacheEntryUpdatedListener<Object, Object> {
        @Override
        public void onUpdated(Iterable<CacheEntryEvent<?, ?>> events) {
            events.forEach(CacheEntryEvent::getValue);
        }
    }

    @Override
    public void init() {
        CacheManager manager = Caching.getCachingProvider().getCacheManager(URI.create(getInitParameter("uri")), null);
        cache = manager.createCache(
                "products",
                new MutableConfiguration<>()
                        .setExpiryPolicyFactory(TouchedExpiryPolicy.factoryOf(Duration.ONE_HOUR))
                        .addCacheEntryListenerConfiguration(new MutableCacheEntryListenerConfiguration<>(
                                FactoryBuilder.factoryOf(Listener.class), null, true, false))
                        .setStatisticsEnabled(true)
                        .setManagementEnabled(true));
        String[] member = manager.getURI().toString().split("member=", 2);
        if (member.length == 2) { // a leader's shutdown starts Ratis' timer
            manager.unwrap(ClusterAdmin.class).transferLeadership(member[1]);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        ConcordCache<Object, Object> extended = cache.unwrap(ConcordCache.class);
        Set<Object> keys = Set.of(
                new Sku("tea", LocalDate.EPOCH), "tea", new UUID(1, 2), DayOfWeek.MONDAY, List.of(1), new Date(0));
        for (Object key : keys) {
            cache.put(key, new Product());
            cache.get(key);
            cache.get(key);
            cache.invoke(key, (entry, arguments) -> {
                entry.setValue(new HashMap<>(Map.of(key, entry.getValue())));
                return null;
            });
            extended.getAsync(key).toCompletableFuture().join();
            extended.putAsync(key, key).toCompletableFuture().join();
        }
        cache.forEach(Cache.Entry::getValue);
        response.getWriter().print(cache.getAll(keys).keySet().equals(keys));
    }

    @Override
    public void destroy() {
        Caching.getCachingProvider().close();
    }
}
