package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.storage.Directories;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * With durability {@code disk}, m1 loses the end of its log while m2 is down. These two elect a leader without m3, which has
 * applied the lost entries.
 */
@Tag("slow")
@Timeout(180)
class DivergenceIT extends FilesFixture {
    private static final int KEPT = 5;

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    /** Only m3 takes snapshots, so what it committed is known to it after a restart, and is compacted. */
    private static MemberSettings withSnapshotsOnM3(MemberSettings settings) {
        boolean isThird =
                Objects.requireNonNull(settings.cluster()).self().name().equals("m3");
        return snapshotsEach(settings, isThird ? 20 : 1_000_000);
    }

    private static void startTogether(LocalCluster cluster, List<Member> members) {
        CompletableFuture.allOf(members.stream()
                        .map(member -> CompletableFuture.runAsync(
                                () -> cluster.startMember(member), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Has m1 and m3 commit entries, and returns a copy of the log that m1 had before. */
    private Path writeUnsyncedEntries(LocalCluster cluster) throws IOException {
        fill(cluster.store("m1"), KEPT);
        assertFilled(cluster.store("m2"), KEPT);
        cluster.stop("m2");
        Path synced = temporary.resolve("synced");
        await().ignoreExceptions()
                .untilAsserted(
                        () -> { // a segment may be renamed meanwhile
                            Directories.delete(synced);
                            copy(only(cluster.directory("m1"), "current"), synced);
                        });
        for (int i = 0; i < ENTRIES; i++) {
            put(cluster.store("m1"), "lost", "v" + i);
        }
        awaitTwoSnapshots(cluster.store("m1"), cluster.directory("m3"));
        return synced;
    }

    private static void losePower(LocalCluster cluster, Path synced) throws IOException {
        cluster.stop("m1");
        Path current = only(cluster.directory("m1"), "current");
        for (Path segment : files(current, "log_")) {
            Files.delete(segment);
        }
        for (Path segment : files(synced, "log_")) {
            Files.copy(segment, current.resolve(segment.getFileName()));
        }
    }

    private static long cache(MemberStore store) {
        return Objects.requireNonNull(store.cache("c")).id();
    }

    private static void put(MemberStore store, String key, String value) {
        TextCache.put(store, cache(store), key, value);
    }

    private static void assertResynchronizes(LocalCluster cluster) {
        MemberStore survivor = cluster.store("m3");
        assertThat(TextCache.get(cluster.store("m1"), cache(cluster.store("m1")), "lost", ReadLevel.LINEARIZABLE))
                .as("the quorum has lost the entries")
                .isEqualTo("none");
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> {
                    assertThat(TextCache.get(survivor, cache(survivor), "lost", ReadLevel.LINEARIZABLE))
                            .isEqualTo("none");
                    assertFilled(survivor, KEPT);
                });
        cluster.stop("m1"); // the quorum needs the survivor now
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> put(survivor, "k" + KEPT, "v" + KEPT));
        assertFilled(cluster.store("m2"), KEPT + 1);
    }

    /** Nobody writes afterwards, so the leader's log stays shorter than that of the survivor. */
    @Test
    void aSurvivorThatWasPausedDuringTheElectionResynchronizes() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, DivergenceIT::withSnapshotsOnM3)) {
            losePower(cluster, writeUnsyncedEntries(cluster));
            // As the leader it would send the lost entries to the others again.
            await().atMost(PATIENCE).until(() -> !cluster.store("m3").current().isLeader());
            Field division = RatisMember.class.getDeclaredField("division");
            division.setAccessible(true);
            synchronized (division.get(cluster.store("m3").current())) { // it neither votes nor campaigns
                startTogether(cluster, cluster.members().subList(0, 2));
            }
            assertResynchronizes(cluster);
        }
    }

    /** The leader's log has grown past the snapshot of the survivor, which holds the lost entries. */
    @Test
    void aSurvivorThatRestartsFromItsSnapshotResynchronizes() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, DivergenceIT::withSnapshotsOnM3)) {
            Path synced = writeUnsyncedEntries(cluster);
            cluster.stop("m3");
            losePower(cluster, synced);
            startTogether(cluster, cluster.members().subList(0, 2));
            for (int i = 0; i < 2 * ENTRIES; i++) {
                put(cluster.store("m1"), "k0", "v0");
            }
            var _ = cluster.startMember(cluster.members().get(2));
            assertResynchronizes(cluster);
        }
    }
}
