package io.concordcache.raft.shard.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.shard.plan.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Cases that the {@link ShardOperatorSimulation} excludes, or in which it would accept an operator's help. */
class RecoveryPhaseTest {
    private final SimulatedCluster cluster = new SimulatedCluster(new Random(1), BrokenRule.NONE, null);
    private final SimulatedNetwork network = new SimulatedNetwork(cluster, () -> {});
    private final SimulatedShard home = cluster.home();
    private final SimulatedShard added = cluster.shards.get(1);
    private final AcknowledgedWrites cache = new AcknowledgedWrites(cluster, "cache");
    private final SimulatedShard.Directories beforeShards;

    RecoveryPhaseTest() {
        change(now -> TopologyChanges.allowClockSkew(now, true));
        runUntilIdle();
        cluster.keys.forEach(cache::write);
        beforeShards = home.copyDirectories();
        change(now -> TopologyChanges.add(now, added.name, List.of(added.address)));
        runUntilIdle();
        cluster.advanceClocks(1_000);
        keysOfAdded().forEach(cache::write);
    }

    private List<Bytes> keysOfAdded() {
        return cluster.keys.stream()
                .filter(added.owned(cache.partitionId)::containsKey)
                .toList();
    }

    private void change(UnaryOperator<Topology> decide) {
        cluster.apply(home, new ShardCommand.SetTopology(decide.apply(cluster.topology())));
    }

    private String runUntilIdle() {
        return Stream.generate(() -> new RebalanceRound(network.newPort(), MoveLimits.INITIAL, topology -> true).run())
                .limit(50)
                .filter(result -> result.progress() == RebalanceRound.Progress.NONE)
                .findFirst()
                .orElseThrow()
                .problem();
    }

    private void restart(SimulatedShard shard, SimulatedShard.Directories directories) {
        cluster.advanceClocks(10_000);
        shard.startFrom(directories);
        cluster.apply(shard, new RecoveryStep.Suspend());
    }

    private void announce() {
        cluster.apply(
                home,
                AnnouncementPolicy.announce(added.describe(), home.describe(), shard -> true)
                        .step());
    }

    @Test
    void aForgottenShardThatReturnsLateKeepsTheSlotsThatHomeHasNotWritten() {
        added.isDown = true;
        restart(home, beforeShards);
        assertThat(runUntilIdle()).isEmpty();
        cache.write(keysOfAdded().get(0));
        change(now -> TopologyChanges.add(now, "other", List.of(cluster.shards.get(2).address)));
        assertThat(runUntilIdle()).isEmpty(); // a move does not make an old copy newer

        added.isDown = false;
        restart(added, added.copyDirectories());
        announce();

        assertThat(runUntilIdle()).isEmpty();
        cache.checkAllServed();
    }

    @Test
    void aHomeShardWhoseClockWentBackFencesAgain() {
        SimulatedShard.Directories older = home.copyDirectories();
        home.advanceClock(600_000);
        runUntilIdle();
        home.advanceClock(-600_000);
        restart(home, older);

        assertThat(runUntilIdle()).contains("refused the coordinator");
        assertThat(runUntilIdle()).isEmpty();
        cache.checkAllServed();
    }

    @Test
    void aMemoryShardThatRestartsEmptyHeals() {
        added.isInMemory = true;
        runUntilIdle();
        cache.mayLose(added);
        added.startEmpty();

        assertThat(runUntilIdle()).isEmpty();
        cache.checkAllServed();
    }

    @Test
    void aShardThatStartsWithoutItsDirectoriesConfirmsNothingAndCanReturn() {
        SimulatedShard.Directories own = added.copyDirectories();
        added.startEmpty();
        added.isInMemory = true;
        restart(home, home.copyDirectories());

        assertThat(runUntilIdle()).contains("started with empty data directories", "serve no slots until [shard1]");
        assertThat(cache.check()).isEqualTo(SlotSet.NONE);

        restart(added, own);
        assertThat(runUntilIdle()).isEmpty();
        cache.checkAllServed();
    }

