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
            "The number of entries above which Concord evicts from the cache.");

    static final Setting<Long> MAX_BYTES = Setting.of(
            "max-bytes",
            SettingType.size(KB, 16_384 * GB).orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
            64 * MB,
            "The total size of stored keys and values above which Concord evicts from the cache.");

    static final Setting<Duration> TIME_TO_LIVE = Setting.of(
            "time-to-live",
            SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                    .orWord("none", CacheSettingsLayer.NO_TIME_TO_LIVE),
            CacheSettingsLayer.NO_TIME_TO_LIVE,
            "How long an entry stays in the cache after its creation or last update (TTL). A JCache"
                    + " expiry policy other than eternal overrides it.");

    static final Setting<Boolean> PARTITIONED = Setting.of(
                    "partitioned",
                    SettingType.bool(),
                    false,
                    "Whether the cache's entries are spread over the shards. This is fixed when the cache"
                            + " is created. Its bounds apply to all shards together. Hibernate regions, HTTP sessions"
                            + " and feature flags cannot be partitioned, and ignore a default or a pattern.")
            .onlyFor(Set.of(NodeRole.SERVER, NodeRole.CLIENT));

    static final Setting<String> APPLICATION = Setting.of(
                    "application",
                    SettingType.text("name", "the name of an application"),
                    null,
                    "The application that the cache belongs to, by default `spring.application.name` or"
                            + " `quarkus.application.name`. Concord records the first name, and refuses the cache to"
                            + " nodes that give another name or none. To share a cache, give its owner's name. Other"
                            + " programs name themselves under `caches.default`.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> DECLARED = Setting.of(
                    "declared",
                    SettingType.bool(),
                    false,
                    "Whether `getCacheNames` lists the cache, and `getCache` creates it, without a call of"
                            + " `createCache`. Under `caches.default` or a pattern, this applies only to caches that"
                            + " have some setting under their own name.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> DISCOVERABLE = Setting.of(
                    "discoverable",
                    SettingType.bool(),
                    false,
                    "Whether `getCacheNames` lists a cache that only other nodes have opened and that"
                            + " belongs to no application. The call then blocks. With `caches.default`, a loop that"
                            + " clears all listed caches also clears those of other unnamed applications.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> REFRESH_AFTER = Setting.of(
                    "refresh-after",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("off", Duration.ZERO),
                    Duration.ZERO,
                    "The age from which a read reloads an entry, which should be less than the TTL. With"
                            + " read-through or `get(key, loader)`, the read returns the cached value, and one node"
                            + " reloads it in the background. For an annotated method, one caller runs the method and"
                            + " waits.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> STATISTICS = Setting.of(
                    "statistics",
                    SettingType.bool(),
                    null,
                    "Whether JCache statistics are enabled when the cache is created. This overrides the"
                            + " JCache configuration.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> MANAGEMENT = Setting.of(
                    "management",
                    SettingType.bool(),
                    null,
                    "Whether JCache's configuration MXBean is registered when the cache is created. This"
                            + " overrides the JCache configuration.")
            .onlyFor(APPLICATIONS);

    static final Setting<ReadLevel> READ_LEVEL = Setting.of(
                    "read-level",
                    SettingType.choice("word", List.of(ReadLevel.values())),
                    ReadLevel.LINEARIZABLE,
                    "The consistency of reads in a cluster. `linearizable` reads see every acknowledged"
                            + " write, and fail without a quorum. With `session`, this JVM sees its own writes, and"
                            + " never an older value after a newer one. With `eventual`, a read returns whatever the"
                            + " nearest member has. On a member that is cut off, the last two can be stale until it"
                            + " reconnects.")
            .onlyFor(Set.of(NodeRole.MEMBER, NodeRole.CLIENT));

    static final Setting<Boolean> NEAR_CACHE = Setting.of(
                    "near-cache",
                    SettingType.onOff(),
                    true,
                    "Whether this JVM keeps deserialized values. A hit then skips deserialization, and on a"
                            + " client also the round trip. Linearizable reads stay linearizable.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> NEAR_CACHE_MAX_ENTRIES = Setting.of(
                    "near-cache-max-entries",
                    SettingType.count("number of entries", 1, 1_000_000_000L),
                    NearBounds.DEFAULT_MAX_ENTRIES,
                    "The maximum number of entries in the near cache, which `memory.max` also limits.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> NEAR_CACHE_MAX_STALENESS = Setting.of(
                    "near-cache-max-staleness",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
                    Duration.ofSeconds(1),
                    "How stale a client's near cache may be for a `session` or `eventual` read. If"
                            + " invalidations stall for longer, reads go to a member.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<ValueFormat> MARSHALLER = Setting.of(
                    "marshaller",
                    SettingType.choice("word", List.of(ValueFormat.values())),
                    ValueFormat.JAVA,
                    "How this JVM serializes the values of a JCache or Spring cache, unless the cache has a"
                            + " `valueMarshaller`. `java` uses compact formats for simple types, and Java"
                            + " serialization for the others. `json` needs Jackson 3 or 2 and a declared value type,"
                            + " which need not be `Serializable`. A node with `json` reads both formats, but a node"
                            + " with `java` treats JSON entries as misses.")
            .onlyFor(APPLICATIONS);

    static final Setting<Compression> COMPRESSION = Setting.of(
                    "compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How this JVM compresses large values, unless the cache has a custom marshaller. `lz4`"
                            + " is fast, and needs `at.yawk.lz4:lz4-java`. `zstd` gives smaller values, and needs"
                            + " `com.github.luben:zstd-jni`. Nodes may differ in this setting, because each reads"
                            + " every format for which it has the library. A value that does not shrink is stored"
                            + " uncompressed.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> COMPRESSION_THRESHOLD = Setting.of(
                    "compression-threshold",
                    SettingType.size(64, 128 * MB),
                    KB,
                    "The minimum serialized size of a value that Concord compresses.")
            .onlyFor(APPLICATIONS);

    private CacheSettingTable() {}
}
