package io.concordcache.jcache.async;

import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Tracing;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Admits the asynchronous calls of one cache, starts each in its turn, and runs its steps in the caller's context. Thread-safe. */
public final class CallScheduler {
    /** The longest turn, in operation timeouts; as for entry processors. */
    private static final int TURN_TIMEOUTS = 12;

    /** The calls that a dependent stage may make without waiting for room. If each stage waited, each would need a thread. */
    private static final int FOLLOW_UP_CALLS = 16;

    /** The call whose step or dependent stage this thread runs. */
    private static final ThreadLocal<@Nullable Call> CURRENT = new ThreadLocal<>();

    private final String cacheName;
    private final AsyncThreads threads;
    private final Duration timeout;
    private final BooleanSupplier isInListener;
    private final Backpressure backpressure = new Backpressure();
    private final KeyOrder order;
    private final Executor callbacks;
    private final Executor listeners;

    /** For the calls that wait for another's load, so that one slow key cannot take all threads of {@link #callbacks}. */
    private final Executor loadWaiters;

    private final Set<Bytes> loading = ConcurrentHashMap.newKeySet();
    private final Map<Call, CompletableFuture<?>> writes = new ConcurrentHashMap<>();

    /** When a blocking read last found the store unavailable. */
    private volatile long unavailableNanos = System.nanoTime();

    /** @param isInListener tells whether the current thread runs a synchronous listener of the cache */
    public CallScheduler(String cacheName, AsyncThreads threads, Duration timeout, BooleanSupplier isInListener) {
        this.cacheName = cacheName;
        this.threads = threads;
        this.timeout = timeout;
        this.isInListener = isInListener;
        this.order = newOrder();
        this.callbacks = threads.blocking("the loaders and writers of cache '" + cacheName + "'", 32);
        this.loadWaiters = threads.blocking("calls that await a load of cache '" + cacheName + "'", 32);
        this.listeners = threads.blocking("calls that await the listeners of cache '" + cacheName + "'", 2);
    }

    private KeyOrder newOrder() {
        return new KeyOrder(timeout.multipliedBy(TURN_TIMEOUTS));
    }

    /** Creates a call in the context of this thread, which must then {@linkplain Call#run run} it. */
    public Call newCall(String operation, @Nullable Tracing tracing) {
        return new Call(operation, tracing, CURRENT.get());
    }

