package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupt files of a stopped member are detected at startup, and wrong data is never served. Corruption that the member
 * cannot repair by itself is repaired from its peers, or refused with a one-line message.
 */
@Timeout(180)
@Tag("slow")
class BadFilesIT extends FilesFixture {
    // The log

    @Test
    @DisplayName("a cluster member's log that a power loss left shorter than its snapshot")
    void aLogShorterThanTheSnapshotIsDropped() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, settings -> snapshotsEach(settings, 50))) {
            fill(cluster.store("m1"), ENTRIES);
            Path directory = cluster.directory("m3");
            awaitTwoSnapshots(cluster.store("m1"), directory);
            cluster.stop("m3");
            List<Path> log = files(directory, "log_");
            byte[] beginning = Arrays.copyOf(Files.readAllBytes(log.get(0)), 2_000);
            for (Path file : log) {
                Files.delete(file);
            }
            Files.write(log.get(0).resolveSibling("log_inprogress_0"), beginning);
            assertFilled(cluster.startMember(cluster.members().get(2)), ENTRIES);
        }
    }

    /** Creates a single node with closed log segments and no snapshot. */
    private Path closedSegment() {
        try (MemberStore store = MemberStore.start(alone(1_000_000))) {
            long cache = TextCache.create(store);
            String large = "x".repeat(500_000);
            for (int i = 0; i < 20; i++) {
                TextCache.put(store, cache, "k", large + i);
            }
        }
        List<Path> closed = files(directory(), "log_").stream()
                .filter(path -> !path.toString().contains("inprogress"))
                .toList();
        assertThat(closed).hasSizeGreaterThan(1);
        return closed.get(0);
    }

    @Test
    @DisplayName("a byte flipped in the middle or the header of a closed log file")
    void aCorruptClosedSegmentIsRefused() throws IOException {
        Path file = closedSegment();
        byte[] good = Files.readAllBytes(file);
        for (int at : new int[] {0, 7, good.length / 2, good.length - 1}) {
            byte[] damaged = good.clone();
            damaged[at] ^= 0x10;
            Files.write(file, damaged);
            refuses(alone(1_000_000), file.toString(), "is corrupted at byte", "backup");
        }
        for (int length : new int[] {0, 8, good.length / 2}) {
            Files.write(file, Arrays.copyOf(good, length));
            refuses(alone(1_000_000), file.toString(), "is corrupted at byte");
        }
        Files.delete(file);
        refuses(alone(1_000_000), "the entries from 0 to", "are missing");
        Files.write(file, good);
        MemberStore.start(alone(1_000_000)).close();
    }

    @Test
    @DisplayName("a corrupt header of an open log file that resembles a torn write")
    void aCorruptHeaderIsRefused() throws IOException {
        stopped(alone(1_000_000));
        Path file = only(directory(), "log_");
        byte[] bytes = Files.readAllBytes(file);
        bytes[7] = 0;
        Files.write(file, bytes);
        refuses(alone(1_000_000), file.toString(), "its header is invalid");
    }

    @Test
    @DisplayName("a corrupt entry length near the end of the log that points past the file")
    void aCorruptLengthIsRefused() throws IOException {
        stopped(alone(1_000_000));
        Path file = only(directory(), "log_");
        byte[] good = Files.readAllBytes(file);
        int refused = 0;
        for (int at = good.length - 150; at < good.length; at++) {
            byte[] damaged = good.clone();
            damaged[at] ^= (byte) 0x80; // a one-byte length becomes the first byte of a two-byte one
            Files.write(file, damaged);
            refuses(alone(1_000_000), "is corrupted at byte");
            refused++;
        }
        assertThat(refused).isEqualTo(150);
        Files.write(file, good);
        try (MemberStore store = MemberStore.start(alone(1_000_000))) {
            assertFilled(store, ENTRIES);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_000})
    @DisplayName("a last entry that is torn, at the end of the file or before zeros, is dropped")
    void aTornEntryIsDropped(int zeros) throws IOException {
        stopped(alone(1_000_000));
        Path file = only(directory(), "log_");
        byte[] good = Files.readAllBytes(file);
        byte[] torn = Arrays.copyOf(Arrays.copyOf(good, good.length - 9), good.length - 9 + zeros);
        Files.write(file, torn);
        try (MemberStore store = MemberStore.start(alone(1_000_000))) {
            assertFilled(store, ENTRIES - 1);
        }
    }

    // The vote and members files

    @Test
    @DisplayName("raft-meta missing or corrupt on a single node")
    void aLostVoteIsRefusedOnASingleNode() throws IOException {
        stopped(alone(50));
        Path meta = only(directory(), "current").resolve("raft-meta");
        byte[] good = Files.readAllBytes(meta);
        for (byte[] bad : new byte[][] {new byte[0], {1, 2, 3}, "term=x\n".getBytes(StandardCharsets.UTF_8)}) {
            Files.write(meta, bad);
            refuses(alone(50), "raft-meta", "backup");
        }
        Files.delete(meta);
        refuses(alone(50), meta.toString(), "could vote twice");
        Files.write(meta, good);
        try (MemberStore store = MemberStore.start(alone(50))) {
            assertFilled(store, ENTRIES);
        }
    }

    /** Ratis would format the directory, and delete the snapshots with it. */
    @Test
    @DisplayName("the log directory missing, but not the snapshots")
    void aLostLogDirectoryIsRefused() throws IOException {
        stopped(alone(50));
        Path current = only(directory(), "current");
        for (Path file : files(current, "")) {
            if (Files.isRegularFile(file)) {
                Files.delete(file);
            }
        }
        refuses(alone(50), "raft-meta is missing");
        Files.delete(current);
        refuses(alone(50), "raft-meta is missing");
    }

    /** Returns the directory of the third member, which has a snapshot and was stopped. */
    private static Path stoppedThird(LocalCluster cluster) throws Exception {
        fill(cluster.store("m1"), ENTRIES);
        Path directory = cluster.directory("m3");
        await().atMost(PATIENCE).until(() -> !files(directory, "snapshot.").isEmpty());
        cluster.stop("m3");
        return directory;
    }

    @Test
    @DisplayName("raft-meta or the members file missing on one of three members")
    void aLostVoteIsRefusedInACluster() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, settings -> snapshotsEach(settings, 50))) {
            Path directory = stoppedThird(cluster);
            Member member = cluster.members().get(2);
            for (String name : List.of("raft-meta", "raft-meta.conf")) {
                Path file = only(directory, "current").resolve(name);
                byte[] good = Files.readAllBytes(file);
                Files.deleteIfExists(file.resolveSibling("raft-meta.conf.kept"));
                Files.delete(file);
                refuses(cluster.settings(member, false), file + " is missing", "move the directory away");
                Files.write(file, new byte[] {'x', 1, 2});
                refuses(cluster.settings(member, false), name, "move the directory away");
                Files.write(file, good);
            }
            // The others never needed it for a quorum.
            long cache = Objects.requireNonNull(cluster.store("m1").cache("c")).id();
            TextCache.put(cluster.store("m1"), cache, "k" + ENTRIES, "v" + ENTRIES);
            assertFilled(cluster.startMember(member), ENTRIES + 1);
        }
    }

    @Test
    @DisplayName("a member that stopped while receiving its first snapshot")
    void aMemberThatNeverCompletedItsStartRestartsEmpty() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.store("m1"), 1);
            Member fourth = LocalCluster.freeMembers("m4").get(0);
            Path current = only(cluster.directory("m1"), "current");
            Path begun = cluster.directory(fourth.id())
                    .resolve(cluster.directory("m1").relativize(current));
            Files.createDirectories(begun);
            for (String name : List.of("raft-meta", "raft-meta.conf")) { // which does not name it yet
                Files.copy(current.resolve(name), begun.resolve(name));
            }
            try (MemberStore store = MemberStore.start(cluster.settings(fourth, true))) {
                cluster.store("m1").admin().addMember(fourth);
                assertFilled(store, 1);
            }
        }
    }

    /** As after a disk failure while Ratis writes the file. */
    @Test
    @DisplayName("a corrupt members file with an intact copy")
    void aCorruptMembersFileIsRestoredFromItsCopy() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, settings -> snapshotsEach(settings, 50))) {
            Path directory = stoppedThird(cluster);
            Path file = only(directory, "current").resolve("raft-meta.conf");
            byte[] good = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(good, good.length / 2));
            assertFilled(cluster.startMember(cluster.members().get(2)), ENTRIES);
            cluster.stop("m3");
            Files.delete(file);
            assertFilled(cluster.startMember(cluster.members().get(2)), ENTRIES);
        }
    }
}
