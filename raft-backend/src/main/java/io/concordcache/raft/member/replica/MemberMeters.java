package io.concordcache.raft.member.replica;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.CacheUses;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.StoreMetrics.CacheMetrics;
import io.concordcache.raft.store.StoreMetrics.Stored;
import io.concordcache.raft.store.metrics.ShardMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts a member's changes per cache (on the apply thread), client reads and leader changes. Reads from this JVM are
 * not counted here, because counting would cost more than the read.
 */
public final class MemberMeters {
    private static final class Counts {
        private final LongAdder hits = new LongAdder();
        private final LongAdder misses = new LongAdder();
        private final AtomicLong puts = new AtomicLong();
        private final AtomicLong removals = new AtomicLong();
        private final AtomicLong evictions = new AtomicLong();
        private final AtomicLong expirations = new AtomicLong();
        private final AtomicReference<RegionUse> clientUse = new AtomicReference<>(RegionUse.NONE);
        private final AtomicReference<ReadCounts> nearReads = new AtomicReference<>(ReadCounts.NONE);

        /** Safe only with a single writer, the apply thread. */
        private static void increment(AtomicLong more) {
            more.lazySet(more.get() + 1);
        }

        void count(Change.Kind kind) {
            switch (kind) {
                case CREATED, UPDATED -> increment(puts);
                case REMOVED -> increment(removals);
                case EVICTED -> increment(evictions);
                case EXPIRED -> increment(expirations);
                case TOUCHED,
                        CLEARED,
                        DESTROYED,
                        ATTACHED,
                        DETACHED,
                        SLOTS_RELEASED,
                        SLOTS_ACTIVATED,
                        SLOTS_CLEARED -> {}
            }
        }

        Stored toMetrics(long entries, long bytes) {
            return new Stored(
                    entries,
                    bytes,
                    hits.sum(),
                    misses.sum(),
                    puts.get(),
                    removals.get(),
                    evictions.get(),
                    expirations.get());
        }
    }

    private final Map<Long, Counts> caches = new ConcurrentHashMap<>();
    private final CacheUses uses;
    private final ReportedRoles clientRoles = new ReportedRoles();
    private final AtomicLong elections = new AtomicLong();
    private final Queue<Long> leaderChanges = new ConcurrentLinkedQueue<>();
    private volatile long leaderSince = System.nanoTime();
    /** When this replica was first seen to be behind; 0 while it is up to date. */
    private long behindSince;

    public MemberMeters(CacheUses uses) {
        this.uses = uses;
    }

    private Counts of(long cacheId) {
        return caches.computeIfAbsent(cacheId, unknown -> new Counts());
    }

    /** Counts the changes of a log entry. */
    public void applied(List<Change> changes) {
        long id = -1;
        Counts counts = null;
        for (Change change : changes) {
            if (counts == null || change.cacheId() != id) {
                id = change.cacheId();
                counts = of(id);
            }
            counts.count(change.kind());
            if (change.kind() == Change.Kind.DESTROYED) {
                caches.remove(id);
                counts = null;
            }
        }
    }

    /** Counts the hits and misses of a client's read. */
    public void served(long cacheId, List<? extends @Nullable Object> found) {
        Counts counts = of(cacheId);
        long hits = found.stream().filter(each -> each != null).count();
        counts.hits.add(hits);
        counts.misses.add(found.size() - hits);
    }

    /** Adds a client's report. Ignores regions that do not exist. */
    public void reported(Map<String, RegionUse> regions, CacheState state) {
        regions.forEach((name, use) -> {
            CacheInfo cache = state.cache(name);
            if (cache != null && CacheDefinition.isRegion(name)) {
                of(cache.id()).clientUse.accumulateAndGet(use, RegionUse::plus);
            }
        });
    }

    /** Adds a client's near-cache reads, by cache id, and its use of roles. Ignores caches that do not exist. */
    public void reported(Map<Long, ReadCounts> nearReads, List<RoleUse> roles, CacheState state) {
        nearReads.forEach((cacheId, reads) -> {
            if (state.cache(cacheId) != null) {
                of(cacheId).nearReads.accumulateAndGet(reads, ReadCounts::plus);
            }
        });
        clientRoles.retain(cacheId -> state.cache(cacheId) != null);
        for (RoleUse use : roles) {
            CacheInfo cache = state.cache(use.cacheName());
            if (cache != null && CacheDefinition.isRegion(use.cacheName())) {
                clientRoles.add(cache.id(), use);
            }
        }
    }

