package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.STORES;
import static io.concordcache.raft.config.SettingType.GB;
import static io.concordcache.raft.config.SettingType.KB;
import static io.concordcache.raft.config.SettingType.MB;

import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Defines the settings for durability, snapshots, memory and size limits. */
final class StorageSettingTable {
    static final Setting<Durability> DURABILITY = Setting.of(
                    "durability",
                    SettingType.choice("word", List.of(Durability.MEMORY, Durability.DISK, Durability.FSYNC)),
                    Durability.MEMORY,
                    "Which failures the entries survive. With `memory`, they last until a single node's"
                            + " last cache manager closes, or a majority of the members stops. Such members also keep"
                            + " temporary files in `/dev/shm` or `java.io.tmpdir`. With `disk`, entries survive a"
                            + " process crash. With `fsync`, they also survive a power loss, because each write waits"
                            + " for the disk, from tenths of a millisecond to tens of milliseconds. A server with a"
                            + " `directory` defaults to `fsync` while it is the only voter, and otherwise to `disk`.")
            .onlyFor(STORES);

    static final Setting<Path> DIRECTORY = Setting.of(
                    "directory",
                    SettingType.directory().orWord("none", null),
                    null,
                    "The data directory for the Raft log and the snapshots. `disk` and `fsync` require it,"
                            + " and `memory` forbids it. Each node needs its own, and creates it if it is missing.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_ENTRIES = Setting.of(
                    "snapshot.entries",
                    SettingType.count("number of log entries", 1, 1_000_000_000),
                    SnapshotTriggers.DEFAULT.entries(),
                    "The number of applied log entries after which the node takes a snapshot and compacts"
                            + " its log.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_BYTES = Setting.of(
                    "snapshot.bytes",
                    SettingType.size(64 * KB, 64 * GB),
                    SnapshotTriggers.DEFAULT.bytes(),
                    "The growth of the log after which the node takes a snapshot. The growth must also"
                            + " reach the size of the last snapshot.")
            .onlyFor(STORES);

    static final Setting<Duration> SNAPSHOT_INTERVAL = Setting.of(
                    "snapshot.interval",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    SnapshotTriggers.DEFAULT.interval(),
                    "The time after which the node takes a snapshot, if anything was written since the last"
                            + " snapshot.")
            .onlyFor(STORES);

    static final Setting<Long> KEY_LIMIT = Setting.of(
            "limits.key",
            SettingType.size(64, MB),
            (long) SizeLimits.DEFAULT.keyBytes(),
            "The maximum size of a serialized key. It can be at most half of `limits.log-entry`.");

    static final Setting<Long> VALUE_LIMIT = Setting.of(
            "limits.value",
            SettingType.size(KB, 128 * MB),
            (long) SizeLimits.DEFAULT.valueBytes(),
            "The maximum size of a stored value. A huge value delays all later operations, and"
                    + " takes several times its size in memory.");

    static final Setting<MemoryLimit> MEMORY_MAX = Setting.of(
            "memory.max",
            SettingType.memory(4 * MB).orWord("auto", MemoryLimit.AUTO),
            MemoryLimit.AUTO,
            "How much heap the store may use for entries, near caches and buffers. Near this"
                    + " budget, Concord evicts from bounded caches, and at the budget it refuses writes that"
                    + " add data. In a cluster, the lowest budget of all members applies. `auto` is 65% of the"
                    + " heap on a member, and 20% on a client, or on an embedded member with Hibernate's"
                    + " automatic caching. The stores of one JVM share that amount.");

    static final Setting<Long> LOG_ENTRY_LIMIT = Setting.of(
            "limits.log-entry",
            SettingType.size(64 * KB, 4 * MB - KB),
            (long) SizeLimits.DEFAULT.logEntryBytes(),
            "The maximum size of an entry in the Raft log. Concord splits a larger write into"
                    + " chunks. A large entry delays the small ones behind it.");

    private StorageSettingTable() {}
}
