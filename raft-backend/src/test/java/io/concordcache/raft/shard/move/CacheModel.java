package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** What one partitioned cache must contain, wherever its slots are. It follows the commands in the order in which shards apply them. */
final class CacheModel {
    /** The expected state of one key. */
    static final class KeyState {
        final Bytes key;
        Entry entry;
        long newestVersion;
        long lockToken;
        long lockDeadlineMillis;
        /** Counts the puts, removals and clears, each of which makes earlier loads stale. */
        int writes;

        KeyState(Bytes key) {
            this.key = key;
        }

        Entry entryAt(long stamp) {
            return entry == null || entry.isExpiredAt(Stamp.millis(stamp)) ? null : entry;
        }

        private boolean isLockedAt(long stamp) {
            return lockToken != 0 && lockDeadlineMillis > Stamp.millis(stamp);
        }
    }

    final long partitionId;
    final Map<Bytes, KeyState> keys = new TreeMap<>();

    /** The slots that a shard owned or was moving when it lost its log. Only these may be recreated empty. */
    private SlotSet mayBeLost = SlotSet.NONE;

    /** The slots that had an owner at the last check. */
    private SlotSet lastOwned = SlotSet.ALL;

    private List<Object> lastPartitions = List.of();

    CacheModel(long partitionId, List<Bytes> keys) {
        this.partitionId = partitionId;
        keys.forEach(key -> this.keys.put(key, new KeyState(key)));
    }

    void mayHaveLost(SlotSet slots) {
        mayBeLost = mayBeLost.union(slots);
    }

    /** Follows a command that a shard has applied with this timestamp. */
    void applied(Command command, Applied applied, long stamp) {
        for (Change change : applied.changes()) {
            if (change.kind() == Change.Kind.EXPIRED && change.cacheId() == partitionId) {
                expired(change);
            }
        }
        Outcome outcome = applied.outcomes().get(0).get(0);
        if (outcome.status() == Outcome.Status.MOVED || outcome.status() == Outcome.Status.NO_CACHE) {
            return;
        }
        if (command instanceof Command.Write write && write.cacheId() == partitionId) {
            written(write, outcome, stamp);
        } else if (command instanceof Command.LockKey lock && lock.cacheId() == partitionId) {
            locked(lock, outcome, stamp);
        } else if (command instanceof Command.UnlockKey unlock && unlock.cacheId() == partitionId) {
            unlocked(unlock, outcome, stamp);
        } else if (command instanceof Command.Sharding sharding && outcome.held()) {
            if (sharding.step() instanceof ShardCommand.ClearSlots clear && clear.partitionId() == partitionId) {
                cleared(SlotSet.of(outcome.beforeValue()));
            } else if (sharding.step() instanceof ShardCommand.Repair repair && repair.partitionId() == partitionId) {
                recreated(repair.adopt());
            }
        }
    }

    private void expired(Change change) {
        KeyState state = keys.get(change.key());
        Violation.check(
                change.before().equals(state.entry) && state.entryAt(change.stamp()) == null,
                Violation.Kind.EXPIRY,
                () -> change + ", but the entry is " + state.entry);
        state.entry = null;
    }

    private void written(Command.Write write, Outcome outcome, long stamp) {
        KeyState state = keys.get(write.key());
        boolean isLocked = state.isLockedAt(stamp) && state.lockToken != write.lock();
        Violation.check(
                isLocked == (outcome.status() == Outcome.Status.LOCKED),
                Violation.Kind.LOCK,
                () -> write + ": " + outcome);
        if (isLocked) {
            return;
        }
        Violation.check(
                outcome.beforeVersion() == (state.entry == null ? 0 : state.entry.version()),
                Violation.Kind.WRONG_ENTRY,
                () -> write + ": " + outcome + ", but the entry is " + state.entry);
        if (!outcome.held()) {
            return;
        }
        if (write.lock() != 0) {
            state.lockToken = 0;
        }
        if (write.then() instanceof Mutation.Put put) {
            Violation.check(
                    outcome.afterVersion() > state.newestVersion,
                    Violation.Kind.VERSION,
                    () -> write + ": " + outcome + " after version " + state.newestVersion);
            state.newestVersion = outcome.afterVersion();
            state.entry = Entry.of(put.value(), outcome.afterVersion(), deadline(put.expiry(), stamp));
            state.writes++;
        } else if (write.then() instanceof Mutation.Touch touch) {
            Entry before = state.entry;
            state.entry =
                    before == null ? null : Entry.of(before.value(), before.version(), deadline(touch.expiry(), stamp));
        } else {
            state.entry = null;
            state.writes++;
        }
    }

