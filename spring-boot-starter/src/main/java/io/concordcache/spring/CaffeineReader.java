package io.concordcache.spring;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.github.benmanes.caffeine.cache.Policy;
import io.concordcache.raft.config.FallbackLimits;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;

/** Reads the configuration of Spring's Caffeine caches from their policies. */
final class CaffeineReader {
    private CaffeineReader() {}

    /** @throws IllegalArgumentException with the reason, if Concord has no equivalent */
    static ProviderConfiguration read(CaffeineCacheManager manager, BeanFactory beans) {
        // Only the description of a builder shows its listeners.
        if (String.valueOf(beans.getBeanProvider(Caffeine.class).getIfUnique()).contains("Listener")) {
            throw new IllegalArgumentException("they have a listener for removals");
        }
        Map<String, FallbackLimits> limits = new HashMap<>();
        try {
            var _ = manager.getCache(ProviderConfiguration.ANY_CACHE);
            for (String name : manager.getCacheNames()) {
                Cache cache = manager.getCache(name);
                if (cache instanceof CaffeineCache caffeine) {
                    limits.put(name, limitsOf(caffeine));
                }
            }
        } finally {
            manager.removeCache(ProviderConfiguration.ANY_CACHE);
        }
        return new ProviderConfiguration(limits, manager.isAllowNullValues(), false);
    }

    /** An idle timeout becomes a TTL, which expires no later. */
    private static FallbackLimits limitsOf(CaffeineCache cache) {
        Policy<Object, Object> policy = cache.getNativeCache().policy();
        if (cache.getNativeCache() instanceof LoadingCache) {
            throw new IllegalArgumentException("they have a loader");
        }
        if (policy.expireVariably().isPresent()) {
            throw new IllegalArgumentException("they compute the expiry of each entry");
        }
        if (policy.eviction().filter(Policy.Eviction::isWeighted).isPresent()) {
            throw new IllegalArgumentException("they are bounded by weight");
        }
        Optional<Duration> expiry = Stream.of(policy.expireAfterWrite(), policy.expireAfterAccess())
                .flatMap(Optional::stream)
                .map(Policy.FixedExpiration::getExpiresAfter)
                .min(Comparator.naturalOrder());
        return ProviderConfiguration.limits(
                "Caffeine", policy.eviction().map(Policy.Eviction::getMaximum).orElse(null), expiry.orElse(null));
    }
}
