package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Asks each shard directly, without routing, whether it serves a slot that another shard serves. */
final class SlotOwnerChecker implements AutoCloseable {
    private record Claim(String shard, CacheStore store, SlotSet slots) {}

    private final long partitionId;
    private final Map<List<ServerHandle>, CacheStore> connections = new HashMap<>();

    SlotOwnerChecker(long cacheId) {
        this.partitionId = Partition.idOf(cacheId);
    }

    /** Skips the shards that have no quorum. */
    Optional<Violation> judge(List<ShardServers> shards) {
        Set<List<ServerHandle>> ended = new HashSet<>(connections.keySet());
        shards.forEach(shard -> ended.remove(shard.running()));
        ended.forEach(servers -> connections.remove(servers).close());

        List<Claim> claims = shards.stream()
                .filter(shard -> shard.running().size() > shard.members().size() / 2)
                .flatMap(shard -> claim(shard).stream())
                .toList();
        for (int i = 0; i < claims.size(); i++) {
            Claim first = claims.get(i);
            for (Claim second : claims.subList(0, i)) {
                SlotSet both = first.slots.intersection(second.slots);
                // The third read rules out a move between the first two.
                if (!both.isEmpty() && serves(first, both) && serves(second, both) && serves(first, both)) {
                    return Optional.of(new Violation(
                            Invariant.ONE_OWNER,
                            first.shard + " and " + second.shard + " both claim " + both.size()
                                    + " slots, and both serve reads"));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Claim> claim(ShardServers shard) {
        try {
            CacheStore store = connections.computeIfAbsent(
                    shard.running(), servers -> ClientStore.connectShard(shard.name(), shard.clientSettings()));
            return Optional.ofNullable(store.shardState().partition(partitionId))
                    .map(partition -> new Claim(shard.name(), store, partition.owned()));
        } catch (StartException | StoreException unavailable) {
            return Optional.empty();
        }
    }

    private boolean serves(Claim claim, SlotSet slots) {
        Bytes key = IntStream.range(0, Integer.MAX_VALUE)
                .mapToObj(i -> TextCache.bytes("probe" + i))
                .filter(slots::containsKey)
                .findFirst()
                .orElseThrow();
        try {
            var _ = claim.store.get(partitionId, key, ReadLevel.LINEARIZABLE);
            return true;
        } catch (StoreException refused) {
            return false;
        }
    }

    @Override
    public void close() {
        connections.values().forEach(CacheStore::close);
    }
}
