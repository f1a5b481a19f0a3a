package io.concordcache.spring;

import io.concordcache.raft.config.FallbackLimits;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.transaction.AbstractTransactionSupportingCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.util.ReflectionUtils;

/**
 * Reads the configuration of Spring's Redis caches, without connecting to Redis. It calls the public methods of Spring Data Redis 3 and 4
 * by reflection, so that the starter does not depend on either.
 */
final class RedisReader {
    private static final String PACKAGE = "org.springframework.data.redis.cache.";

    private RedisReader() {}

    /** @throws IllegalArgumentException with the reason, if Concord has no equivalent */
    static ProviderConfiguration read(CacheManager redis) {
        var manager = (AbstractTransactionSupportingCacheManager) redis;
        Map<String, FallbackLimits> limits = new HashMap<>();
        boolean allowsNulls = false;
        manager.initializeCaches();
        try {
            var _ = manager.getCache(ProviderConfiguration.ANY_CACHE);
            for (String name : manager.getCacheNames()) {
                Cache cache = Objects.requireNonNull(manager.getCache(name));
                Object configuration = call(
                        cache instanceof TransactionAwareCacheDecorator decorator ? decorator.getTargetCache() : cache,
                        "getCacheConfiguration");
                requirePlainPrefix(configuration, name);
                limits.put(name, limitsOf(configuration));
                allowsNulls |= (Boolean) call(configuration, "getAllowCacheNullValues");
            }
        } finally {
            manager.initializeCaches();
        }
        return new ProviderConfiguration(limits, allowsNulls, manager.isTransactionAware());
    }

    /** A prefix separates applications or tenants. One that the application computes may differ from call to call. */
    private static void requirePlainPrefix(Object configuration, String cache) {
        if (!call(configuration, "getKeyPrefix").getClass().getName().startsWith(PACKAGE)
                || !call(configuration, "getKeyPrefixFor", cache).equals(cache + "::")) {
            throw new IllegalArgumentException("a key prefix separates their entries from others");
        }
    }

    /** An idle timeout becomes a TTL, which expires no later. */
    private static FallbackLimits limitsOf(Object configuration) {
        Object function = call(configuration, "getTtlFunction");
        if (!function.getClass().getName().equals(PACKAGE + "FixedDurationTtlFunction")) {
            throw new IllegalArgumentException("they compute the expiry of each entry");
        }
        Duration timeToLive = (Duration) call(function, "duration");
        return ProviderConfiguration.limits("Redis", null, timeToLive.isPositive() ? timeToLive : null);
    }

    private static Object call(Object target, String name, Object... arguments) {
        Method method = ReflectionUtils.findMethod(
                target.getClass(),
                name,
                Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
        if (method == null) {
            throw new IllegalArgumentException("Concord cannot read the configuration of this Spring Data Redis");
        }
        ReflectionUtils.makeAccessible(method);
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(method, target, arguments));
    }
}
