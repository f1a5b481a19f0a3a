package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ReadMark;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A load of one key by an annotated method, in or outside of a transaction. Thread-safe. */
public final class GuardedLoad {
    /** Short, because the transaction may be waiting for a database lock of the waiter. */
    private static final long COMMIT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Map<Slot, Uncommitted> UNCOMMITTED = new ConcurrentHashMap<>();

    private record Slot(Cache<?, ?> cache, Object id) {}

    private record Uncommitted(CacheTransaction transaction, Thread thread, long deadlineNanos) {}

    /**
     * The start of a load in a transaction.
     *
     * @param stamp the load timestamp of that moment
     * @param sourceStamp that of the oldest data that the transaction may see; 0 if the cache cannot guard loads
     * @param isUnrefreshed for a refresh, whether the old entry is still in place
     */
    record Start(
            CacheTransaction transaction,
            CacheTarget target,
            CacheAccess access,
            Object id,
            long sequence,
            long stamp,
            long sourceStamp,
            Object key,
            @Nullable BooleanSupplier isUnrefreshed) {
        Start backdatedTo(long earlier) {
            return new Start(transaction, target, access, id, sequence, earlier, earlier, key, isUnrefreshed);
        }
    }

    /** The key that a caller has looked up, and its transaction, if any. */
    public record Request(
            CacheTarget target,
            CacheAccess access,
            Object key,
            @Nullable CacheTransaction transaction,
            SourceLag lag) {
        private long sourceStamp(@Nullable ReadMark since) {
            long stamp = transaction == null ? access.stamp(since, Duration.ZERO) : transaction.sourceStamp(access);
            if (transaction != null && since != null) { // a publisher may be older than its subscriber's transaction
                stamp = Math.min(stamp, access.stamp(since, Duration.ZERO));
            }
            ReadMark context = target.persistenceContextMark();
            return context == null ? stamp : Math.min(stamp, access.stamp(context, Duration.ZERO));
        }

        /** Like {@link #sourceStamp}, as a {@link System#nanoTime}. */
        private long sourceNanos(long beganNanos) {
            long nanos = transaction == null ? beganNanos : System.nanoTime() - transaction.sourceAgeNanos();
            ReadMark context = target.persistenceContextMark();
            return context != null && context.nanos() - nanos < 0 ? context.nanos() : nanos;
        }

        /** Returns whether the source may be older than the call. */
        public boolean mayReadOlderData() {
            return transaction != null || target.persistenceContextMark() != null;
        }

        /** Begins a load of a source that is read from now on, or was read since the mark. */
        public GuardedLoad begin(@Nullable ReadMark since) {
            return new GuardedLoad(this, stamp -> access.beginLoad(key, stamp), since, null);
        }

        /** Like {@link #begin}, for a value that is not passed to a cache writer. */
        public GuardedLoad beginReadThrough() {
            return new GuardedLoad(this, stamp -> access.beginReadThrough(key, stamp), null, null);
        }

        /** After a hit: returns a load if this caller is to refresh the entry, and must then call {@link GuardedLoad#endRefresh}. */
        public @Nullable GuardedLoad beginRefresh() {
            CacheAccess.Refresh refresh = transaction != null && transaction.lookUp(access.cache(), key) != null
                    ? null
                    : access.claimRefresh(key);
            return refresh == null ? null : new GuardedLoad(this, refresh.load(), null, refresh.end());
        }

        /** Waits briefly for the transaction of an {@linkplain GuardedLoad#announce announced} load of the key. Returns whether one has committed. */
        public boolean awaitCommit() {
            Uncommitted other =
                    UNCOMMITTED.isEmpty() ? null : UNCOMMITTED.get(new Slot(access.cache(), access.id(key)));
            return other != null
                    && !other.thread.equals(Thread.currentThread())
                    && other.transaction
                            .completed()
                            .copy()
                            .completeOnTimeout(false, other.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                            .join();
        }
    }

    private final Request request;
    private final CacheAccess access;
    private final LongFunction<CacheAccess.Load> loadAt;
    private final long sourceStamp;
    private final long sourceNanos;
    private final Supplier<Duration> lag;
    private final CacheAccess.Load load;
    private final @Nullable Start start;
    private final boolean wasPrivate;
    private final BooleanSupplier isRolledBack;
    private final @Nullable Consumer<@Nullable Throwable> endRefresh;

    private GuardedLoad(
            Request request,
            LongFunction<CacheAccess.Load> loadAt,
            @Nullable ReadMark since,
            @Nullable Consumer<@Nullable Throwable> endRefresh) {
        long beganNanos = since == null ? System.nanoTime() : since.nanos();
        this.request = request;
        this.access = request.access;
        this.loadAt = loadAt;
        this.sourceStamp = request.sourceStamp(since);
        this.sourceNanos = request.sourceNanos(beganNanos);
        this.isRolledBack = Providers.watchSilentRollbacks(beganNanos);
        this.lag = request.lag.watch(beganNanos);
        this.load = loadAt.apply(sourceStamp);
        this.endRefresh = endRefresh;
        request.target.forgetDirectPut(access, request.key); // the key has a source
        CacheTransaction transaction = request.transaction;
        this.wasPrivate = transaction != null && transaction.isPrivate();
        this.start = transaction == null
                ? null
                : new Start(
                        transaction,
                        request.target,
                        access,
                        access.id(request.key),
                        since == null ? transaction.sequence() : 0,
                        access.stamp(since, Duration.ZERO),
                        sourceStamp,
                        request.key,
                        endRefresh == null ? null : load.isCurrent());
    }

    public Object key() {
        return request.key;
    }

    public CacheAccess access() {
        return access;
    }

    /** Stores the value unless it may be stale; if it {@link #isPrivate}, at the commit. Returns false if it was refused. Blocks. */
    public boolean store(Object value) {
        if (isRolledBack.getAsBoolean()) {
            return false;
        }
        Object prepared = endRefresh == null
                ? request.target.prepare(access, request.key, value)
                : request.target.prepareRefresh(access, request.key, value);
        if (prepared == null) {
            return false;
        }
        Duration behind = lag.get();
        if (behind.equals(SourceLag.UNBOUNDED)) {
            return false;
        }
        long stamp = backdatedStamp(behind);
        boolean isBackdated = stamp != sourceStamp;
        CacheAccess.Load guarded = isBackdated ? loadAt.apply(stamp) : load;
        Predicate<Object> store = state -> guarded.prepare().apply(state).getAsBoolean();
        return start == null
                ? store.test(prepared)
                : start.transaction.store(isBackdated ? start.backdatedTo(stamp) : start, prepared, store);
    }

    /** Returns whether the calling thread's value came from a replica that may lack a change of the key. Blocks. */
    public boolean mayLagBehind() {
        Duration behind = lag.get();
        if (behind.equals(SourceLag.UNBOUNDED)) {
            return true;
        }
        long stamp = backdatedStamp(behind);
        return stamp != sourceStamp && !isCurrent(loadAt.apply(stamp), stamp);
    }

    private boolean isCurrent(CacheAccess.Load checked, long stamp) {
        boolean isCurrent = checked.isCurrent().getAsBoolean();
        if (!isCurrent) {
            access.recordRefusedLoad(stamp);
        }
        return isCurrent;
    }

    /** Like {@link #isShareable}, for the loading caller, which drops its value otherwise. */
    public boolean isStorable() {
        return isCommittedData() && isCurrent(load, sourceStamp);
    }

    private boolean isCommittedData() {
        return !wasPrivate && !isPrivate() && !isRolledBack.getAsBoolean();
    }

    private long backdatedStamp(Duration behind) {
        return behind.isZero()
                ? sourceStamp
                : Math.min(sourceStamp, access.stamp(null, behind.plusNanos(System.nanoTime() - sourceNanos)));
    }

    /** Lets other callers of a method that should run once per key wait for the commit that stores its value. */
    public void announce() {
        if (start != null && isPrivate()) {
            Slot slot = new Slot(start.access.cache(), start.id);
            Uncommitted mine =
                    new Uncommitted(start.transaction, Thread.currentThread(), System.nanoTime() + COMMIT_WAIT_NANOS);
            // Replacing an overdue one would make each waiter wait for the one before it.
            if (UNCOMMITTED.putIfAbsent(slot, mine) == null) {
                var _ = start.transaction.completed().thenRun(() -> UNCOMMITTED.remove(slot, mine));
            }
        }
    }

    /** Returns whether the outcome may reflect uncommitted writes. */
    public boolean isPrivate() {
        return start != null && start.transaction.isPrivate();
    }

    /** Returns whether the outcome may be given to other callers: the key is absent, and nobody has written it since. Blocks. */
    public boolean isShareable() {
        return isCommittedData() && load.isCurrent().getAsBoolean();
    }

    /** Lets others refresh the entry. Counts the method's failure, unless it is null. */
    public void endRefresh(@Nullable Throwable failure) {
        Objects.requireNonNull(endRefresh).accept(failure);
    }

    public static void warnOfAsynchronousRefresh(String cache, AtomicBoolean hasWarned) {
        if (!hasWarned.get() && hasWarned.compareAndSet(false, true)) {
            LoggerFactory.getLogger(GuardedLoad.class)
                    .warn("The setting refresh-after of the cache '" + cache
                            + "' has no effect on asynchronous methods; use time-to-live");
        }
    }
}
