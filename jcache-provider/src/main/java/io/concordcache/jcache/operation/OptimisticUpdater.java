package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Stamp;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Performs an optimistic read-modify-write: reads an entry, lets the caller decide, and writes only if the entry is
 * unchanged; otherwise retries. After several conflicts it locks the key, so that every caller makes progress.
 */
final class OptimisticUpdater {
    private static final int OPTIMISTIC_ROUNDS = 8;

    /**
     * The caller's decision about an entry.
     *
     * @param mutation null to leave the entry unchanged
     * @param isLoad whether the mutation only caches a value read elsewhere, so that the result is valid without it
     * @param writer run once by {@link WriteThrough} before the mutation; null for none
     */
    record Decision<R>(
            @Nullable Mutation mutation,
            R result,
            boolean isLoad,
            @Nullable Runnable writer) {
        Decision(@Nullable Mutation mutation, R result) {
            this(mutation, result, false, null);
        }

        static <R> Decision<R> leave(R result) {
            return new Decision<>(null, result);
        }
    }

    /**
     * The result of an update.
     *
     * @param outcome null if the entry was left unchanged
     * @param version the version of the unchanged entry; 0 if there is none or something was written
     */
    record Decided<R>(R result, @Nullable Outcome outcome, long version) {
        static <R> Decided<R> left(R result, @Nullable Seen seen) {
            return new Decided<>(result, null, seen == null ? 0 : seen.version());
        }

        static <R> Decided<R> written(R result, Outcome outcome) {
            return new Decided<>(result, outcome, 0);
        }

        boolean wrote() {
            return outcome != null && outcome.held();
        }

        /** Returns whether the write left an entry. */
        boolean stored() {
            return outcome != null && outcome.afterVersion() != 0;
        }
    }

    /** A snapshot of an entry, with only the fields that a decision may depend on. */
    record Seen(long version, Bytes value) {
        static @Nullable Seen of(@Nullable Entry entry) {
            return entry == null ? null : new Seen(entry.version(), entry.value());
        }

        static @Nullable Seen of(Outcome outcome) {
            Bytes value = outcome.beforeValue();
            return value == null ? null : new Seen(outcome.beforeVersion(), value);
        }
    }

    private final CacheClient client;
    private final KeyLocks locks;
    private final ClusterLoadLocks clusterLocks;
    private final Contention contention = new Contention();

    OptimisticUpdater(CacheClient client, KeyLocks locks, ClusterLoadLocks clusterLocks) {
        this.client = client;
        this.locks = locks;
        this.clusterLocks = clusterLocks;
    }

    /**
     * Updates the key, at first without a replicated lock. The function may be called several times; the last decision
     * applies.
     */
    <R> Decided<R> decide(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        return locks.briefly(client.cacheId(), key, () -> decideFreely(key, token -> Stamp.ZERO, decision));
    }

    /**
     * Like {@link #decide}, for slow functions, which are serialized by {@link KeyLocks} and {@link ClusterLoadLocks}.
     * A value for an absent key is guarded like a load.
     */
    <R> Decided<R> compute(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        Function<@Nullable Seen, Decision<R>> timed = seen -> {
            long started = System.nanoTime();
            Decision<R> made = decision.apply(seen);
            clusterLocks.took(System.nanoTime() - started);
            return made;
        };
        try (KeyLocks.Visit visit = locks.visit(client.cacheId(), key)) {
            visit.enter();
            Decided<R> decided = new PipelinedUpdate<>(client, clusterLocks, contention, visit, timed).decide();
            return decided != null
                    ? decided
                    : visit.answered(() -> {
                        try (ClusterLoadLocks.Pass clusterLock = clusterLocks.enter(key)) {
                            return decideFreely(key, client::loadStamp, timed);
                        }
                    });
        }
    }

    /** @param stamps maps a lock token, or 0 for none, to the load timestamp, or to 0 for no guard */
    private <R> Decided<R> decideFreely(
            Bytes key, LongUnaryOperator stamps, Function<@Nullable Seen, Decision<R>> decision) {
        Seen seen = Seen.of(client.getFromReplica(key));
        CacheClient.Patience deadline = client.patience();
        for (int round = 0; round < OPTIMISTIC_ROUNDS; round++) {
            Round<R> attempt = play(key, seen, 0, stamps, deadline, decision);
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

    private <R> Decided<R> decideLocked(
            Bytes key, LongUnaryOperator stamps, Function<@Nullable Seen, Decision<R>> decision) {
        Outcome lock = client.lock(key);
        long token = lock.afterVersion();
        boolean given = false;
        try {
            Seen seen = Seen.of(lock);
            CacheClient.Patience deadline = client.patience();
            while (true) {
                Round<R> attempt = play(key, seen, token, stamps, deadline, decision);
                if (attempt.decided != null) {
                    given = attempt.decided.wrote();
                    return attempt.decided;
                }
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
            @Nullable Decided<R> decided, @Nullable Seen seen) {}

    private <R> Round<R> play(
            Bytes key,
            @Nullable Seen seen,
            long token,
            LongUnaryOperator stamps,
            CacheClient.Patience deadline,
            Function<@Nullable Seen, Decision<R>> decision) {
        Condition when = unchanged(seen, stamps.applyAsLong(token));
        Decision<R> made = deadline.excluding(() -> decision.apply(seen));
        Mutation mutation = made.mutation();
        if (mutation == null) {
            return new Round<>(Decided.left(made.result(), seen), null);
        }
        Command.Write write =
                new Command.Write(client.cacheId(), key, when, mutation, Command.Returning.VALUE_BEFORE, token);
        Outcome outcome = made.isLoad() ? CacheClient.unlessFull(() -> client.write(write)) : client.write(write);
        if (outcome == null) {
            return new Round<>(Decided.left(made.result(), seen), null);
        }
        if (outcome.held()) {
            return new Round<>(Decided.written(made.result(), outcome), null);
        }
        if (!isRefusal(when, outcome)) {
            return new Round<>(null, Seen.of(outcome));
        }
        client.loads().refused.increment();
        // A client learns a newer timestamp only from a read.
        return made.isLoad()
                ? new Round<>(Decided.left(made.result(), null), null)
                : new Round<>(null, Seen.of(client.getFromReplica(key)));
    }

    /** Returns whether a write failed only because its absent key was written meanwhile. */
    static boolean isRefusal(Condition when, Outcome outcome) {
        return when instanceof Condition.AbsentSince && outcome.status() == Outcome.Status.FAILED && !outcome.existed();
    }

    /** @param stamp see {@link CacheClient#loadStamp}; 0 to accept any absence */
    static Condition unchanged(@Nullable Seen seen, long stamp) {
        return seen == null ? CacheClient.absentSince(stamp) : new Condition.VersionIs(seen.version());
    }
}
