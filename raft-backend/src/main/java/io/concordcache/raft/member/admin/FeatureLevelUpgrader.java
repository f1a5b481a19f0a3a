package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.membership.FeatureLevelPolicy;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Raises the feature level on the leader, and rejects joining members that do not support it. {@link FeatureLevelPolicy}
 * decides. Thread-safe.
 */
public final class FeatureLevelUpgrader {
    private final Replica replica;
    private final GroupCommit commit;
    private final @Nullable MembershipMonitor monitor;
    private final Duration timeout;

    /** Keeps admissions from starting while the level is being raised. */
    private final Lock lock = new ReentrantLock();

    /** Admissions in flight, including those that nobody waits for. */
    private final AtomicInteger admissions = new AtomicInteger();

    /** The level that a joining member must support. One that was submitted to the log may be applied even if there was no response. */
    private volatile int proposed = FeatureLevel.MINIMUM;

    /** @param monitor null for a single node */
    public FeatureLevelUpgrader(
            Replica replica, GroupCommit commit, @Nullable MembershipMonitor monitor, Duration timeout) {
        this.replica = replica;
        this.commit = commit;
        this.monitor = monitor;
        this.timeout = timeout;
    }

    int level() {
        return replica.level();
    }

    /** Blocks until the level is at least the target. */
    public void raise(int target) {
        if (target > FeatureLevel.LATEST) {
            throw new RequestRejectedException(
                    Reason.NO_CLUSTER,
                    "not finalized: the leader's release lacks feature level " + target
                            + "; upgrade all members first");
        }
        if (level() >= target) {
            return;
        }
        acquire();
        try {
            if (level() < target) {
                requireSupport(target);
                propose(target);
            }
        } finally {
            lock.unlock();
        }
    }

    private void propose(int target) {
        int before = proposed;
        proposed = Math.max(before, target);
        Command command = new ControlCommand.SetLevel(target);
        try {
            var _ = Answers.await(commit.submit(command, CommandCodec.sizeBound(command)), timeout);
        } catch (StoreUnavailableException e) {
            proposed = before; // it was not appended
            throw e;
        }
    }

    private void requireSupport(int target) {
        if (admissions.get() > 0 && target > FeatureLevel.MINIMUM) {
            throw new StoreUnavailableException("not finalized: a member is being added; try again");
        }
        FeatureLevelPolicy.Blocked blocked = monitor == null
                ? null
                : FeatureLevelPolicy.raise(monitor.discover().peers(), target);
        if (blocked != null) {
            String why = "not finalized: " + blocked.why();
            throw blocked.isTransient()
                    ? new StoreUnavailableException(why)
                    : new RequestRejectedException(Reason.NO_CLUSTER, why);
        }
    }

    /** Starts admitting a member, if it supports the level. */
    CompletableFuture<?> admit(Response.ProbeResult joining, Supplier<CompletableFuture<?>> admission) {
        acquire();
        try {
            if (!replica.isLeading()
                    && joining.maxLevel() < FeatureLevel.LATEST) { // the log may hold a level that is not applied
                throw new StoreUnavailableException("not added: this member has just become leader; try again");
            }
            String refusal = FeatureLevelPolicy.joinRefusal(joining, Math.max(proposed, level()));
            if (refusal != null) {
                throw new RequestRejectedException(Reason.NO_CLUSTER, refusal);
            }
            CompletableFuture<?> begun = admission.get();
            admissions.incrementAndGet();
            var _ = begun.whenComplete((done, failure) -> admissions.decrementAndGet());
            return begun;
        } finally {
            lock.unlock();
        }
    }

    private void acquire() {
        try {
            if (!lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StoreUnavailableException("not done: the feature level is being raised; try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("not done: interrupted", e);
        }
    }
}
