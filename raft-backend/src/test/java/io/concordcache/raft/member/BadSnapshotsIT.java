package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.ratis.log.LogFiles;
import io.concordcache.raft.ratis.storage.Directories;
import io.concordcache.raft.ratis.storage.SnapshotFile;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.wire.SnapshotFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Corrupt snapshots of a stopped member: a single node refuses to start, and a cluster member fetches a peer's
 * snapshot.
 */
@Timeout(180)
@Tag("slow")
class BadSnapshotsIT extends FilesFixture {
    /** The ways to corrupt a snapshot. */
    enum Damage {
        GARBAGE {
            @Override
            byte[] of(byte[] good) {
                byte[] noise = new byte[good.length];
                new Random(1).nextBytes(noise);
                return noise;
            }
        },
        EMPTY {
            @Override
            byte[] of(byte[] good) {
                return new byte[0];
            }
        },
        FLIPPED {
            @Override
            byte[] of(byte[] good) {
                byte[] flipped = good.clone();
                flipped[good.length / 2] ^= 1;
                return flipped;
            }
        },
        WITHOUT_DIGEST {
            @Override
            byte[] of(byte[] good) {
                return Arrays.copyOf(good, good.length - SnapshotFiles.DIGEST_LENGTH);
            }
        },
        OF_ANOTHER_CLUSTER {
            @Override
            byte[] of(byte[] good) {
                return SnapshotFiles.ofCluster("another");
            }
        },
        OF_A_NEWER_FORMAT {
            @Override
            byte[] of(byte[] good) {
                return SnapshotFiles.ofNewerFormat(good);
            }
        };

        abstract byte[] of(byte[] good);

        void apply(Path directory) throws IOException {
            List<Path> snapshots = files(directory, "snapshot.");
            assertThat(snapshots).isNotEmpty();
            for (Path snapshot : snapshots) {
                Files.write(snapshot, of(Files.readAllBytes(snapshot)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OF_A_NEWER_FORMAT")
    @DisplayName("a single node does not start from a corrupt or foreign snapshot")
    void aCorruptSnapshotIsRefusedOnASingleNode(Damage damage) throws IOException {
        stopped(alone(50));
        damage.apply(directory());
        refuses(alone(50), "corrupt snapshot", "snapshot.", "backup");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OF_A_NEWER_FORMAT")
    @DisplayName("one of three members replaces its corrupt snapshot with a peer's")
    void aCorruptSnapshotIsFetchedFromPeers(Damage damage) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, settings -> snapshotsEach(settings, 50))) {
            fill(cluster.follower(), ENTRIES);
            String leader = cluster.leader();
            String victim = Stream.of("m1", "m2")
                    .filter(id -> !id.equals(leader))
                    .findFirst()
                    .orElseThrow();
            awaitTwoSnapshots(cluster.store("m1"), cluster.directory(victim));
            cluster.stop(victim);
            damage.apply(cluster.directory(victim));
            MemberStore other = cluster.store(cluster.leader());
            long cache = Objects.requireNonNull(other.cache("c")).id();
            TextCache.put(other, cache, "k" + ENTRIES, "v" + ENTRIES);
            Member member = cluster.members().stream()
                    .filter(each -> each.id().equals(victim))
                    .findFirst()
                    .orElseThrow();
            MemberStore mended = cluster.startMember(member);
            assertFilled(mended, ENTRIES + 1);
            // Restart once more, from the repaired directory.
            cluster.stop(victim);
            assertFilled(cluster.startMember(member), ENTRIES + 1);
        }
    }

    @Test
    @DisplayName("a snapshot of a newer release is refused, and not treated as corrupt")
    void aSnapshotOfANewerReleaseIsRefused() throws IOException {
        stopped(alone(50));
        Damage.OF_A_NEWER_FORMAT.apply(directory());
        refuses(alone(50), "snapshot.", "feature level above " + FeatureLevel.LATEST, "start the newer release");
    }

    @Test
    @DisplayName("a partial snapshot left by a crash is ignored")
    void anUnfinishedSnapshotIsIgnored() throws IOException {
        stopped(alone(50));
        Path whole = files(directory(), "snapshot.").get(0);
        byte[] good = Files.readAllBytes(whole);
        Files.write(whole.resolveSibling("snapshot.9_999999"), Arrays.copyOf(good, good.length / 2)); // has no .md5
        Files.write(whole.resolveSibling("snapshot.9_999999.tmp"), Arrays.copyOf(good, good.length / 2));
        Path fetched = Files.write(whole.resolveSibling("fetched.tmp"), good); // of a failed repair
        Path received = brokenTransfer(whole);
        try (MemberStore store = MemberStore.start(alone(50))) {
            assertFilled(store, ENTRIES);
        }
        assertThat(whole.resolveSibling("snapshot.9_999999.tmp")).doesNotExist();
        assertThat(fetched).doesNotExist();
        assertThat(received).doesNotExist();
    }

    @Test
    void aTransferDeletesLeftoversOfAFailedOne() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, settings -> snapshotsEach(settings, 50))) {
            fill(cluster.store("m1"), ENTRIES);
            cluster.store("m1").admin().snapshot(null);
            Path source = await().atMost(PATIENCE)
                    .until(() -> files(cluster.directory("m1"), "snapshot."), found -> !found.isEmpty())
                    .get(0);
            Member second = LocalCluster.freeMembers("m2").get(0);
            try (MemberStore added = MemberStore.start(cluster.settings(second, true))) {
                Path received = brokenTransfer(
                        cluster.directory("m2").resolve(cluster.directory("m1").relativize(source)));
                cluster.store("m1").admin().addMember(second);
                assertFilled(added, ENTRIES);
                assertThat(received).doesNotExist();
            }
        }
    }

