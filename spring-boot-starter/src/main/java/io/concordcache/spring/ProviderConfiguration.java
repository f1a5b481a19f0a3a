package io.concordcache.spring;

import io.concordcache.raft.config.FallbackLimits;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What Concord adopts from the cache manager of another provider.
 *
 * @param limits by the name of the cache; those of {@link #ANY_CACHE} apply to the caches that are created at first use
 */
record ProviderConfiguration(Map<String, FallbackLimits> limits, boolean allowsNulls, boolean isTransactionAware) {
    /** A name that no application uses, for which a manager creates a cache with its defaults. */
    static final String ANY_CACHE = "concord:any-cache";

    private static final long LARGEST_BOUND = 1_000_000_000_000L;
    private static final Duration LONGEST_TTL = Duration.ofDays(3650);

    /**
     * Lowers values that stand for "no limit" to the largest ones that Concord accepts.
     *
     * @throws IllegalArgumentException if a value is too small for Concord
     */
    static FallbackLimits limits(String provider, @Nullable Long maxEntries, @Nullable Duration timeToLive) {
        return new FallbackLimits(
                provider,
                maxEntries == null ? null : Math.min(maxEntries, LARGEST_BOUND),
                timeToLive == null
                        ? null
                        : timeToLive.compareTo(LONGEST_TTL) > 0
                                ? LONGEST_TTL
                                : Duration.ofMillis(timeToLive.toMillis()));
    }

    @Nullable
    FallbackLimits limitsOf(String cache) {
        return limits.getOrDefault(cache, limits.get(ANY_CACHE));
    }
}
