package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.member.replica.ReplicaSupervisor;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes leadership away from a member that has had a {@linkplain FatalErrors fatal error}. The member keeps voting and serving, so
 * the cluster keeps its quorum even if all members fail together. Has its own thread, because any other may be the one that died.
 */
public final class FatalErrorWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FatalErrorWatchdog.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long TRANSFER_TIMEOUT_MILLIS = 1_000;

    /** A member that is still the leader after this many checks (five seconds) restarts its Raft server. */
    private static final int CHECKS_BEFORE_RESTART = 20;

    private static final int CHECKS_PER_TRANSFER = 4;

    private final FatalErrors errors;
    private final ReplicaSupervisor supervisor;
    private final @Nullable MemberAdmin admin;
    private final Thread thread = StoreThreads.daemon("concord-watchdog").newThread(this::run);
    private volatile boolean closed;

    // Confined to the watchdog's thread.
    private long checksAsLeader;
    private int errorsAtRestart;
    private @Nullable Thread transfer;

    /** @param admin null for a single node */
    public FatalErrorWatchdog(FatalErrors errors, ReplicaSupervisor supervisor, @Nullable MemberAdmin admin) {
        this.errors = errors;
        this.supervisor = supervisor;
        this.admin = admin;
    }

    public void start() {
        thread.start();
    }

    private void run() {
        while (!closed) {
            try {
                check();
            } catch (RuntimeException | OutOfMemoryError e) {
                // The Raft server is restarting, or the heap is full; logging would need memory too.
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
    }

    private void check() {
        RatisMember member = supervisor.replica().memberOrNull();
        if (member == null) {
            return;
        }
        member.reportUncaughtTo(errors);
        int count = errors.count();
        if (count == 0) {
            return;
        }
        errors.logOnce();
        if (admin == null || !member.isLeader() || member.membership().voters().size() < 2) {
            checksAsLeader = 0;
            return;
        }
        long checks = checksAsLeader++;
        if (checks >= CHECKS_BEFORE_RESTART && count > errorsAtRestart) {
            supervisor.restartBecause("it is still the leader after a fatal error");
            errorsAtRestart = count;
        } else if (checks % CHECKS_PER_TRANSFER == 0 && (transfer == null || !transfer.isAlive())) {
            // On another thread: a broken Raft server may never return from the call.
            MemberAdmin cluster = admin;
            transfer = StoreThreads.daemon("concord-hand-over").newThread(() -> transferLeadership(member, cluster));
            transfer.start();
        }
    }

    private static void transferLeadership(RatisMember leader, MemberAdmin cluster) {
        try {
            List<Member> healthy = cluster.status().members().stream()
                    .filter(other -> other.role() == Role.FOLLOWER && other.problem() == null)
                    .map(MemberStatus::member)
                    .toList();
            Member successor = cluster.chooseSuccessor(leader, healthy, Duration.ZERO);
            if (successor != null) {
                LOG.warn("Transferring leadership to {} after a fatal error", successor);
                var _ = leader.transferLeadership(successor.id(), TRANSFER_TIMEOUT_MILLIS);
            }
        } catch (RuntimeException e) {
            LOG.debug("Leadership was not transferred", e);
        }
    }

    /** Does not wait. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
