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
                    "Which failures the entries survive. With `memory`, a single node loses its entries when its last"
                            + " cache manager closes, and a cluster loses them when a majority of its members has"
                            + " stopped. Despite the name, a running member of such a cluster also keeps its entries in"
                            + " temporary files, in `/dev/shm` or `java.io.tmpdir`. With `disk`, the entries survive a"
                            + " process crash. With `fsync`, they also survive a power loss, because each write waits"
                            + " for the disk. You must set `directory` for `disk` and `fsync`, and must not set it for"
                            + " `memory`. A server with a `directory` defaults to `fsync` while it is the only voter, and"
                            + " otherwise to `disk`.")
            .withTradeOffs(
                    "`disk` may lose the last writes in a power loss.",
                    "`fsync` adds the disk's latency to every write, from tenths of a millisecond to tens of"
                            + " milliseconds.")
            .onlyFor(STORES);

    static final Setting<Path> DIRECTORY = Setting.of(
                    "directory",
                    SettingType.directory().orWord("none", null),
                    null,
                    "The data directory for the Raft log and the snapshots. Each node needs its own directory, and"
                            + " creates it if it is missing. `durability` must be `disk` or `fsync`. For a directory"
                            + " named `none`, write `./none`.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_ENTRIES = Setting.of(
                    "snapshot.entries",
                    SettingType.count("number of log entries", 1, 1_000_000_000),
                    SnapshotTriggers.DEFAULT.entries(),
                    "The number of applied log entries after which the node takes a snapshot and compacts its log. Of"
                            + " the three `snapshot` settings, the first whose limit is reached triggers the snapshot."
                            + " If you leave a limit at its default, the node skips the snapshot unless it would halve"
                            + " the data that a restart must read (the last snapshot plus the log).")
            .withTradeOffs(
                    "The node spends its time writing snapshots, each of which holds all entries.",
                    "The log grows, and a restart takes longer to replay it.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_BYTES = Setting.of(
                    "snapshot.bytes",
                    SettingType.size(64 * KB, 64 * GB),
                    SnapshotTriggers.DEFAULT.bytes(),
                    "The growth of the log after which the node takes a snapshot. The log must also have grown by at"
                            + " least the size of the last snapshot. With the default, the node may skip the snapshot,"
                            + " as described for `snapshot.entries`.")
            .withTradeOffs(
                    "The node spends its time writing snapshots.",
                    "The log fills the disk, or memory if the temporary directory is a tmpfs.")
            .onlyFor(STORES);

    static final Setting<Duration> SNAPSHOT_INTERVAL = Setting.of(
                    "snapshot.interval",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    SnapshotTriggers.DEFAULT.interval(),
                    "The time after which the node takes a snapshot, if anything was written since the last snapshot."
                            + " With the default, the node may skip the snapshot, as described for `snapshot.entries`.")
            .withTradeOffs(
                    "The node spends its time writing snapshots.",
                    "A node with few writes replays a longer log when it restarts.")
            .onlyFor(STORES);

    static final Setting<Long> KEY_LIMIT = Setting.of(
                    "limits.key",
                    SettingType.size(64, MB),
                    (long) SizeLimits.DEFAULT.keyBytes(),
                    "The maximum size of a serialized key. Concord rejects a larger key before it writes anything. The"
                            + " limit can be at most half of `limits.log-entry`. Each node checks only its own writes,"
                            + " as described for `limits.value`.")
            .withTradeOffs(
                    "Operations with legitimate keys fail.",
                    "A faulty caller can fill the heap and the log with large keys.");

    static final Setting<Long> VALUE_LIMIT = Setting.of(
                    "limits.value",
                    SettingType.size(KB, 128 * MB),
                    (long) SizeLimits.DEFAULT.valueBytes(),
                    "The maximum size of a stored value. Concord rejects a larger value before it writes anything. Each"
                            + " node checks only its own writes: a server checks the writes through its HTTP API, but"
                            + " not the writes of its clients. So set the same limit on all nodes.")
            .withTradeOffs(
                    "Operations with legitimate values fail.",
                    "One huge value delays all later operations, and takes several times its size in memory.");

    static final Setting<MemoryLimit> MEMORY_MAX = Setting.of(
                    "memory.max",
                    SettingType.memory(4 * MB).orWord("auto", MemoryLimit.AUTO),
                    MemoryLimit.AUTO,
                    "How much heap the store may use for entries, near caches and buffers. Near this budget, Concord"
                            + " evicts entries from the caches that have a `max-entries` or `max-bytes` bound. At the"
                            + " budget, it refuses writes that add data. In a cluster, the lowest budget of all members"
                            + " applies. `auto` is 65% of the heap on a member, and 20% on a client. If a JVM runs"
                            + " several stores, they share that amount.")
            .withTradeOffs(
                    "Entries are evicted before they are used again, or writes are refused.",
                    "The JVM spends its time in GC or runs out of memory, sooner if it also runs an application.");

    static final Setting<Long> LOG_ENTRY_LIMIT = Setting.of(
                    "limits.log-entry",
                    SettingType.size(64 * KB, 4 * MB - KB),
                    (long) SizeLimits.DEFAULT.logEntryBytes(),
                    "The maximum size of an entry in the Raft log. Concord splits a larger write into chunks. The"
                            + " transport between members requires a limit below 4MB.")
            .withTradeOffs(
                    "Large values and bulk operations take many log entries.",
                    "A large log entry delays the small entries behind it for longer.");

    private StorageSettingTable() {}
}
