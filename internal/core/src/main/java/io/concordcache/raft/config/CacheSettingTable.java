package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.APPLICATIONS;
import static io.concordcache.raft.config.SettingType.GB;
import static io.concordcache.raft.config.SettingType.KB;
import static io.concordcache.raft.config.SettingType.MB;

import io.concordcache.raft.marshal.ValueFormat;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Defines the settings that each cache has. */
final class CacheSettingTable {
    static final Setting<Long> MAX_ENTRIES = Setting.of(
                    "max-entries",
                    SettingType.count("number of entries", 1, 1_000_000_000_000L)
                            .orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    10_000L,
                    "The maximum number of entries in the cache. Beyond it, entries are evicted.")
            .withTradeOffs(
                    "Entries are evicted before they are used again.", "The heap fills up; `unlimited` has no bound.");

    static final Setting<Long> MAX_BYTES = Setting.of(
                    "max-bytes",
                    SettingType.size(KB, 16_384 * GB).orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    64 * MB,
                    "The maximum total size of the cache's stored keys and values. Beyond it, entries are"
                            + " evicted.")
            .withTradeOffs("As for `max-entries`.", "As for `max-entries`.");

    static final Setting<Duration> TIME_TO_LIVE = Setting.of(
                    "time-to-live",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("none", CacheSettingsLayer.NO_TIME_TO_LIVE),
                    CacheSettingsLayer.NO_TIME_TO_LIVE,
                    "The TTL of an entry after its creation or last update. Applies only if the cache's"
                            + " JCache configuration leaves the expiry policy at eternal.")
            .withTradeOffs("Entries expire before they are used again.", "Readers see stale data for longer.");

    static final Setting<Boolean> PARTITIONED = Setting.of(
                    "partitioned",
                    SettingType.bool(),
                    false,
                    "Whether the cache's entries are spread over the shards. It is fixed when the cache is"
                            + " created, and the bounds apply to the whole cache. Hibernate regions, sessions and"
                            + " feature flags cannot be partitioned: `caches.default` and patterns skip them.")
            .onlyFor(Set.of(NodeRole.SERVER, NodeRole.CLIENT));

    static final Setting<Boolean> DECLARED = Setting.of(
                    "declared",
                    SettingType.bool(),
                    false,
                    "Whether the cache exists without `createCache`: `getCacheNames` lists it, and `getCache` creates"
                            + " it with the requested types. `caches.default` and patterns declare only caches that"
                            + " have a setting under their own name.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> DISCOVERABLE = Setting.of(
                    "discoverable",
                    SettingType.bool(),
                    false,
                    "Whether `getCacheNames` also lists the cache if only others have opened it. The call then blocks."
                            + " With `caches.default`, a loop that clears all listed caches also clears those of other"
                            + " applications.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> REFRESH_AFTER = Setting.of(
                    "refresh-after",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("off", Duration.ZERO),
                    Duration.ZERO,
                    "The entry age after which a hit triggers a background reload on one node. The hit"
                            + " still returns immediately. Applies to read-through caches and to `get(key, loader)` on"
                            + " this node. An annotated method is refreshed in the thread of one caller.")
            .withTradeOffs(
                    "The data source is read often.",
                    "Entries expire before they are refreshed, and a caller waits for the load.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> STATISTICS = Setting.of(
                    "statistics",
                    SettingType.bool(),
                    null,
                    "Whether statistics are enabled when the cache is created. If not set, its JCache"
                            + " configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> MANAGEMENT = Setting.of(
                    "management",
                    SettingType.bool(),
                    null,
                    "Whether the configuration MXBean is registered when the cache is created. If not set,"
                            + " its JCache configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<ReadLevel> READ_LEVEL = Setting.of(
                    "read-level",
                    SettingType.choice("word", List.of(ReadLevel.values())),
                    ReadLevel.LINEARIZABLE,
                    "The consistency of reads in a cluster. `linearizable`: the latest acknowledged value."
                            + " `session`: read-your-writes and monotonic reads within this JVM. `eventual`: whatever"
                            + " the nearest replica has.")
            .withTradeOffs(
                    "`session` and `eventual` may return stale values; on a partitioned member, for as long"
                            + " as the partition lasts.",
                    "`linearizable` costs a round trip without a read lease, and fails without a quorum.")
            .onlyFor(Set.of(NodeRole.MEMBER, NodeRole.CLIENT));

    static final Setting<Boolean> NEAR_CACHE = Setting.of(
                    "near-cache",
                    SettingType.onOff(),
                    true,
                    "Whether deserialized values are cached in this JVM, so that a hit skips"
                            + " deserialization. On a member this does not affect consistency, because every read"
                            + " looks up the current entry. On a client the near cache also saves the round trip; it"
                            + " serves `linearizable` reads only while the client holds a `read-lease`, so they stay"
                            + " linearizable.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> NEAR_CACHE_MAX_ENTRIES = Setting.of(
                    "near-cache-max-entries",
                    SettingType.count("number of entries", 1, 1_000_000_000L),
                    NearBounds.DEFAULT_MAX_ENTRIES,
                    "The maximum number of near-cache entries. With the default, `memory.max` usually bounds the near caches first.")
            .withTradeOffs(
                    "Hits deserialize their value, and on a client cost a round trip.",
                    "The near cache takes heap in addition to the entries.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> NEAR_CACHE_MAX_STALENESS = Setting.of(
                    "near-cache-max-staleness",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
                    Duration.ofSeconds(1),
                    "The staleness bound for `session` and `eventual` reads on a client. A near-cache entry"
                            + " that was overwritten longer ago is never served, even if the connection that delivers"
                            + " invalidations fails. Invalidations usually arrive within milliseconds.")
            .withTradeOffs(
                    "A short stall of the connection sends every read to a member.",
                    "A partitioned client serves stale values for longer.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<ValueFormat> MARSHALLER = Setting.of(
                    "marshaller",
                    SettingType.choice("word", List.of(ValueFormat.values())),
                    ValueFormat.JAVA,
                    "How this JVM serializes the values of a JCache or Spring cache. `java`: compact forms"
                            + " for simple types, otherwise Java serialization. `json`: Jackson 3 or 2, which must be"
                            + " on the class path; for declared types, which need not be `Serializable`. A node with"
                            + " `json` reads both formats; a node with `java` treats JSON entries as misses. A"
                            + " `valueMarshaller` in the cache's configuration takes precedence.")
            .onlyFor(APPLICATIONS);

    static final Setting<Compression> COMPRESSION = Setting.of(
                    "compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How this JVM compresses large values before writing them. `lz4`: fast; needs"
                            + " `at.yawk.lz4:lz4-java` on the class path. `zstd`: smaller, but slower to write; needs"
                            + " `com.github.luben:zstd-jni`. A value that does not shrink is stored uncompressed."
                            + " Nodes may differ: each reads every format for which it has the library. Does not apply"
                            + " to values with a custom marshaller.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> COMPRESSION_THRESHOLD = Setting.of(
                    "compression-threshold",
                    SettingType.size(64, 128 * MB),
                    KB,
                    "The serialized size from which values are compressed.")
            .withTradeOffs("Compressing small values costs CPU and saves little.", "Large values stay uncompressed.")
            .onlyFor(APPLICATIONS);

    private CacheSettingTable() {}
}
