package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.ratis.storage.Directories;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A cleaner deletes the temporary files of running members with durability {@code memory}. */
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "members do not retain deleted files on Windows")
class TemporaryFilesIT extends FilesFixture {
    private static Path directoryOf(MemberStore store) {
        return store.components().directory.path();
    }

    /** Retries while members restart their Raft servers. */
    private static void put(MemberStore store, long cache, int key) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> TextCache.put(store, cache, "k" + key, "v" + key));
    }

    private static void awaitRestored(MemberStore store, int entries) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> {
                    for (String name : List.of(
                            "concord.lock",
                            directoryOf(store).getFileName() + ".temporary",
                            "raft-meta",
                            "log_",
                            "snapshot.")) {
                        assertThat(files(directoryOf(store), name)).as(name).isNotEmpty();
                    }
                    assertFilled(store, entries);
                });
    }

    @Test
    void aSingleNodeHasNoEntryInAFileAndNeedsNoDirectory() throws IOException {
        try (MemberStore store = MemberStore.start(snapshotsEach(MemberSettings.memory(), 50))) {
            fill(store, ENTRIES);
            assertThat(files(directoryOf(store), "log_")).isEmpty();
            assertThat(files(directoryOf(store), "snapshot.")).isEmpty();
            Directories.delete(directoryOf(store));
            fill(store, Objects.requireNonNull(store.cache("c")).id(), 2 * ENTRIES);
            assertThat(Backup.take(store, temporary.resolve("backup"), bytes -> {})
                            .totalEntries())
                    .isEqualTo(2 * ENTRIES);
        }
    }

    @Test
    void aLinkInPlaceOfTheDirectoryIsNotWrittenThrough() throws IOException {
        try (StoreDirectory directory = StoreDirectory.temporary(true, 0)) {
            Directories.delete(directory.path());
            Files.createSymbolicLink(directory.path(), temporary);
            directory.checkFiles();
            assertThat(temporary).isEmptyDirectory();
            Files.delete(directory.path());
        }
    }

    @Test
    void theRemovalOfLeftoversDoesNotWriteThroughALink() throws IOException {
        Path foreign = Files.writeString(temporary.resolve("concord.lock"), "another store's");
        try (StoreDirectory linked = StoreDirectory.temporary(true, 0)) {
            Directories.delete(linked.path());
            Files.createSymbolicLink(linked.path(), temporary);

            StoreDirectory.temporary(true, 0).close();

            assertThat(foreign).hasContent("another store's");
            Files.delete(linked.path());
        }
    }

    @Test
    @Tag("slow")
    void aClusterKeepsItsEntries() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, settings -> inMemory(settings, 50))) {
            MemberStore first = cluster.store("m1");
            fill(first, ENTRIES);
            long cache = Objects.requireNonNull(first.cache("c")).id();
            for (MemberStore store : cluster.stores()) {
                awaitRestored(store, ENTRIES);
            }

            // An age-based cleaner deletes the files that are not being written.
            MemberStore follower = cluster.follower();
            for (String name : List.of("snapshot.", "raft-meta")) {
                for (Path file : files(directoryOf(follower), name)) {
                    Files.deleteIfExists(file);
                }
            }
            awaitRestored(follower, ENTRIES);

            // All directories at once, while writes continue and snapshots become due.
            for (MemberStore store : cluster.stores()) {
                Directories.delete(directoryOf(store));
            }
            for (int key = ENTRIES; key < 2 * ENTRIES; key++) {
                put(first, cache, key);
            }
            for (MemberStore store : cluster.stores()) {
                awaitRestored(store, 2 * ENTRIES);
            }

            // An election, and a new member that needs a snapshot.
            cluster.stop(cluster.leader());
            MemberStore survivor = cluster.stores().get(0);
            put(survivor, cache, 2 * ENTRIES);
            Member fourth = LocalCluster.freeMembers("m4").get(0);
            try (MemberStore added = MemberStore.start(cluster.settings(fourth, true))) {
                survivor.admin().addMember(fourth);
                awaitRestored(added, 2 * ENTRIES + 1);
                Directories.delete(directoryOf(added)); // with the snapshot that it was sent
                awaitRestored(added, 2 * ENTRIES + 1);
            }
        }
    }
}
