package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.STORES;
import static io.concordcache.raft.config.SettingType.GB;
import static io.concordcache.raft.config.SettingType.KB;
import static io.concordcache.raft.config.SettingType.MB;

import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.store.MemoryLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Defines the settings for durability, snapshots, memory and size limits. */
final class StorageSettingTable {
    static final Setting<Durability> DURABILITY = Setting.of(
                    "durability",
                    SettingType.choice("word", List.of(Durability.values())),
                    Durability.MEMORY,
                    "Which failures the entries survive. `memory`: none; a single node loses them when its"
                            + " last cache manager closes, and a cluster when a majority of its members has stopped. A"
                            + " running member of a `memory` cluster also keeps its entries in temporary files, in"
                            + " `/dev/shm` or `java.io.tmpdir`. `disk`: a process crash. `fsync`: a power loss; each"
                            + " write waits for the disk. `disk` and `fsync` require `directory`; `memory` forbids it.")
            .withTradeOffs(
                    "`memory` loses all entries when the process exits; `disk` may lose the last writes on"
                            + " power loss.",
                    "`fsync` adds the disk's latency to every write, from tenths of a millisecond to tens"
                            + " of milliseconds.")
            .onlyFor(STORES);

    static final Setting<Path> DIRECTORY = Setting.of(
                    "directory",
                    SettingType.directory().orWord("none", null),
                    null,
                    "The data directory for the log and the snapshots. It is created if missing, and each"
                            + " node needs its own. Requires durability `disk` or `fsync`. For a directory named"
                            + " `none`, write `./none`.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_ENTRIES = Setting.of(
                    "snapshot.entries",
                    SettingType.count("number of log entries", 1, 1_000_000_000),
                    SnapshotTriggers.DEFAULT.entries(),
                    "The number of applied log entries after which a snapshot is taken and the log is"
                            + " compacted. Whichever of the three snapshot limits is reached first triggers the"
                            + " snapshot. A limit left at its default triggers one only if that halves what a restart"
                            + " must read: the last snapshot plus the log.")
            .withTradeOffs(
                    "The node spends its time writing snapshots, each of which holds all entries.",
                    "The log grows, and a restart takes longer to replay it.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_BYTES = Setting.of(
                    "snapshot.bytes",
                    SettingType.size(64 * KB, 64 * GB),
                    SnapshotTriggers.DEFAULT.bytes(),
                    "The log growth after which a snapshot is taken. The log must also have grown by at"
                            + " least the size of the last snapshot. At its default, the same condition applies as for"
                            + " `snapshot.entries`.")
            .withTradeOffs(
                    "As for `snapshot.entries`.",
                    "The log fills the disk, or memory if the temporary directory is a tmpfs.")
            .onlyFor(STORES);

    static final Setting<Duration> SNAPSHOT_INTERVAL = Setting.of(
                    "snapshot.interval",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    SnapshotTriggers.DEFAULT.interval(),
                    "The time after which a snapshot is taken if anything was written since the last one."
                            + " At its default, the same condition applies as for `snapshot.entries`.")
            .withTradeOffs(
                    "As for `snapshot.entries`.", "A node with few writes replays a longer log when it restarts.")
            .onlyFor(STORES);

    static final Setting<Long> KEY_LIMIT = Setting.of(
                    "limits.key",
                    SettingType.size(64, MB),
                    (long) SizeLimits.DEFAULT.keyBytes(),
                    "The maximum size of a serialized key. A larger key is rejected before anything is"
                            + " written. At most half of `limits.log-entry`. Each node checks its own writes, as for"
                            + " `limits.value`.")
            .withTradeOffs(
                    "Operations with legitimate keys fail.",
                    "A faulty caller can fill the heap and the log with large keys.");

    static final Setting<Long> VALUE_LIMIT = Setting.of(
                    "limits.value",
                    SettingType.size(KB, 128 * MB),
                    (long) SizeLimits.DEFAULT.valueBytes(),
                    "The maximum size of a stored value. A larger value is rejected before anything is"
                            + " written. Each node checks its own writes: a server checks those of its HTTP API, but"
                            + " not those of its clients. Use the same on all nodes.")
            .withTradeOffs(
                    "Operations with legitimate values fail.",
                    "One huge value delays all operations behind it and takes several times its size in" + " memory.");

    static final Setting<MemoryLimit> MEMORY_MAX = Setting.of(
                    "memory.max",
                    SettingType.memory(4 * MB).orWord("auto", MemoryLimit.AUTO),
                    MemoryLimit.AUTO,
                    "The heap budget of the store for entries, near caches and buffers. Near the budget,"
                            + " entries of bounded caches are evicted; at the budget, writes that add data are"
                            + " refused. The lowest budget of all members applies. `auto` is 65% of the heap on a"
                            + " member and 20% on a client, shared by the stores of a JVM.")
            .withTradeOffs(
                    "Entries are evicted before they are used again, or writes are refused.",
                    "The JVM spends its time in GC or runs out of memory, sooner if it also runs an application.");

    static final Setting<Long> LOG_ENTRY_LIMIT = Setting.of(
                    "limits.log-entry",
                    SettingType.size(64 * KB, 4 * MB - KB),
                    (long) SizeLimits.DEFAULT.logEntryBytes(),
                    "The maximum size of an entry of the replicated log. Larger writes are split into"
                            + " chunks. The transport limits it to less than 4MB.")
            .withTradeOffs(
                    "Large values and bulk operations take many log entries.",
                    "One log entry delays the small ones behind it for longer.");

    private StorageSettingTable() {}
}
