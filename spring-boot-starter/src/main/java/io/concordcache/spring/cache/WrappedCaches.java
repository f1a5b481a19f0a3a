package io.concordcache.spring.cache;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordSupport;
import io.concordcache.spring.compat.GuardReport;
import io.concordcache.transactions.TieredPools;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/** Finds the {@link SpringCache} behind a decorator, and supplies one for a cache of a manager that Concord could not replace. Thread-safe. */
final class WrappedCaches {
    private record Name(CacheManager manager, String cache) {}

    private final TransactionTracker transactions;
    private final TieredPools pools;
    private final GuardReport guards;
    private final Map<Name, SpringCache> supplied = new ConcurrentHashMap<>();

    WrappedCaches(TransactionTracker transactions, TieredPools pools, GuardReport guards) {
        this.guards = guards;
        this.transactions = transactions;
        this.pools = pools;
    }

    /** Returns null unless the native cache is Concord's. Does not block. */
    @Nullable
    SpringCache behind(Cache wrapper) {
        Object inner;
        try {
            inner = wrapper.getNativeCache();
        } catch (RuntimeException e) {
            return null; // the application's own cache need not implement it
        }
        if (inner instanceof ReopeningCache reopening) {
            return reopening.adapter() instanceof SpringCache ours ? ours : null;
        }
        if (!(inner instanceof ConcordCache<?, ?> concord)) {
            return null;
        }
        ConcordSupport.redirect(concord, DecoratedCache.REDIRECTION);
        return supplied.computeIfAbsent(new Name(concord.getCacheManager(), concord.getName()), this::create);
    }

    private SpringCache create(Name name) {
        guards.activate();
        transactions.expectLoads();
        transactions.coordinator().register(name.manager);
        ReopeningCache cache = new ReopeningCache(
                name.manager,
                name.cache,
                () -> {
                    throw new CacheException("the cache '" + name.cache + "' has been destroyed");
                },
                () -> {},
                () -> {});
        return new SpringCache(cache, true, () -> false, transactions, pools);
    }
}
