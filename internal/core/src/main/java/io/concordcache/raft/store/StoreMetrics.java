package io.concordcache.raft.store;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.LeasedClients;
import io.concordcache.raft.store.metrics.ShardMetrics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The local metrics of a store. Counters start at 0 when the store starts and never decrease; the values are not read
 * atomically.
 *
 * @param member the member in this JVM, null for a client
 * @param caches sorted by name; of a partitioned cache, a member counts only its shard's partition
 * @param sharding the member's part in a sharded cluster
 * @param clientActivity of a client, its own on all shards; of a member, the total of its clients
 */
public record StoreMetrics(
        @Nullable MemberMetrics member,
        CommitMetrics commit,
        List<CacheMetrics> caches,
        ShardMetrics sharding,
        ClientActivity clientActivity) {

    /** The metrics of a store that collects none. */
    public static final StoreMetrics NONE =
            new StoreMetrics(null, new CommitMetrics(0, 0, 0), List.of(), ShardMetrics.NONE, ClientActivity.NONE);

    public StoreMetrics {
        caches = List.copyOf(caches);
    }

    /**
     * The metrics of a member.
     *
     * @param id its id in the cluster; "member" for a single node
     * @param leader the leader's id, null if unknown
     * @param problem why it cannot serve, null if there is no problem
     * @param elections the number of leader changes that it has seen
     * @param leaderMillis how long it has known the current leader, in milliseconds; 0 if there is none
     * @param lastIndex the index of its last log entry
     * @param commitIndex the highest index that it knows to be committed
     * @param lagMillis how stale it may be: the time since the last contact with the leader or since this replica was
     *     last up to date, whichever is longer; 0 on the leader
     * @param leased whether it holds a read lease and can serve linearizable reads locally
     * @param barriers the number of read barriers for which it queried other members
     * @param readers the number of reads waiting for a barrier
     * @param logBytes the size of the log on disk
     * @param snapshotBytes the size of the snapshots on disk
     * @param clients the clients that hold a read lease from it
     */
    public record MemberMetrics(
            String cluster,
            String id,
            Role role,
            @Nullable String leader,
            @Nullable String problem,
            long term,
            long elections,
            long leaderMillis,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            long lagMillis,
            boolean leased,
            long barriers,
            long readers,
            long logBytes,
            long snapshotBytes,
            LeasedClients clients) {

        /** Returns the number of committed entries that this member has not applied. */
        public long lagEntries() {
            return Math.max(0, commitIndex - appliedIndex);
        }

        /** Returns whether this member can serve reads and writes, judging by its local state. */
        public boolean serves() {
            return problem == null && leader != null && role.follows();
        }
    }

    /**
     * Group commit metrics for the writes of this JVM.
     *
     * @param commands the number of commands sent
     * @param entries the number of log entries that carried them; {@code commands / entries} is the mean batch size
     * @param queued the number of commands waiting for the previous entry to complete
     */
    public record CommitMetrics(long commands, long entries, long queued) {}

    /**
     * The metrics of a cache.
     *
     * @param stored the metrics of this member's replica; null for a client
     * @param use the access statistics in this JVM
     * @param clientUse of a Hibernate region on a member: the total that its clients have reported
     */
    public record CacheMetrics(String name, @Nullable Stored stored, CacheUse use, RegionUse clientUse) {
        /** Creates metrics without reports from clients. */
        public CacheMetrics(String name, @Nullable Stored stored, CacheUse use) {
            this(name, stored, use, RegionUse.NONE);
        }

        /** Returns whether the cache holds a Hibernate region. */
        public boolean isRegion() {
            return CacheDefinition.isRegion(name);
        }
    }

    /**
     * The metrics of a cache's replica. Changes applied from the log are counted since the member started, and advance
     * equally on all running members.
     *
     * @param bytes the size of keys and values; may be slightly stale
     * @param hits client reads that found an entry on this member
     * @param misses client reads that found no entry on this member
     */
    public record Stored(
            long entries,
            long bytes,
            long hits,
            long misses,
            long puts,
            long removals,
            long evictions,
            long expirations) {}
}
