package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.store.Succession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.cache.CacheException;
import javax.cache.integration.CacheLoaderException;
import org.jspecify.annotations.Nullable;

/**
 * Lets the threads of one JVM that compute the same key do so one after the other, whichever cache managers of a store they
 * come by. That saves work, and correctness does not depend on it: versions keep right who goes on without the lock.
 *
 * <p>A computation waits for the one before it as long as that takes, but not for ever: after {@value #PATIENCE} operation
 * timeouts, a minute by default, it goes on, and so it does if the other one waits for it. Thread-safe.
 */
public final class KeyLocks {
    /** How many operation timeouts a computation waits for another. */
    static final int PATIENCE = 12;
    /** A plain write does not wait for long computations: it makes them run again. */
    private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Map<Place, KeyLock> locks = new ConcurrentHashMap<>();
    private final long operationNanos;

    /** Locks of a store whose operations take at most so long. */
    public KeyLocks(Duration operationTimeout) {
        operationNanos = operationTimeout.toNanos();
    }

    private record Place(long cacheId, Bytes key) {}

    /**
     * How the load of a key ended, for those who waited for it.
     *
     * @param value null if there is none
     * @param arrivals for how many of the key's visits it is current; later ones may have come after a removal
     */
    record Loaded(@Nullable Bytes value, @Nullable CacheException failure, long arrivals) {
        /** An instance for this caller, null for none; throws what the loader threw. */
        <V> @Nullable V as(Binding<?, V> binding) {
            if (failure != null) {
                throw failure;
            }
            return value == null ? null : binding.readValue(value);
        }
    }

    /**
     * A value that was sent to the store, and that others go on from before they know whether it is there.
     *
     * @param succession by which a write can follow
     */
    record Sent(Bytes value, Succession succession, CompletableFuture<List<Outcome>> outcomes) {
        /** Whether it may still be stored; nobody knows yet. */
        boolean isUnderWay() {
            return !outcomes.isDone() && !succession.isBroken();
        }

        /** Whether it is known that it was stored. */
        boolean isStored() {
            return outcomes.isDone()
                    && !outcomes.isCompletedExceptionally()
                    && outcomes.join().get(0).held();
        }

        /** The entry that it has made; null if none is known. */
        OptimisticUpdater.@Nullable Seen stored() {
            long version = isStored() ? outcomes.join().get(0).afterVersion() : 0;
            return version == 0 ? null : new OptimisticUpdater.Seen(version, value);
        }
    }

    private static final class KeyLock {
        final DeadlockAwareLock turn = new DeadlockAwareLock();
        /** Guarded by the place in the map. */
        int visitors;

        /** Visits that have begun while anybody was here. */
        final AtomicLong arrivals = new AtomicLong();

        /** Threads that load this key now; more than one only if some went on without a turn. */
        volatile List<Thread> loaders = List.of();
        /** Loads that have ended while anybody was here. */
        volatile long loads;

        /** What was sent last for the key; guarded by the turn. */
        @Nullable
        Sent sent;
        /** How often something was sent; guarded by the turn. */
        long sendings;

        volatile @Nullable Loaded last;
        volatile @Nullable CacheException unavailable;

        synchronized void loading(Thread thread) {
            List<Thread> more = new ArrayList<>(loaders);
            more.add(thread);
            loaders = more;
        }

        synchronized void noLonger(Thread thread) {
            List<Thread> fewer = new ArrayList<>(loaders);
            fewer.remove(thread);
            loaders = fewer;
        }

        synchronized void loaded(Loaded outcome) {
            last = outcome;
            loads++;
        }
    }

    /** Comes to the lock of a key. To be closed, by the same thread. */
    Visit visit(long cacheId, Bytes key) {
        return new Visit(new Place(cacheId, key));
    }

    /** Does a plain write, after those that write the same key, unless they take long. */
    <T> T briefly(long cacheId, Bytes key, Supplier<T> write) {
        try (Visit visit = visit(cacheId, key)) {
            visit.enter(BRIEF_NANOS);
            return write.get();
        }
    }