    /** Creates what Ratis leaves of a transfer, in the group of this snapshot. */
    private static Path brokenTransfer(Path snapshot) throws IOException {
        Path transfer = Files.createDirectories(snapshot.getParent().resolveSibling("tmp/snapshot-broken"));
        Files.write(transfer.resolve("part"), new byte[10]);
        return transfer;
    }

    @Test
    @DisplayName("a snapshot without Ratis' MD5 file is verified by its own digest")
    void aSnapshotThatLostItsMd5IsRead() throws IOException {
        stopped(alone(50));
        for (Path snapshot : files(directory(), "snapshot.")) {
            Files.delete(snapshot.resolveSibling(snapshot.getFileName() + ".md5"));
        }
        try (MemberStore store = MemberStore.start(alone(50))) {
            assertFilled(store, ENTRIES);
        }
    }

    /**
     * The checksum file is written after the snapshot, so the disk may fail in between; the snapshot has its own
     * checksum.
     */
    @Test
    @DisplayName("the newest snapshot's checksum file is truncated or missing")
    void aCorruptSnapshotChecksumFileIsTolerated() throws IOException {
        stopped(alone(50));
        Path sm = only(directory(), "sm");
        for (int length : new int[] {20, 0, -1}) {
            for (Path snapshot : files(sm, "snapshot.").stream()
                    .filter(file -> !file.toString().endsWith(".md5"))
                    .toList()) {
                Path sum = snapshot.resolveSibling(snapshot.getFileName() + ".md5");
                if (length < 0) {
                    Files.deleteIfExists(sum);
                } else {
                    Files.write(
                            sum, "00112233445566778899aabb".substring(0, length).getBytes(StandardCharsets.UTF_8));
                }
            }
            try (MemberStore store = MemberStore.start(alone(50))) {
                assertFilled(store, ENTRIES);
            }
        }
        assertThat(files(sm, "snapshot.")).isNotEmpty();
    }

    /** Ratis finds no snapshot then, and the log begins after it. */
    @Test
    @DisplayName("a snapshot's checksum file is truncated, and the log before it is purged")
    void aCorruptChecksumFileOfARequiredSnapshotIsRecreated() throws Exception {
        String large = "x".repeat(500_000);
        try (LocalCluster cluster = LocalCluster.start(3, settings -> snapshotsEach(settings, 10))) {
            MemberStore leader = cluster.store(cluster.leader());
            fill(leader, 1);
            long cache = Objects.requireNonNull(leader.cache("c")).id();
            Path current = only(cluster.directory("m3"), "current");
            await().atMost(PATIENCE).until(() -> {
                TextCache.put(leader, cache, "large", large);
                return LogFiles.first(current, -1) > 0;
            });
            cluster.stop("m3");
            Path newest = Objects.requireNonNull(SnapshotFile.newest(SnapshotFile.list(current.resolveSibling("sm"))))
                    .file();
            Files.write(newest.resolveSibling(newest.getFileName() + ".md5"), new byte[0]);
            MemberStore again = cluster.startMember(cluster.members().get(2));
            assertThat(TextCache.get(again, cache, "k0", ReadLevel.LINEARIZABLE))
                    .isEqualTo("v0");
        }
    }

