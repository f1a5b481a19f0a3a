package io.concordcache.jcache.event;

import io.concordcache.jcache.operation.DeadlockAwareLock;
import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.jcache.operation.UserCallback;
import io.concordcache.jcache.operation.UserCallbackFactory;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the changes of one cache to its listeners, each change once and in log order. Synchronous listeners run on
 * the thread that holds the delivery lock, usually the writing caller, which waits for them to finish. Asynchronous
 * listeners run on another thread, one event at a time.
 *
 * <p>The apply thread only enqueues changes, or drops them if the listeners lag by more than {@link EventBacklogs}
 * allows.
 */
public final class EventDispatcher<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(EventDispatcher.class);

    private final Cache<K, V> source;
    private final CacheStore store;
    private final long cacheId;
    private final EntryCodec<K, V> codec;
    private final Executor executor;
    private final Executor asynchronous;
    private final Duration timeout;
    private final EventBacklogs.Backlog backlog;

    private final List<ListenerRegistration<K, V>> registrations = new CopyOnWriteArrayList<>();
    private final EventDecoder<K, V> decoder;
    private final GapNotifier<K, V> gapNotifier;
    private final EventQueue queue;
    /** The number of changes received; written only by the apply thread. */
    private final AtomicLong received = new AtomicLong();

    /** Whether a delivery task has yet to start, so that a burst of changes does not start a thread each. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private final DeadlockAwareLock delivery = new DeadlockAwareLock();
    private volatile boolean anySynchronous;
    private CacheStore.@Nullable Subscription subscription;
    /** Listener failures of the current delivery, for the waiting caller. Guarded by the lock. */
    private final List<Failure> failures = new ArrayList<>();
    /** Guarded by the lock. */
    private long delivered;
    /** A VM error thrown by a listener, to be rethrown on the delivering thread. Guarded by the lock. */
    private @Nullable VirtualMachineError fatal;

    private record Failure(long number, Bytes key, Throwable thrown) {}

    private static final int KEPT_FAILURES = 256;

    private final Runnable followRecreation;

    /** Whether the store has reported a gap, which the loss of the cache may have caused. */
    private final AtomicBoolean mayBeLost = new AtomicBoolean();

    /**
     * Creates a dispatcher without listeners.
     *
     * @param followRecreation moves the subscription to the cache's successor if the cache was lost; may block
     */
    public EventDispatcher(
            Cache<K, V> source,
            CacheStore store,
            long cacheId,
            EntryCodec<K, V> codec,
            Executor executor,
            Runnable followRecreation) {
        this.queue = new EventQueue(source.getName(), store);
        this.followRecreation = followRecreation;
        this.backlog = queue.backlog();
        this.source = source;
        this.store = store;
        this.cacheId = cacheId;
        this.codec = codec;
        this.executor = executor;
        this.asynchronous = new SerialExecutor(executor);
        this.timeout = store.operationTimeout();
        this.decoder = new EventDecoder<>(source, codec);
        this.gapNotifier = new GapNotifier<>(source, registrations, asynchronous, this::deliverSoon);
    }

    /**
     * Creates and registers a listener.
     *
     * @throws IllegalArgumentException if a listener with an equal configuration is registered
     * @throws CacheException if it cannot be created, or the subscription to the store fails
     */
    public synchronized void register(CacheEntryListenerConfiguration<K, V> configuration) {
        if (registrations.stream().anyMatch(known -> known.configuration().equals(configuration))) {
            throw new IllegalArgumentException(
                    "a listener with this configuration is already registered: " + configuration);
        }
        try (UserCallbackFactory factory = new UserCallbackFactory(source.getName())) {
            register(new ListenerRegistration<>(configuration, factory));
            factory.done();
        }
    }

    /**
     * Registers a listener that has already been created.
     *
     * @throws CacheException if the subscription to the store fails
     */
    public synchronized void register(ListenerRegistration<K, V> registration) {
        subscribe();
        registrations.add(registration);
        refresh();
    }

    private void subscribe() {
        if (subscription != null) {
            return;
        }
        try {
            subscription = store.subscribe(cacheId, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    enqueue(change);
                }

                @Override
                public Set<Change.Kind> kinds() {
                    return Arrays.stream(Change.Kind.values())
                            .filter(kind -> type(kind) != null)
                            .collect(Collectors.toSet());
                }

                @Override
                public boolean isBacklogged() {
                    return queue.isBacklogged();
                }

                @Override
                public boolean isSynchronous() {
                    return anySynchronous;
                }

                @Override
                public void missed() {
                    mayBeLost.set(true);
                    queue.addGap();
                    deliverSoon();
                }
            });
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, source.getName());
        }
    }

    /**
     * Removes the listener with an equal configuration. Returns its listener and filter, which the caller must close.
     */
    public synchronized List<UserCallback<?>> deregister(CacheEntryListenerConfiguration<K, V> configuration) {
        for (ListenerRegistration<K, V> known : registrations) {
            if (known.configuration().equals(configuration)) {
                registrations.remove(known);
                refresh();
                if (registrations.isEmpty()) {
                    unsubscribe();
                }
                return known.userObjects();
            }
        }
        return List.of();
    }

    private void refresh() {
        anySynchronous = registrations.stream().anyMatch(ListenerRegistration::isSynchronous);
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
    }

    public List<CacheEntryListenerConfiguration<K, V>> configurations() {
        return registrations.stream().map(ListenerRegistration::configuration).toList();
    }

    /** Runs on the apply thread. */
    private void enqueue(Change change) {
        EventType type = type(change.kind());
        if (type == null || registrations.stream().noneMatch(each -> each.listensTo(type))) {
            return;
        }
        if (queue.add(change)) {
            received.incrementAndGet();
        }
        deliverSoon();
    }

    /** Returns how often the listeners may have missed changes. */
    public long gaps() {
        return queue.gaps();
    }

    private void deliverSoon() {
        try {
            if (isScheduled.compareAndSet(false, true)) {
                executor.execute(this::deliverQueued);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("the cache is closing; its listeners receive no more events");
        } catch (OutOfMemoryError e) {
            isScheduled.set(false);
            // Usually caused by too many threads. The apply thread must survive it.
            LOG.error(
                    "cannot start a thread for the listeners of cache '{}'; delivery resumes with the next change",
                    source.getName(),
                    e);
        }
    }

    private static @Nullable EventType type(Change.Kind kind) {
        return switch (kind) {
            case CREATED -> EventType.CREATED;
            case UPDATED -> EventType.UPDATED;
            case REMOVED -> EventType.REMOVED;
            case EXPIRED -> EventType.EXPIRED;
            case EVICTED,
                    TOUCHED,
                    CLEARED,
                    DESTROYED,
                    ATTACHED,
                    DETACHED,
                    SLOTS_RELEASED,
                    SLOTS_ACTIVATED,
                    SLOTS_CLEARED -> null;
        };
    }

    /**
     * Runs a write and waits until the synchronous listeners have processed it.
     *
     * @param key the written key, or null for several keys
     * @throws CacheEntryListenerException if a listener failed on a change of the key meanwhile
     */
    public <T extends @Nullable Object> T awaitingListeners(@Nullable Object key, Supplier<T> write) {
        long mark = received.get();
        Bytes bytes = key == null || !anySynchronous ? null : codec.key(key); // the entry's key bytes before the write
        T result = write.get();
        awaitDelivery(mark, bytes, System.nanoTime());
        return result;
    }

    /** Returns the wait of {@link #awaitingListeners} for a write that starts now, which takes the {@link System#nanoTime} at which it was applied; null without synchronous listeners. */
    public @Nullable LongConsumer listenerWait(Object key) {
        if (!anySynchronous) {
            return null;
        }
        long mark = received.get();
        Bytes bytes = codec.key(key);
        return applied -> awaitDelivery(mark, bytes, applied);
    }

    /** Returns whether this thread is calling synchronous listeners. */
    public boolean isDelivering() {
        return delivery.isHeldByCurrentThread();
    }

    /**
     * Waits until the synchronous listeners have processed all changes received so far. Does not wait when called by a
     * listener, or by a thread that a listener is waiting for.
     *
     * @param mark the number of changes received before the operation
     * @throws CacheEntryListenerException if a listener failed on a change of the key since the mark
     * @throws VirtualMachineError if a listener threw one
     */
    private void awaitDelivery(long mark, @Nullable Bytes key, long appliedNanos) {
        if (!anySynchronous || delivery.isHeldByCurrentThread()) {
            return;
        }
        long target = received.get();
        switch (delivery.enter(Math.max(1, timeout.toNanos() - (System.nanoTime() - appliedNanos)))) {
            case CIRCLE -> {
                return;
            }
            case GIVEN_UP ->
                throw new CacheEntryListenerException(
                        Thread.currentThread().isInterrupted()
                                ? "the operation was applied; interrupted while listeners ran"
                                : "the operation was applied, but the synchronous listeners did not finish within "
                                        + timeout.toMillis() + " ms");
            case ENTERED -> {}
        }
        try {
            VirtualMachineError thrown = deliver();
            for (Failure failure : failures) {
                if (failure.number > mark && failure.number <= target && (key == null || key.equals(failure.key))) {
                    throw new CacheEntryListenerException(
                            "the operation was applied, but a listener failed: " + failure.thrown.getMessage(),
                            ExceptionTranslator.userCause(failure.thrown));
                }
            }
            rethrow(thrown);
        } finally {
            unlock();
        }
    }

    private void deliverQueued() {
        isScheduled.set(false);
        if (isIdle() || !delivery.tryEnter()) {
            return; // the lock holder checks the queue again after unlocking
        }
        VirtualMachineError thrown;
        try {
            thrown = deliver();
        } finally {
            unlock();
        }
        rethrow(thrown);
    }

    /** Releases the lock, and schedules delivery of changes that arrived while it was held. */
    private void unlock() {
        delivery.leave();
        if (!isIdle()) {
            deliverSoon();
        }
    }

    private static void rethrow(@Nullable VirtualMachineError thrown) {
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Delivers the queued changes, and returns the error to throw after unlocking, if any. Guarded by the lock. */
    private @Nullable VirtualMachineError deliver() {
        fatal = null;
        gapNotifier.takeDueRetries(this::deliverGap);
        for (EventQueue.Item item = next(); item != null; item = next()) {
            Change change = item.change();
            if (change == null) {
                registrations.forEach(this::deliverGap);
                continue;
            }
            delivered++;
            List<ListenerRegistration<K, V>> interested = new ArrayList<>();
            EventType type = Objects.requireNonNull(type(change.kind()));
            for (ListenerRegistration<K, V> each : registrations) {
                if (each.listensTo(type)) {
                    interested.add(each);
                }
            }
            if (!interested.isEmpty()) {
                deliver(change, type, interested);
            }
            queue.release(change);
        }
        return fatal;
    }

    /** The gap of a lost cache lasts until it is recreated. Doing that first merges the reports of its start and its end. */
    private EventQueue.@Nullable Item next() {
        if (queue.isEmpty()) {
            return null;
        }
        if (queue.isGapNext()
                && mayBeLost.getAndSet(false)
                && registrations.stream().anyMatch(ListenerRegistration::listensToGaps)) {
            followRecreation.run();
        }
        return queue.poll();
    }

    private void deliver(Change change, EventType type, List<ListenerRegistration<K, V>> interested) {
        ConcordEvent<K, V> withOld = decoder.decode(change, type);
        if (withOld == null) {
            queue.countGap();
            interested.forEach(this::deliverGap);
            return;
        }
        if (interested.size() == 1 || EventDecoder.isShareable(withOld)) {
            deliverDecoded(change, withOld, interested);
        } else {
            deliverDecoded(change, withOld, interested.subList(0, 1));
            interested.stream().skip(1).forEach(each -> deliver(change, type, List.of(each)));
        }
    }

    private void deliverDecoded(
            Change change, ConcordEvent<K, V> withOld, List<ListenerRegistration<K, V>> interested) {
        EventType type = withOld.getEventType();
        ConcordEvent<K, V> without = type == EventType.UPDATED
                ? new ConcordEvent<>(source, type, withOld.getKey(), withOld.getValue(), null, change.stamp())
                : withOld;
        Runnable release = null;
        for (ListenerRegistration<K, V> each : interested) {
            ConcordEvent<K, V> event = each.wantsOldValue() ? withOld : without;
            if (each.isSynchronous()) {
                deliverNow(each, event, change.key());
            } else {
                release = release == null ? countDecoded(withOld, change) : release;
                gapNotifier.eventQueued(each);
                asynchronous.execute(() -> deliverLogged(each, event));
            }
        }
        if (release != null) {
            asynchronous.execute(release);
        }
    }

    private void deliverGap(ListenerRegistration<K, V> to) {
        try {
            gapNotifier.deliver(to);
        } catch (VirtualMachineError e) {
            fatal = e;
        }
    }

    private boolean isIdle() {
        return queue.isEmpty() && !gapNotifier.hasDueRetries();
    }

    /** Counts an event that waits for asynchronous listeners, and returns the task that releases it. */
    private Runnable countDecoded(ConcordEvent<K, V> event, Change change) {
        long bytes = decoder.bytesOf(event, change);
        backlog.addDecoded(change, bytes);
        return () -> backlog.add(-bytes);
    }

    private void deliverNow(ListenerRegistration<K, V> to, ConcordEvent<K, V> event, Bytes key) {
        try {
            to.deliver(event);
        } catch (CacheEntryListenerException e) {
            failed(key, e);
        } catch (VirtualMachineError e) {
            fatal = e; // rethrown after the other listeners have run
            LOG.error("a synchronous listener of cache '{}' failed", source.getName(), e);
            failed(key, e);
        }
    }

    private void failed(Bytes key, Throwable why) {
        if (failures.size() == KEPT_FAILURES) {
            failures.remove(0);
        }
        failures.add(new Failure(delivered, key, why));
    }

    private void deliverLogged(ListenerRegistration<K, V> to, ConcordEvent<K, V> event) {
        if (!registrations.contains(to)) {
            return;
        }
        try {
            to.deliver(event);
        } catch (CacheEntryListenerException e) {
            LOG.warn("an asynchronous listener of cache '{}' failed", source.getName(), e);
        } catch (VirtualMachineError e) {
            LOG.error("an asynchronous listener of cache '{}' failed", source.getName(), e);
            throw e;
        }
    }

    /** Removes all listeners and stops delivery. Returns the listeners and filters, which the caller must close. */
    public synchronized List<UserCallback<?>> close() {
        unsubscribe();
        queue.close();
        List<UserCallback<?>> parts = registrations.stream()
                .<UserCallback<?>>flatMap(each -> each.userObjects().stream())
                .toList();
        registrations.clear();
        return parts;
    }
}
