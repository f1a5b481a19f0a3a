package io.concordcache.raft.core;

import static io.concordcache.raft.core.ShardLedger.FAILED;
import static io.concordcache.raft.core.ShardLedger.HELD;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotArrival;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.SlotWriteTimes;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of a move to one {@link Partition} and its entries. Single writer.
 *
 * <p>Readers check ownership before and after they read an entry. So slots are given up before their entries are removed, and owned only
 * after their entries are stored.
 */
final class PartitionData {
    /** What an entry adds to the size of a move beyond its key and value, so that tiny entries do not make a long move. */
    private static final int ENTRY_BYTES = 128;

    private final CacheState state;
    private volatile CacheInfo info;
    private final List<SlotChunk> staged = new ArrayList<>();
    private volatile Partition partition;

    /** What the staged entries are charged: as much as when they are stored, so that the activation needs no room. */
    private long stagedBytes;

    /** See {@link CacheState#lastTrim}. */
    private volatile long lastTrim;

    /** Null before the first write of an enrolled shard. */
    private @Nullable SlotWriteTimes writeTimes;

    PartitionData(CacheState state, CacheInfo info, Partition partition) {
        this.state = state;
        this.info = info;
        this.partition = partition;
        applyBounds();
    }

    CacheInfo info() {
        return info;
    }

    /** Like {@link #info}, but on the home shard with the cache's changed expiry, which an added shard stores. Any thread. */
    CacheInfo amendedInfo() {
        CacheInfo home = state.cache(Partition.idOf(info.id()));
        return home == null
                ? info
                : new CacheInfo(info.id(), Amendment.forPartition(info.definition(), home.definition()));
    }

    void define(ShardCommand.Define define) {
        if (state.level() >= FeatureLevel.EXACT_EXPIRY) {
            CacheDefinition inForce = Amendment.inPartition(define.info().definition());
            info = new CacheInfo(info.id(), Amendment.forPartition(info.definition(), inForce));
        }
        setBounds(define.maxEntries(), define.maxBytes());
    }

    Partition partition() {
        return partition;
    }

    List<SlotChunk> staged() {
        return List.copyOf(staged);
    }

    private CacheData cache() {
        return Objects.requireNonNull(state.data(info.id()));
    }

    private void update(Partition next) {
        partition = next;
    }

    void setBounds(long maxEntries, long maxBytes) {
        update(partition.withBounds(maxEntries, maxBytes));
        applyBounds();
    }

    private void applyBounds() {
        Partition now = partition;
        CacheDefinition whole = Amendment.inPartition(amendedInfo().definition());
        CacheInfo share = new CacheInfo(
                info.id(),
                new CacheDefinition(
                        whole.name(),
                        whole.expiry(),
                        now.share(now.maxEntries()),
                        now.share(now.maxBytes()),
                        whole.attributes()));
        if (!share.equals(state.cache(info.id()))) {
            state.redefine(share);
        }
    }

    @Nullable
    Bytes writeTimes(SlotSet slots) {
        return writeTimes == null ? null : writeTimes.toBytes(slots);
    }

    SlotWriteTimes useWriteTimes(SlotWriteTimes times) {
        state.footprint().add(Footprint.Counter.CACHES, writeTimes == null ? SlotWriteTimes.HEAP_BYTES : 0);
        writeTimes = times;
        return times;
    }

    void recordWrite(int slot, long stamp) {
        if (state.shards().registry().isEnrolled()) {
            (writeTimes == null ? useWriteTimes(new SlotWriteTimes()) : writeTimes).record(slot, stamp);
        }
    }

    Outcome importWriteTimes(RecoveryStep.ImportWriteTimes step) {
        SlotWriteTimes times = SlotWriteTimes.of(step.times());
        for (int slot : step.slots().minus(partition.owned()).toArray()) {
            recordWrite(slot, Math.max(step.floor(), times.stampOf(slot)));
        }
        return HELD;
    }

    /** Called when the partition is destroyed. */
    void free() {
        discardStaged();
        state.footprint().add(Footprint.Counter.CACHES, writeTimes == null ? 0 : -SlotWriteTimes.HEAP_BYTES);
    }

    Outcome trim(long stamp) {
        lastTrim = stamp;
        state.redefine(Objects.requireNonNull(state.cache(info.id()))); // makes the leader review the bounds
        return HELD;
    }

    long lastTrim() {
        return lastTrim;
    }

    void thaw() {
        update(partition.thawed());
    }

