package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.List;

/**
 * Predicts, on the leader, the timestamps of log entries before they are applied. This lets a write depend on the
 * version stored by an earlier command of the same entry, see {@link Condition.VersionIs#ofCommandBefore}.
 *
 * <p>After an entry that is not applied, such as a duplicate, predictions are too high until the clock reaches the next
 * millisecond; they are never too low. A wrong prediction is therefore newer than any version from before the entry, so
 * the condition fails and the sender retries. It could equal the timestamp of a later command of the same entry, so
 * nothing is predicted if a command between the two may have changed the key. Thus no condition ever holds wrongly. Not
 * thread-safe.
 */
public final class Forecast {
    private long last = Stamp.ZERO;

    /**
     * Resolves the placeholder versions in the next entry to append. The result has the same encoded size.
     *
     * @param applied the last applied timestamp; a new leader has applied all entries of earlier leaders
     */
    public LogEntry next(LogEntry entry, long applied) {
        long first = Stamp.next(
                Math.max(last, applied), entry.leaderMillis()); // the entry's clock tick takes the first timestamp
        last = first + entry.commands().size();
        return hasToCome(entry)
                ? new LogEntry(
                        entry.leaderMillis(),
                        entry.client(),
                        entry.sequence(),
                        entry.acknowledged(),
                        resolveVersions(entry.commands(), first))
                : entry;
    }

    /** Returns whether any condition of the entry is a placeholder version. */
    public static boolean hasToCome(LogEntry entry) {
        for (Command command : entry.commands()) {
            if (command instanceof Command.Write write && placesBefore(write) > 0) {
                return true;
            }
        }
        return false;
    }

    private static int placesBefore(Command.Write write) {
        return write.when() instanceof Condition.VersionIs is ? is.placesBefore() : 0;
    }

    private static List<Command> resolveVersions(List<Command> commands, long first) {
        List<Command> known = new ArrayList<>(commands.size());
        for (Command command : commands) {
            int places = command instanceof Command.Write write ? placesBefore(write) : 0;
            boolean isThere = places > 0
                    && places <= known.size()
                    && known.subList(known.size() - places + 1, known.size()).stream()
                            .allMatch(between -> isUnaffectedBy((Command.Write) command, between));
            known.add(
                    isThere && command instanceof Command.Write write
                            ? write.when(new Condition.VersionIs(first + 1 + known.size() - places))
                            : command);
        }
        return known;
    }

    /** Returns whether the other command certainly does not change this write's entry. */
    private static boolean isUnaffectedBy(Command.Write write, Command other) {
        return other instanceof Command.Write of
                ? of.cacheId() != write.cacheId() || !of.key().equals(write.key())
                : other instanceof Command.LockKey
                        || other instanceof Command.UnlockKey
                        || other instanceof ControlCommand.Tick;
    }
}
