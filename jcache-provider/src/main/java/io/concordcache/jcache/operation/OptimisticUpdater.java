package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Performs an optimistic read-modify-write: reads an entry, lets the caller decide, and writes only if the entry is
 * unchanged; otherwise retries. After several conflicts it locks the key, so that every caller makes progress.
 */
final class OptimisticUpdater {
    private static final int OPTIMISTIC_ROUNDS = 8;

    private final CacheClient client;
    private final KeyLocks locks;
    private final ClusterLoadLocks clusterLocks;
    private final ContentionTracker contention = new ContentionTracker();

    OptimisticUpdater(CacheClient client, KeyLocks locks, ClusterLoadLocks clusterLocks) {
        this.client = client;
        this.locks = locks;
        this.clusterLocks = clusterLocks;
    }

    /**
     * Updates the key, at first without a replicated lock. The function may be called several times; the last decision
     * applies.
     */
    <R> UpdateResult<R> decide(Bytes key, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        return locks.runWrite(client.cacheId(), key, () -> decideOptimistically(key, token -> Stamp.ZERO, decision));
    }

    /**
     * Like {@link #decide}, for slow functions, which are serialized by {@link KeyLocks} and {@link ClusterLoadLocks}.
     * A value for an absent key is guarded like a load.
     */
    <R> UpdateResult<R> compute(Bytes key, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        Function<@Nullable EntrySnapshot, Decision<R>> timed = seen -> {
            long started = System.nanoTime();
            Decision<R> made = decision.apply(seen);
            clusterLocks.recordDuration(System.nanoTime() - started);
            return made;
        };
        try (KeyLocks.Visit visit = locks.visit(client.cacheId(), key)) {
            visit.enter();
            UpdateResult<R> decided = new PipelinedUpdate<>(client, clusterLocks, contention, visit, timed).decide();
            return decided != null
                    ? decided
                    : visit.runFailingFast(() -> {
                        try (ClusterLoadLocks.Permit clusterLock = clusterLocks.enter(key)) {
                            return decideOptimistically(key, client::loadStamp, timed);
                        }
                    });
        }
    }

    /** @param stamps maps a lock token, or 0 for none, to the load timestamp, or to 0 for no guard */
    private <R> UpdateResult<R> decideOptimistically(
            Bytes key, LongUnaryOperator stamps, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        EntrySnapshot seen = EntrySnapshot.of(client.getFromReplica(key));
        CacheClient.Deadline deadline = client.newDeadline();
        for (int round = 0; round < OPTIMISTIC_ROUNDS; round++) {
            Round<R> attempt = attempt(key, seen, 0, stamps, deadline, decision, false);
            if (attempt.decided != null) {
                return attempt.decided;
            }
            seen = attempt.seen;
            if (round > 0) {
                deadline.pause("other clients keep changing the key");
            }
        }
        return decideLocked(key, stamps, decision);
    }

    private <R> UpdateResult<R> decideLocked(
            Bytes key, LongUnaryOperator stamps, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        Outcome lock = client.lock(key);
        long token = lock.afterVersion();
        boolean given = false;
        try {
            EntrySnapshot seen = EntrySnapshot.of(lock);
            CacheClient.Deadline deadline = client.newDeadline();
            boolean wasRefused = false;
            while (true) {
                Round<R> attempt = attempt(key, seen, token, stamps, deadline, decision, wasRefused);
                if (attempt.decided != null) {
                    given = attempt.decided.wrote();
                    return attempt.decided;
                }
                wasRefused = !wasRefused && seen == null && attempt.seen == null;
                // Expiry and clear bypass the lock, and the lock itself may expire.
                seen = attempt.seen;
                deadline.pause("the key keeps changing under its lock");
            }
        } finally {
            if (!given) {
                client.unlock(key, token);
            }
        }
    }

    /** The result of one attempt: either the final result, or the entry for the next attempt. */
    private record Round<R>(
            @Nullable UpdateResult<R> decided, @Nullable EntrySnapshot seen) {}

    private <R> Round<R> attempt(
            Bytes key,
            @Nullable EntrySnapshot seen,
            long token,
            LongUnaryOperator stamps,
            CacheClient.Deadline deadline,
            Function<@Nullable EntrySnapshot, Decision<R>> decision,
            boolean wasRefusedUnderLock) {
        Condition when = UpdateConditions.unchanged(seen, stamps.applyAsLong(token));
        Decision<R> made = deadline.excluding(() -> decision.apply(seen));
        Mutation mutation = made.mutation();
        if (mutation == null) {
            return new Round<>(UpdateResult.unchanged(made.result(), seen), null);
        }
        Command.Write write = new Command.Write(
                client.cacheId(),
                key,
                wasRefusedUnderLock ? UpdateConditions.ignoringSoftLocks(when, made) : when,
                mutation,
                Command.Returning.VALUE_BEFORE,
                token);
        Outcome outcome = made.isLoad() ? CacheClient.unlessFull(() -> client.write(write)) : client.write(write);
        if (outcome == null) {
            return new Round<>(UpdateResult.unchanged(made.result(), seen), null);
        }
        if (outcome.held()) {
            return new Round<>(UpdateResult.written(made.result(), outcome), null);
        }
        if (!UpdateConditions.isRefusal(when, outcome)) {
            return new Round<>(null, EntrySnapshot.of(outcome));
        }
        client.loads().refused.increment();
        // A client learns a newer timestamp only from a read.
        return made.isLoad()
                ? new Round<>(UpdateResult.unchanged(made.result(), null), null)
                : new Round<>(null, EntrySnapshot.of(client.getFromReplica(key)));
    }
}
