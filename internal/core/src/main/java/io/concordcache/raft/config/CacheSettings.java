package io.concordcache.raft.config;

import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.format.ValueFormat;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The resolved settings of one cache, in addition to its JCache configuration.
 *
 * @param maxEntries the bound in entries, or {@link #UNLIMITED}
 * @param maxBytes the bound in bytes of stored keys and values, or {@link #UNLIMITED}
 * @param timeToLive the TTL after creation or update, or null for no expiry; applies only if the JCache configuration
 *     has no expiry policy
 * @param statistics whether to collect statistics, or null to leave it to the JCache configuration
 * @param management whether to register the MXBean, or null to leave it to the JCache configuration
 * @param readLevel the consistency of reads
 * @param near the near-cache settings
 * @param compression the compression of values that this JVM writes
 * @param compressionThreshold the serialized size in bytes from which a value is compressed
 * @param refreshAfter the age from which a hit starts a background reload; zero for never
 * @param marshaller the format in which this JVM writes values
 */
public record CacheSettings(
        long maxEntries,
        long maxBytes,
        @Nullable Duration timeToLive,
        @Nullable Boolean statistics,
        @Nullable Boolean management,
        ReadLevel readLevel,
        Near near,
        Compression compression,
        long compressionThreshold,
        Duration refreshAfter,
        ValueFormat marshaller) {

    /**
     * The near-cache settings.
     *
     * @param on whether the near cache is enabled
     * @param maxEntries its bound
     * @param maxStaleness how long ago an entry that a client serves may have been overwritten
     */
    public record Near(boolean on, long maxEntries, Duration maxStaleness) {
        /** @throws IllegalArgumentException if a component is out of its range */
        public Near {
            CacheSettingTable.NEAR_CACHE_MAX_ENTRIES.check(maxEntries);
            CacheSettingTable.NEAR_CACHE_MAX_STALENESS.check(maxStaleness);
        }

        /** Returns the bound, or 0 if the near cache is off. */
        public long entries() {
            return on ? maxEntries : 0;
        }
    }

    /** No bound. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    static final String UNLIMITED_WORD = "unlimited";

    /** @throws IllegalArgumentException if a component is out of its range */
    public CacheSettings {
        CacheSettingTable.MAX_ENTRIES.check(maxEntries);
        CacheSettingTable.MAX_BYTES.check(maxBytes);
        CacheSettingTable.COMPRESSION_THRESHOLD.check(compressionThreshold);
        if (timeToLive != null) {
            CacheSettingTable.TIME_TO_LIVE.check(timeToLive);
        }
    }
}
