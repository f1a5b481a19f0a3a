package io.concordcache.spring.cache;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.springframework.cache.Cache;
import org.springframework.util.StringUtils;

/** Binds meters for Spring's caches, including those created after startup, which Actuator does not bind. */
public final class CacheMeters {
    private static final String MANAGER_TAG = "cache.manager";
    private static final String SUFFIX = "cacheManager";

    private CacheMeters() {}

    /**
     * Binds the caches that exist, and all later ones.
     *
     * @param actuator binds the meters {@code cache.*} of a cache with a further tag
     */
    public static void bind(CachingPostProcessor caching, MeterRegistry registry, BiConsumer<Cache, Tag> actuator) {
        caching.managers().forEach((bean, manager) -> {
            Tag managerTag = Tag.of(MANAGER_TAG, managerName(bean));
            manager.forEachCache(cache -> {
                Tags tags = Tags.of(managerTag).and("cache", cache.getName());
                if (registry.find("cache.gets").tags(tags).meter() == null) {
                    actuator.accept(cache, managerTag);
                }
                FunctionCounter.builder("concord.cache.fallbacks", cache.fallbacks(), LongAdder::doubleValue)
                        .description("Calls of cached methods that bypassed the cache during an outage")
                        .tags(tags)
                        .register(registry);
            });
        });
    }

    /** As Actuator names it. */
    private static String managerName(String bean) {
        return bean.length() > SUFFIX.length() && StringUtils.endsWithIgnoreCase(bean, SUFFIX)
                ? bean.substring(0, bean.length() - SUFFIX.length())
                : bean;
    }
}
