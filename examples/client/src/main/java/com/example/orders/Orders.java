package com.example.orders;

import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;

/** Writes, listens to and iterates over a cache on the servers that the setting {@code concord.servers} names. */
public final class Orders {
    record Order(String item, int count) {}

    private Orders() {}

    public static void main(String[] arguments) {
        try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
            Cache<Long, Order> orders = manager.createCache(
                    "orders", new MutableConfiguration<Long, Order>().setTypes(Long.class, Order.class));
            orders.clear();
            CacheEntryCreatedListener<Long, Order> listener =
                    events -> events.forEach(event -> System.out.println("created " + event.getValue()));
            orders.registerCacheEntryListener(
                    new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));

            orders.put(17L, new Order("tea", 2));
            orders.forEach(entry -> System.out.println("order " + entry.getKey() + " is " + entry.getValue()));
        }
    }
}
