package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.Succession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.cache.CacheException;
import javax.cache.integration.CacheLoaderException;
import org.jspecify.annotations.Nullable;

/**
 * Per-key locks that serialize computations of the same key within one JVM, across all cache managers of a store. They
 * only avoid duplicate work: version checks keep a thread that proceeds without the lock correct.
 *
 * <p>A computation proceeds without the lock after {@value #MAX_WAIT_TIMEOUTS} operation timeouts, a minute by default,
 * or if waiting would deadlock. Thread-safe.
 */
public final class KeyLocks {
    /** How many operation timeouts a computation waits for another. */
    static final int MAX_WAIT_TIMEOUTS = 12;
    /** A plain write waits at most this long; a computation that it overtakes runs again. */
    private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Map<LockId, KeyLock> locks = new ConcurrentHashMap<>();
    private final long operationNanos;

    public KeyLocks(Duration operationTimeout) {
        operationNanos = operationTimeout.toNanos();
    }

    private record LockId(long cacheId, Bytes key) {}

    /**
     * The result of a load, shared with the threads that waited for it.
     *
     * @param value null if there is none
     * @param arrivals the number of the last visit for which it is current; later visits may have begun after a removal
     */
    record LoadResult(@Nullable Bytes value, @Nullable CacheException failure, long arrivals) {
        /** Returns the value decoded for this caller, or null; rethrows the load's failure. */
        <V> @Nullable V as(Function<Bytes, @Nullable V> decoder) {
            if (failure != null) {
                throw failure;
            }
            return value == null ? null : decoder.apply(value);
        }
    }

    /**
     * A submitted value that later updates build on before its outcome is known.
     *
     * @param succession the chain to which a dependent write is appended
     */
    record SubmittedWrite(Bytes value, Succession succession, CompletableFuture<List<Outcome>> outcomes) {
        /** Returns whether the write is in flight and may still succeed. */
        boolean isInFlight() {
            return !outcomes.isDone() && !succession.isBroken();
        }

        /** Returns whether the write is known to have succeeded. */
        boolean isStored() {
            return outcomes.isDone()
                    && !outcomes.isCompletedExceptionally()
                    && outcomes.join().get(0).held();
        }

        /** Returns the entry that the write produced, or null if none is known. */
        @Nullable
        EntrySnapshot stored() {
            long version = isStored() ? outcomes.join().get(0).afterVersion() : 0;
            return version == 0 ? null : new EntrySnapshot(version, value);
        }
    }

    private static final class KeyLock {
        final DeadlockAwareLock mutex = new DeadlockAwareLock();
        /** Guarded by this key's mapping in {@code locks}. */
        int visitors;

        /** The number of visits since this lock was created. */
        final AtomicLong arrivals = new AtomicLong();

        /** The threads that are loading this key; more than one only if some proceeded without the lock. */
        volatile List<Thread> loaders = List.of();
        /** The number of loads completed since this lock was created. */
        volatile long loads;

        /** The last write submitted for the key. Guarded by {@code mutex}. */
        @Nullable
        SubmittedWrite sent;
        /** The number of submitted writes. Guarded by {@code mutex}. */
        long sentCount;

        volatile @Nullable LoadResult last;
        volatile @Nullable CacheException unavailable;

        synchronized void addLoader(Thread thread) {
            List<Thread> more = new ArrayList<>(loaders);
            more.add(thread);
            loaders = more;
        }

        synchronized void removeLoader(Thread thread) {
            List<Thread> fewer = new ArrayList<>(loaders);
            fewer.remove(thread);
            loaders = fewer;
        }

        synchronized void loaded(LoadResult outcome) {
            last = outcome;
            loads++;
        }
    }

    /** Begins a visit to the lock of a key, without acquiring it. The same thread must close the visit. */
    Visit visit(long cacheId, Bytes key) {
        return new Visit(new LockId(cacheId, key));
    }

    /** Runs a plain write under the per-key lock, or without it if it is not available soon. */
    <T> T runWrite(long cacheId, Bytes key, Supplier<T> write) {
        try (Visit visit = visit(cacheId, key)) {
            visit.enter(BRIEF_NANOS);
            return write.get();
        }
    }

    /**
     * Runs a possibly slow computation under the per-key lock.
     *
     * @throws CacheUnavailableException also if the store did not respond to the previous computation and this call's
     *     timeout has elapsed
     */
    <T> T runComputation(long cacheId, Bytes key, Supplier<T> computation) {
        try (Visit visit = visit(cacheId, key)) {
            visit.enter();
            return visit.runFailingFast(computation);
        }
    }

    /** Like {@link DeadlockAwareLock#isHeldOnce}, for the lock of a key. */
    boolean isHeldOnce(long cacheId, Bytes key) {
        KeyLock lock = locks.get(new LockId(cacheId, key));
        return lock != null && lock.mutex.isHeldOnce();
    }

