package io.concordcache.server;

import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Shows the progress of the shard coordinator until a goal is reached or the progress stalls. Not thread-safe. */
final class RebalanceWaiter {
    /** How long one poll waits for the added shards. */
    static final Duration VIEW_TIMEOUT = Duration.ofSeconds(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ShardAdmin admin;
    private final Duration stallTimeout;
    private final Consumer<String> warnings;
    private @Nullable ClusterView previous;
    private long progressedNanos = System.nanoTime();
    private long movedSlots;
    private String problem = "";

    /** @param warnings receives each new problem */
    RebalanceWaiter(ShardAdmin admin, Duration stallTimeout, Consumer<String> warnings) {
        this.admin = admin;
        this.stallTimeout = stallTimeout;
        this.warnings = warnings;
    }

    /**
     * Returns the first view that satisfies the goal. Outlasts a failover of the home shard.
     *
     * @throws StoreUnavailableException if nothing has progressed for the stall timeout
     */
    ClusterView await(Predicate<ClusterView> goal) {
        try (Progress progress = Progress.of("slots", 0)) {
            while (true) {
                ClusterView view = poll();
                if (view != null) {
                    track(view);
                    progress.stepTo(movedSlots, movedSlots + view.missingSlots());
                    if (goal.test(view)) {
                        return view;
                    }
                    report(view.problem());
                }
                if (System.nanoTime() - progressedNanos > stallTimeout.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw stalled();
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private @Nullable ClusterView poll() {
        try {
            return admin.view(VIEW_TIMEOUT);
        } catch (StoreUnavailableException e) {
            report("the home shard does not respond: " + e.getMessage());
            return null;
        }
    }

    /** A shard that stops or resumes responding changes the count of missing slots, but is no progress. */
    private void track(ClusterView view) {
        ClusterView before = previous;
        previous = view;
        boolean hasNewTopology =
                before == null || before.topology().version() != view.topology().version();
        if (hasNewTopology) {
            progressedNanos = System.nanoTime();
        }
        // The last move of a change is often seen together with the topology that completes it.
        if (before != null
                && (hasNewTopology
                        || before.states().keySet().equals(view.states().keySet()))) {
            long moved = before.missingSlots() - view.missingSlots();
            if (moved > 0) {
                movedSlots += moved;
                progressedNanos = System.nanoTime();
            }
        }
    }

    private void report(String now) {
        if (!now.isEmpty() && !now.equals(problem)) {
            warnings.accept("waiting: " + now);
        }
        problem = now;
    }

    private StoreUnavailableException stalled() {
        String cause = problem.isEmpty()
                ? "no problem is reported; check 'concord status', and that the home shard's leader is a 'concord server'"
                : problem;
        return new StoreUnavailableException(
                "no progress for " + stallTimeout.toSeconds() + " s: " + cause
                        + ". Any change stays recorded, and continues once the cause is fixed; wait for it with: concord shards rebalance");
    }
}
