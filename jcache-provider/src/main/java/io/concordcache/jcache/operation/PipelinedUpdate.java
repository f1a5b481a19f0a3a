package io.concordcache.jcache.operation;

import io.concordcache.jcache.operation.OptimisticUpdater.Decided;
import io.concordcache.jcache.operation.OptimisticUpdater.Decision;
import io.concordcache.jcache.operation.OptimisticUpdater.Seen;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.store.Succession;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * A decision of one of many threads that change the same key. Each decides in its turn, on the value that the one before it has
 * sent, and waits for the outcome when the next one has the turn. So their writes go to the log together.
 *
 * <p>Of several JVMs that do so one wins, and goes on winning, since it knows the newest version first. Who has lost twice leaves
 * it alone for the time of some writes, and then takes the lock of the key to be the next. While it wins it does not read the key, but goes
 * on from what it has stored ({@link Contention}).
 *
 * <p>So a decision may be made on a value that never was there, or is no more. Whatever it brings, be it an exception, counts only when
 * that value has proved right. For one thread.
 */
final class PipelinedUpdate<R> {
    private static final int ROUNDS_AT_ONCE = 2;
    /** Much longer than a write takes, and short for those who wait when this JVM ends. Versions keep right who takes longer. */
    private static final long LOCK_MILLIS = 1_000;

    private static final String CONTENDED = "other clients keep changing the key";

    private final CacheClient client;
    private final ClusterLoadLocks turns;
    private final Contention contention;
    private final KeyLocks.Visit visit;
    private final Bytes key;
    private final Function<@Nullable Seen, Decision<R>> decision;
    private final CacheClient.Patience patience;
    /** Rounds that other JVMs have won. */
    private int lost;
    /** What the last round has brought, if it was lost: the entry is newer than this call. */
    private @Nullable Outcome newest;
    /** What the last round has read in place of the value that it decided on; the next one decides on that. */
    private @Nullable Seen read;
    /** Versions up to this one are known to be replaced, or were tried. */
    private long outdated;
    /** Whether it may take long to make the first value, so that the whole cluster is to take turns. */
    private boolean isLong;

    PipelinedUpdate(
            CacheClient client,
            ClusterLoadLocks turns,
            Contention contention,
            KeyLocks.Visit visit,
            Function<@Nullable Seen, Decision<R>> decision) {
        this.client = client;
        this.turns = turns;
        this.visit = visit;
        this.contention = contention;
        this.key = visit.key();
        this.decision = decision;
        this.patience = client.patience();
    }

    /**
     * What a decision is made on.
     *
     * @param before the write under way whose value it is, null for one that was there
     * @param isGuess whether it may have been replaced before this call
     * @param lock which the write gives back, 0 for none
     */
    private record Basis(@Nullable Seen seen, KeyLocks.@Nullable Sent before, boolean isGuess, long lock) {}

    /**
     * What was decided in turn.
     *
     * @param result throws what the decision has thrown
     * @param outcomes of what was sent, null if the entry is to be left
     * @param put the value that was sent, null for none
     * @param when the condition of what was sent
     * @param isLoad as in {@link Decision}
     */
    private record Made<R>(
            Supplier<R> result,
            Basis basis,
            @Nullable CompletableFuture<List<Outcome>> outcomes,
            KeyLocks.@Nullable Sent put,
            long sentNanos,
            Condition when,
            boolean isLoad) {
        static <R> Made<R> leaving(Supplier<R> result, Basis basis) {
            return new Made<>(result, basis, null, null, 0, Condition.ANY, false);
        }
    }

    /**
     * Decides, and writes what was decided. The visit has entered.
     *
     * @return null if it is to be done in another way: without the turn of this JVM, or with that of the cluster, or because
     *     there is no such cache, which may come back
     */
    @Nullable
    Decided<R> decide() {
        while (visit.hasTurn()) {
            Made<R> made = visit.answered(this::inTurn);
            if (isLong) {
                return null;
            }
            visit.leave();
            if (made != null) {
                Decided<R> decided = made.outcomes() == null ? left(made) : written(made, made.outcomes());
                if (decided != null) {
                    return decided;
                }
            }
            patience.check(CONTENDED);
            var unused = patience.excluding(() -> {
                visit.enter();
                return true;
            });
            if (newest != null && newest.status() == Outcome.Status.NO_CACHE) {
                return null;
            }
        }
        return null;
    }

    /**
     * No condition of a write proves the value right, so a read has to. It is not enough that the write before was stored: its answer may
     * have been on the way while another JVM wrote the key, before this call began.
     */
    private @Nullable Decided<R> left(Made<R> made) {
        Basis basis = made.basis();
        KeyLocks.Sent before = basis.before();
        Seen seen = basis.seen();
        if (seen == null || (before == null && !basis.isGuess())) {
            return Decided.left(made.result().get(), seen);
        }
        newest = null;
        if (before != null && !awaitStored(before)) {
            return null;
        }
        contention.forget(key, System.nanoTime()); // those after it may only read, too, as when a bucket is empty
        read = Seen.of(visit.remembered(() -> Optional.ofNullable(client.getFromReplica(key)))
                .orElse(null));
        return read != null && read.value().equals(seen.value())
                ? Decided.left(made.result().get(), read)
                : null;
    }

    private boolean awaitStored(KeyLocks.Sent before) {
        try {
            return client.await(before.outcomes()).held();
        } catch (CacheException e) {
            return false; // it was the write of another thread
        }
    }