    private static long deadline(Expiry expiry, long stamp) {
        return expiry.equals(Expiry.ETERNAL) ? Expiry.NEVER : Stamp.millis(stamp) + expiry.millis();
    }

    private void locked(Command.LockKey lock, Outcome outcome, long stamp) {
        KeyState state = keys.get(lock.key());
        Violation.check(outcome.held() != state.isLockedAt(stamp), Violation.Kind.LOCK, () -> lock + ": " + outcome);
        if (outcome.held()) {
            state.lockToken = outcome.afterVersion();
            state.lockDeadlineMillis = Stamp.millis(stamp) + lock.ttlMillis();
        }
    }

    private void unlocked(Command.UnlockKey unlock, Outcome outcome, long stamp) {
        KeyState state = keys.get(unlock.key());
        boolean isHolder = state.isLockedAt(stamp) && state.lockToken == unlock.lock();
        Violation.check(outcome.held() == isHolder, Violation.Kind.LOCK, () -> unlock + ": " + outcome);
        if (isHolder) {
            state.lockToken = 0;
        }
    }

    private void cleared(SlotSet slots) {
        for (KeyState state : keys.values()) {
            if (slots.containsKey(state.key)) {
                state.entry = null;
                state.writes++;
            }
        }
    }

    /** Recreates those of the slots that had no owner; a duplicate of the repair finds none. */
    private void recreated(SlotSet slots) {
        SlotSet lost = slots.minus(lastOwned);
        Violation.check(
                lost.minus(mayBeLost).isEmpty(), Violation.Kind.WRONG_ENTRY, () -> "a repair emptied intact slots");
        mayBeLost = mayBeLost.minus(lost);
        keys.replaceAll((key, state) -> lost.containsKey(key) ? new KeyState(key) : state);
    }

    /** Checks that each slot has one owner or is in transit, and that the owners have exactly the expected entries. */
    void check(List<SimulatedShard> shards) {
        List<Object> partitions = new ArrayList<>();
        shards.forEach(shard -> partitions.add(shard.partition(partitionId)));
        if (!partitions.equals(lastPartitions)) {
            lastPartitions = partitions;
            checkOwners(shards);
        }
        shards.forEach(shard -> checkEntries(shard, shard.owned(partitionId)));
    }

    private void checkOwners(List<SimulatedShard> shards) {
        SlotSet owned = SlotSet.NONE;
        SlotSet accounted = mayBeLost;
        for (SimulatedShard shard : shards) {
            SlotSet own = shard.owned(partitionId);
            Violation.check(
                    owned.intersection(own).isEmpty(),
                    Violation.Kind.TWO_OWNERS,
                    () -> shard.name + " owns another's slots");
            owned = owned.union(own);
            Partition.Outgoing move = shard.outgoing(partitionId);
            accounted = move == null ? accounted : accounted.union(move.slots());
        }
        lastOwned = owned;
        Violation.check(
                owned.union(accounted).equals(SlotSet.ALL), Violation.Kind.NO_OWNER, () -> "slots have vanished");
        for (SimulatedShard shard : shards) {
            Violation.check(
                    shard.leased
                            .getOrDefault(partitionId, SlotSet.NONE)
                            .intersection(owned)
                            .isEmpty(),
                    Violation.Kind.STALE_LEASE,
                    () -> "a lease on " + shard.name + " may serve slots that have a new owner");
        }
    }

    private void checkEntries(SimulatedShard shard, SlotSet owned) {
        CacheReader reader = shard.state().reader(partitionId);
        if (reader == null) {
            return;
        }
        for (KeyState state : keys.values()) {
            Entry actual = reader.get(state.key);
            Entry expected =
                    owned.containsKey(state.key) ? state.entryAt(shard.state().lastStamp()) : null;
            Violation.check(
                    Objects.equals(actual, expected),
                    Violation.Kind.WRONG_ENTRY,
                    () -> shard.name + " has " + actual + " for " + state.key + " instead of " + expected);
            Violation.check(
                    actual == null || actual.version() <= shard.state().lastStamp(),
                    Violation.Kind.VERSION,
                    () -> "the clock of " + shard.name + " is behind " + actual);
        }
    }
}