    /**
     * Does what may take long, after those that compute the same key.
     *
     * @throws CacheUnavailableException also if the store has not answered the one before, for as long as this call may take
     */
    <T> T inTurn(long cacheId, Bytes key, Supplier<T> computation) {
        try (Visit visit = visit(cacheId, key)) {
            visit.enter();
            return visit.answered(computation);
        }
    }

    /** As {@link DeadlockAwareLock#isHeldOnce}, for the turn of the key. */
    boolean isHeldOnce(long cacheId, Bytes key) {
        KeyLock lock = locks.get(new Place(cacheId, key));
        return lock != null && lock.turn.isHeldOnce();
    }

    /** One thread at the lock of one key. */
    final class Visit implements AutoCloseable {
        private final Place place;
        private final KeyLock lock;
        private final long came = System.nanoTime();
        private final long loadsBefore;
        private final long number;
        private long covered;
        private boolean passed;
        private boolean entered;
        private boolean loads;
        private boolean closed;

        private Visit(Place place) {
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

        /** Enters if nobody is there; true also if this visit has {@link #enter entered}, or has given up to wait. */
        boolean tryEnter() {
            if (!passed) {
                entered = lock.turn.tryEnter();
                passed = entered;
            }
            return passed;
        }

        /** Waits for those that compute, and goes on without the turn if that takes too long. */
        void enter() {
            enter(PATIENCE * operationNanos);
        }

        private void enter(long nanos) {
            entered = lock.turn.enter(nanos) == DeadlockAwareLock.Wait.ENTERED;
            passed = true;
        }

        /** Whether this thread has the turn, and did not just give up to wait for it. */
        boolean hasTurn() {
            return entered;
        }

        /** Lets the next one have the turn; this visit may enter again. */
        void leave() {
            if (entered) {
                lock.turn.leave();
            }
            entered = false;
            passed = false;
        }

        /** What was sent last by those who had the turn. Only in turn. */
        @Nullable
        Sent sent() {
            return lock.sent;
        }

        /** How often those who had the turn have sent something. Only in turn. */
        long sendings() {
            return lock.sendings;
        }

        /** Only in turn. */
        void sent(@Nullable Sent now) {
            lock.sendings++;
            lock.sent = now;
        }

        /** Whether it is this thread that loads the key: the loader asks for what it is to bring. */
        boolean isLoading() {
            return lock.loaders.contains(Thread.currentThread());
        }

        /** What a load brought that ended since this visit began; null if none did, or it may be stale. */
        @Nullable
        Loaded loadedMeanwhile() {
            Loaded last = lock.loads == loadsBefore ? null : lock.last;
            return last != null && number <= last.arrivals ? last : null;
        }

        /** Before a call to the store: what that proves is current for all who have come by now. */
        void coverArrivals() {
            covered = lock.arrivals.get();
        }

        boolean hasNewArrivals() {
            return lock.arrivals.get() > covered;
        }

        /** The loader is called from now on. */
        void load() {
            loads = true;
            lock.loading(Thread.currentThread());
        }

        void loaded(@Nullable Bytes value) {
            lock.loaded(new Loaded(value, null, covered));
        }

        /** Shares a failure with the waiters, unless an interrupt of this thread may have caused it. */
        void failed(CacheException failure) {
            if (!Failures.isOfInterrupt(failure)) {
                lock.loaded(
                        new Loaded(null, failure, failure instanceof CacheLoaderException ? covered : Long.MAX_VALUE));
            }
        }

        /** Remembers whether the store answers, so that those who wait do not find out one after the other. */
        <T> T answered(Supplier<T> computation) {
            CacheException before = lock.unavailable;
            if (before != null && System.nanoTime() - came >= operationNanos) {
                throw new CacheUnavailableException(
                        "not applied; the store did not answer the call before this one: " + before.getMessage(),
                        before);
            }
            return remembered(computation);
        }

        /** Remembers how it ended, for those who come to {@link #answered}. */
        <T> T remembered(Supplier<T> computation) {
            try {
                T result = computation.get();
                lock.unavailable = null;
                return result;
            } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
                if (!Failures.isOfInterrupt(e)) {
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
                lock.noLonger(Thread.currentThread());
            }
            if (entered) {
                lock.turn.leave();
            }
            var unused = locks.computeIfPresent(place, (same, there) -> --there.visitors == 0 ? null : there);
        }
    }
}
