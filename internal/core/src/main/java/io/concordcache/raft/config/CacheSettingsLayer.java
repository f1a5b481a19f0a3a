package io.concordcache.raft.config;

import io.concordcache.raft.access.Glob;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.format.ValueFormat;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The cache settings configured under one name or pattern. A null component is not set, so a less specific layer
 * decides.
 *
 * @param pattern a cache name, a name with {@code *} for any characters, or {@code default} for every cache
 * @param timeToLive {@link #NO_TIME_TO_LIVE} if set to none
 */
public record CacheSettingsLayer(
        String pattern,
        @Nullable Long maxEntries,
        @Nullable Long maxBytes,
        @Nullable Duration timeToLive,
        @Nullable Boolean statistics,
        @Nullable Boolean management,
        @Nullable ReadLevel readLevel,
        @Nullable Boolean nearCache,
        @Nullable Long nearCacheMaxEntries,
        @Nullable Duration nearCacheMaxStaleness,
        @Nullable Compression compression,
        @Nullable Long compressionThreshold,
        @Nullable Duration refreshAfter,
        @Nullable ValueFormat marshaller) {

    /** Means "set to none", whereas null means "not set". */
    public static final Duration NO_TIME_TO_LIVE = Duration.ofSeconds(Long.MAX_VALUE);

    /**
     * Orders by specificity: names, then patterns by their number of characters other than {@code *}, then the default.
     * Ties are ordered by text, so that the order of the sources does not matter.
     */
    static final Comparator<String> MOST_SPECIFIC_FIRST = Comparator.comparing(CacheSettingsLayer::isDefault)
            .thenComparing(CacheSettingsLayer::isPattern)
            .thenComparing(
                    Comparator.comparingLong(CacheSettingsLayer::literals).reversed())
            .thenComparing(Comparator.naturalOrder());

    /**
     * Returns whether this layer applies to the cache. A Hibernate region matches by its cache name and by its region
     * name.
     */
    public boolean matches(String cacheName) {
        return isDefault(pattern)
                || Glob.matches(pattern, cacheName)
                || (CacheDefinition.isRegion(cacheName)
                        && Glob.matches(pattern, cacheName.substring(cacheName.indexOf(':') + 1)));
    }

    /** Returns whether this layer names a cache, as opposed to a pattern or the default. */
    boolean isForOneCache() {
        return !isDefault(pattern) && !isPattern(pattern);
    }

    private static boolean isDefault(String pattern) {
        return pattern.equals(SettingTable.DEFAULT_CACHE);
    }

    private static boolean isPattern(String pattern) {
        return pattern.indexOf(Glob.ANY) >= 0;
    }

    private static long literals(String pattern) {
        return pattern.chars().filter(c -> c != Glob.ANY).count();
    }
}