    /** Waits for the pending writes until this {@link System#nanoTime}, unless they may be waiting for the caller. */
    public void awaitWrites(long deadlineNanos) {
        Call outer = CURRENT.get();
        if (writes.isEmpty() || (outer != null && !outer.isDone) || isInListener.getAsBoolean()) {
            return;
        }
        try {
            CompletableFuture.allOf(writes.values().toArray(CompletableFuture<?>[]::new))
                    .get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // their stages report the failures
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a task that runs this one at most once, and does not retain it afterwards. */
    private static Runnable once(Runnable task) {
        AtomicReference<@Nullable Runnable> pending = new AtomicReference<>(task);
        return () -> {
            Runnable claimed = pending.getAndSet(null);
            if (claimed != null) {
                claimed.run();
            }
        };
    }

    /** One call. Its steps run one after the other. */
    public final class Call {
        private final long startNanos = System.nanoTime();
        private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
        private final @Nullable Tracing tracing;
        private final Tracing.@Nullable Step span;
        private final Nesting nesting;
        private final Waiters waiters;

        /** The caches whose loaders or writers have led to this call, and so may hold their threads until it completes. */
        private final List<CallScheduler> callers;

        private final KeyOrder keys;
        private final boolean mayWait;

        /** Whether user code of another call of this cache makes this one, and so may wait for it. */
        private final boolean isNested;

        private final AtomicReference<KeyOrder.@Nullable Turn> turn = new AtomicReference<>();
        private @Nullable KeyOrder nestedOrder;
        private int permits;
        private int followUps;
        private boolean isDone;

        private Call(String operation, @Nullable Tracing tracing, @Nullable Call outer) {
            this.tracing = tracing;
            span = tracing == null ? null : tracing.call(operation, cacheName);
            nesting = new Nesting(outer == null ? null : outer.nesting);
            waiters = new Waiters(threads.awaitedStages, outer == null ? null : outer.waiters);
            if (isInListener.getAsBoolean()) {
                waiters.addCurrentThread();
            }
            callers = outer == null || outer.isDone
                    ? List.of()
                    : Stream.concat(outer.callers.stream(), Stream.of(outer.scheduler()))
                            .distinct()
                            .toList();
            isNested = outer != null && !outer.isDone && outer.scheduler().equals(scheduler());
            keys = outer != null && isNested ? outer.orderOfNestedCalls() : order;
            boolean isFollowUp = outer != null && outer.isDone && outer.followUps++ < FOLLOW_UP_CALLS;
            mayWait = !isNested && !isFollowUp && !isInListener.getAsBoolean();
        }

        /** Returns a future for the result. A wait for it, or for a stage that depends on it, lets this call pass queued ones. */
        public <T extends @Nullable Object> CompletableFuture<T> newResult() {
            return new CallFuture<>(waiters);
        }

        private CallScheduler scheduler() {
            return CallScheduler.this;
        }

        private KeyOrder orderOfNestedCalls() {
            if (turn.get() == null) {
                return keys;
            }
            if (nestedOrder == null) {
                nestedOrder = newOrder();
            }
            return nestedOrder;
        }

        /**
         * Applies {@code start} on this thread.
         *
         * @param listener receives the result or any failure, on a thread where it may block
         */
        public <T extends @Nullable Object> void run(
                Function<Call, CompletableFuture<T>> start, BiConsumer<@Nullable T, @Nullable Throwable> listener) {
            CompletableFuture<T> work = CompletableFuture.completedFuture(this).thenCompose(start);
            Executor afterWork = completion -> {
                var _ = work.whenComplete((value, failure) -> {
                    endTurn();
                    dispatch(completion);
                });
            };
            (tracing == null ? afterWork : tracing.carrying(afterWork)).execute(() -> complete(work, listener));
        }

        private void dispatch(Runnable completion) {
            Runnable task = once(() -> {
                try {
                    inContext(completion);
                } finally {
                    nesting.finish();
                }
            });
            executeAsStage(task);
            waiters.setCompletion(task);
        }

        private <T extends @Nullable Object> void complete(
                CompletableFuture<T> work, BiConsumer<@Nullable T, @Nullable Throwable> listener) {
            isDone = true;
            backpressure.release(permits);
            T value = null;
            Throwable failure = null;
            try {
                value = work.join();
            } catch (CompletionException e) {
                failure = e.getCause() instanceof StoreException known
                        ? ExceptionTranslator.translate(known, cacheName)
                        : Causes.of(e);
            }
            if (span != null) {
                span.end(failure);
            }
            listener.accept(value, failure);
        }

        /** Waits for room, and runs the first step after the earlier writes of the key. */
        public <T extends @Nullable Object> CompletableFuture<T> read(Bytes key, Supplier<CompletableFuture<T>> step) {
            admit(key.length());
            return inTurn(keys.enter(key, KeyOrder.Access.READ), step);
        }

        /** Waits for room, and runs the first step after the earlier calls of the key. */
        public <T extends @Nullable Object> CompletableFuture<T> write(
                Bytes key, long valueBytes, Supplier<CompletableFuture<T>> step) {
            admit(key.length() + valueBytes);
            CompletableFuture<T> done = inTurn(keys.enter(key, KeyOrder.Access.WRITE), step);
            writes.put(this, done);
            return done.whenComplete((value, failure) -> writes.remove(this));
        }

        /** Like {@link #read} for several keys, but later calls do not wait for this one. */
        public <T extends @Nullable Object> CompletableFuture<T> afterWrites(
                Supplier<Collection<Bytes>> ofKeys, long bytes, Supplier<CompletableFuture<T>> step) {
            admit(bytes);
            if (keys.isIdle()) {
                return step.get();
            }
            return CompletableFuture.allOf(ofKeys.get().stream()
                            .map(key -> keys.enter(key, KeyOrder.Access.READ))
                            .map(each -> each.begun.thenRunAsync(() -> keys.leave(each), threads.steps))
                            .toArray(CompletableFuture<?>[]::new))
                    .thenCompose(done -> step.get());
        }

        private void admit(long bytes) {
            permits = mayWait ? backpressure.admit(bytes, timeout) : backpressure.admitNow(bytes);
        }

        private <T extends @Nullable Object> CompletableFuture<T> inTurn(
                KeyOrder.Turn mine, Supplier<CompletableFuture<T>> step) {
            turn.set(mine);
            return mine.begun.thenComposeAsync(begun -> step.get(), steps());
        }

        private void endTurn() {
            KeyOrder.Turn mine = turn.getAndSet(null);
            if (mine != null) {
                keys.leave(mine);
            }
        }

        /** Returns the executor for steps that do not wait. */
        public Executor steps() {
            return on(threads.steps);
        }

        /** Runs a read that may wait for the store. */
        public <T extends @Nullable Object> CompletableFuture<T> blocking(Supplier<T> step) {
            return CompletableFuture.supplyAsync(() -> unlessOverdue(step), on(threads.store));
        }

        /** Runs a step that may call a loader or writer, or wait for the lock that another caller holds for one. */
        public <T extends @Nullable Object> CompletableFuture<T> withCallbacks(Supplier<T> step) {
            return CompletableFuture.supplyAsync(step, unlessReentrant(callbacks));
        }

        /** Like {@link #withCallbacks}, for a step that loads this key or waits for its load. */
        public <T extends @Nullable Object> CompletableFuture<T> load(Bytes key, Supplier<T> step) {
            if (loading.add(key)) {
                return withCallbacks(step).whenComplete((value, failure) -> loading.remove(key));
            }
            return CompletableFuture.supplyAsync(step, unlessReentrant(loadWaiters));
        }

        /** Ends the turn, because a listener may wait for a later call, and then runs the wait for listeners, if any. */
        public <T extends @Nullable Object> CompletableFuture<T> afterListeners(@Nullable LongConsumer wait, T result) {
            long applied = System.nanoTime();
            endTurn();
            return wait == null
                    ? CompletableFuture.completedFuture(result)
                    : CompletableFuture.runAsync(() -> wait.accept(applied), on(listeners))
                            .thenApply(done -> result);
        }

        /** A long queue is no failure while the store responds. If it does not, queued reads must not time out one after the other. */
        private <T extends @Nullable Object> T unlessOverdue(Supplier<T> step) {
            if (unavailableNanos - startNanos > 0 && System.nanoTime() - startNanos >= timeout.toNanos()) {
                throw new StoreUnavailableException("not applied within " + timeout.toMillis()
                        + " ms: earlier asynchronous calls found the store unavailable; retry");
            }
            try {
                return step.get();
            } catch (CacheUnavailableException e) {
                unavailableNanos = System.nanoTime();
                throw e;
            }
        }

        private Executor unlessReentrant(Executor usual) {
            return on(callers.contains(scheduler()) ? this::executeAsStage : usual);
        }

        private void executeAsStage(Runnable task) {
            threads.stages(nesting).execute(task);
        }

        private Executor on(Executor executor) {
            return step -> executor.execute(() -> {
                try (Tracing.Scope entered = span == null ? () -> {} : span.enter()) {
                    inContext(step);
                }
            });
        }

        /** A pool thread that a store thread has started lacks the application's class loader. */
        private void inContext(Runnable task) {
            Thread self = Thread.currentThread();
            ClassLoader before = self.getContextClassLoader();
            self.setContextClassLoader(classLoader);
            CURRENT.set(this);
            try {
                task.run();
            } finally {
                CURRENT.remove();
                self.setContextClassLoader(before);
            }
        }
    }
}
