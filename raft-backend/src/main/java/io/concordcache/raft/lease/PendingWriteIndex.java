package io.concordcache.raft.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Maps each key that a range of log entries writes to the index of the latest such entry. Several threads may mark and
 * forget entries, in any order; queries are lock-free.
 */
final class PendingWriteIndex {
    static final long NONE = -1;

    private record Marked(long index, List<Command> commands) {}

    private record MarkedMove(long index, MoveTracker.Move move) {}

    private final MoveTracker tracker = new MoveTracker();
    private final List<MarkedMove> moves = new CopyOnWriteArrayList<>();
    private final Map<Long, Map<Bytes, Long>> keys = new ConcurrentHashMap<>();
    private final Map<Long, Long> caches = new ConcurrentHashMap<>();
    private final Deque<Marked> order = new ArrayDeque<>();
    private volatile long everything = NONE;
    private volatile long expired = NONE;
    private volatile long highest = NONE;

    /** Returns the highest index ever marked, or {@link #NONE}. */
    long highest() {
        return highest;
    }

    /** Returns the highest index that marks this key, its slot, its cache, or everything. */
    long of(long cacheId, Bytes key) {
        long found = everything;
        Long whole = caches.get(cacheId);
        if (whole != null) {
            found = Math.max(found, whole);
        }
        if (!moves.isEmpty()) {
            for (MarkedMove marked : moves) {
                if (marked.move.partitionId() == cacheId && marked.move.slots().containsKey(key)) {
                    found = Math.max(found, marked.index);
                }
            }
        }
        Map<Bytes, Long> ofCache = keys.get(cacheId);
        Long single = ofCache == null ? null : ofCache.get(key);
        return single == null ? found : Math.max(found, single);
    }

    /** Returns the highest index at which entries may have expired, which no command names. */
    long ofExpiry() {
        return expired;
    }

    synchronized void mark(long index, List<Command> commands) {
        boolean any = false;
        for (Command command : commands) {
            any |= mark(index, command);
        }
        if (any) {
            order.add(new Marked(index, commands));
            raise(index);
        }
    }

    private boolean mark(long index, Command command) {
        if (command.mayChangeAnyRead()) {
            everything = Math.max(everything, index);
            return true;
        }
        if (command instanceof Command.Part) {
            return false;
        }
        MoveTracker.Move move = tracker.observe(command);
        if (move != null) {
            moves.add(new MarkedMove(index, move));
            return true;
        }
        Marking marking = new Marking(index);
        command.touches(marking);
        return marking.any;
    }

    private final class Marking implements Command.Touched {
        private final long index;
        private boolean any;

        Marking(long index) {
            this.index = index;
        }

        @Override
        public void key(long cacheId, Bytes key) {
            any = true;
            keys.computeIfAbsent(cacheId, id -> new ConcurrentHashMap<>()).merge(key, index, Math::max);
        }

        @Override
        public void cache(long cacheId) {
            any = true;
            caches.merge(cacheId, index, Math::max);
        }
    }

    synchronized void markEverything(long index) {
        everything = Math.max(everything, index);
        raise(index);
    }

    synchronized void markExpiry(long index) {
        expired = Math.max(expired, index);
        raise(index);
    }

    private void raise(long index) {
        if (index > highest) {
            highest = index;
        }
    }

    /** Removes the marks of entries up to this index. */
    void forget(long upTo) {
        if (highest != NONE) {
            forgetMarked(upTo);
        }
    }

    private synchronized void forgetMarked(long upTo) {
        for (Marked first = order.peek(); first != null && first.index <= upTo; first = order.peek()) {
            order.remove();
            Forgetting forgetting = new Forgetting(upTo);
            first.commands.forEach(command -> command.touches(forgetting));
        }
    }

    private final class Forgetting implements Command.Touched {
        private final long upTo;

        Forgetting(long upTo) {
            this.upTo = upTo;
        }

        @Override
        public void key(long cacheId, Bytes key) {
            Map<Bytes, Long> ofCache = keys.get(cacheId);
            if (ofCache != null) {
                ofCache.computeIfPresent(key, (same, index) -> index <= upTo ? null : index);
            }
        }

        @Override
        public void cache(long cacheId) {
            moves.removeIf(marked -> marked.index <= upTo);
            caches.computeIfPresent(cacheId, (id, index) -> index <= upTo ? null : index);
            // A destroyed cache is never marked again; for any other the next mark creates the map again.
            keys.computeIfPresent(cacheId, (id, of) -> of.isEmpty() ? null : of);
        }
    }
}