    /** Returns the totals that clients have reported for the roles of existing regions. */
    public List<RoleUse> clientRoles(CacheState state) {
        return clientRoles.totals(cacheId -> state.cache(cacheId) != null);
    }

    /**
     * Returns the reads of each cache by this process and its clients. A Hibernate region counts its lookups, because its store reads
     * include prefetches and entries that Hibernate cannot use.
     */
    public Map<String, ReadCounts> reads(CacheState state) {
        Map<String, CacheUse> used = uses.now();
        Map<String, ReadCounts> reads = new HashMap<>();
        for (CacheInfo info : state.storedCaches()) {
            String name = info.definition().name();
            Counts counts = of(info.id());
            CacheUse own = used.getOrDefault(name, CacheUse.NONE);
            ReadCounts ofClients = CacheDefinition.isRegion(name)
                    ? ReadCounts.of(Objects.requireNonNull(counts.clientUse.get()))
                    : new ReadCounts(counts.hits.sum(), counts.misses.sum())
                            .plus(Objects.requireNonNull(counts.nearReads.get()));
            reads.put(name, ofClients.plus(new ReadCounts(own.hits(), own.misses())));
        }
        return reads;
    }

    /** Returns the use of each Hibernate region by this process and its clients. */
    public static Map<String, RegionUse> regions(List<CacheMetrics> caches) {
        Map<String, RegionUse> regions = new HashMap<>();
        for (CacheMetrics cache : caches) {
            if (cache.isRegion()) {
                regions.put(cache.name(), cache.use().region().plus(cache.clientUse()));
            }
        }
        return regions;
    }

    public void leaderChanged() {
        leaderSince = System.nanoTime();
        if (elections.incrementAndGet() > 1) { // the first leader that a member learns of is no change
            leaderChanges.add(leaderSince);
            var _ = recentElections();
        }
    }

    /** Returns the changes of the leader in the last hour. */
    public long recentElections() {
        long now = System.nanoTime();
        leaderChanges.removeIf(at -> now - at > TimeUnit.HOURS.toNanos(1));
        return leaderChanges.size();
    }

    public long elections() {
        return elections.get();
    }

    public long leaderMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - leaderSince);
    }

    /**
     * Returns how long this replica may have been stale, as sampled by the calls of this method.
     *
     * @param silentMillis the time since the last message from the leader
     */
    public synchronized long lagMillis(boolean current, long silentMillis) {
        if (current) {
            behindSince = 0;
            return silentMillis;
        }
        long now = System.nanoTime();
        if (behindSince == 0) {
            behindSince = now;
        }
        return Math.max(silentMillis, TimeUnit.NANOSECONDS.toMillis(now - behindSince));
    }

    public ShardMetrics sharding(CacheState state) {
        ShardState local = state.shards().describe(0);
        Map<String, ShardMetrics.PartitionMetrics> partitions = new HashMap<>();
        for (ShardState.PartitionState each : local.partitions()) {
            Partition partition = each.partition();
            boolean moving = partition.outgoing() != null || partition.incoming() != null;
            partitions.put(
                    each.info().definition().name(),
                    new ShardMetrics.PartitionMetrics(partition.owned().size(), moving));
        }
        ShardIdentity identity = local.identity();
        if (identity.shardId() != Topology.HOME) {
            ShardMetrics.Kind kind = identity.isDataShard() ? ShardMetrics.Kind.ADDED : ShardMetrics.Kind.NONE;
            return new ShardMetrics(kind, 0, false, false, partitions);
        }
        Topology topology = identity.topology();
        return new ShardMetrics(
                ShardMetrics.Kind.HOME,
                topology.shards().size(),
                !topology.isSettled() || partitions.values().stream().anyMatch(ShardMetrics.PartitionMetrics::moving),
                !identity.problem().isEmpty(),
                partitions);
    }

    public List<CacheMetrics> caches(CacheState state) {
        Map<String, CacheUse> used = uses.now();
        List<CacheMetrics> all = new ArrayList<>();
        for (CacheInfo info : state.storedCaches()) {
            String name = info.definition().name();
            Counts counts = of(info.id());
            Stored stored = counts.toMetrics(state.size(info.id()), state.bytes(info.id()));
            all.add(new CacheMetrics(
                    name,
                    stored,
                    used.getOrDefault(name, CacheUse.NONE),
                    Objects.requireNonNull(counts.clientUse.get())));
        }
        return all;
    }
}
