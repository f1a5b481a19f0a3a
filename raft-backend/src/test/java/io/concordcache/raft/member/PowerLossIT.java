package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.lease.ClientLeaseManager;
import io.concordcache.raft.ratis.lease.LeaseMarker;
import io.concordcache.raft.ratis.lease.SoleGrantor;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.log.LogFiles;
import io.concordcache.raft.ratis.log.PowerLossFiles;
import io.concordcache.raft.ratis.storage.Directories;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.wire.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With durability {@code fsync}, all that was acknowledged survives on a disk that keeps only what was fsynced. */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "tracks inodes and the fsync of directories")
@Tag("slow")
class PowerLossIT extends FilesFixture {
    private Path disk;
    private PowerLossFiles layer;

    @BeforeEach
    void watchDisk() throws IOException {
        disk = Files.createDirectory(temporary.resolve("disk"));
        layer = new PowerLossFiles(disk);
    }

    @AfterEach
    void stopWatching() throws IOException {
        layer.close();
    }

    private Path losePower() throws IOException {
        return layer.survivors(temporary.resolve("after"));
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 1_000_000})
    void aNewDataDirectoryKeepsItsLogAndSnapshots(int snapshotEntries) throws IOException {
        Path data = disk.resolve("new/parent/data");
        Path after;
        try (MemberStore store =
                MemberStore.start(snapshotsEach(DurableSettings.of(Durability.FSYNC, data), snapshotEntries))) {
            fill(store, ENTRIES);
            await().atMost(PATIENCE)
                    .until(() -> snapshotEntries > ENTRIES
                            || !files(layer.survivors(temporary.resolve("probe")), "snapshot.")
                                    .isEmpty());
            after = losePower().resolve(disk.relativize(data));
        }
        try (MemberStore store = MemberStore.start(DurableSettings.of(Durability.FSYNC, after))) {
            assertFilled(store, ENTRIES);
        }
    }

    /** Other shards act on a step as soon as it is acknowledged, so losing it could leave slots with two owners. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aShardStepSurvivesWithDurabilityDisk(int members) throws IOException {
        UnaryOperator<MemberSettings> watched = settings -> RecordCopier.with(
                settings,
                Map.of("directory", disk.resolve(settings.cluster().self().id())));
        try (LocalCluster cluster = LocalCluster.start(members, watched)) {
            MemberStore store = cluster.store(cluster.leader());
            await().atMost(PATIENCE).until(() -> store.shardState().level() >= FeatureLevel.PARTITIONED_CACHES);
            for (int epoch = 1; epoch <= 5; epoch++) {
                assertThat(store.execute(new Command.Sharding(new ShardCommand.Fence(7, 2, epoch)))
                                .held())
                        .isTrue();
                long step = store.current().position().lastIndex();
                Path after = layer.survivors(temporary.resolve("after" + epoch));
                int copies = 0;
                for (Member member : cluster.members()) {
                    Path group =
                            RatisMember.groupDirectory(after.resolve(member.id()), MemberSettings.DEFAULT_CLUSTER_NAME);
                    copies += LogFiles.check(group.resolve("current"), -1) >= step ? 1 : 0;
                }
                assertThat(copies).isGreaterThan(members / 2);
            }
        }
    }

    @Test
    void aBackupIsDurableWhenItIsReported() throws IOException {
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            fill(store, 3);
            var _ = Backup.take(store, disk.resolve("backup"), bytes -> {});
        }
        assertThat(Backup.check(losePower().resolve("backup")).totalEntries()).isEqualTo(3);
    }

    @Test
    void aClientLeaseIsRecordedBeforeItIsGranted() throws IOException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            ClientLeaseManager leases = new ClientLeaseManager(
                    Duration.ofSeconds(1),
                    new SoleGrantor(() -> {}),
                    timer,
                    LeaseMarker.in(disk),
                    new BufferPool(MemoryBudget.unshared()));
            leases.opened(0);
            var _ = leases.grant(
                    new Request.ResumableLease("client", 0, 0, new Request.AccessSample(Map.of())),
                    new Caller("test", PeerCertificate.NOBODY));
        } finally {
            timer.shutdownNow();
        }
        assertThat(losePower().resolve("client-leases")).hasContent("1000000000");
    }

    /** With durability {@code disk}, the members file can be durable while the entry of a new term is not. */
    @ParameterizedTest
    @ValueSource(ints = {50, 1_000_000})
    void aMembersFileAheadOfTheLogIsRewound(int snapshotEntries) throws IOException {
        MemberSettings settings = alone(snapshotEntries);
        stopped(settings);
        List<Path> synced = files(directory(), "log_");
        Path open = synced.get(synced.size() - 1);
        byte[] content = Files.readAllBytes(open);
        try (MemberStore store = MemberStore.start(alone(1_000_000))) {
            fill(store, Objects.requireNonNull(store.cache("c")).id(), ENTRIES);
        }
        MemberStore.start(alone(1_000_000)).close();
        for (Path segment : files(directory(), "log_")) {
            Files.delete(segment);
        }
        Files.write(open, content);
        try (MemberStore store = MemberStore.start(settings)) {
            assertThat(store.current().position().configurationIndex())
                    .isLessThanOrEqualTo(store.current().position().lastIndex());
            assertFilled(store, ENTRIES);
        }
    }

    /** The state between the two renames by which Ratis installs a snapshot. */
    @Test
    void anInterruptedSnapshotInstallationIsUndone() throws IOException {
        MemberSettings settings = alone(50);
        stopped(settings);
        Path group = RatisMember.groupDirectory(directory(), settings.clusterName());
        List<Path> snapshots = files(group, "snapshot.");
        Files.move(group.resolve("sm"), group.resolve("sm.tmp20260101-120000_000"));
        try (MemberStore store = MemberStore.start(settings)) {
            assertThat(files(group, "snapshot.")).containsAnyElementsOf(snapshots);
            assertFilled(store, ENTRIES);
        }
    }

    /** The second member takes no snapshot itself, and holds the early entries only in one from the leader. */
    @Test
    void aClusterKeepsAnInstalledSnapshot() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, this::onDisk)) {
            MemberStore first = cluster.store("m1");
            fill(first, ENTRIES - 1);
            awaitTwoSnapshots(cluster.store("m1"), disk);
            Member second = LocalCluster.freeMembers("m2").get(0);
            Path after;
            try (MemberStore added = MemberStore.start(cluster.settings(second, true))) {
                first.admin().addMember(second);
                int last = ENTRIES - 1;
                TextCache.put(added, Objects.requireNonNull(first.cache("c")).id(), "k" + last, "v" + last);
                after = losePower();
            }
            cluster.stop("m1");
            assertThat(files(after.resolve("m2"), "snapshot.")).isNotEmpty();

            layer.close();
            Directories.delete(disk);
            Files.move(after, disk);
            CompletableFuture<MemberStore> restarted = CompletableFuture.supplyAsync(
                    () -> cluster.startMember(cluster.members().get(0)), task -> new Thread(task).start());
            try (MemberStore added = MemberStore.start(cluster.settings(second, true))) {
                assertFilled(restarted.join(), ENTRIES);
                assertFilled(added, ENTRIES);
            }
        }
    }

    private MemberSettings onDisk(MemberSettings settings) {
        String id = Objects.requireNonNull(settings.cluster()).self().id();
        return RecordCopier.with(
                snapshotsEach(settings, id.equals("m2") ? 1_000_000 : 50),
                Map.of("durability", Durability.FSYNC, "directory", disk.resolve(id)));
    }
}
