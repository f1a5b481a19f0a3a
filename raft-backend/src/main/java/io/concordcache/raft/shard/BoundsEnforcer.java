package io.concordcache.raft.shard;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.shard.route.ShardDirectory;
import io.concordcache.raft.store.CacheStore;
import java.util.function.ToLongFunction;

/**
 * Enforces the bounds of whole partitioned caches. A shard keeps what a move leaves above its share, because the others hold that much less.
 * If they then grow until the cache exceeds a bound, the shard is trimmed to its share.
 */
final class BoundsEnforcer {
    private BoundsEnforcer() {}

    /** Sends the trims that a view from between two moves calls for. Does not block; the next call repeats one that has failed. */
    static void enforce(ShardDirectory shards, ClusterView view) {
        for (ShardState.PartitionState cache : view.caches()) {
            long id = cache.info().id();
            if (total(view, id, ShardState.PartitionState::entries)
                            <= cache.partition().maxEntries()
                    && total(view, id, ShardState.PartitionState::bytes)
                            <= cache.partition().maxBytes()) {
                continue;
            }
            Command trim = new Command.Sharding(new ShardCommand.Trim(id));
            view.states().forEach((shardId, state) -> {
                ShardConnection connection = shards.find(shardId);
                CacheStore store = connection == null ? null : connection.storeOrNull();
                ShardState.PartitionState local = state.find(id);
                if (store != null && state.level() >= trim.level() && local != null && exceedsShare(local)) {
                    var _ = store.submit(trim);
                }
            });
        }
    }

    /** A suspended shard may hold copies of the others' slots. */
    private static long total(ClusterView view, long partitionId, ToLongFunction<ShardState.PartitionState> size) {
        return view.states().values().stream()
                .filter(state -> !state.isSuspended())
                .flatMap(state -> state.partitions().stream())
                .filter(each -> each.info().id() == partitionId)
                .mapToLong(size)
                .sum();
    }

    private static boolean exceedsShare(ShardState.PartitionState local) {
        Partition partition = local.partition();
        return local.entries() > partition.share(partition.maxEntries())
                || local.bytes() > partition.share(partition.maxBytes());
    }
}
