package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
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
 * Pipelines one thread's update of a key that many threads are changing. Each thread decides under the per-key lock,
 * based on the value that its predecessor submitted, and releases the lock before awaiting the outcome. Their writes
 * therefore reach the log together.
 *
 * <p>When several JVMs compete, one keeps winning because it learns the newest version first. A JVM that has lost twice
 * backs off for the duration of a few writes, and then acquires the replicated lock of the key to take over. The
 * winning JVM does not read the key, but continues from the value it stored last ({@link ContentionTracker}).
 *
 * <p>A decision may thus be based on a value that was never stored or has been replaced. Its result or exception takes
 * effect only after that value has been confirmed. Not thread-safe.
 */
final class PipelinedUpdate<R> {
    private static final int IMMEDIATE_ATTEMPTS = 2;
    /**
     * Much longer than a write, yet short enough for the waiters if this JVM crashes. Version checks keep a slower
     * update correct.
     */
    private static final long LOCK_MILLIS = 1_000;

    private static final String CONTENDED = "other clients keep changing the key";

    private final CacheClient client;
    private final ClusterLoadLocks clusterLocks;
    private final ContentionTracker contention;
    private final KeyLocks.Visit visit;
    private final Bytes key;
    private final Function<@Nullable EntrySnapshot, Decision<R>> decision;
    private final CacheClient.Deadline deadline;
    /** The number of attempts lost to other JVMs. */
    private int lost;
    /** The outcome of the last attempt if it was lost; its entry is newer than this call. */
    private @Nullable Outcome newest;
    /** The entry that the last attempt read instead of the assumed value; the next attempt uses it. */
    private @Nullable EntrySnapshot read;
    /** Versions up to this one are known to be replaced, or have been tried. */
    private long outdated;
    /** Whether computing the first value may be slow, so that it needs the cluster-wide lock. */
    private boolean isLong;

    private boolean wasRefusedUnderLock;

    PipelinedUpdate(
            CacheClient client,
            ClusterLoadLocks clusterLocks,
            ContentionTracker contention,
            KeyLocks.Visit visit,
            Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        this.client = client;
        this.clusterLocks = clusterLocks;
        this.visit = visit;
        this.contention = contention;
        this.key = visit.key();
        this.decision = decision;
        this.deadline = client.newDeadline();
    }

    /**
     * The value that a decision is based on.
     *
     * @param before the in-flight write that carries the value, or null for a stored value
     * @param isGuess whether the value may have been replaced before this call
     * @param lock the token of the lock that the write releases, or 0
     */
    private record Basis(
            @Nullable EntrySnapshot seen, KeyLocks.@Nullable SubmittedWrite before, boolean isGuess, long lock) {}

    /**
     * A decision taken under the per-key lock.
     *
     * @param result rethrows the decision's exception, if any
     * @param outcomes the outcomes of the submitted write; null if the entry is left unchanged
     * @param put the submitted value, or null
     * @param when the condition of the submitted write
     * @param isLoad as in {@link Decision}
     */
    private record Attempt<R>(
            Supplier<R> result,
            Basis basis,
            @Nullable CompletableFuture<List<Outcome>> outcomes,
            KeyLocks.@Nullable SubmittedWrite put,
            long sentNanos,
            Condition when,
            boolean isLoad) {
        static <R> Attempt<R> leaving(Supplier<R> result, Basis basis) {
            return new Attempt<>(result, basis, null, null, 0, Condition.ANY, false);
        }
    }

