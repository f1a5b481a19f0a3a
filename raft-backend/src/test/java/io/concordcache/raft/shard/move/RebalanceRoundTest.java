package io.concordcache.raft.shard.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Schedules that are too rare for the {@link ShardSimulation} to find in a few seeds. Its invariants are checked here too. */
class RebalanceRoundTest {
    private final SimulatedCluster cluster = new SimulatedCluster(new Random(1), BrokenRule.NONE, null);
    private final SimulatedNetwork network = new SimulatedNetwork(cluster, () -> {});
    private final SimulatedShard home = cluster.home();
    private final SimulatedShard added = cluster.shards.get(1);
    private final long partitionId;

    RebalanceRoundTest() {
        cluster.createCache();
        partitionId = cluster.caches.get(0).partitionId;
        change(now -> TopologyChanges.allowClockSkew(now, true));
    }

    private void change(UnaryOperator<Topology> decide) {
        assertThat(cluster.apply(home, new ShardCommand.SetTopology(decide.apply(cluster.topology())))
                        .held())
                .isTrue();
    }

    private void add() {
        change(now -> TopologyChanges.add(now, added.name, List.of(added.address)));
    }

    private RebalanceRound.Result round() {
        RebalanceRound.Result result =
                new RebalanceRound(network.newPort(), MoveLimits.INITIAL, topology -> true).run();
        cluster.report(result.problem());
        return result;
    }

    /** Returns the problem of the first round that achieves nothing. */
    private String runUntilIdle() {
        return Stream.generate(this::round)
                .limit(50)
                .filter(result -> result.progress() == RebalanceRound.Progress.NONE)
                .findFirst()
                .orElseThrow()
                .problem();
    }

    @Test
    void aLateFenceOfACancelledAdditionDoesNotBlockTheNextAddition() {
        added.isDown = true;
        add();
        runUntilIdle();
        ShardCommand late = new ShardCommand.Fence(
                home.identity().homeId(),
                cluster.topology().shard(added.name).id(),
                home.identity().epoch());
        change(now -> TopologyChanges.remove(now, added.name));
        runUntilIdle();
        added.isDown = false;
        add();

        cluster.apply(added, late);

        assertThat(runUntilIdle()).isEmpty();
        assertThat(cluster.topology().isSettled()).isTrue();
    }

    /** Such a state may show the middle of a move that the older round's view of the other shards does not have. */
    @Test
    void aRoundDoesNotUseAStateThatANewerRoundHasChanged() {
        add();
        round();
        ShardPort own = network.newPort();
        ShardPort overtaken = new ShardPort() {
            @Override
            public Outcome execute(Topology.Shard shard, Command command) {
                return own.execute(shard, command);
            }

            @Override
            public ShardState state(Topology.Shard shard) {
                if (shard.id() != Topology.HOME) {
                    round();
                }
                return own.state(shard);
            }

            @Override
            public SlotChunk export(Topology.Shard shard, long partition, long move, Bytes after) {
                return own.export(shard, partition, move, after);
            }
        };

        RebalanceRound.Result result = new RebalanceRound(overtaken, MoveLimits.INITIAL, topology -> true).run();

        assertThat(result.problem()).contains("shard '" + added.name + "' follows a newer coordinator");
        assertThat(runUntilIdle()).isEmpty();
    }

    @Test
    void aShardWithSlotsKeepsItsId() {
        add();
        runUntilIdle();
        ShardIdentity identity = added.identity();

        Outcome fenced = cluster.apply(
                added, new ShardCommand.Fence(identity.homeId(), identity.shardId() + 1, identity.epoch() + 1));

        assertThat(fenced.held()).isFalse();
    }

    @Test
    void aRepairWaitsForTheLeasesOfASourceWhoseTargetIsLost() {
        add();
        round(); // defines the partition
        long epoch = home.identity().epoch();
        long target = added.identity().shardId();
        cluster.apply(home, new ShardCommand.Freeze(epoch, partitionId, target, SlotSet.ALL, Long.MAX_VALUE, 2_000));
        cluster.apply(home, new ShardCommand.Release(epoch, partitionId, epoch)); // applied, but not acknowledged
        cluster.loseLog(added);

        change(TopologyChanges::repair);

        assertThat(runUntilIdle()).isEmpty();
        assertThat(home.leased).isEmpty();
        assertThat(cluster.topology().isSettled()).isTrue();
    }

    @Test
    void aRepairWaitsForTheLeasesOfSlotsThatAnEarlierRoundDiscarded() {
        add();
        runUntilIdle();
        SlotSet share = added.owned(partitionId);
        cluster.caches.clear(); // the model would reject the lost entries
        cluster.apply(added, new ShardCommand.Repair(added.identity().epoch(), partitionId, SlotSet.NONE, share, 0));
        change(TopologyChanges::repair);
        ShardPort real = network.newPort();
        List<String> repairs = new ArrayList<>();
        ShardPort recording = new ShardPort() {
            @Override
            public Outcome execute(Topology.Shard shard, Command command) {
                if (command instanceof Command.Sharding sharding
                        && sharding.step() instanceof ShardCommand.Repair repair) {
                    repairs.add(shard.name() + (repair.adopt().isEmpty() ? " waits" : " adopts"));
                }
                return real.execute(shard, command);
            }

            @Override
            public ShardState state(Topology.Shard shard) {
                return real.state(shard);
            }

            @Override
            public SlotChunk export(Topology.Shard shard, long partition, long move, Bytes after) {
                return real.export(shard, partition, move, after);
            }
        };

        var _ = new RebalanceRound(recording, MoveLimits.INITIAL, topology -> true).run();

        assertThat(repairs).containsExactly("home waits", added.name + " waits", added.name + " adopts");
    }

    @Test
    void skewedClocksNeedTheOperatorsConsent() {
        change(now -> TopologyChanges.allowClockSkew(now, false));
        added.advanceClock(60_000);
        add();

        assertThat(runUntilIdle()).contains("--allow-clock-skew");
        assertThat(home.owned(partitionId)).isEqualTo(SlotSet.ALL);
    }

    @Test
    void aFullTargetIsReportedAndTheSourceThaws() {
        added.isFull = true;
        add();
        round(); // defines the partition

        assertThat(round())
                .isEqualTo(new RebalanceRound.Result(
                        RebalanceRound.Progress.MOVE_FAILED, "shard 'shard1': the store is full"));
        assertThat(home.outgoing(partitionId)).isNull();
    }

    @Test
    void aFullTargetDoesNotBlockTheMovesToOtherShards() {
        SimulatedShard other = cluster.shards.get(2);
        add();
        runUntilIdle();
        change(now -> TopologyChanges.add(now, other.name, List.of(other.address)));
        runUntilIdle();
        for (SimulatedShard full : List.of(added, other)) {
            cluster.createCache();
            long created = cluster.caches.get(cluster.caches.size() - 1).partitionId;
            full.isFull = true;

            IntStream.range(0, 30).forEach(i -> round());

            assertThat((full.equals(added) ? other : added).owned(created).size())
                    .isGreaterThan(SlotSet.SLOTS / 4);
            full.isFull = false;
            runUntilIdle();
        }
    }
}
