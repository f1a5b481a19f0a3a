package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.ShardHealth;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Knows which shard last reported owning each hash slot of one cache. These are hints: a shard checks ownership itself, and a call that it
 * refuses is routed again. Thread-safe.
 */
final class SlotRouter {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** A slot without a known owner may be between two healthy shards for this long, although another shard is down. */
    private static final long MOVE_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Hints that have not changed for this long have been confirmed by the periodic refresh, so no move explains a missing owner. */
    private static final long CONFIRMED_NANOS = 2 * ShardDirectory.REFRESH_INTERVAL.toNanos() + MOVE_GRACE_NANOS;

    /** How long a call that fails fast waits for the refresh that it has started, in case the slots were repaired meanwhile. */
    private static final long REFRESH_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Claim(ShardConnection shard, SlotSet slots, long gained) {}

    /** The owner of each slot, as a small index, so that the table stays in the CPU's cache. Immutable. */
    static final class OwnerTable {
        private final @Nullable ShardConnection[] shards;
        private final char[] indexes = new char[SlotSet.SLOTS];

        /** A later claim overrides an earlier one. */
        private OwnerTable(List<Claim> claims) {
            shards = new ShardConnection[claims.size() + 1];
            for (int i = 1; i < shards.length; i++) {
                shards[i] = claims.get(i - 1).shard;
                for (int slot : claims.get(i - 1).slots.toArray()) {
                    indexes[slot] = (char) i;
                }
            }
        }

        /** Returns the exclusive upper bound of the indexes. */
        int size() {
            return shards.length;
        }

        int indexOf(Bytes key) {
            return indexes[SlotSet.slotOf(key)];
        }

        /** Returns null for the index of the keys without a known owner. */
        @Nullable
        ShardConnection shardAt(int index) {
            return shards[index];
        }
    }

    private final ShardDirectory directory;
    private final long cacheId;
    private final String name;
    private final Duration timeout;
    private volatile OwnerTable owners = new OwnerTable(List.of());
    private volatile List<Claim> claims = List.of();
    private volatile long changedNanos = System.nanoTime();

    /** Whether the home shard lacks the cache. If a rollback has removed it, the other shards restore it with the same id. */
    private volatile boolean destroyed;

    /** Guarded by this. */
    private boolean destroyedHere;

    /** The connections at the last update. Guarded by this. */
    private List<ShardConnection> shards = List.of();

    /** Claims that lacked a slot for a whole timeout. While they are current, calls on slots without an owner fail fast. */
    private volatile @Nullable List<Claim> incomplete;

    /** The directory must have seen the cache on the home shard. */
    SlotRouter(ShardDirectory directory, long cacheId, String name) {
        this.directory = directory;
        this.cacheId = cacheId;
        this.name = name;
        this.timeout = directory.home().store().operationTimeout();
    }

    long cacheId() {
        return cacheId;
    }

    long partitionId() {
        return Partition.idOf(cacheId);
    }

    ShardDirectory directory() {
        return directory;
    }

    Duration timeout() {
        return timeout;
    }

    boolean isDestroyed() {
        return destroyed;
    }

    synchronized void markDestroyed() {
        destroyed = true;
        destroyedHere = true;
        update();
    }

    /** Rebuilds the hints from the shards' last states. If two claim a slot, the one that gained slots later owns it. */
    synchronized void update() {
        ShardState home = directory.home().state();
        if (home != null && !destroyedHere) {
            destroyed = home.find(partitionId()) == null && (destroyed || !home.isSuspended());
        }
        List<Claim> now = new ArrayList<>();
        List<ShardConnection> connections = directory.connections();
        for (ShardConnection connection : connections) {
            ShardState state = connection.claimedState();
            Partition partition =
                    state == null || state.isSuspended() || destroyed ? null : state.partition(partitionId());
            if (partition != null) {
                now.add(new Claim(connection, partition.owned(), partition.lastGain()));
            }
        }
        now.sort(Comparator.comparingLong(Claim::gained));
        if (!now.equals(claims)) {
            changedNanos = System.nanoTime();
            owners = new OwnerTable(now);
            claims = now;
            incomplete = null;
        } else if (!connections.equals(shards)) {
            owners = new OwnerTable(now); // readers divide their near caches anew
        }
        shards = connections;
    }

    /** Returns the presumed owner of a key; null if none is known. */
    @Nullable
    ShardConnection ownerOf(Bytes key) {
        OwnerTable table = owners;
        return table.shardAt(table.indexOf(key));
    }

    /** Returns the current hints; another instance after they or the shards have changed. */
    OwnerTable owners() {
        return owners;
    }

