package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Knows which recent versions were stored by loads, which the {@link WriteHistory} cannot tell from changes. The leader uses it to move the
 * timestamp of a backdated load past earlier loads, before the command enters the log.
 *
 * <p>Not part of the replicated state: no outcome depends on it, and snapshots omit it. A record describes committed entries, so it stays true, and
 * losing one can only refuse a load. Thread-safe.
 */
public final class LoadHistory {
    static final int MAX_BYTES = 8 << 20;

    private static final int RECORD_BYTES = 144;

    /** The key has not changed after {@code changed}, up to and including the load at {@code loaded}. */
    private record Unchanged(long changed, long loaded) {}

    /** Oldest first. Guarded by this. */
    private final Map<Slot, Unchanged> keys = new LinkedHashMap<>();

    private volatile long bytes;

    LoadHistory() {}

    /** @param lastWrite an upper bound on the key's earlier writes, including loads */
    synchronized void record(Slot slot, long lastWrite, long stamp) {
        Unchanged before = keys.remove(slot);
        keys.put(slot, new Unchanged(before != null && lastWrite <= before.loaded ? before.changed : lastWrite, stamp));
        long used = bytes + (before == null ? bytesOf(slot) : 0);
        for (Iterator<Map.Entry<Slot, Unchanged>> all = keys.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Slot, Unchanged> oldest = all.next();
            if (used <= MAX_BYTES && !WriteHistory.isBeyondRetention(oldest.getValue().loaded, stamp)) {
                break;
            }
            used -= bytesOf(oldest.getKey());
            all.remove();
        }
        bytes = used;
    }

    private static int bytesOf(Slot slot) {
        return RECORD_BYTES + slot.key().length();
    }

    /** Returns the entry with conditions that earlier loads do not fail, and that every change still fails. */
    public LogEntry skipEarlierLoads(LogEntry entry) {
        if (bytes == 0) {
            return entry;
        }
        List<Command> commands = new ArrayList<>(entry.commands());
        commands.replaceAll(command -> command instanceof Command.Write write ? advance(write) : command);
        return new LogEntry(entry.leaderMillis(), entry.client(), entry.sequence(), entry.acknowledged(), commands);
    }

    private Command.Write advance(Command.Write write) {
        boolean isCheck = write.lock() == 0 && write.then() instanceof Mutation.Touch;
        if (!isCheck && write.lock() != Command.Write.LOAD) {
            return write;
        }
        if (write.when() instanceof Condition.AbsentSince since) {
            return write.when(new Condition.AbsentSince(advance(write, since.stamp())));
        }
        if (write.when() instanceof Condition.AbsentUnderSoftLock since) {
            return write.when(new Condition.AbsentUnderSoftLock(advance(write, since.stamp()), since.own()));
        }
        // A refresh itself is not advanced, because it would replace a newer load.
        return isCheck && write.when() instanceof Condition.UnwrittenSince since
                ? write.when(new Condition.UnwrittenSince(advance(write, since.stamp())))
                : write;
    }

    private synchronized long advance(Command.Write write, long since) {
        Unchanged known = keys.get(new Slot(write.cacheId(), write.key()));
        return known != null && known.changed <= since ? Math.max(since, known.loaded) : since;
    }
}