    private @Nullable Decided<R> written(Made<R> made, CompletableFuture<List<Outcome>> outcomes) {
        Basis basis = made.basis();
        boolean isGivenBack = basis.lock() == 0;
        try {
            Supplier<Outcome> answer = () -> visit.remembered(() -> client.await(outcomes));
            Outcome outcome = made.isLoad() ? CacheClient.unlessFull(answer) : answer.get();
            if (outcome == null) {
                return Decided.left(made.result().get(), null);
            }
            if (outcome.held()) {
                isGivenBack = true;
                Seen stored = made.put() == null ? null : made.put().stored();
                if (stored != null) {
                    contention.stored(key, stored, made.sentNanos(), System.nanoTime());
                }
                return Decided.written(made.result().get(), outcome);
            }
            boolean isRefused = OptimisticUpdater.isRefusal(made.when(), outcome);
            if (isRefused) {
                client.loads().refused.increment();
                if (made.isLoad()) {
                    return Decided.left(made.result().get(), null);
                }
            }
            boolean isLocked = outcome.status() == Outcome.Status.LOCKED;
            KeyLocks.Sent before = basis.before();
            Seen own = contention.guess(key, null, System.nanoTime());
            outdated = Math.max(outdated, Math.max(outcome.beforeVersion(), own == null ? 0 : own.version()));
            if (isLocked) {
                lost = ROUNDS_AT_ONCE;
            } else if (before == null || !before.isStored()) {
                lost++;
            }
            newest = isLocked || isRefused || (before != null && outcome.status() == Outcome.Status.FAILED)
                    ? null
                    : outcome;
            return null;
        } finally {
            if (!isGivenBack) {
                client.unlock(key, basis.lock());
            }
        }
    }

    /** Null if there is nothing that was decided. */
    private @Nullable Made<R> inTurn() {
        if (read != null) {
            Basis sure = new Basis(read, null, false, 0);
            read = null;
            return made(sure);
        }
        KeyLocks.Sent before = visit.sent();
        if (before != null && before.isUnderWay()) {
            return made(new Basis(new Seen(0, before.value()), before, false, 0));
        }
        Seen guess = guess(before);
        if (guess != null) {
            outdated = guess.version();
            return made(new Basis(guess, null, true, 0));
        }
        // A read would make all writes wait for this member for a second: docs/adr/0009-read-leases.md.
        if (lost >= ROUNDS_AT_ONCE || (outdated != 0 && newest == null && contention.has(key, System.nanoTime()))) {
            return underLock();
        }
        Seen seen = newest != null ? Seen.of(newest) : Seen.of(client.getFromReplica(key));
        isLong = seen == null && turns.areLong();
        return isLong ? null : made(new Basis(seen, null, false, 0));
    }

    /** What this JVM has stored last under a contended key; null if there is nothing that is worth a try. */
    private @Nullable Seen guess(KeyLocks.@Nullable Sent before) {
        // Who has sent that may not have woken up yet.
        Seen guess = contention.guess(key, before == null ? null : before.stored(), System.nanoTime());
        return guess != null && guess.version() > outdated ? guess : null;
    }

    private @Nullable Made<R> underLock() {
        Outcome lock = lock();
        boolean isGiven = false;
        try {
            Made<R> made = made(new Basis(Seen.of(lock), null, false, lock.afterVersion()));
            isGiven = made != null && made.outcomes() != null;
            return made;
        } finally {
            if (!isGiven) {
                client.unlock(key, lock.afterVersion());
            }
        }
    }

    private Outcome lock() {
        while (true) {
            long pause = contention.pauseNanos(key, System.nanoTime());
            LockSupport.parkNanos(pause / 2 + ThreadLocalRandom.current().nextLong(pause + 1));
            Outcome lock = client.tryLock(key, LOCK_MILLIS);
            if (lock.status() != Outcome.Status.LOCKED) {
                contention.locked(key, System.nanoTime());
                return lock;
            }
            patience.check(CONTENDED);
        }
    }

    /** Null if the decision itself has written the key. */
    private @Nullable Made<R> made(Basis basis) {
        long sendings = visit.sendings();
        Condition when = OptimisticUpdater.unchanged(
                basis.seen(), basis.seen() == null ? client.loadStamp(basis.lock()) : Stamp.ZERO);
        Decision<R> made;
        try {
            made = patience.excluding(() -> decision.apply(basis.seen()));
        } catch (RuntimeException e) {
            if (basis.before() == null && !basis.isGuess()) {
                throw e;
            }
            return Made.leaving(
                    () -> {
                        throw e;
                    },
                    basis);
        }
        Mutation mutation = made.mutation();
        if (visit.sendings() != sendings) {
            return null;
        }
        if (mutation == null) {
            return Made.leaving(made::result, basis);
        }
        KeyLocks.Sent before = basis.before();
        Succession succession = before == null ? new Succession() : before.succession();
        Returning returning = before == null ? Returning.VALUE_BEFORE : Returning.NOTHING;
        long now = System.nanoTime();
        CompletableFuture<List<Outcome>> outcomes = client.submit(
                new Command.Write(client.cacheId(), key, when, mutation, returning, basis.lock()), succession);
        if (mutation instanceof Mutation.Put put) {
            visit.sent(new KeyLocks.Sent(put.value(), succession, outcomes));
        } else {
            visit.sent(null);
            var unused = outcomes.handle((done, failure) -> true).join(); // there is no value to go on from
        }
        return new Made<>(made::result, basis, outcomes, visit.sent(), now, when, made.isLoad());
    }
}