    /** Splits slots by their presumed owners; those without one are left out. */
    Map<ShardConnection, SlotSet> split(SlotSet slots) {
        Map<ShardConnection, SlotSet> shares = new LinkedHashMap<>();
        List<Claim> known = claims;
        SlotSet left = slots;
        for (int i = known.size() - 1; i >= 0; i--) {
            SlotSet share = left.intersection(known.get(i).slots);
            if (!share.isEmpty()) {
                shares.put(known.get(i).shard, share);
                left = left.minus(share);
            }
        }
        return shares;
    }

    /** Returns whether a failure means only that the shard does not have the slot, so that the call is routed again. */
    static boolean isMisrouted(Throwable failure) {
        return failure instanceof RequestRejectedException rejected
                && (rejected.reason() == Reason.NOT_OWNER || rejected.reason() == Reason.NO_SUCH_CACHE);
    }

    /** Returns whether a call that a shard has not applied is routed again, because its keys have moved away meanwhile. */
    boolean hasMovedAway(ShardConnection shard, Throwable failure, List<Bytes> keys) {
        return failure instanceof StoreUnavailableException
                && keys.stream().map(this::ownerOf).allMatch(owner -> owner != null && !owner.equals(shard));
    }

    /** Adds the shard's name to a failure, and keeps its type. */
    static StoreException named(ShardConnection shard, Throwable failure) {
        String message = "shard '" + shard.shard().name() + "': " + failure.getMessage();
        if (failure instanceof RequestRejectedException rejected) {
            return new RequestRejectedException(rejected.reason(), message);
        }
        return failure instanceof StoreUnavailableException
                ? new StoreUnavailableException(message, failure)
                : new OutcomeUnknownException(message, failure);
    }

    /** The retries of one call while slots move. Used by one thread at a time. */
    final class Retry {
        private final long began;
        private long pause = FIRST_PAUSE_NANOS;

        Retry(long beganNanos) {
            began = beganNanos;
        }

        /**
         * Refreshes the hints in the background, and returns the time to wait, in nanoseconds.
         *
         * @param hasOwner whether all keys of the call have a presumed owner
         * @throws StoreException if the cache is destroyed, or the call must give up
         */
        long next(boolean hasOwner) {
            if (destroyed) {
                throw RequestRejectedException.noSuchCache(cacheId);
            }
            long elapsed = System.nanoTime() - began;
            boolean mayBeMoving = elapsed <= MOVE_GRACE_NANOS && System.nanoTime() - changedNanos <= CONFIRMED_NANOS;
            for (ShardConnection shard : directory.connections()) {
                StoreException failure = shard.failure();
                if (failure instanceof RequestRejectedException rejected && rejected.reason() == Reason.STORE_CLOSED) {
                    throw failure;
                }
                if (!hasOwner && failure != null && !mayBeMoving) {
                    StoreException down = named(shard, failure);
                    String suspension = suspension();
                    throw suspension == null
                            ? down
                            : new StoreUnavailableException(down.getMessage() + "; " + suspension, down);
                }
            }
            directory.refreshAllThrottled();
            List<Claim> known = claims;
            if (elapsed >= timeout.toNanos()) {
                if (!hasOwner && changedNanos - began <= 0) {
                    incomplete = known;
                }
                throw unserved("not applied within " + timeout.toMillis() + " ms");
            }
            if (!hasOwner && elapsed >= REFRESH_GRACE_NANOS && known.equals(incomplete)) {
                throw unserved("not applied");
            }
            long wait = pause;
            pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
            return wait;
        }

        private @Nullable String suspension() {
            return directory.connections().stream()
                    .filter(ShardConnection::isSuspended)
                    .map(shard -> "shard '" + shard.shard().name() + "': " + ShardHealth.AWAITS_CONFIRMATION)
                    .findFirst()
                    .orElse(null);
        }

        private StoreUnavailableException unserved(String outcome) {
            String suspension = suspension();
            if (suspension != null) {
                return new StoreUnavailableException(outcome + ": " + suspension);
            }
            for (ShardConnection shard : directory.connections()) {
                if (shard.state() == null) {
                    return new StoreUnavailableException(outcome + ": shard '"
                            + shard.shard().name() + "' has not responded; see: concord shards list");
                }
            }
            return new StoreUnavailableException(outcome + ": no shard serves a hash slot of the cache '" + name
                    + "', because it is moving or its shard lost data; see: concord shards list");
        }

        /** As {@link #next}, and waits. */
        void pause(boolean hasOwner) {
            LockSupport.parkNanos(next(hasOwner));
            if (Thread.currentThread().isInterrupted()) {
                throw new StoreUnavailableException("not applied: interrupted");
            }
        }
    }

    Retry retry() {
        return new Retry(System.nanoTime());
    }
}
