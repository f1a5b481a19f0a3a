package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.admin.ShardChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When real members suspend their shard, and how a shard registers and rejoins. */
@Tag("slow")
@Timeout(180)
class ShardSuspensionIT {
    private static final Bytes KEY = TestCache.key(1);

    @Test
    void onlyARestartOfAllMembersSuspends() throws IOException {
        try (LocalCluster group = LocalCluster.start(3)) {
            MemberStore first = group.store("m1");
            long partition = Partition.idOf(first.execute(new ControlCommand.CreateCache(
                            CacheDefinition.named("c").withPartitioned(true)))
                    .afterVersion());
            ShardRegistry registry = ShardRegistry.NONE.withGroups(Map.of(Topology.HOME, ShardGroup.UNKNOWN));
            first.execute(new Command.Sharding(new RecoveryStep.Enroll(0, Topology.INITIAL, registry)));

            for (Member member : group.members()) {
                group.stop(member.id());
                assertThat(group.startMember(member).shardState().isSuspended()).isFalse();
            }

            group.members().forEach(member -> group.stop(member.id()));
            List<CompletableFuture<MemberStore>> starts = group.members().stream()
                    .map(member -> CompletableFuture.supplyAsync(
                            () -> group.startMember(member), task -> new Thread(task).start()))
                    .toList();
            for (MemberStore store :
                    starts.stream().map(CompletableFuture::join).toList()) {
                TestCache.assertRejected(
                        () -> store.get(partition, KEY, ReadLevel.EVENTUAL),
                        RequestRejectedException.Reason.NOT_OWNER,
                        "");
                assertThat(store.execute(new Command.Write(partition, KEY, Condition.ANY, Mutation.REMOVE))
                                .status())
                        .isEqualTo(Outcome.Status.MOVED);
            }
        }
    }

    @Test
    void aNamedShardRegistersAndBringsItsEntriesToANewHomeShard() throws IOException {
        try (LocalCluster added = LocalCluster.start(1)) {
            List<Bytes> kept;
            try (ShardedCluster cluster = ShardedCluster.start();
                    ShardAnnouncer unused = announce(added, cluster)) {
                TestCache.create(cluster.connect()).putAll();
                awaitView(cluster, view -> view.topology().shard("b") != null && view.isDone());
                kept = TestCache.keysOf(cluster.view(), "b");
                assertThatThrownBy(() -> cluster.admin().abandon("b")).hasMessageContaining("it is not lost");
            }
            try (ShardedCluster cluster = ShardedCluster.start();
                    ShardAnnouncer unused = announce(added, cluster)) {
                awaitView(cluster, view -> view.problem().contains("the shard 'home' lost data"));
                assertThat(cluster.admin()
                                .changeShards(ShardChange.of(ShardChange.Kind.REPAIR, "")
                                        .asDryRun()))
                        .singleElement()
                        .asString()
                        .contains("slots of the cache 'big'");
                assertThat(cluster.view().topology().repair()).isFalse();

                cluster.admin().repair();
                cluster.awaitBalanced();
                assertThat(TestCache.open(cluster.connect()).getAll(kept))
                        .isNotEmpty()
                        .doesNotContainNull();
            }
        }
    }

    private static ShardAnnouncer announce(LocalCluster added, ShardedCluster to) {
        return ShardAnnouncer.start(
                added.store("m1"),
                added.settings(added.members().get(0), false),
                "b",
                to.group("home").members());
    }

    private static void awaitView(ShardedCluster cluster, Predicate<ClusterView> goal) {
        await().atMost(Duration.ofSeconds(60)).until(cluster::view, goal);
    }
}
