package io.concordcache.raft.store;

import io.concordcache.raft.core.value.CacheDefinition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Registry of the access statistics of a store's caches, by cache name. Thread-safe.
 */
public final class CacheUses {
    /** Compared by identity, because the same supplier may be registered twice. */
    private static final class Registration {
        private final String cache;
        private final Supplier<CacheUse> counts;

        Registration(String cache, Supplier<CacheUse> counts) {
            this.cache = cache;
            this.counts = counts;
        }
    }

    private final List<Registration> registrations = new CopyOnWriteArrayList<>();

    /** The final counts of closed Hibernate regions, so that their totals never decrease. Guarded by this. */
    private final Map<String, CacheUse> closedRegions = new TreeMap<>();

    /** Registers a source of statistics; {@code counts} is called from any thread and must not block. */
    public CacheStore.Subscription add(String cache, Supplier<CacheUse> counts) {
        Registration registration = new Registration(cache, counts);
        registrations.add(registration);
        return () -> remove(registration);
    }

    private synchronized void remove(Registration registration) {
        if (registrations.remove(registration) && CacheDefinition.isRegion(registration.cache)) {
            closedRegions.merge(registration.cache, registration.counts.get(), CacheUse::plus);
        }
    }

    /** Returns the summed statistics per cache. */
    public synchronized Map<String, CacheUse> now() {
        Map<String, CacheUse> sums = new TreeMap<>(closedRegions);
        registrations.forEach(
                registration -> sums.merge(registration.cache, registration.counts.get(), CacheUse::plus));
        return sums;
    }
}