    @Test
    @DisplayName("a power loss before the checksum file is written, with a log that ends before the snapshot")
    void aSnapshotWithoutChecksumIsPreferredToAnOlderOne() throws IOException {
        stopped(alone(50));
        Path saved = temporary.resolve("saved");
        copy(directory(), saved);
        try (MemberStore store = MemberStore.start(alone(50))) {
            long cache = Objects.requireNonNull(store.cache("c")).id();
            fill(store, cache, ENTRIES + 1);
            for (int i = 0; i < 2; i++) { // the first snapshot may have begun before the last key was written
                Path before = newestSnapshot();
                await().atMost(PATIENCE).until(() -> {
                    fill(store, cache, 25);
                    return !newestSnapshot().equals(before);
                });
            }
        }
        Path newest = newestSnapshot();
        Files.copy(newest, saved.resolve(directory().relativize(newest)));
        Directories.delete(directory());
        Files.move(saved, directory());

        try (MemberStore store = MemberStore.start(alone(50))) {
            assertFilled(store, ENTRIES + 1);
        }
    }

    @Test
    @DisplayName("a crash during a repair leaves the replacement, without checksum file, beside the corrupt snapshot")
    void anInterruptedRepairIsCompleted() throws IOException {
        stopped(alone(50));
        Path newest = newestSnapshot();
        Path corrupt = Files.write(newest.resolveSibling("snapshot.1_1"), new byte[100]);
        SnapshotFile.saveChecksum(corrupt);
        for (Path snapshot : files(directory(), "snapshot.")) {
            if (!snapshot.equals(corrupt)) {
                Files.deleteIfExists(snapshot.resolveSibling(snapshot.getFileName() + ".md5"));
            }
        }

        try (MemberStore store = MemberStore.start(alone(50))) {
            assertFilled(store, ENTRIES);
        }
    }

    @Test
    @DisplayName("an incomplete snapshot is not ignored if the log has been purged beyond the previous one")
    void aGapAfterTheLastUsableSnapshotIsRefused() throws IOException {
        long older = corruptNewestSnapshotAfterPurge();

        refuses(alone(10), "the entries from " + (older + 1), "are missing");
    }

    @Test
    @DisplayName("nor is the log after such a gap dropped as unsynced, if the synced index is outdated")
    void aGapIsRefusedDespiteAnOutdatedSyncedIndex() throws IOException {
        long older = corruptNewestSnapshotAfterPurge();
        for (Path segment : files(directory(), "log_")) {
            if (!segment.getFileName().toString().startsWith("log_inprogress_")) {
                Files.delete(segment);
            }
        }
        CRC32C checksum = new CRC32C();
        checksum.update(new byte[Long.BYTES]);
        Files.write(
                only(directory(), "current").resolve("raft-synced"),
                ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                        .putLong(0)
                        .putInt((int) checksum.getValue())
                        .array());

        refuses(alone(10), "the entries from " + (older + 1), "are missing");
    }

    @Test
    @DisplayName("an incomplete snapshot is not ignored if there is no log")
    void anOlderSnapshotWithoutALogIsRefused() throws IOException {
        long older = corruptNewestSnapshotAfterPurge();
        Path current = only(directory(), "current");
        LogFiles.delete(current);
        refuses(alone(10), "the entries from " + (older + 1), "are missing");

        Files.createFile(current.resolve("log_inprogress_" + (older + 1)));
        refuses(alone(10), "the entries from " + (older + 1), "are missing");
    }

    /** Leaves a corrupt snapshot without checksum file, and an intact one that the log no longer reaches. Returns the latter's index. */
    private long corruptNewestSnapshotAfterPurge() throws IOException {
        Path saved = temporary.resolve("saved");
        String large = "x".repeat(500_000);
        stopped(alone(50));
        long older = Objects.requireNonNull(SnapshotFile.newest(SnapshotFile.list(only(directory(), "sm"))))
                .index();
        copy(only(directory(), "sm"), saved);
        try (MemberStore store = MemberStore.start(alone(10))) {
            long cache = Objects.requireNonNull(store.cache("c")).id();
            await().atMost(PATIENCE).ignoreException(NoSuchFileException.class).until(() -> {
                TextCache.put(store, cache, "large", large);
                return LogFiles.first(only(directory(), "current"), -1) > older + 1;
            });
        }
        Path newest = newestSnapshot();
        Files.write(saved.resolve(newest.getFileName()), Damage.FLIPPED.of(Files.readAllBytes(newest)));
        Directories.delete(newest.getParent());
        Files.move(saved, newest.getParent());
        return older;
    }

    private Path newestSnapshot() throws IOException {
        return Objects.requireNonNull(SnapshotFile.newest(SnapshotFile.list(only(directory(), "sm"))))
                .file();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