    /**
     * Decides and writes the result. The visit must have entered.
     *
     * @return null if the caller must fall back to a plain update: the per-key lock was not acquired, the cluster-wide
     *     lock is needed, or the cache is missing and may be recreated
     */
    @Nullable
    UpdateResult<R> decide() {
        while (visit.holdsLock()) {
            Attempt<R> made = visit.runFailingFast(this::attempt);
            if (isLong) {
                return null;
            }
            visit.leave();
            if (made != null) {
                UpdateResult<R> decided =
                        made.outcomes() == null ? confirmUnchanged(made) : awaitWrite(made, made.outcomes());
                if (decided != null) {
                    return decided;
                }
            }
            deadline.check(CONTENDED);
            var _ = deadline.excluding(() -> {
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
     * Completes a decision that writes nothing. No write condition confirms its value, so a read must. It is not enough
     * that the preceding write was stored: while its response was in flight, and before this call began, another JVM
     * may have written the key.
     */
    private @Nullable UpdateResult<R> confirmUnchanged(Attempt<R> made) {
        Basis basis = made.basis();
        KeyLocks.SubmittedWrite before = basis.before();
        EntrySnapshot seen = basis.seen();
        if (seen == null || (before == null && !basis.isGuess())) {
            return UpdateResult.unchanged(made.result().get(), seen);
        }
        newest = null;
        if (before != null && !awaitStored(before)) {
            return null;
        }
        contention.forget(key, System.nanoTime()); // later updates may be read-only too, as with an empty token bucket
        read = EntrySnapshot.of(visit.runRecordingOutage(() -> Optional.ofNullable(client.getFromReplica(key)))
                .orElse(null));
        return read != null && read.value().equals(seen.value())
                ? UpdateResult.unchanged(made.result().get(), read)
                : null;
    }

    private boolean awaitStored(KeyLocks.SubmittedWrite before) {
        try {
            return client.await(before.outcomes()).held();
        } catch (CacheException e) {
            return false; // the failed write was another thread's
        }
    }

    private @Nullable UpdateResult<R> awaitWrite(Attempt<R> made, CompletableFuture<List<Outcome>> outcomes) {
        Basis basis = made.basis();
        boolean isReleased = basis.lock() == 0;
        try {
            Supplier<Outcome> answer = () -> visit.runRecordingOutage(() -> client.await(outcomes));
            Outcome outcome = made.isLoad() ? CacheClient.unlessFull(answer) : answer.get();
            if (outcome == null) {
                return UpdateResult.unchanged(made.result().get(), null);
            }
            if (outcome.held()) {
                isReleased = true;
                EntrySnapshot stored = made.put() == null ? null : made.put().stored();
                if (stored != null) {
                    contention.stored(key, stored, made.sentNanos(), System.nanoTime());
                }
                return UpdateResult.written(made.result().get(), outcome);
            }
            boolean isRefused = UpdateConditions.isRefusal(made.when(), outcome);
            wasRefusedUnderLock = isRefused && basis.lock() != 0;
            if (isRefused) {
                client.loads().refused.increment();
                if (made.isLoad()) {
                    return UpdateResult.unchanged(made.result().get(), null);
                }
            }
            boolean isLocked = outcome.status() == Outcome.Status.LOCKED;
            KeyLocks.SubmittedWrite before = basis.before();
            EntrySnapshot own = contention.guess(key, null, System.nanoTime());
            outdated = Math.max(outdated, Math.max(outcome.beforeVersion(), own == null ? 0 : own.version()));
            if (isLocked) {
                lost = IMMEDIATE_ATTEMPTS;
            } else if (before == null || !before.isStored()) {
                lost++;
            }
            newest = isLocked || isRefused || (before != null && outcome.status() == Outcome.Status.FAILED)
                    ? null
                    : outcome;
            return null;
        } finally {
            if (!isReleased) {
                client.unlock(key, basis.lock());
            }
        }
    }

    /** Runs one attempt under the per-key lock. Returns null if nothing was decided. */
    private @Nullable Attempt<R> attempt() {
        if (read != null) {
            Basis sure = new Basis(read, null, false, 0);
            read = null;
            return decideAndSubmit(sure);
        }
        KeyLocks.SubmittedWrite before = visit.sent();
        if (before != null && before.isInFlight()) {
            return decideAndSubmit(new Basis(new EntrySnapshot(0, before.value()), before, false, 0));
        }
        EntrySnapshot guess = guess(before);
        if (guess != null) {
            outdated = guess.version();
            return decideAndSubmit(new Basis(guess, null, true, 0));
        }
        // A read would take a lease, which delays all writes for this member for a second:
        // docs/adr/0009-read-leases.md.
        if (lost >= IMMEDIATE_ATTEMPTS
                || (outdated != 0 && newest == null && contention.isContended(key, System.nanoTime()))) {
            return underLock();
        }
        EntrySnapshot seen = newest != null ? EntrySnapshot.of(newest) : EntrySnapshot.of(client.getFromReplica(key));
        isLong = seen == null && clusterLocks.hasSlowLoads();
        return isLong ? null : decideAndSubmit(new Basis(seen, null, false, 0));
    }

    /** Returns the value that this JVM last stored under a contended key, or null if none is worth trying. */
    private @Nullable EntrySnapshot guess(KeyLocks.@Nullable SubmittedWrite before) {
        // The thread that submitted it may not have recorded its outcome yet.
        EntrySnapshot guess = contention.guess(key, before == null ? null : before.stored(), System.nanoTime());
        return guess != null && guess.version() > outdated ? guess : null;
    }

    private @Nullable Attempt<R> underLock() {
        Outcome lock = lock();
        boolean isReleasedByWrite = false;
        try {
            Attempt<R> made = decideAndSubmit(new Basis(EntrySnapshot.of(lock), null, false, lock.afterVersion()));
            isReleasedByWrite = made != null && made.outcomes() != null;
            return made;
        } finally {
            if (!isReleasedByWrite) {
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
            deadline.check(CONTENDED);
        }
    }

    /** Returns null if the decision function itself wrote the key. */
    private @Nullable Attempt<R> decideAndSubmit(Basis basis) {
        long sendings = visit.sentCount();
        Condition when = UpdateConditions.unchanged(
                basis.seen(), basis.seen() == null ? client.loadStamp(basis.lock()) : Stamp.ZERO);
        Decision<R> made;
        try {
            made = deadline.excluding(() -> decision.apply(basis.seen()));
        } catch (RuntimeException e) {
            if (basis.before() == null && !basis.isGuess()) {
                throw e;
            }
            return Attempt.leaving(
                    () -> {
                        throw e;
                    },
                    basis);
        }
        Mutation mutation = made.mutation();
        if (visit.sentCount() != sendings) {
            return null;
        }
        if (mutation == null) {
            return Attempt.leaving(made::result, basis);
        }
        if (wasRefusedUnderLock && basis.lock() != 0) {
            when = UpdateConditions.ignoringSoftLocks(when, made);
        }
        KeyLocks.SubmittedWrite before = basis.before();
        Succession succession = before == null ? new Succession() : before.succession();
        Returning returning = before == null ? Returning.VALUE_BEFORE : Returning.NOTHING;
        long now = System.nanoTime();
        CompletableFuture<List<Outcome>> outcomes = client.submit(
                new Command.Write(client.cacheId(), key, when, mutation, returning, basis.lock()), succession);
        if (mutation instanceof Mutation.Put put) {
            visit.sent(new KeyLocks.SubmittedWrite(put.value(), succession, outcomes));
        } else {
            visit.sent(null);
            var _ = outcomes.handle((done, failure) -> true).join(); // no value for the next thread to build on
        }
        return new Attempt<>(made::result, basis, outcomes, visit.sent(), now, when, made.isLoad());
    }
}