    @Test
    void aShardThatIsDeclaredLostButRespondsIsDrained() {
        change(now -> TopologyChanges.abandon(now, added.name));

        assertThat(runUntilIdle()).isEmpty();
        assertThat(cluster.topology().shards()).hasSize(1);
        cache.checkAllServed();
    }

    @Test
    void anOldDirectoryDoesNotBringBackADestroyedCache() {
        SimulatedShard.Directories older = added.copyDirectories();
        cluster.apply(home, new ControlCommand.DestroyCache(Partition.idOf(cache.partitionId)));
        runUntilIdle();
        restart(added, older);

        assertThat(runUntilIdle()).isEmpty();
        assertThat(List.of(home, added))
                .noneMatch(shard -> shard.state().shards().hasPartitions());
    }

    @Test
    void aForgottenCacheWhoseNameIsTakenIsKeptUntilARepair() {
        cluster.advanceClocks(10_000);
        home.startEmpty();
        var _ = new AcknowledgedWrites(cluster, "cache");
        announce();

        assertThat(runUntilIdle()).contains("another cache has that name now");
        ClusterView view = ClusterView.of(
                Map.of(Topology.HOME, home.describe(), added.identity().shardId(), added.describe()));
        assertThat(ChangeEffects.ofRepair(view))
                .singleElement()
                .asString()
                .contains("delete " + added.state().size(cache.partitionId) + " entries");

        change(TopologyChanges::repair);
        runUntilIdle();
        assertThat(added.partition(cache.partitionId)).isNull();
    }

    @Test
    void aReplacedHomeShardServesAgainOnlyIfAnAddedShardReturnsToIt() {
        SimulatedShard.Directories original = home.copyDirectories();
        cluster.advanceClocks(10_000);
        home.startEmpty();
        announce();
        runUntilIdle();

        restart(home, original);
        assertThat(runUntilIdle()).contains("has joined the home shard at");
        assertThat(home.describe().isSuspended()).isTrue();

        announce();
        assertThat(runUntilIdle()).isEmpty();
        cache.checkAllServed();
    }

    @Test
    void aForgottenShardRejoinsAHomeShardThatHasGotAnotherMeanwhile() {
        home.startEmpty();
        added.startEmpty();
        ShardRegistry alone = ShardRegistry.NONE.withGroups(
                Map.of(Topology.HOME, home.describe().group()));
        cluster.apply(home, new RecoveryStep.Enroll(0, Topology.INITIAL, alone));
        SimulatedShard.Directories unsharded = home.copyDirectories();
        change(now -> TopologyChanges.add(now, added.name, List.of(added.address)));
        runUntilIdle();

        restart(home, unsharded);
        cluster.apply(
                home, new RecoveryStep.Confirm(0, home.describe().details().suspension()));
        change(now -> TopologyChanges.add(now, "other", List.of(cluster.shards.get(2).address)));
        announce();

        assertThat(runUntilIdle()).isEmpty();
        assertThat(cluster.topology().shards()).hasSize(3);
    }

    @Test
    void aShardDoesNotJoinAnotherClusterThatHasCaches() {
        home.address = "elsewhere:7000";
        home.startEmpty();
        var _ = new AcknowledgedWrites(cluster, "unrelated");

        assertThat(AnnouncementPolicy.announce(added.describe(), home.describe(), shard -> true)
                        .problem())
                .contains("check shard.home");
    }

    @Test
    void theMembersThatARecoveryDroppedAreNoSecondHomeShard() {
        SimulatedShard.Directories dropped = home.copyDirectories();
        home.recoveries = 1;
        restart(home, dropped);
        assertThat(runUntilIdle()).isEmpty();

        home.recoveries = 0;
        restart(home, dropped);

        assertThat(runUntilIdle()).contains("has joined the home shard at");
        assertThat(home.describe().isSuspended()).isTrue();
    }
}
