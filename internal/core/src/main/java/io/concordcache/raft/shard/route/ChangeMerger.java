package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.SlotArrival;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.ChangeListener;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changes of a cache's shards so that each key's stay in order: after slots arrive at a shard, its changes are held until the
 * previous owner's release has been delivered. Has no clock or thread. Not thread-safe.
 */
final class ChangeMerger {
    private static final int CHANGE_OVERHEAD = 160;

    private static final class Source {
        private final Deque<Change> held = new ArrayDeque<>();
        private boolean started;

        /** Changes up to this timestamp precede the subscription, or were reported as missed. */
        private long skipUpTo;

        private long lastRelease;
    }

    private final long cacheId;
    private final ChangeListener listener;
    private final Map<Long, Source> sources = new TreeMap<>();
    private long heldBytes;

    ChangeMerger(long cacheId, ChangeListener listener) {
        this.cacheId = cacheId;
        this.listener = listener;
    }

    private Source source(long shardId) {
        return sources.computeIfAbsent(shardId, id -> new Source());
    }

    /** Starts delivering the changes of a shard that are after this timestamp. */
    void start(long shardId, long stamp) {
        Source source = source(shardId);
        source.started = true;
        source.skipUpTo = Math.max(source.skipUpTo, stamp);
        deliver();
    }

    /** Forgets the timestamps of a shard's lost log; the new log may have an earlier clock. */
    void rolledBack(long shardId) {
        Source source = source(shardId);
        source.lastRelease = Math.max(source.lastRelease, source.skipUpTo);
        source.skipUpTo = 0;
    }

    void changed(long shardId, Change change) {
        source(shardId).held.add(change);
        heldBytes += size(change);
        deliver();
    }

    /** Returns the approximate heap use of the changes that wait. */
    long heldBytes() {
        return heldBytes;
    }

    boolean holdsChangesOf(long shardId) {
        return !source(shardId).held.isEmpty();
    }

    /** Returns whether a change of one of these keys waits. */
    boolean holdsAny(Set<Bytes> keys) {
        return sources.values().stream()
                .flatMap(source -> source.held.stream())
                .anyMatch(change -> keys.contains(change.key()));
    }

    private static long size(Change change) {
        return CHANGE_OVERHEAD + change.key().length() + size(change.before()) + size(change.after());
    }

    private static long size(@Nullable Entry entry) {
        return entry == null ? 0 : entry.value().length();
    }

    /** Returns the first change that waits for another shard; null if there is none. */
    @Nullable
    Change firstHeld() {
        return sources.values().stream()
                .filter(source -> source.started && !source.held.isEmpty())
                .map(source -> source.held.getFirst())
                .findFirst()
                .orElse(null);
    }

    /** Stops waiting for the release that {@link #firstHeld} needs, and reports the changes before it as missed. */
    void skipAwaited() {
        Change held = firstHeld();
        if (held != null) {
            SlotArrival arrival = SlotArrival.of(held);
            Source from = source(arrival.source());
            from.skipUpTo = Math.max(from.skipUpTo, arrival.released());
            listener.missed();
            deliver();
        }
    }

    private void deliver() {
        boolean progress = true;
        while (progress) {
            progress = false;
            for (Map.Entry<Long, Source> each : sources.entrySet()) {
                Source source = each.getValue();
                while (source.started && !source.held.isEmpty() && isReady(source, source.held.getFirst())) {
                    deliver(each.getKey(), source, source.held.removeFirst());
                    progress = true;
                }
            }
        }
    }

    private boolean isReady(Source source, Change change) {
        if (change.kind() != Change.Kind.SLOTS_ACTIVATED || change.stamp() <= source.skipUpTo) {
            return true;
        }
        SlotArrival arrival = SlotArrival.of(change);
        Source from = sources.get(arrival.source());
        return from != null && Math.max(from.lastRelease, from.skipUpTo) >= arrival.released();
    }

    private void deliver(long shardId, Source source, Change change) {
        heldBytes -= size(change);
        Change.Kind kind = change.kind();
        if (kind == Change.Kind.SLOTS_RELEASED) {
            source.lastRelease = Math.max(source.lastRelease, change.stamp());
        } else if (kind == Change.Kind.DESTROYED
                ? shardId == Topology.HOME
                : kind != Change.Kind.SLOTS_ACTIVATED && change.stamp() > source.skipUpTo) {
            Change.Kind shown = kind == Change.Kind.SLOTS_CLEARED ? Change.Kind.CLEARED : kind;
            listener.changed(new Change(shown, cacheId, change.key(), change.before(), change.after(), change.stamp()));
        }
    }
}