    /** One thread's use of the lock of one key. */
    final class Visit implements AutoCloseable {
        private final LockId place;
        private final KeyLock lock;
        private final long startNanos = System.nanoTime();
        private final long loadsBefore;
        private final long number;
        private long covered;
        private boolean passed;
        private boolean entered;
        private boolean loads;
        private boolean closed;

        private Visit(LockId place) {
            this.place = place;
            this.lock = locks.compute(place, (same, known) -> {
                KeyLock there = known == null ? new KeyLock() : known;
                there.visitors++;
                return there;
            });
            this.loadsBefore = lock.loads;
            this.number = lock.arrivals.incrementAndGet();
        }

        Bytes key() {
            return place.key;
        }

        /** Acquires the lock if it is free. Also returns true if {@link #enter} has already acquired it or given up. */
        boolean tryEnter() {
            if (!passed) {
                entered = lock.mutex.tryEnter();
                passed = entered;
            }
            return passed;
        }

        /** Waits for the lock, and proceeds without it after the timeout or if waiting would deadlock. */
        void enter() {
            enter(MAX_WAIT_TIMEOUTS * operationNanos);
        }

        private void enter(long nanos) {
            entered = lock.mutex.enter(nanos) == DeadlockAwareLock.Result.ENTERED;
            passed = true;
        }

        /** Returns whether this thread holds the lock, rather than having given up waiting. */
        boolean holdsLock() {
            return entered;
        }

        /** Releases the lock; this visit may enter again. */
        void leave() {
            if (entered) {
                lock.mutex.leave();
            }
            entered = false;
            passed = false;
        }

        /** Returns the last write submitted by a lock holder. Requires the lock. */
        @Nullable
        SubmittedWrite sent() {
            return lock.sent;
        }

        /** Returns the number of writes submitted by lock holders. Requires the lock. */
        long sentCount() {
            return lock.sentCount;
        }

        /** Records a submitted write. Requires the lock. */
        void sent(@Nullable SubmittedWrite now) {
            lock.sentCount++;
            lock.sent = now;
        }

        /** Returns whether this thread is loading the key, which means that the loader is reading its own key. */
        boolean isLoading() {
            return lock.loaders.contains(Thread.currentThread());
        }

        /**
         * Returns the result of a load that completed since this visit began; null if there is none or it may be stale.
         */
        @Nullable
        LoadResult loadedMeanwhile() {
            LoadResult last = lock.loads == loadsBefore ? null : lock.last;
            return last != null && number <= last.arrivals ? last : null;
        }

        /** Call before a store request: its result is current for all visits that have begun by now. */
        void coverArrivals() {
            covered = lock.arrivals.get();
        }

        boolean hasNewArrivals() {
            return lock.arrivals.get() > covered;
        }

        /** Marks this thread as loading the key. */
        void beginLoad() {
            loads = true;
            lock.addLoader(Thread.currentThread());
        }

        void loaded(@Nullable Bytes value) {
            lock.loaded(new LoadResult(value, null, covered));
        }

        /** Shares a failure with the waiters, unless an interrupt of this thread may have caused it. */
        void failed(CacheException failure) {
            if (!ExceptionTranslator.mayBeCausedByInterrupt(failure)) {
                lock.loaded(new LoadResult(
                        null, failure, failure instanceof CacheLoaderException ? covered : Long.MAX_VALUE));
            }
        }

        /**
         * Runs a computation, but fails fast if the previous one found the store unavailable and this visit's timeout
         * has elapsed. Otherwise the waiters would time out one after another.
         */
        <T> T runFailingFast(Supplier<T> computation) {
            CacheException before = lock.unavailable;
            if (before != null && System.nanoTime() - startNanos >= operationNanos) {
                throw new CacheUnavailableException(
                        "not applied; the store did not respond to the previous call for this key: "
                                + before.getMessage(),
                        before);
            }
            return runRecordingOutage(computation);
        }

        /** Runs a computation and records for {@link #runFailingFast} whether the store was unavailable. */
        <T> T runRecordingOutage(Supplier<T> computation) {
            try {
                T result = computation.get();
                lock.unavailable = null;
                return result;
            } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
                if (!ExceptionTranslator.mayBeCausedByInterrupt(e)) {
                    lock.unavailable = e;
                }
                throw e;
            }
        }

        @Override
        public void close() {
            if (closed) {
                return;
            }
            closed = true;
            if (loads) {
                lock.removeLoader(Thread.currentThread());
            }
            if (entered) {
                lock.mutex.leave();
            }
            var _ = locks.computeIfPresent(place, (same, there) -> --there.visitors == 0 ? null : there);
        }
    }
}
