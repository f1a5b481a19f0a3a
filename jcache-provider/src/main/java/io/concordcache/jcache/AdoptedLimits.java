package io.concordcache.jcache;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.FallbackLimits;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Internal to Concord: the limits that caches of one manager take over from a provider that Concord replaces. Thread-safe. */
public final class AdoptedLimits {
    private final ConcordSettings settings;
    private final BiConsumer<String, ConcordSettings> applyIfOpen;
    private final Map<String, ConcordSettings> byCache = new ConcurrentHashMap<>();

    AdoptedLimits(ConcordSettings settings, BiConsumer<String, ConcordSettings> applyIfOpen) {
        this.settings = settings;
        this.applyIfOpen = applyIfOpen;
    }

    /** Sets the limits with which the manager creates a cache. If the cache is open, blocks to change it. */
    public void adopt(String cacheName, FallbackLimits limits) {
        ConcordSettings completed = limits.addTo(settings);
        byCache.put(cacheName, completed);
        applyIfOpen.accept(cacheName, completed);
    }

    ConcordSettings settingsOf(String cacheName) {
        return byCache.getOrDefault(cacheName, settings);
    }
}
