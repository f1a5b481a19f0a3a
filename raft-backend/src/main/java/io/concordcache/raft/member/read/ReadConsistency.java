package io.concordcache.raft.member.read;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.commit.WritePipeline;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Traces;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the read levels: decides what a read waits for, and whether its result may be returned. Thread-safe; blocks
 * for the operation timeout at most.
 *
 * <p>LINEARIZABLE reads hold a read lease or pass the {@link ReadBarrier} (docs/adr/0009-read-leases.md). SESSION reads
 * never see a state older than one read here before. EVENTUAL reads wait only while a snapshot is loading.
 */
public final class ReadConsistency {
    private final Replica replica;
    private final Runnable leaseWanted;
    private final ReadBarrier barrier;
    private final LeaderClock clock;
    private final WritePipeline writes;
    private final Traces traces;
    private final CircuitBreaker breaker;
    private final Duration operationTimeout;
    private final boolean singleNode;

    /** @param leaseWanted called for a read that a lease could have served; must not block */
    public ReadConsistency(
            MemberSettings settings,
            Replica replica,
            Runnable leaseWanted,
            ReadBarrier barrier,
            LeaderClock clock,
            WritePipeline writes,
            StoreRegistrations registrations) {
        this.replica = replica;
        this.leaseWanted = leaseWanted;
        this.barrier = barrier;
        this.clock = clock;
        this.writes = writes;
        this.traces = registrations.instruments().traces();
        this.breaker = registrations.breaker();
        this.operationTimeout = settings.operationTimeout();
        this.singleNode = settings.cluster() == null;
    }

    // Before a read

    /** Waits until a read of this level may be served locally, for any key. */
    public void awaitReady(ReadLevel level) {
        RatisStateMachine from = replica.stateMachine();
        replica.checkReadable();
        if (level == ReadLevel.SESSION) {
            var _ = awaitSessionState(from);
        } else if (level == ReadLevel.LINEARIZABLE && !singleNode) {
            var _ = passBarrier(from);
        }
    }

    /** Waits until a read of this level may be served locally; returns the state machine to read from. */
    RatisStateMachine awaitReadable(ReadLevel level, Predicate<ReadLeases> byLease) {
        RatisStateMachine from = replica.stateMachine();
        replica.checkReadable();
        if (level == ReadLevel.SESSION) {
            return awaitSessionState(from);
        }
        return level != ReadLevel.LINEARIZABLE || singleNode || byLease.test(from.leases())
                ? from
                : passWithoutLease(from);
    }

    /** As {@link #passBarrier}, and requests a lease for later reads. */
    RatisStateMachine passWithoutLease(RatisStateMachine asked) {
        leaseWanted.run();
        return passBarrier(asked);
    }

    /** Passes the barrier; returns this state machine or its replacement. */
    private RatisStateMachine passBarrier(RatisStateMachine asked) {
        RatisStateMachine from = asked;
        while (true) {
            traces.waiting("barrier", this::awaitBarrier);
            if (from == replica.stateMachine()) { // otherwise the Raft server restarted meanwhile
                return from;
            }
            from = replica.stateMachine();
            replica.checkReadable();
        }
    }

    /** Passes the barrier as a linearizable read would, without requesting a lease. */
    public void checkLinearizableRead(Duration timeout) {
        replica.checkReadable();
        if (!singleNode) {
            awaitBarrier(timeout);
        }
    }

    private void awaitBarrier() {
        awaitBarrier(operationTimeout);
    }

