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
 * Reads an entry, lets the caller decide, and writes under the condition that nobody has changed it meanwhile; starts
 * again if somebody has. After some lost rounds it takes the lock of the key, so that everybody makes progress.
 */
final class OptimisticUpdater {
    private static final int OPTIMISTIC_ROUNDS = 8;

    /**
     * What the caller makes of an entry.
     *
     * @param mutation null to leave the entry as it is
     * @param isLoad whether the mutation only caches what was read from elsewhere, so that the result stands without it
     * @param writer to be run once before the mutation, by {@link WriteThrough}; null for none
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
     * What came of it.
     *
     * @param outcome null if the decision was to leave the entry
     * @param version of the entry that was left; 0 for none, and if something was written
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

        /** Whether an entry is there afterwards. */
        boolean stored() {
            return outcome != null && outcome.afterVersion() != 0;
        }
    }

    /** An entry as it was read, with only what a decision may depend on. */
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
    private final ClusterLoadLocks turns;
    private final Contention contention = new Contention();

    OptimisticUpdater(CacheClient client, KeyLocks locks, ClusterLoadLocks turns) {
        this.client = client;
        this.locks = locks;
        this.turns = turns;
    }

    /** Decides without a lock first. The decision may be asked several times, the last one counts. */
    <R> Decided<R> decide(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        return locks.briefly(client.cacheId(), key, () -> decideFreely(key, token -> Stamp.ZERO, decision));
    }

    /** As {@link #decide} for what may take long: one after the other, as {@link KeyLocks} and {@link ClusterLoadLocks} say. A value for a key without an entry is guarded as a load is. */
    <R> Decided<R> compute(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        Function<@Nullable Seen, Decision<R>> timed = seen -> {
            long started = System.nanoTime();
            Decision<R> made = decision.apply(seen);
            turns.took(System.nanoTime() - started);
            return made;
        };
        try (KeyLocks.Visit visit = locks.visit(client.cacheId(), key)) {
            visit.enter();
            Decided<R> decided = new PipelinedUpdate<>(client, turns, contention, visit, timed).decide();
            return decided != null
                    ? decided
                    : visit.answered(() -> {
                        try (ClusterLoadLocks.Pass turn = turns.enter(key)) {
                            return decideFreely(key, client::loadStamp, timed);
                        }
                    });
        }
    }

    /** @param stamps the load stamp for the token of a lock, or for 0; itself 0 for no guard */
    private <R> Decided<R> decideFreely(
            Bytes key, LongUnaryOperator stamps, Function<@Nullable Seen, Decision<R>> decision) {
        Seen seen = Seen.of(client.getFromReplica(key));
        CacheClient.Patience patience = client.patience();
        for (int round = 0; round < OPTIMISTIC_ROUNDS; round++) {
            Round<R> played = play(key, seen, 0, stamps, patience, decision);
            if (played.decided != null) {
                return played.decided;
            }
            seen = played.seen;
            if (round > 0) {
                patience.pause("other clients keep changing the key");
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
            CacheClient.Patience patience = client.patience();
            while (true) {
                Round<R> played = play(key, seen, token, stamps, patience, decision);
                if (played.decided != null) {
                    given = played.decided.wrote();
                    return played.decided;
                }
                // Expiry and clear pass a lock, and it ends by itself after a while.
                seen = played.seen;
                patience.pause("the key keeps changing under its lock");
            }
        } finally {
            if (!given) {
                client.unlock(key, token);
            }
        }
    }

    /** The end of a round: what was decided, or else the entry for the next one. */
    private record Round<R>(
            @Nullable Decided<R> decided, @Nullable Seen seen) {}

    private <R> Round<R> play(
            Bytes key,
            @Nullable Seen seen,
            long token,
            LongUnaryOperator stamps,
            CacheClient.Patience patience,
            Function<@Nullable Seen, Decision<R>> decision) {
        Condition when = unchanged(seen, stamps.applyAsLong(token));
        Decision<R> made = patience.excluding(() -> decision.apply(seen));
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
        // Only a read brings a client a newer stamp.
        return made.isLoad()
                ? new Round<>(Decided.left(made.result(), null), null)
                : new Round<>(null, Seen.of(client.getFromReplica(key)));
    }

    /** Whether a write failed only because its absent key was written meanwhile. */
    static boolean isRefusal(Condition when, Outcome outcome) {
        return when instanceof Condition.AbsentSince && outcome.status() == Outcome.Status.FAILED && !outcome.existed();
    }

    /** @param stamp as {@link CacheClient#loadStamp}; 0 if any absence will do */
    static Condition unchanged(@Nullable Seen seen, long stamp) {
        return seen == null ? CacheClient.absentSince(stamp) : new Condition.VersionIs(seen.version());
    }
}
