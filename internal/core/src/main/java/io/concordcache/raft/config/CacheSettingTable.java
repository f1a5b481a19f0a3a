package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.APPLICATIONS;
import static io.concordcache.raft.config.SettingType.GB;
import static io.concordcache.raft.config.SettingType.KB;
import static io.concordcache.raft.config.SettingType.MB;

import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.format.ValueFormat;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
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
                    "The maximum number of entries in the cache. When the cache exceeds it, Concord evicts entries.")
            .withTradeOffs("Entries are evicted before they are used again.", "The entries fill the heap.");

    static final Setting<Long> MAX_BYTES = Setting.of(
                    "max-bytes",
                    SettingType.size(KB, 16_384 * GB).orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    64 * MB,
                    "The maximum total size of the cache's stored keys and values. When the cache exceeds it, Concord"
                            + " evicts entries.")
            .withTradeOffs("Entries are evicted before they are used again.", "The entries fill the heap.");

    static final Setting<Duration> TIME_TO_LIVE = Setting.of(
                    "time-to-live",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("none", CacheSettingsLayer.NO_TIME_TO_LIVE),
                    CacheSettingsLayer.NO_TIME_TO_LIVE,
                    "How long an entry stays in the cache after its creation or its last update (TTL). With `none`,"
                            + " entries do not expire. If the cache's JCache configuration has an expiry policy other"
                            + " than eternal, that policy applies instead.")
            .withTradeOffs("Entries expire before they are used again.", "Readers see stale data for longer.");

    static final Setting<Boolean> PARTITIONED = Setting.of(
                    "partitioned",
                    SettingType.bool(),
                    false,
                    "Whether the cache's entries are spread over the shards. You cannot change this after the cache is"
                            + " created. `max-entries` and `max-bytes` apply to the whole cache, not to each shard."
                            + " Hibernate regions, HTTP sessions and feature flags cannot be partitioned, so they"
                            + " ignore a value from `caches.default` or from a pattern.")
            .onlyFor(Set.of(NodeRole.SERVER, NodeRole.CLIENT));

    static final Setting<String> APPLICATION = Setting.of(
                    "application",
                    SettingType.text("name", "the name of an application"),
                    null,
                    "The application that the cache belongs to. Concord records the first name with the cache, and"
                            + " refuses the cache to nodes that give another name or none. To share a cache, give the"
                            + " name of its application here. If this is not set, the name is `spring.application.name`"
                            + " or `quarkus.application.name`. Other programs name themselves under `caches.default`.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> DECLARED = Setting.of(
                    "declared",
                    SettingType.bool(),
                    false,
                    "Whether your application can use the cache without calling `createCache`. `getCacheNames` lists a"
                            + " declared cache, and `getCache` creates it with the requested key and value types. If"
                            + " you set this under `caches.default` or a pattern, it applies only to the caches that"
                            + " have some setting under their own name.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> DISCOVERABLE = Setting.of(
                    "discoverable",
                    SettingType.bool(),
                    false,
                    "Whether `getCacheNames` lists a cache that only other nodes have opened, although it belongs to no"
                            + " application. `getCacheNames` then becomes a blocking call. Take care with"
                            + " `caches.default`: a loop that clears all listed caches would also clear those of other"
                            + " applications without a name.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> REFRESH_AFTER = Setting.of(
                    "refresh-after",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("off", Duration.ZERO),
                    Duration.ZERO,
                    "The age from which an entry is reloaded when it is read. The read returns the cached value"
                            + " immediately, and one node reloads the entry in the background. This applies to"
                            + " read-through caches and to `get(key, loader)` on the node that has the setting. An"
                            + " annotated method, such as one with `@Cacheable`, is not run in the background: one of"
                            + " its callers runs it and waits.")
            .withTradeOffs(
                    "The data source is read often.",
                    "Entries expire before they are refreshed, and a caller waits for the load.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> STATISTICS = Setting.of(
                    "statistics",
                    SettingType.bool(),
                    null,
                    "Whether Concord enables JCache statistics when it creates the cache. If this is not set, the"
                            + " cache's JCache configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> MANAGEMENT = Setting.of(
                    "management",
                    SettingType.bool(),
                    null,
                    "Whether Concord registers JCache's configuration MXBean when it creates the cache. If this is not"
                            + " set, the cache's JCache configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<ReadLevel> READ_LEVEL = Setting.of(
                    "read-level",
                    SettingType.choice("word", List.of(ReadLevel.values())),
                    ReadLevel.LINEARIZABLE,
                    "The consistency of reads in a cluster. With `linearizable`, a read returns the latest acknowledged"
                            + " value. With `session`, this JVM sees its own writes, and never sees an older value"
                            + " after a newer one. With `eventual`, a read returns whatever the nearest member has.")
            .withTradeOffs(
                    "`session` and `eventual` reads may return stale values, and on a member that is cut off from the"
                            + " others, they may do so until it reconnects.",
                    "`linearizable` reads cost a round trip if the node has no read lease, and fail without a quorum.")
            .onlyFor(Set.of(NodeRole.MEMBER, NodeRole.CLIENT));

    static final Setting<Boolean> NEAR_CACHE = Setting.of(
                    "near-cache",
                    SettingType.onOff(),
                    true,
                    "Whether this JVM keeps deserialized values, so that a hit skips deserialization. On a member, this"
                            + " does not affect consistency, because every read still looks up the current entry. On a"
                            + " client, the near cache also saves the round trip to a member. A client uses it for"
                            + " `linearizable` reads only while it holds a read lease, so these reads stay"
                            + " linearizable.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> NEAR_CACHE_MAX_ENTRIES = Setting.of(
                    "near-cache-max-entries",
                    SettingType.count("number of entries", 1, 1_000_000_000L),
                    NearBounds.DEFAULT_MAX_ENTRIES,
                    "The maximum number of entries in the near cache. With the default, the near caches usually reach"
                            + " their share of `memory.max` first.")
            .withTradeOffs(
                    "More hits must deserialize their value, and on a client they cost a round trip.",
                    "The near cache takes more heap, in addition to the stored entries.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> NEAR_CACHE_MAX_STALENESS = Setting.of(
                    "near-cache-max-staleness",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
                    Duration.ofSeconds(1),
                    "How stale the result of a `session` or `eventual` read on a client may be. The near cache never"
                            + " returns a value that was overwritten longer ago than this, even if the connection that"
                            + " delivers invalidations fails. Invalidations usually arrive within milliseconds.")
            .withTradeOffs(
                    "During a short stall of the connection, every read goes to a member.",
                    "A client that is cut off from the cluster returns stale values for longer.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<ValueFormat> MARSHALLER = Setting.of(
                    "marshaller",
                    SettingType.choice("word", List.of(ValueFormat.values())),
                    ValueFormat.JAVA,
                    "How this JVM serializes the values of a JCache or Spring cache. `java` uses compact formats for"
                            + " simple types, and Java serialization for the others. `json` uses Jackson 3 or 2, which"
                            + " must be on the class path. It is for caches with a declared value type, which need not"
                            + " be `Serializable`. A node with `json` reads both formats, but a node with `java` treats"
                            + " JSON entries as misses. A `valueMarshaller` in the cache's configuration overrides this"
                            + " setting.")
            .onlyFor(APPLICATIONS);

    static final Setting<Compression> COMPRESSION = Setting.of(
                    "compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How this JVM compresses large values before it writes them. `lz4` is fast, and needs"
                            + " `at.yawk.lz4:lz4-java` on the class path. `zstd` gives smaller values but slower"
                            + " writes, and needs `com.github.luben:zstd-jni`. Nodes may have different settings,"
                            + " because each node reads every format for which it has the library. A value is stored"
                            + " uncompressed if it does not shrink, or if the cache has a custom marshaller.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> COMPRESSION_THRESHOLD = Setting.of(
                    "compression-threshold",
                    SettingType.size(64, 128 * MB),
                    KB,
                    "The minimum serialized size of a value that Concord compresses.")
            .withTradeOffs("Compressing small values costs CPU and saves little.", "Large values stay uncompressed.")
            .onlyFor(APPLICATIONS);

    private CacheSettingTable() {}
}