    private void awaitBarrier(Duration timeout) {
        breaker.check();
        ReadDeadline.check();
        CompletableFuture<Void> pass = barrier.await();
        try {
            breaker.await(pass, System.nanoTime(), timeout.toNanos());
        } catch (StoreUnavailableException e) {
            pass.cancel(false);
            throw e;
        } catch (TimeoutException e) {
            pass.cancel(false);
            throw new StoreUnavailableException(
                    "not read: no majority of the members responded within "
                            + timeout.toMillis()
                            + " ms, so this member cannot tell whether it is up to date; SESSION and EVENTUAL reads still work",
                    e);
        } catch (ExecutionException | CancellationException e) {
            throw new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /**
     * Returns this state machine or its replacement, once it has applied everything that sessions here may have seen.
     * After a restart it has only the state on disk, until the leader reports the commit index.
     */
    RatisStateMachine awaitSessionState(RatisStateMachine asked) {
        RatisStateMachine from = asked;
        while (!replica.isCaughtUpWithReads(from)) {
            awaitApplied(replica.seenIndex());
            from = replica.stateMachine();
            replica.checkReadable();
        }
        return from;
    }

    /** Waits until this replica has applied the entry at this index, which a client has seen on another member. */
    public void awaitApplied(long index) {
        try {
            CompletableFuture<Long> applied = replica.stateMachine().applied().await(index);
            var _ = applied.get(ReadDeadline.limit(applied, operationTimeout.toNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new StoreUnavailableException("not read: this member lags behind what the caller has seen", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Waits for the snapshot load for which this state machine has released its state. */
    void awaitLoaded(RatisStateMachine from) {
        replica.checkReadable();
        long before = from.applied().get(); // advances when the new state is in place
        if (!from.state().isReleased()) {
            return;
        }
        CompletableFuture<Long> loaded = from.applied().await(before + 1);
        try {
            var _ = loaded.get(ReadDeadline.limit(loaded, operationTimeout.toNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            replica.checkReadable();
            throw new StoreUnavailableException("not read: this member is loading a snapshot; try again", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Reads from the state, and retries on the next one if it was released meanwhile. */
    <T> T readLoaded(RatisStateMachine from, Function<CacheState, T> read) {
        while (true) {
            CacheState state = from.state();
            T found = read.apply(state);
            if (!state.isReleased()) {
                return found;
            }
            awaitLoaded(from);
        }
    }

    // After a read

    /** Repeats the read, each time after everything applied so far is stable, until its result may be returned. */
    <T extends @Nullable Object> T readSettled(RatisStateMachine from, Supplier<T> read, Predicate<T> isSettled) {
        long deadline = System.nanoTime() + operationTimeout.toNanos();
        while (true) {
            traces.waiting("settle", () -> awaitStable(from, deadline));
            T found = read.get();
            if (isSettled.test(found)) {
                return found;
            }
        }
    }

    private void awaitStable(RatisStateMachine from, long deadlineNanos) {
        CompletableFuture<?> reached = from.awaitStable(from.leases().applied());
        try {
            long now = System.nanoTime();
            var _ = breaker.await(reached, now, deadlineNanos - now);
        } catch (TimeoutException | ExecutionException e) {
            throw new StoreUnavailableException(
                    "not read: the newest change of the key did not reach all members that hold a read lease within "
                            + operationTimeout.toMillis() + " ms",
                    e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static StoreUnavailableException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new StoreUnavailableException("not read: interrupted", e);
    }

    /**
     * Throws if the cache does not exist. A cache that this replica lacks may not have been replicated yet, even under
     * a read lease, so its absence is confirmed with a quorum.
     */
    public void checkExists(long cacheId) {
        if (!replica.state().exists(cacheId)) {
            awaitReady(ReadLevel.LINEARIZABLE);
        }
        if (!replica.state().exists(cacheId)) {
            throw RequestRejectedException.noSuchCache(cacheId);
        }
        checkNotPartitioned(cacheId);
    }

    /** Throws if this is a partitioned cache, which would seem empty and idle to a caller without a router. */
    public void checkNotPartitioned(long cacheId) {
        CacheState state = replica.state();
        CacheInfo partitioned = state.shards().isPartitioned(cacheId) ? state.cache(cacheId) : null;
        if (partitioned != null) {
            throw RequestRejectedException.partitioned(partitioned.definition().name());
        }
    }

    /**
     * Runs a read of a partition.
     *
     * @throws RequestRejectedException unless this shard served the slots of all keys from before the read until after it
     */
    <T extends @Nullable Object> T readOwned(long partitionId, List<Bytes> keys, Supplier<T> read) {
        Partition before = replica.state().shards().partition(partitionId);
        if (before == null || isSuspended() || !before.ownedSince(before, keys)) {
            throw RequestRejectedException.notOwner();
        }
        T result = read.get();
        Partition after = replica.state().shards().partition(partitionId);
        if (after == null || isSuspended() || !after.ownedSince(before, keys)) {
            throw RequestRejectedException.notOwner();
        }
        return result;
    }

    /** In this order: the suspension is applied before the doubt ends. */
    private boolean isSuspended() {
        return replica.mayBeRolledBack() || replica.state().shards().isSuspended();
    }

    // Time

    /** Returns this member's estimate of the cluster time. */
    public long nowMillis() {
        return singleNode || replica.isLeading() ? clock.millis() : clock.estimate();
    }

    /** Returns whether this expiry time has passed, by this member's estimate. */
    boolean isExpired(long expiresAtMillis) {
        return expiresAtMillis != Expiry.NEVER && expiresAtMillis <= nowMillis();
    }

    /**
     * Returns whether this expiry time may have passed, so that {@link #advanceTime} must decide. After a leader change,
     * no log entry shows yet how long there was no leader.
     */
    public boolean mayBeExpired(long expiresAtMillis) {
        return expiresAtMillis != Expiry.NEVER
                && expiresAtMillis <= (singleNode || replica.isLeading() ? clock.millis() : clock.latest());
    }

    /** Appends a tick, which advances the cluster time and expires due entries; blocks until it is applied locally. */
    public void advanceTime() {
        var _ = writes.executeForRead(new ControlCommand.Tick());
        clock.forgetPreviousLeader();
    }
}
