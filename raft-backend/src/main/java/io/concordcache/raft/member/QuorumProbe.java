package io.concordcache.raft.member;

import io.concordcache.raft.commit.CircuitBreaker;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A member's probe for a quorum: waits at the {@link io.concordcache.raft.member.read.ReadBarrier}, as a linearizable read would. */
final class QuorumProbe implements CircuitBreaker.Probe {
    private final Supplier<MemberComponents> latest;
    private @Nullable CompletableFuture<Void> pass;

    /** @param latest supplies the newest incarnation; when one ends, its barrier fails all waiters */
    QuorumProbe(Supplier<MemberComponents> latest) {
        this.latest = latest;
    }

    @Override
    public boolean await(long nanos) {
        if (pass == null) {
            pass = latest.get().barrier.await();
        }
        try {
            pass.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | InterruptedException e) { // only the circuit breaker ends its probe
            return false;
        } catch (ExecutionException | CancellationException e) {
            pass = null;
            LockSupport.parkNanos(nanos);
            return false;
        }
    }

    @Override
    public String failure() {
        MemberComponents member = latest.get();
        String problem = member.statusReporter.problem();
        boolean isOnlyVoter =
                member.cluster != null && member.replica.membership().voters().equals(List.of(member.cluster.self()));
        return (isOnlyVoter
                        ? "this member is the only voter, but does not serve"
                        : "this member cannot reach a majority of the members, or cannot catch up with them")
                + (problem == null ? "" : "; " + problem);
    }

    @Override
    public void close() {
        if (pass != null) {
            pass.cancel(false);
        }
    }
}
