package io.concordcache.server;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.shard.route.RoutingStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The backup and restore commands. */
final class BackupCommands {
    private BackupCommands() {}

    @Command(
            name = "backup",
            description =
                    "Writes a point-in-time backup of all caches to a file. Partitioned caches are consistent per key only.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord backup monday.concord.gz", "  concord backup monday.concord.gz --servers a:7800,b:7800"
            })
    static final class TakeBackup extends StoreCommand {
        @Parameters(paramLabel = "FILE", description = "the file; must not exist")
        private Path file;

        @Override
        int run(RoutingStore store) {
            try (Progress progress = Progress.ofBytes("backup")) {
                Backup.Contents contents = Backup.take(store, file, progress::stepTo);
                progress.close();
                show(target, contents);
                return 0;
            }
        }
    }

    @Command(
            name = "restore",
            description = "Creates and fills the caches of a backup.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  concord restore monday.concord.gz --servers d:7800",
                "  concord restore monday.concord.gz --replace --dry-run",
                "  concord restore monday.concord.gz --replace",
                "  concord restore monday.concord.gz --check"
            })
    static final class Restore implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ConnectionOptions target;

        @Parameters(paramLabel = "FILE", description = "the backup")
        private Path file;

        @Option(names = "--check", description = "only verify the backup and list its contents")
        private boolean check;

        @Option(
                names = "--replace",
                description = "replace existing caches of the same names, discarding their entries")
        private boolean replace;

        @Option(names = "--dry-run", description = "only print what would be restored, and what would be lost")
        private boolean dryRun;

        private void preview(RoutingStore store, Backup.Contents contents) {
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            contents.entries().forEach((name, entries) -> {
                if (CacheDefinition.isRegion(name)) {
                    return;
                }
                CacheInfo existing = store.cache(name);
                if (existing != null && !replace) {
                    throw new IllegalArgumentException(
                            "the cluster already has a cache '" + name + "', which only --replace would replace");
                }
                if (existing != null && existing.holdsSessionsSince(contents.takenAtMillis())) {
                    return;
                }
                rows.add(RecordPrinter.row(
                        "cache",
                        name,
                        "would-lose",
                        existing == null ? 0 : store.size(existing.id()),
                        "in-backup",
                        entries));
            });
            target.output().printRecords(rows, "no caches");
        }

        @Override
        public Integer call() {
            Backup.Contents contents = Backup.check(file);
            if (check) {
                show(target, contents);
                return 0;
            }
            if (dryRun) {
                try (RoutingStore store = target.connect()) {
                    preview(store, contents);
                }
                return 0;
            }
            try (RoutingStore store = target.connect();
                    Progress progress = Progress.of("restore", contents.totalEntries())) {
                Backup.Restored restored = replace
                        ? Backup.replace(store, file, progress::stepTo)
                        : Backup.restore(store, file, progress::stepTo);
                progress.close();
                target.output()
                        .printRecord(RecordPrinter.row(
                                "caches",
                                restored.caches(),
                                "entries",
                                restored.entries(),
                                "expired",
                                restored.expired(),
                                "left-out",
                                restored.leftOut().isEmpty() ? null : String.join(",", restored.leftOut()),
                                "evicted",
                                restored.evicted()));
                if (restored.evicted() > 0) {
                    spec.commandLine()
                            .getErr()
                            .println(
                                    "concord: " + restored.evicted()
                                            + " of the restored entries were evicted from bounded caches; raise memory.max and the heap to keep them all");
                }
                return 0;
            }
        }
    }

    private static void show(ConnectionOptions target, Backup.Contents contents) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        contents.entries()
                .forEach((cache, entries) -> rows.add(RecordPrinter.row(
                        "cluster",
                        contents.cluster(),
                        "taken",
                        Instant.ofEpochMilli(contents.takenAtMillis()).toString(),
                        "cache",
                        cache,
                        "entries",
                        entries)));
        target.output().printRecords(rows, "no caches");
    }
}