    Outcome freeze(ShardCommand.Freeze freeze, long stamp) {
        Partition.Outgoing move = partition.outgoing();
        if (move == null) {
            PutFromLoadValidator guard = cache().validatorOrNull();
            SlotSet movable = guard == null || state.level() < FeatureLevel.ANNOTATION_LOCKS
                    ? partition.owned()
                    : partition.owned().minus(guard.lockedSlots(stamp));
            SlotSet slots = lowestSlots(freeze.candidates().intersection(movable), freeze.maxBytes());
            if (slots.isEmpty()) {
                return FAILED;
            }
            long deadline = Expiry.after(freeze.timeoutMillis()).deadline(Stamp.millis(stamp), Expiry.NEVER);
            move = new Partition.Outgoing(freeze.epoch(), freeze.target(), slots, deadline, 0);
            update(partition.withOutgoing(move));
        }
        return move.move() == freeze.epoch() && move.target() == freeze.target() && move.isFrozenAt(stamp)
                ? held(move.slots(), stamp)
                : FAILED;
    }

    private static Outcome held(SlotSet slots, long stamp) {
        return new Outcome(Outcome.Status.HELD, 0, slots.toBytes(), stamp);
    }

    private SlotSet lowestSlots(SlotSet candidates, long maxBytes) {
        CacheData cache = cache();
        long bytes = 0;
        int[] slots = candidates.toArray();
        for (int slot : slots) {
            for (Map.Entry<Bytes, Entry> each : cache.slot(slot).entrySet()) {
                bytes += size(each.getKey(), each.getValue());
            }
            if (bytes > maxBytes && slot != slots[0]) {
                return SlotSet.where(lower -> lower < slot && candidates.contains(lower));
            }
        }
        return candidates;
    }

    private static long size(Bytes key, Entry entry) {
        return (long) ENTRY_BYTES + key.length() + entry.valueLength();
    }

    /** See {@link ShardLedger#export}. Any thread. */
    @Nullable
    SlotChunk export(long moveId, @Nullable Bytes after, int maxBytes) {
        Partition.Outgoing move = partition.outgoing();
        CacheData cache = state.data(info.id());
        if (cache == null || move == null || move.move() != moveId || move.released() != 0) {
            return null;
        }
        List<SlotChunk.KeyLock> locks = new ArrayList<>();
        if (after == null) {
            cache.locks().forEach((key, lock) -> {
                if (move.slots().containsKey(key)) {
                    locks.add(new SlotChunk.KeyLock(key, lock.token(), lock.deadlineMillis()));
                }
            });
        }
        return new SlotChunk(entriesAfter(cache, move.slots(), after, maxBytes), locks);
    }

