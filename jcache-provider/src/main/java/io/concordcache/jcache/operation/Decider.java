package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entry, lets the caller decide, and writes under the condition that nobody has changed it meanwhile; starts
 * again if somebody has. After some lost rounds it takes the lock of the key, so that everybody makes progress.
 */
final class Decider {
    private static final int OPTIMISTIC_ROUNDS = 8;

    /**
     * What the caller makes of an entry.
     *
     * @param mutation null to leave the entry as it is
     */
    record Decision<R>(@Nullable Mutation mutation, R result) {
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
    private final ClusterTurns turns;
    private final Contention contention = new Contention();

    Decider(CacheClient client, KeyLocks locks, ClusterTurns turns) {
        this.client = client;
        this.locks = locks;
        this.turns = turns;
    }

    /** Decides without a lock first. The decision may be asked several times, the last one counts. */
    <R> Decided<R> decide(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        return locks.briefly(client.cacheId(), key, () -> decideFreely(key, decision));
    }

    /** Decides under the lock of the key, for decisions with an effect outside of the cache. */
    <R> Decided<R> decideExclusively(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        return locks.briefly(client.cacheId(), key, () -> decideLocked(key, decision));
    }

    /** As {@link #decide} for what may take long: one after the other, as {@link KeyLocks} and {@link ClusterTurns} say. */
    <R> Decided<R> compute(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        Function<@Nullable Seen, Decision<R>> timed = seen -> {
            long started = System.nanoTime();
            Decision<R> made = decision.apply(seen);
            turns.took(System.nanoTime() - started);
            return made;
        };
        try (KeyLocks.Visit visit = locks.visit(client.cacheId(), key)) {
            visit.enter();
            Decided<R> decided = new InSuccession<>(client, turns, contention, visit, timed).decide();
            return decided != null
                    ? decided
                    : visit.answered(() -> {
                        try (ClusterTurns.Pass turn = turns.enter(key)) {
                            return decideFreely(key, timed);
                        }
                    });
        }
    }

    /** As {@link #decideExclusively} for what may take long: in this JVM one after the other. */
    <R> Decided<R> computeExclusively(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        return locks.inTurn(client.cacheId(), key, () -> decideLocked(key, decision));
    }

    private <R> Decided<R> decideFreely(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        Seen seen = Seen.of(client.getFromReplica(key));
        CacheClient.Patience patience = client.patience();
        for (int round = 0; round < OPTIMISTIC_ROUNDS; round++) {
            Decision<R> made = decision.apply(seen);
            if (made.mutation() == null) {
                return Decided.left(made.result(), seen);
            }
            Outcome outcome = client.write(key, unchanged(seen), made.mutation());
            if (outcome.held()) {
                return Decided.written(made.result(), outcome);
            }
            seen = Seen.of(outcome);
            if (round > 0) {
                patience.pause("other clients keep changing the key");
            }
        }
        return decideLocked(key, decision);
    }

    private <R> Decided<R> decideLocked(Bytes key, Function<@Nullable Seen, Decision<R>> decision) {
        Outcome lock = client.lock(key);
        long token = lock.afterVersion();
        boolean given = false;
        try {
            Seen seen = Seen.of(lock);
            CacheClient.Patience patience = client.patience();
            while (true) {
                Decision<R> made = decision.apply(seen);
                Mutation mutation = made.mutation();
                if (mutation == null) {
                    return Decided.left(made.result(), seen);
                }
                Outcome outcome = client.write(new Command.Write(
                        client.cacheId(), key, unchanged(seen), mutation, Command.Returning.VALUE_BEFORE, token));
                if (outcome.held()) {
                    given = true;
                    return Decided.written(made.result(), outcome);
                }
                // Expiry and clear pass a lock, and it ends by itself after a while.
                seen = Seen.of(outcome);
                patience.pause("the key keeps changing under its lock");
            }
        } finally {
            if (!given) {
                client.unlock(key, token);
            }
        }
    }

    static Condition unchanged(@Nullable Seen seen) {
        return seen == null ? Condition.ABSENT : new Condition.VersionIs(seen.version());
    }
}
