package io.concordcache.raft.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bound and a TTL that an application has configured for another cache provider. They stand in for {@code caches.default}, where that
 * is not set.
 *
 * @param source names the provider, for the origin of the values
 * @param maxEntries null for none
 * @param timeToLive null for none
 */
public record FallbackLimits(
        String source, @Nullable Long maxEntries, @Nullable Duration timeToLive) {
    /** @throws IllegalArgumentException if a value is out of its setting's range */
    public FallbackLimits {
        if (maxEntries != null) {
            CacheSettingTable.MAX_ENTRIES.check(maxEntries);
        }
        if (timeToLive != null) {
            CacheSettingTable.TIME_TO_LIVE.check(timeToLive);
        }
    }

    /** Returns the settings with these limits. */
    public ConcordSettings addTo(ConcordSettings settings) {
        List<EffectiveSetting> effective = new ArrayList<>(settings.effective());
        List<CacheSettingsLayer> layers = new ArrayList<>(settings.caches());
        CacheSettingsLayer last = layers.removeLast();
        layers.add(new CacheSettingsLayer(
                last.pattern(),
                fill(effective, CacheSettingTable.MAX_ENTRIES, maxEntries) ? maxEntries : last.maxEntries(),
                last.maxBytes(),
                fill(effective, CacheSettingTable.TIME_TO_LIVE, timeToLive) ? timeToLive : last.timeToLive(),
                last.statistics(),
                last.management(),
                last.readLevel(),
                last.nearCache(),
                last.nearCacheMaxEntries(),
                last.nearCacheMaxStaleness(),
                last.compression(),
                last.compressionThreshold(),
                last.refreshAfter(),
                last.marshaller()));
        return new ConcordSettings(
                settings.node(),
                layers,
                settings.serializationAllow(),
                settings.serializationFilter(),
                settings.singleNodeFilter(),
                settings.maxDepth(),
                effective,
                settings.application());
    }

    /** Replaces a built-in default, and returns whether it did. */
    private <T> boolean fill(List<EffectiveSetting> effective, Setting<T> setting, @Nullable T value) {
        String key = SettingTable.cacheKey(SettingTable.DEFAULT_CACHE, setting);
        return value != null
                && effective.removeIf(
                        each -> each.key().equals(key) && each.origin().source() == Origin.Source.DEFAULT)
                && effective.add(
                        new EffectiveSetting(key, setting.type().print(value), Origin.properties("of " + source)));
    }
}
