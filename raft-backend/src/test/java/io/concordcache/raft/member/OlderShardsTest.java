package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.cluster.Archives;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Reads the directories and backups of sharded clusters of 0.3.0 to 0.7.0.
 *
 * <p>Commit e16e0ba6 wrote {@code older/shards-e16e0ba6.zip}: a {@link ShardedCluster} stored 10 entries in a
 * partitioned cache, added the shard b, and stored 10 more. The home shard took its snapshot before the slots moved,
 * and b afterwards. The directories were copied while the cluster was idle but running. Commit 740286a3 wrote its archive
 * the same way at feature level 3, and commits ca1264cb, 8cfa072e and eaa78c9f theirs at level 4. Never regenerate them.
 *
 * <p>The same holds for {@code older/shard-move-e16e0ba6.zip}, a cache of 40 entries during its first move to b. In
 * {@code staged} the slots are frozen and copied, and there are only logs. In {@code released} the home shard has
 * released them, b has not activated them, and both have taken a snapshot.
 */
@Tag("slow")
class OlderShardsTest {
    private static final String RELEASE_0_3_0 = "e16e0ba6";
    private static final String RELEASE_0_4_0 = "740286a3";
    private static final String RELEASE_0_5_0 = "ca1264cb";
    private static final String RELEASE_0_6_0 = "8cfa072e";
    private static final String RELEASE_0_7_0 = "eaa78c9f";
    static final List<String> COMMITS =
            List.of(RELEASE_0_3_0, RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0);
    private static final int ENTRIES = 20;

    @TempDir
    private Path temporary;

    private void unpack(String commit) throws IOException {
        Archives.unpack(getClass(), "/older/shards-" + commit + ".zip", temporary);
    }

    private CacheState recover(String member) throws IOException {
        MemberDirectoryReader directory = new MemberDirectoryReader(temporary, member);
        CacheMachine machine = directory.readSnapshot();
        directory.replay(machine);
        return machine.state();
    }

    @ParameterizedTest
    @FieldSource("COMMITS")
    void theShardsKeepTheirTopology(String commit) throws IOException {
        unpack(commit);
        ShardIdentity home = recover("home1").shards().identity();
        ShardIdentity added = recover("b1").shards().identity();
        assertThat(home.topology().isSettled()).isTrue();
        assertThat(home.topology().shards()).map(Topology.Shard::id).containsExactly(Topology.HOME, added.shardId());
        assertThat(added.homeId()).isNotZero().isEqualTo(home.homeId());
    }

    @ParameterizedTest
    @FieldSource("COMMITS")
    void eachEntryIsOnlyOnTheShardThatOwnsItsSlot(String commit) throws IOException {
        unpack(commit);
        List<CacheState> shards = List.of(recover("home1"), recover("b1"));
        long partition = Partition.idOf(shards.get(0).cache("c").id());
        assertThat(shards).allMatch(shard -> shard.size(partition) > 0);
        assertThat(shards).flatMap(shard -> shard.keys(partition)).hasSize(ENTRIES);
        for (int i = 0; i < ENTRIES; i++) {
            Bytes key = TextCache.bytes("k" + i);
            assertThat(shards)
                    .filteredOn(
                            shard -> shard.shards().partition(partition).owned().containsKey(key))
                    .map(shard -> shard.get(partition, key).value())
                    .containsExactly(TextCache.bytes("v" + i));
        }
    }

    @ParameterizedTest
    @CsvSource({RELEASE_0_4_0 + ", 3", RELEASE_0_5_0 + ", 4", RELEASE_0_6_0 + ", 4", RELEASE_0_7_0 + ", 4"})
    void theShardsStayEnrolledForRecovery(String commit, int level) throws IOException {
        unpack(commit);
        CacheState home = recover("home1");
        CacheState added = recover("b1");
        assertThat(List.of(home, added)).map(CacheState::level).containsOnly(level);
        assertThat(home.shards().registry().groups())
                .containsOnlyKeys(Topology.HOME, added.shards().identity().shardId());
        assertThat(added.shards().registry()).isEqualTo(home.shards().registry());
    }

    @Test
    void aReleasedMoveKeepsItsEntriesAndCanBeActivated() throws IOException {
        Archives.unpack(getClass(), "/older/shard-move-e16e0ba6.zip", temporary);
        CacheState home = new MemberDirectoryReader(temporary.resolve("released"), "home1")
                .readSnapshot()
                .state();
        CacheState added = new MemberDirectoryReader(temporary.resolve("released"), "b1")
                .readSnapshot()
                .state();
        long partition = Partition.idOf(home.cache("orders").id());
        Partition.Outgoing move = home.shards().partition(partition).outgoing();

        new Command.Sharding(new ShardCommand.Activate(move.move(), partition, move.move(), move.released()))
                .applyTo(added, move.released() + 1, new ArrayList<>());

        assertThat(added.shards().partition(partition).owned())
                .isEqualTo(SlotSet.ALL.minus(home.shards().partition(partition).owned()));
        assertThat(List.of(home, added))
                .flatMap(shard -> shard.keys(partition))
                .doesNotHaveDuplicates()
                .hasSize(40);
    }

    @ParameterizedTest
    @FieldSource("COMMITS")
    void theBackupRestoresAPartitionedCache(String commit) throws IOException {
        unpack(commit);
        try (ShardedCluster cluster = ShardedCluster.start()) {
            CacheStore store = cluster.connect();
            Backup.restore(store, temporary.resolve("backup"), restored -> {});
            assertThat(store.cache("c").definition().isPartitioned()).isTrue();
            TextCache.assertFilled(store, ENTRIES);
        }
    }
}
