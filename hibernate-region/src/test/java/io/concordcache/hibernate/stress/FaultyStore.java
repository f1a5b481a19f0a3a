package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A store proxy whose calls may be delayed, fail, or lose their response. Loads, early locks and unlocks that are not
 * awaited may always be delayed, because their callers continue meanwhile.
 */
final class FaultyStore implements InvocationHandler {
    private static final Set<String> FAIL =
            Set.of("submit", "execute", "executeAll", "get", "getAll", "keys", "size", "cache", "caches");
    private static final int LATEST_MILLIS = 60;

    /** With the applications' lock timeout. */
    private static final long STANDING_TTL_MILLIS = 8_000;

    private static final Outcome HELD = new Outcome(Outcome.Status.HELD, 0, null, 0);
    private static final Bytes DEMAND = Bytes.wrap(new byte[] {'Q'});
    private static final ThreadLocal<Long> LOCKS_OF_THREAD = ThreadLocal.withInitial(() -> 0L);

    /** A safeguard to disable, to prove that the test detects its absence. */
    enum Canary {
        NONE,
        /**
         * Soft locks expire immediately, so a reader can cache the old state before the commit. The unlock reports success, or the writer would
         * clear its regions and leave too few hits to find a stale one.
         */
        NO_LOCK,
        /** An early lock counts as acknowledged while it is still in flight. */
        COMMIT_BEFORE_ACK,
        /** A standing lock expires immediately, although commits rely on it. */
        EXPIRED_STANDING_LOCK,
        /** A load is accepted however old it is, unless the key is locked. */
        ANY_LOAD,
        /** A node uses the cache however long ago it last polled for SQL changes. */
        NO_LAG_CHECK,
        /** What a replica returns is cached as if it were current. */
        NO_REPLICA_LAG,
        /** A commit through the outbox does not block renewals of the lease. */
        NO_SHARE_LOCK,
        /** A commit through the outbox does not wait for leases to end, because it always reads the same token. */
        NO_LEASE_WAIT
    }

    private final Object target;
    private final Canary canary;
    private final ObservationLog notes;

    /** The number of faulty calls per thousand. */
    private static volatile int failing;

    private FaultyStore(Object target, Canary canary, ObservationLog notes) {
        this.target = target;
        this.canary = canary;
        this.notes = notes;
    }

    static CacheStore on(CacheStore store, Canary canary, ObservationLog notes) {
        return proxy(CacheStore.class, new FaultyStore(store, canary, notes));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(FaultyStore.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    static void setFailing(int ofThousand) {
        failing = ofThousand;
    }

    /** Returns how many soft locks the calling thread has requested. */
    static long locksOfThread() {
        return LOCKS_OF_THREAD.get();
    }

    /** Returns whether the command marks the events' table as queried. */
    private static boolean isDemand(Object command) {
        return command instanceof Command.Write write
                && write.then() instanceof Mutation.Put put
                && put.value().equals(DEMAND)
                && write.key().startsWith(KeyCodec.ofQuerySpace("stress_event"));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (arguments != null && arguments[0] instanceof SoftLockCommand.SoftLock) {
            LOCKS_OF_THREAD.set(locksOfThread() + 1);
        }
        if (arguments != null && isDemand(arguments[0]) && InsertWorker.isUnqueried()) {
            return CompletableFuture.failedFuture(new StoreUnavailableException("not sent"));
        }
        if (arguments != null && arguments[0] instanceof LoadCommand.PutFromLoad load) {
            return late(canary == Canary.ANY_LOAD ? withoutTime(load) : load);
        }
        if (method.getName().equals("submitLoads")) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        if (canary == Canary.NO_LOCK && arguments != null && arguments[0] instanceof SoftLockCommand.SoftLock lock) {
            arguments[0] = new SoftLockCommand.SoftLock(
                    lock.id(), 0, lock.slots(), lock.caches(), lock.prefixes(), lock.checks());
        }
        if (canary == Canary.NO_LOCK && arguments != null && arguments[0] instanceof SoftLockCommand.SoftUnlock) {
            return method.getName().equals("submit") ? CompletableFuture.completedFuture(List.of(HELD)) : HELD;
        }
        if (!FAIL.contains(method.getName()) || ThreadLocalRandom.current().nextInt(1000) >= failing) {
            Object result = call(method, arguments);
            return result instanceof EntryReader reader
                    ? proxy(EntryReader.class, new FaultyStore(reader, canary, notes))
                    : result;
        }
        return CompletableFuture.class == method.getReturnType()
                ? CompletableFuture.supplyAsync(() -> join(method, arguments))
                : fail(method, arguments);
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("submit") && arguments[0] instanceof SoftLockCommand.SoftLock lock) {
            return submitLock(lock);
        }
        if (method.getName().equals("submit") && arguments[0] instanceof SoftLockCommand.SoftUnlock unlock) {
            return submitUnlock(unlock);
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private CompletableFuture<List<Outcome>> submitLock(SoftLockCommand.SoftLock lock) {
        if (lock.ttlMillis() == STANDING_TTL_MILLIS) {
            return late(
                    canary == Canary.EXPIRED_STANDING_LOCK
                            ? new SoftLockCommand.SoftLock(lock.id(), 0, lock.slots(), List.of())
                            : lock);
        }
        notes.count(Kind.EARLY_LOCK);
        CompletableFuture<List<Outcome>> outcomes = late(lock);
        WriteAttempt.dieSoonAt(WriteAttempt.Point.LOCK_SENT);
        return canary == Canary.COMMIT_BEFORE_ACK ? CompletableFuture.completedFuture(List.of(HELD)) : outcomes;
    }

    private CompletableFuture<List<Outcome>> submitUnlock(SoftLockCommand.SoftUnlock unlock) {
        notes.count(unlock.fills().isEmpty() ? Kind.ASYNC_UNLOCK : Kind.ASYNC_FILL);
        CompletableFuture<List<Outcome>> outcomes = late(unlock);
        WriteAttempt.dieSoonAt(WriteAttempt.Point.UNLOCK_SENT);
        return outcomes;
    }

    private Object fail(Method method, Object[] arguments) throws Throwable {
        switch (ThreadLocalRandom.current().nextInt(3)) {
            case 0 -> throw new StoreUnavailableException("not sent");
            case 1 -> {
                var _ = call(method, arguments);
                throw new OutcomeUnknownException("the response was lost");
            }
            default -> {
                TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextInt(5 * LATEST_MILLIS));
                return call(method, arguments);
            }
        }
    }

    private Object join(Method method, Object[] arguments) {
        try {
            return ((CompletableFuture<?>) fail(method, arguments)).join();
        } catch (RuntimeException e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private CompletableFuture<List<Outcome>> late(Command command) {
        CacheStore store = (CacheStore) target;
        int millis = ThreadLocalRandom.current().nextInt(4 * LATEST_MILLIS);
        return millis > LATEST_MILLIS
                ? store.submit(command)
                : CompletableFuture.supplyAsync(
                                () -> store.submit(command),
                                CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS))
                        .thenCompose(submitted -> submitted);
    }

    private static LoadCommand.PutFromLoad withoutTime(LoadCommand.PutFromLoad load) {
        return new LoadCommand.PutFromLoad(load.slot(), Long.MAX_VALUE, load.value());
    }
}
