package io.concordcache.server.runbook;

import static io.concordcache.raft.settings.Durability.DISK;
import static io.concordcache.raft.settings.Durability.FSYNC;
import static io.concordcache.server.runbook.Runbook.quoted;
import static io.concordcache.server.runbook.ServerCluster.startAll;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rows of the runbook about disks and directories. */
@Tag("system")
@Tag("long")
class StorageFailuresIT extends ClusterFixture {
    private static final String LOG = "log_.*";
    private static final String SNAPSHOT = "snapshot\\.\\d+_\\d+";

    /** The log file with this value, and the value's offset in it. */
    private record Location(Path file, int offset) {
        static Location of(ServerProcess server, String value) throws IOException {
            for (Path file : server.files(LOG)) {
                int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(value);
                if (offset >= 0) {
                    return new Location(file, offset);
                }
            }
            throw new AssertionError("the log of " + server + " does not have " + value);
        }

        void flipBit() throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            bytes[offset] ^= 1;
            Files.write(file, bytes);
        }

        void truncate() throws IOException {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), offset));
        }
    }

    @Test
    @Covers("a process is killed")
    void acknowledgedWritesSurviveAKillOfAllMembers() {
        ServerCluster cluster = bootstrap("a b c", DISK, "");
        cluster.get("a").write("k", "acknowledged");

        cluster.seeds().forEach(ServerProcess::kill);
        startAll(cluster.seeds());

        cluster.assertOneCluster("k", "acknowledged");
    }

    /** A kill, after which the page cache is dropped by hand: with {@code disk}, the last write had reached no disk. */
    @Test
    @Covers({"the power fails", "a log is corrupt"})
    void aPowerFailureLosesOnlyWritesThatWereNotSynced() throws IOException {
        ServerCluster cluster = bootstrap("a b c", DISK, "");
        cluster.get("a").write("k", "not-synced");
        cluster.seeds().forEach(server -> server.assertReads("k", "not-synced"));

        cluster.seeds().forEach(ServerProcess::kill);
        for (ServerProcess server : cluster.seeds()) {
            Location.of(server, "not-synced").truncate();
        }
        startAll(cluster.seeds());

        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Covers({"a log is corrupt", "a member does not start: a log or snapshot is corrupt"})
    void aMemberWithACorruptLogRefusesToStartUntilItsDirectoryIsRemoved() throws IOException {
        ServerCluster cluster = bootstrap("a b c", FSYNC, "");
        ServerProcess c = cluster.get("c");
        c.write("k", "to-be-damaged");
        c.write("k", "new");
        c.write("later", "1");
        c.stop();
        Location damage = Location.of(c, "to-be-damaged");
        damage.flipBit();
        byte[] damaged = Files.readAllBytes(damage.file);

        assertThat(c.failToStart()).contains(damage.file.toString(), "corrupt");
        assertThat(damage.file).hasBinaryContent(damaged);

        c.deleteDirectory();
        c.start();
        cluster.assertOneCluster("k", "new");
    }

    private static Path damageSnapshot(ServerProcess server) throws IOException {
        await().ignoreExceptions().until(() -> !server.files(SNAPSHOT).isEmpty());
        server.stop();
        List<Path> snapshots = server.files(SNAPSHOT);
        for (Path snapshot : snapshots) {
            new Location(snapshot, (int) Files.size(snapshot) / 2).flipBit();
        }
        return snapshots.get(0).getParent();
    }

    @Test
    @Covers("a snapshot is corrupt")
    void aCorruptSnapshotIsFetchedFromAnotherMember() throws IOException {
        ServerCluster cluster = bootstrap("a b c", DISK, "");
        ServerProcess c = cluster.get("c");
        c.concord("snapshot").succeeded();
        damageSnapshot(c);

        c.start();

        cluster.assertOneCluster("k", "old");
        assertThat(c.log()).contains("is corrupt");
    }

    @Test
    @Covers({"a snapshot is corrupt", "a member does not start: a log or snapshot is corrupt"})
    void aSingleMemberWithACorruptSnapshotIsRestoredFromABackup() throws IOException {
        ServerProcess a = bootstrap("a", DISK, "").get("a");
        Path backup = temporary.resolve("backup.gz");
        a.concord("backup", backup).succeeded();
        a.concord("snapshot").succeeded();
        Path snapshots = damageSnapshot(a);

        assertThat(a.failToStart()).contains(snapshots.toString());

        a.deleteDirectory();
        a.start().awaitReady();
        a.concord("restore", backup).succeeded();
        a.assertReads("k", "old");
    }

    @Test
    @Covers({"a directory is in use", "a member does not start: \"a file of that name exists\""})
    void anUnusableDirectoryIsNamed() throws IOException {
        ServerProcess a = bootstrap("a", DISK, "").get("a");
        assertThat(startIn(a.directory(), "concord")).contains(quoted("in use"), "process " + a.pid());
        a.stop();
        assertThat(startIn(a.directory(), "other")).contains("cluster");
        assertThat(startIn(Files.createFile(temporary.resolve("file")), "concord"))
                .contains(quoted("a file of that name exists"));
        Path readOnly = Files.createDirectory(temporary.resolve("read-only"));
        Commands.run("mount", "-t", "tmpfs", "-o", "ro,size=96m", "tmpfs", readOnly.toString());
        try {
            assertThat(startIn(readOnly, "concord")).contains(quoted("cannot be written"));
        } finally {
            Disks.unmount(readOnly);
        }
    }

    /** Checks that the start fails and names the directory. */
    private static String startIn(Path directory, String cluster) {
        String output = Launcher.run(List.of(
                        "server",
                        "--members",
                        "a=" + FreePorts.address(),
                        "--cluster-name",
                        cluster,
                        "--directory",
                        directory.toString()))
                .failed();
        assertThat(output).contains(directory.toString());
        return output;
    }

    @Test
    @Covers({"the disk of a member is full", "a member is `impaired`"})
    void aMemberWithAFullDiskRestartsWhenThereIsSpace() throws IOException {
        ServerCluster cluster = define("a b c", DISK, "--operation-timeout 2s");
        ServerProcess a = cluster.get("a");
        ServerProcess c = cluster.get("c");
        Disks.mount(Files.createDirectories(c.directory()), "96m");
        try {
            cluster.bootstrap();
            Path ballast = c.directory().resolve("ballast");
            assertThatThrownBy(() -> fill(ballast)).hasMessageContaining("No space");

            String large = "x".repeat(200_000);
            await().untilAsserted(() -> {
                a.write("large", large);
                assertThat(c.http().members("role")).containsEntry("c", "impaired");
            });
            c.awaitNotReady("cannot be written");
            await().untilAsserted(() -> assertThat(a.http().members("role")).containsEntry("c", "unreachable"));
            a.write("k", "new");

            Files.delete(ballast);
            cluster.assertOneCluster("k", "new");
        } finally {
            c.kill();
            Disks.unmount(c.directory());
        }
    }

    private static void fill(Path file) throws IOException {
        byte[] block = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(block);
            }
        }
    }
}
