package io.concordcache.jcache;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ResultFloor;
import io.concordcache.raft.node.DatabaseChanges;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.definition.ResultFloorChange;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the {@link ResultFloor} of each cache of a store after a rollback, a recovery or one of the {@link DatabaseChanges}, so that it
 * also reaches the instances that cannot detect the loss. All managers of a store share one instance. Thread-safe.
 */
final class ResultFloors {
    private static final Logger LOG = LoggerFactory.getLogger(ResultFloors.class);

    /** The floor that this node has set for a cache, also if the store has refused it, and the {@link #losses} that it covers. */
    private record Raised(long cacheId, long losses, ResultFloor floor, boolean isRecorded) {}

    private final CacheStore store;
    private final DatabaseChanges databaseChanges;
    private final Map<String, Raised> raised = new ConcurrentHashMap<>();

    /** The value of {@link #losses} that the floors of this node's applications cover. */
    private volatile long covered;

    /** The value of {@link #rollbacks} that the floors of all caches cover. */
    private volatile long coveredRollbacks;

    ResultFloors(CacheStore store) {
        this.store = store;
        this.databaseChanges = NodeRegistry.databaseChanges(store);
    }

    /** Returns a number that changes whenever this node detects that evictions are missing. Does not block. */
    long losses() {
        return rollbacks() + databaseChanges.count();
    }

    /** Returns whether the store has the floors for all losses so far, so that they also reach later instances. Does not block. */
    boolean areRecorded() {
        return covered == losses() && raised.values().stream().allMatch(Raised::isRecorded);
    }

    /** Counts those of all shards. */
    private long rollbacks() {
        long sum = store.rollbacks();
        Map<Long, CacheStore> shards = store.addedShards();
        if (!shards.isEmpty()) {
            for (CacheStore shard : shards.values()) {
                sum += shard.rollbacks();
            }
        }
        return sum;
    }

    /** Returns the current value for {@link ResultFloor#recoveries}. Does not block. */
    long recoveries(boolean isPartitioned) {
        long sum = store.recoveries();
        if (isPartitioned) {
            for (Map.Entry<Long, CacheStore> shard : store.addedShards().entrySet()) {
                // Each shard has its own weight, because a node may not reach all of them.
                sum += shard.getValue().recoveries() * (shard.getKey() * 0x9E3779B97F4A7C15L);
            }
        }
        return sum;
    }

    /** Returns the version of a cache's floor, after raising it if evictions were lost since. Blocks and fails like a write. */
    long versionOf(CacheInfo cache) {
        long losses = losses();
        long recoveries = recoveries(cache.definition().isPartitioned());
        ResultFloor stored = Amendment.resultFloor(cache.definition());
        Raised own = raised.get(cache.definition().name());
        if (own == null && losses == covered && (stored.recoveries() == recoveries || stored.isRestoring())) {
            return stored.version();
        }
        Raised now = own != null && own.losses == losses && own.floor.recoveries() == recoveries
                ? own
                : raise(cache, losses, recoveries);
        return now.cacheId == cache.id() ? Math.max(stored.version(), now.floor.version()) : stored.version();
    }

    private synchronized Raised raise(CacheInfo cache, long losses, long recoveries) {
        String name = cache.definition().name();
        Raised meanwhile = raised.get(name);
        if (meanwhile != null && meanwhile.losses == losses && meanwhile.floor.recoveries() == recoveries) {
            return meanwhile;
        }
        // A running load may have read a row before an eviction that is lost.
        var _ = isAllowed(() -> store.execute(new LoadCommand.FenceLoads(cache.id())));
        ResultFloor floor = new ResultFloor(newestStamp(cache), recoveries);
        boolean isRecorded = isAllowed(() -> ResultFloorChange.apply(
                store,
                name,
                before -> new ResultFloor(Math.max(before.version(), floor.version()), recoveries),
                "rollback"));
        if (!isRecorded) {
            LOG.warn(
                    "The store has lost writes or the database has changed, which this application cannot record in the cache '{}' without the role admin."
                            + " If annotated methods use the cache, clear it before other instances start",
                    name);
        }
        Raised now = new Raised(cache.id(), losses, floor, isRecorded);
        raised.put(name, now);
        return now;
    }

    private long newestStamp(CacheInfo cache) {
        long newest = tick(store);
        if (cache.definition().isPartitioned()) {
            for (CacheStore shard : store.addedShards().values()) {
                newest = Math.max(newest, tick(shard));
            }
        }
        return newest;
    }

    /** At a low feature level, the outcome has no timestamp. */
    private static long tick(CacheStore shard) {
        return Math.max(shard.execute(new ControlCommand.Tick()).afterVersion(), shard.loadStamp());
    }

    private static boolean isAllowed(Runnable change) {
        try {
            change.run();
            return true;
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.FORBIDDEN) {
                throw e;
            }
            return false;
        }
    }

    /**
     * After a loss, raises the floors of all caches that it concerns, also of those that are not open here. The next call makes up for a failure.
     *
     * @param isOwn selects the caches of this node's applications, because a change of their database concerns no others
     */
    void raiseAll(Predicate<CacheDefinition> isOwn) {
        long losses = losses();
        long rollbacks = rollbacks();
        if (losses == covered || store.outage() != null) {
            return;
        }
        try {
            // A partitioned cache fails while any shard is down, so those come last.
            for (CacheInfo cache : store.caches().stream()
                    .filter(each ->
                            CacheDefinition.mayHoldResults(each.definition().name()))
                    .filter(each -> !each.definition().name().equals(MigrationRecords.CACHE))
                    .filter(each -> rollbacks != coveredRollbacks || isOwn.test(each.definition()))
                    .sorted(Comparator.comparing(each -> each.definition().isPartitioned()))
                    .toList()) {
                var _ = versionOf(cache);
            }
            covered = losses;
            coveredRollbacks = rollbacks;
        } catch (StoreException e) {
            LOG.debug("A loss of evictions cannot be recorded now", e);
        }
    }
}