    private static List<SlotChunk.KeyedEntry> entriesAfter(
            CacheData cache, SlotSet slots, @Nullable Bytes after, int maxBytes) {
        List<SlotChunk.KeyedEntry> entries = new ArrayList<>();
        int first = after == null ? -1 : SlotSet.slotOf(after);
        long bytes = 0;
        for (int slot : slots.toArray()) {
            if (slot < first || cache.slot(slot).isEmpty()) {
                continue;
            }
            SortedMap<Bytes, Entry> sorted = new TreeMap<>(cache.slot(slot));
            for (Map.Entry<Bytes, Entry> each : sorted.entrySet()) {
                if (after != null && slot == first && each.getKey().compareTo(after) <= 0) {
                    continue;
                }
                bytes += size(each.getKey(), each.getValue());
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return entries;
                }
                entries.add(new SlotChunk.KeyedEntry(each.getKey(), each.getValue()));
            }
        }
        return entries;
    }

    Outcome stage(ShardCommand.Import step) {
        Partition.Incoming move = new Partition.Incoming(step.epoch(), step.source(), step.slots());
        Partition.Incoming known = partition.incoming();
        if ((known != null && !known.equals(move))
                || step.index() > staged.size()
                || !step.slots().intersection(partition.owned()).isEmpty()
                || !step.chunk().entries().stream()
                        .allMatch(each -> step.slots().containsKey(each.key()))) {
            return FAILED;
        }
        if (step.index() == staged.size()) {
            update(partition.withIncoming(move));
            addStaged(step.chunk());
        }
        return HELD;
    }

    void addStaged(SlotChunk chunk) {
        staged.add(chunk);
        boolean isBounded = Objects.requireNonNull(state.reader(info.id())).isBounded();
        long bytes = chunk.heapBytes(state.footprint(), isBounded);
        stagedBytes += bytes;
        state.footprint().add(Footprint.Counter.PINNED, bytes);
    }

    private void discardStaged() {
        state.footprint().add(Footprint.Counter.PINNED, -stagedBytes);
        stagedBytes = 0;
        staged.clear();
    }

    Outcome release(long moveId, long stamp, List<Change> changes) {
        Partition.Outgoing move = partition.outgoing();
        if (move == null || move.move() != moveId || (move.released() == 0 && !move.isFrozenAt(stamp))) {
            return FAILED;
        }
        if (move.released() == 0) {
            move = new Partition.Outgoing(moveId, move.target(), move.slots(), move.deadlineMillis(), stamp);
            update(partition.withOutgoing(move).losing(move.slots(), stamp));
            removeSlots(move.slots(), stamp, changes);
            changes.add(new Change(
                    Change.Kind.SLOTS_RELEASED, info.id(), move.slots().toBytes(), null, null, stamp));
        }
        return new Outcome(Outcome.Status.HELD, 0, null, move.released());
    }

    private void removeSlots(SlotSet slots, long stamp, List<Change> changes) {
        cache().detach(slots, stamp, changes);
        cache().locks().keySet().removeIf(slots::containsKey);
        applyBounds();
    }

    private Change marker(Change.Kind kind, long stamp) {
        return new Change(kind, info.id(), Bytes.EMPTY, null, null, stamp);
    }

    Outcome activate(long moveId, long released, long stamp, List<Change> changes) {
        Partition.Incoming move = partition.incoming();
        if (move == null || move.move() != moveId || stamp <= released) {
            return FAILED;
        }
        CacheData cache = cache();
        changes.add(new SlotArrival(move.source(), released).toChange(info.id(), stamp));
        List<SlotChunk> chunks = staged();
        discardStaged(); // first, or the evictor could see the entries counted twice
        for (SlotChunk chunk : chunks) {
            for (SlotChunk.KeyedEntry each : chunk.entries()) {
                if (!each.entry().isExpiredAt(Stamp.millis(released))) { // otherwise the source has reported its expiry
                    cache.attach(each.key(), each.entry(), stamp, changes);
                }
            }
            chunk.locks()
                    .forEach(
                            lock -> cache.addLock(lock.key(), new CacheData.Lock(lock.token(), lock.deadlineMillis())));
        }
        addSlots(partition.withIncoming(null), move.slots(), stamp);
        return HELD;
    }

    /** The history of removed keys does not move, so the loads of these slots that are in progress are refused. */
    private void addSlots(Partition to, SlotSet slots, long stamp) {
        cache().fenceLoads(slots, stamp - 1);
        update(to.gaining(slots, stamp));
        applyBounds();
    }

    Outcome endMove(long moveId) {
        Partition.Outgoing outgoing = partition.outgoing();
        Partition.Incoming incoming = partition.incoming();
        if (outgoing != null && outgoing.move() == moveId) {
            update(partition.withOutgoing(null));
        }
        if (incoming != null && incoming.move() == moveId) {
            update(partition.withIncoming(null));
            discardStaged();
        }
        return HELD;
    }

    Outcome repair(ShardCommand.Repair repair, long stamp, List<Change> changes) {
        if (partition.outgoing() != null || partition.incoming() != null || stamp <= repair.after()) {
            return FAILED;
        }
        if (!repair.discard().isEmpty()) {
            update(partition.losing(repair.discard(), stamp));
            removeSlots(repair.discard(), stamp, changes);
        }
        if (!repair.adopt().isEmpty()) {
            state.shards().recordWrites(info.id(), repair.adopt(), stamp);
            addSlots(partition, repair.adopt(), stamp);
        }
        if (!repair.discard().isEmpty() || !repair.adopt().isEmpty()) {
            changes.add(marker(Change.Kind.SLOTS_CLEARED, stamp));
        }
        return HELD;
    }

    Outcome discard(SlotSet slots, long stamp, List<Change> changes) {
        Partition.Incoming move = partition.incoming();
        if (move != null) {
            SlotSet kept = move.slots().minus(slots);
            List<SlotChunk> chunks = staged();
            discardStaged();
            chunks.forEach(chunk -> addStaged(chunk.only(kept)));
            update(partition.withIncoming(new Partition.Incoming(move.move(), move.source(), kept)));
        }
        update(partition.losing(slots, stamp));
        removeSlots(slots, stamp, changes);
        changes.add(marker(Change.Kind.SLOTS_CLEARED, stamp));
        return HELD;
    }

    Outcome clear(SlotSet asked, long stamp, List<Change> changes) {
        if (state.shards().isSuspended()) {
            return held(SlotSet.NONE, stamp);
        }
        thaw(); // the target may have staged entries that this removes
        SlotSet slots = asked.intersection(partition.owned());
        state.shards().recordWrites(info.id(), slots, stamp);
        if (slots.equals(partition.owned())) {
            state.clear(info.id(), stamp, changes);
        } else {
            cache().validator().raise(stamp);
            cache().detach(slots, stamp, changes);
            changes.add(marker(Change.Kind.SLOTS_CLEARED, stamp));
        }
        return held(slots, stamp);
    }
}
