package io.concordcache.raft.client;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.LockLanes;
import io.concordcache.raft.store.CacheUses;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.ShardMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Computes the metrics of a client. Thread-safe. */
final class ClientMeters {
    private final CacheUses uses;
    private final GroupCommit commit;
    private final LockLanes lockLanes;

    /** Includes the counters of this client's shards, also of removed ones, so that the totals never decrease. */
    private final List<ClientCounters> allCounters = new CopyOnWriteArrayList<>();

    ClientMeters(CacheUses uses, GroupCommit commit, LockLanes lockLanes) {
        this.uses = uses;
        this.commit = commit;
        this.lockLanes = lockLanes;
    }

    void include(ClientCounters counters) {
        allCounters.add(counters);
    }

    StoreMetrics metrics() {
        List<StoreMetrics.CacheMetrics> caches = new ArrayList<>();
        uses.now().forEach((name, use) -> caches.add(new StoreMetrics.CacheMetrics(name, null, use)));
        ClientActivity activity = new ClientActivity(
                0,
                allCounters.stream().mapToLong(ClientCounters::localHits).sum(),
                allCounters.stream().mapToLong(ClientCounters::remoteReads).sum(),
                allCounters.stream().mapToLong(ClientCounters::lapsedLeases).sum());
        return new StoreMetrics(null, lockLanes.metricsWith(commit), caches, ShardMetrics.NONE, activity);
    }
}
