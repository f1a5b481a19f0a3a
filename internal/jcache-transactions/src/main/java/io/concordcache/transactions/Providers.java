package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ProviderSupport;
import java.time.Duration;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/** Tells the caches of Concord's provider from those of others. */
public final class Providers {
    /** Null if Concord's provider is not on the class path. */
    static final @Nullable ProviderSupport CONCORD = ServiceLoader.load(
                    ProviderSupport.class, Providers.class.getClassLoader())
            .findFirst()
            .orElse(null);

    private Providers() {}

    /** See {@link ProviderSupport#replicas}. No other provider can guard a load. */
    public static ProviderSupport.Replicas replicas() {
        return CONCORD == null ? (_, _) -> Duration.ZERO : CONCORD.replicas();
    }

    /** See {@link ProviderSupport#hasUnansweredCommit}. No other provider can keep a key locked. */
    public static boolean hasUnansweredCommit(Object part) {
        return CONCORD != null && CONCORD.hasUnansweredCommit(part);
    }

    /** See {@link ProviderSupport#watchSilentRollbacks}. */
    static BooleanSupplier watchSilentRollbacks(long sinceNanos) {
        return CONCORD == null ? () -> false : CONCORD.watchSilentRollbacks(sinceNanos);
    }

    /** A wrapper around a Concord cache is treated as another provider, since it may change keys. */
    public static CacheAccess access(Cache<?, ?> cache) {
        @SuppressWarnings("unchecked") // the cache checks its keys and values
        Cache<Object, Object> untyped = (Cache<Object, Object>) cache;
        CacheAccess concord = CONCORD == null ? null : CONCORD.access(untyped);
        return concord == null ? new StandardAccess(untyped) : concord;
    }
}
