package io.concordcache.raft.evict;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.concurrent.ReadBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the eviction victims of bounded caches, by a {@link EvictionPolicy} that sees the writes in the log and the reads on
 * all members. Only the leader chooses; other members record their reads and report them to it.
 *
 * <p>Changes come from the apply thread. {@link #recordRead} is cheap and may be called by any thread; the other methods may
 * be called by any thread that may block.
 */
public final class EvictionPlanner {
    /** How many reads a policy processes at a time, so that the apply thread does not wait for long. */
    private static final int READS_AT_A_TIME = 64;

    /** Bounds the time and memory of one call of {@link #reclaim}. */
    private static final int MAX_VICTIMS = 16_384;

    /** One call of {@link #reclaim} frees its bytes in at least this many steps, each from the coldest cache. */
    private static final int RECLAIM_STEPS = 4;

    private static final Set<Change.Kind> SLOT_CHANGES =
            Set.of(Change.Kind.SLOTS_RELEASED, Change.Kind.SLOTS_ACTIVATED, Change.Kind.SLOTS_CLEARED);

    private final Runnable manyReads;
    private final EvictionListener listener;
    /** The timestamp of the last applied change, which serves as the time of the reads that are reported after it. */
    private volatile long lastStamp;

    /** Whether {@link #reclaim} may have reduced the capacity of a policy. */
    private volatile boolean hasShrunk;
    /** By cache id; empty for an unbounded cache. */
    private final Map<Long, Optional<ReadBuffer>> reads = new ConcurrentHashMap<>();
    /** By cache id; empty for an unbounded cache. */
    private final Map<Long, Optional<EvictionPolicy>> policies = new ConcurrentHashMap<>();

    private final Object draining = new Object();

    /** The count of definition updates that {@code reads} reflects. */
    private volatile long readsAmended;

    /** The count of definition updates that the policies' bounds reflect. */
    private volatile long policiesAmended;

    /**
     * Creates an instance that calls {@code manyReads}, on a reader's thread, when a read buffer is about to overflow.
     */
    public EvictionPlanner(Runnable manyReads, EvictionListener listener) {
        this.listener = listener;
        this.manyReads = manyReads;
    }

    /** Records a local read. */
    public void recordRead(long cacheId, Bytes key, Supplier<CacheState> state) {
        ReadBuffer buffer = readBuffer(cacheId, state);
        if (buffer != null) {
            buffer.add(key);
        }
    }

    /** Returns a recorder for repeated reads of one cache. It need not be closed. */
    public ReadRecorder recorder(long cacheId) {
        return new ReadRecorder(cacheId);
    }

    /** Records reads as {@link #recordRead} does, without a lookup or an allocation for each. Thread-safe. */
    public final class ReadRecorder {
        private final long cacheId;
        private volatile @Nullable ReadBuffer buffer;

        private ReadRecorder(long cacheId) {
            this.cacheId = cacheId;
        }

        public void record(Bytes key, Supplier<CacheState> state) {
            ReadBuffer known = buffer;
            if (known == null || known.isDiscarded()) {
                known = readBuffer(cacheId, state);
                buffer = known;
            }
            if (known != null) {
                known.add(key);
            }
        }
    }

    /** Returns null for an unbounded cache. */
    private @Nullable ReadBuffer readBuffer(long cacheId, Supplier<CacheState> state) {
        Optional<ReadBuffer> known = reads.get(cacheId);
        if (known == null) {
            known = reads.computeIfAbsent(
                    cacheId, id -> bounded(id, state.get()).map(info -> new ReadBuffer(manyReads)));
        }
        return known.orElse(null);
    }

    private void discardReads(long cacheId) {
        Optional<ReadBuffer> removed = reads.remove(cacheId);
        if (removed != null) {
            removed.ifPresent(ReadBuffer::discard);
        }
    }

    private static Optional<CacheInfo> bounded(long cacheId, CacheState state) {
        return Optional.ofNullable(state.cache(cacheId))
                .filter(info -> info.definition().isBounded());
    }

    /**
     * Drains the recorded local reads, by cache id.
     *
     * @param room the approximate limit in bytes; the rest stays for the next call, or is lost
     */
    public Map<Long, List<Bytes>> drainReads(int room, CacheState state) {
        long amended = state.timesAmended();
        if (amended != readsAmended) {
            readsAmended = amended;
            reads.values().removeIf(Optional::isEmpty);
        }
        for (long cacheId : reads.keySet()) {
            if (!state.exists(cacheId)) {
                discardReads(cacheId);
            }
        }
        Map<Long, List<Bytes>> taken = new TreeMap<>();
        synchronized (draining) {
            int left = room;
            for (Map.Entry<Long, Optional<ReadBuffer>> each : reads.entrySet()) {
                if (each.getValue().isPresent() && left > 0) {
                    List<Bytes> keys = new ArrayList<>();
                    left = each.getValue().get().drain(left, keys::add);
                    if (!keys.isEmpty()) {
                        taken.put(each.getKey(), keys);
                    }
                }
            }
        }
        return taken;
    }

    /** Passes reads from any member to the cache's policy. */
    public void applyReads(long cacheId, List<Bytes> keys) {
        Optional<EvictionPolicy> policy = policies.get(cacheId);
        if (policy != null && policy.isPresent()) {
            for (int from = 0; from < keys.size(); from += READS_AT_A_TIME) {
                policy.get().recordReads(keys.subList(from, Math.min(keys.size(), from + READS_AT_A_TIME)), lastStamp);
            }
        }
    }

    /** Processes applied changes; returns the resulting evictions, which the caller writes to the log. */
    public List<Command.Write> applied(List<Change> changes, CacheState state) {
        long since = lastStamp;
        lastStamp = state.lastStamp();
        Set<Long> moved = state.shards().hasPartitions() ? absorbMoves(changes, state) : Set.of();
        List<Command.Write> evictions = state.timesAmended() == policiesAmended && moved.isEmpty()
                ? List.of()
                : applyDefinitionUpdates(since, state);
        for (Change change : changes) {
            if (!moved.isEmpty() && moved.contains(change.cacheId())) {
                continue;
            }
            if (change.kind() == Change.Kind.DESTROYED) {
                policies.remove(change.cacheId());
                discardReads(change.cacheId());
                continue;
            }
            EvictionPolicy policy = policy(change.cacheId(), state);
            if (policy == null) {
                continue;
            }
            if (hasShrunk && policy.takeReview() && hasMuchColderCache(policy)) {
                policy.restore(); // it grows at the expense of the other
            }
            List<Command.Write> victims = policy.apply(change, drainLocalReads(change.cacheId()));
            if (!victims.isEmpty()) {
                evictions = evictions.isEmpty() ? new ArrayList<>() : evictions;
                evictions.addAll(victims);
            }
        }
        return evictions;
    }

    /** Whether another cache holds entries that have been idle twice as long as this one's; less would make both oscillate. */
    private boolean hasMuchColderCache(EvictionPolicy than) {
        long now = lastStamp;
        long idle = now - than.coldestUse().orElse(now);
        return policies.values().stream()
                .flatMap(Optional::stream)
                .filter(other -> other != than && other.isEvictableForBudget())
                .anyMatch(other -> (now - other.coldestUse().orElse(now)) / 2 > idle);
    }

    /** Whether a cache may be held below its bounds for the memory budget. */
    public boolean hasShrunk() {
        return hasShrunk;
    }

    /** Lets all caches grow to their bounds again, once the memory budget has room. */
    public void restoreCapacities() {
        hasShrunk = false;
        policies.values().forEach(known -> known.ifPresent(EvictionPolicy::restore));
    }

    /** Processes the changes of the bounded partitions whose slots have changed, and returns their ids. */
    private Set<Long> absorbMoves(List<Change> changes, CacheState state) {
        Set<Long> moved = new HashSet<>();
        for (Change change : changes) {
            long id = change.cacheId();
            CacheInfo share =
                    SLOT_CHANGES.contains(change.kind()) ? bounded(id, state).orElse(null) : null;
            EvictionPolicy policy = share == null ? null : policy(id, state);
            if (share != null && policy != null && moved.add(id)) {
                policy.absorb(changes.stream().filter(each -> each.cacheId() == id), share.definition());
            }
        }
        return moved;
    }

    /** Whether this is a partition whose coordinator enforces the bounds of the whole cache. */
    private static boolean mayExceedShare(long cacheId, CacheState state) {
        Partition partition = state.shards().partition(cacheId);
        return partition != null
                && !partition.owned().equals(SlotSet.ALL)
                && state.shards().registry().isEnrolled();
    }

    /** Applies updated cache definitions, whose bounds may have changed, and the trims after a timestamp. */
    private List<Command.Write> applyDefinitionUpdates(long since, CacheState state) {
        policiesAmended = state.timesAmended();
        List<Command.Write> evictions = new ArrayList<>();
        for (CacheInfo info : state.storedCaches()) {
            Optional<EvictionPolicy> known = policies.get(info.id());
            if (!info.definition().isBounded()) {
                policies.remove(info.id());
            } else if (known != null && known.isPresent()) {
                evictions.addAll(known.get().setBounds(info.definition()));
                if (state.lastTrim(info.id()) > since || !mayExceedShare(info.id(), state)) {
                    evictions.addAll(known.get().trim());
                }
            } else {
                policies.remove(info.id());
                createPolicy(info, state, evictions);
            }
        }
        return evictions;
    }

    /** Creates a policy for a cache that already has entries, without copying them. */
    private void createPolicy(CacheInfo info, CacheState state, List<Command.Write> evictions) {
        EvictionPolicy policy = new EvictionPolicy(info, listener);
        Stream<Change> asIfNew = state.keys(info.id()).stream().mapMulti((key, changes) -> {
            Entry entry = state.get(info.id(), key);
            if (entry != null) {
                changes.accept(new Change(Change.Kind.CREATED, info.id(), key, null, entry, entry.version()));
            }
        });
        if (mayExceedShare(info.id(), state)) {
            policy.absorb(asIfNew, info.definition());
        } else {
            asIfNew.forEachOrdered(change -> evictions.addAll(policy.apply(change, List.of())));
        }
        policies.put(info.id(), Optional.of(policy));
    }

    /** Drains a cache's local reads. They preceded the change, so the policy must see them first. */
    private List<Bytes> drainLocalReads(long cacheId) {
        Optional<ReadBuffer> here = reads.get(cacheId);
        if (here == null || here.isEmpty()) {
            return List.of();
        }
        List<Bytes> keys = new ArrayList<>();
        synchronized (draining) {
            here.get().drain(Integer.MAX_VALUE, keys::add);
        }
        return keys;
    }

    /** Initializes the policies from the state when this member becomes the leader; returns the resulting evictions. */
    public List<Command.Write> onLeadershipGained(CacheState state) {
        policies.clear(); // left from an earlier leadership, and stale since
        policiesAmended = state.timesAmended();
        lastStamp = state.lastStamp();
        List<Command.Write> evictions = new ArrayList<>();
        for (CacheInfo info : state.storedCaches()) {
            if (info.definition().isBounded()) {
                createPolicy(info, state, evictions);
            }
        }
        return evictions;
    }

    /**
     * Chooses victims for the memory budget, from the {@link CacheDefinition#isEvictableForBudget evictable} caches whose coldest entries
     * were used longest ago. These caches keep their new size until {@link #restoreCapacities}, or until others are much colder.
     *
     * @param heapBytes how much to free; less is freed if there is no more, or that takes very many victims
     */
    public List<Command.Write> reclaim(long heapBytes, CacheState state) {
        record Candidate(EvictionPolicy policy, long usedAt) {}
        List<Command.Write> victims = new ArrayList<>();
        if (heapBytes <= 0) {
            return victims;
        }
        PriorityQueue<Candidate> coldestFirst = new PriorityQueue<>(Comparator.comparingLong(Candidate::usedAt));
        Consumer<EvictionPolicy> offer =
                policy -> policy.coldestUse().ifPresent(usedAt -> coldestFirst.add(new Candidate(policy, usedAt)));
        policies.forEach((cacheId, known) -> known.filter(EvictionPolicy::isEvictableForBudget)
                .ifPresent(policy -> {
                    policy.recordReads(drainLocalReads(cacheId), lastStamp);
                    offer.accept(policy);
                }));
        long left = heapBytes;
        while (left > 0 && victims.size() < MAX_VICTIMS && !coldestFirst.isEmpty()) {
            EvictionPolicy coldest = coldestFirst.remove().policy();
            List<Command.Write> some =
                    coldest.shrink(Math.min(left, heapBytes / RECLAIM_STEPS + 1), MAX_VICTIMS / RECLAIM_STEPS);
            hasShrunk = true;
            if (!some.isEmpty()) {
                victims.addAll(some);
                left -= heapBytes(some, state);
                offer.accept(coldest);
            }
        }
        return victims;
    }

    /** Returns how much heap these evictions would free in the state. */
    public static long heapBytes(Collection<Command.Write> victims, CacheState state) {
        long bytes = 0;
        for (Command.Write victim : victims) {
            Entry entry = state.get(victim.cacheId(), victim.key());
            if (entry != null && victim.when().holds(entry)) {
                bytes += state.footprint().entryBytes(victim.key(), entry, true);
            }
        }
        return bytes;
    }

    /** Discards the policies when this member loses leadership. */
    public void onLeadershipLost() {
        policies.clear();
    }

    private @Nullable EvictionPolicy policy(long cacheId, CacheState state) {
        Optional<EvictionPolicy> known = policies.get(cacheId);
        if (known == null) {
            // If the cache is already destroyed, its DESTROYED change will remove this mapping.
            known = bounded(cacheId, state).map(info -> new EvictionPolicy(info, listener));
            policies.put(cacheId, known);
        }
        return known.orElse(null);
    }
}
