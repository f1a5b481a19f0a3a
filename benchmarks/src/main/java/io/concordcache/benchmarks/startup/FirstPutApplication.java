package io.concordcache.benchmarks.startup;

import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/** A minimal application: does one put on the default embedded store, prints a marker and exits. */
final class FirstPutApplication {
    static final String DONE = "done";

    private FirstPutApplication() {}

    public static void main(String[] args) {
        try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
            Cache<String, String> cache = manager.createCache(
                    "greetings", new MutableConfiguration<String, String>().setTypes(String.class, String.class));
            cache.put("hello", "world");
            System.out.println(DONE);
        }
    }
}
