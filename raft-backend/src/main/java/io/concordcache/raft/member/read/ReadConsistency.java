package io.concordcache.raft.member.read;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.commit.Writes;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Expiry;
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
 * What a read of each level waits for, and whether what it finds may be told. Called by any thread, which is blocked for the
 * operation timeout at most.
 *
 * <p>LINEARIZABLE reads hold a read lease or pass the {@link ReadBarrier}: docs/adr/0009-read-leases.md. SESSION reads go no
 * further back than what was read here before, and EVENTUAL ones wait only while a snapshot is loaded.
 */
public final class ReadConsistency {
    private final Replica replica;
    private final Runnable leaseWanted;
    private final ReadBarrier barrier;
    private final LeaderClock clock;
    private final Writes writes;
    private final Traces traces;
    private final CircuitBreaker breaker;
    private final Duration operationTimeout;
    private final boolean alone;

    /** @param leaseWanted called when a read comes that a lease would have answered; must not wait */
    public ReadConsistency(
            MemberSettings settings,
            Replica replica,
            Runnable leaseWanted,
            ReadBarrier barrier,
            LeaderClock clock,
            Writes writes,
            StoreRegistrations users) {
        this.replica = replica;
        this.leaseWanted = leaseWanted;
        this.barrier = barrier;
        this.clock = clock;
        this.writes = writes;
        this.traces = users.traces();
        this.breaker = users.breaker();
        this.operationTimeout = settings.operationTimeout();
        this.alone = settings.cluster() == null;
    }

    // Before a read

    /** Waits until a read of this level may be answered here, whatever it reads. */
    public void ready(ReadLevel level) {
        RatisStateMachine from = replica.stateMachine();
        replica.checkReadable();
        if (level == ReadLevel.SESSION) {
            var unused = seen(from);
        } else if (level == ReadLevel.LINEARIZABLE && !alone) {
            var unused = passBarrier(from);
        }
    }

    /** Waits until a read of this level may be answered here; returns what from. */
    RatisStateMachine readable(ReadLevel level, Predicate<ReadLeases> byLease) {
        RatisStateMachine from = replica.stateMachine();
        replica.checkReadable();
        if (level == ReadLevel.SESSION) {
            return seen(from);
        }
        return level != ReadLevel.LINEARIZABLE || alone || byLease.test(from.leases()) ? from : passWithoutLease(from);
    }

    /** For a read that no lease answers: as {@link #passBarrier}, and there may be a lease for the next. */
    RatisStateMachine passWithoutLease(RatisStateMachine asked) {
        leaseWanted.run();
        return passBarrier(asked);
    }

    /** Passes the barrier with this state machine, or the one that took its place; returns it. */
    private RatisStateMachine passBarrier(RatisStateMachine asked) {
        RatisStateMachine from = asked;
        while (true) {
            traces.waiting("barrier", this::awaitBarrier);
            if (from == replica.stateMachine()) { // else the member was started again meanwhile
                return from;
            }
            from = replica.stateMachine();
            replica.checkReadable();
        }
    }

    /** Passes the barrier as a linearizable read would, without requesting a lease. */
    public void checkLinearizableRead(Duration timeout) {
        replica.checkReadable();
        if (!alone) {
            awaitBarrier(timeout);
        }
    }

    private void awaitBarrier() {
        awaitBarrier(operationTimeout);
    }

    private void awaitBarrier(Duration timeout) {
        breaker.check();
        CompletableFuture<Void> pass = barrier.await();
        try {
            breaker.await(pass, System.nanoTime(), timeout.toNanos());
        } catch (StoreUnavailableException e) {
            pass.cancel(false);
            throw e;
        } catch (TimeoutException e) {
            pass.cancel(false);
            throw new StoreUnavailableException(
                    "not read: no majority of the members answered within "
                            + timeout.toMillis()
                            + " ms, so this one cannot tell whether it is up to date; reads of level SESSION and EVENTUAL"
                            + " go on",
                    e);
        } catch (ExecutionException | CancellationException e) {
            throw new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /**
     * This state machine, or the one that took its place, when it has what sessions here may have seen: one that was started
     * again begins with what the disk has, until the leader says what is committed.
     */
    RatisStateMachine seen(RatisStateMachine asked) {
        RatisStateMachine from = asked;
        while (!replica.hasSeen(from)) {
            awaitApplied(replica.seenIndex());
            from = replica.stateMachine();
            replica.checkReadable();
        }
        return from;
    }

    /** Waits until this replica has applied the entry of this index; for clients that have seen it elsewhere. */
    public void awaitApplied(long index) {
        try {
            var unused = replica.stateMachine()
                    .applied()
                    .await(index)
                    .get(operationTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new StoreUnavailableException("not read: this member lags behind what the caller has seen", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Waits until the snapshot is loaded for which this state machine has released its state. */
    void awaitLoaded(RatisStateMachine from) {
        replica.checkReadable();
        long before = from.applied().get(); // advances when the new state is in place
        if (!from.state().isReleased()) {
            return;
        }
        CompletableFuture<Long> loaded = from.applied().await(before + 1);
        try {
            var unused = loaded.get(operationTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            replica.checkReadable();
            throw new StoreUnavailableException("not read: this member is loading a snapshot; try again", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Reads entries, and again from the next state if this one was released meanwhile. */
    <T> T loaded(RatisStateMachine from, Function<CacheState, T> read) {
        while (true) {
            CacheState state = from.state();
            T found = read.apply(state);
            if (!state.isReleased()) {
                return found;
            }
            awaitLoaded(from);
        }
    }

    // After it

    /** Reads again, each time when what was applied before is stable, until what is found may be told. */
    <T extends @Nullable Object> T settled(RatisStateMachine from, Supplier<T> read, Predicate<T> isSettled) {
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
            var unused = breaker.await(reached, now, deadlineNanos - now);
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
     * A cache that this replica does not know may only not have come here yet, whatever its lease says of the key: refused
     * is what surely is not there.
     */
    public void checkExists(long cacheId) {
        if (replica.state().exists(cacheId)) {
            return;
        }
        ready(ReadLevel.LINEARIZABLE);
        if (!replica.state().exists(cacheId)) {
            throw RequestRejectedException.noSuchCache(cacheId);
        }
    }

    // Time

    /** The time of the caches, as far as this member can tell. */
    public long nowMillis() {
        return alone || replica.isLeading() ? clock.millis() : clock.estimate();
    }

    /** Whether what ends then should have ended, as far as this member can tell. */
    boolean isLate(long expiresAtMillis) {
        return expiresAtMillis != Expiry.NEVER && expiresAtMillis <= nowMillis();
    }

    /**
     * Whether what ends then may have ended, so that {@link #passTime} must tell: after a change of the leader no entry of
     * the log says yet for how long there was none.
     */
    public boolean mayBeLate(long expiresAtMillis) {
        return expiresAtMillis != Expiry.NEVER
                && expiresAtMillis <= (alone || replica.isLeading() ? clock.millis() : clock.latest());
    }

    /** Has the log look at the clock, and so end what is to end; blocks until that is applied here. */
    public void passTime() {
        var unused = writes.execute(new Command.Tick());
        clock.settled();
    }
}
