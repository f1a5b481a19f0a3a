package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.cluster.Archives;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Partition;
import io.concordcache.raft.core.ShardIdentity;
import io.concordcache.raft.core.Topology;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads the directories and a backup of a sharded 0.3.0 cluster.
 *
 * <p>Commit e16e0ba6 wrote {@code older/shards-e16e0ba6.zip}: a {@link ShardedCluster} stored 10 entries in a
 * partitioned cache, added the shard b, and stored 10 more. The home shard took its snapshot before the slots moved,
 * and b afterwards. The directories were copied while the cluster was idle but running. Never regenerate it.
 */
class OlderShardsTest {
    private static final int ENTRIES = 20;

    @TempDir
    private Path temporary;

    @BeforeEach
    void unpack() throws IOException {
        Archives.unpack(getClass(), "/older/shards-e16e0ba6.zip", temporary);
    }

    private CacheState recover(String member) throws IOException {
        MemberDirectoryReader directory = new MemberDirectoryReader(temporary, member);
        CacheMachine machine = directory.readSnapshot();
        directory.replay(machine);
        return machine.state();
    }

    @Test
    void theShardsKeepTheirTopology() throws IOException {
        ShardIdentity home = recover("home1").shards().identity();
        ShardIdentity added = recover("b1").shards().identity();
        assertThat(home.topology().isSettled()).isTrue();
        assertThat(home.topology().shards()).map(Topology.Shard::id).containsExactly(Topology.HOME, added.shardId());
        assertThat(added.homeId()).isNotZero().isEqualTo(home.homeId());
    }

    @Test
    void eachEntryIsOnlyOnTheShardThatOwnsItsSlot() throws IOException {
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

    @Test
    void theBackupRestoresAPartitionedCache() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start()) {
            CacheStore store = cluster.connect();
            Backup.restore(store, temporary.resolve("backup"), restored -> {});
            assertThat(store.cache("c").definition().isPartitioned()).isTrue();
            TextCache.assertFilled(store, ENTRIES);
        }
    }
}
