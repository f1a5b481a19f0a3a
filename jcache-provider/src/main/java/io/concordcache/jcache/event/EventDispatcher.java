package io.concordcache.jcache.event;

import io.concordcache.jcache.operation.Binding;
import io.concordcache.jcache.operation.DeadlockAwareLock;
import io.concordcache.jcache.operation.Failures;
import io.concordcache.jcache.operation.UserObject;
import io.concordcache.jcache.operation.UserObjectFactory;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Brings the changes of one cache to its listeners: each change once, in log order. Synchronous listeners are served by
 * whoever holds the lock, usually the caller whose operation made the change, who waits until they are through; the
 * asynchronous ones by another thread, one event at a time.
 *
 * <p>The thread that applies the log only puts changes into the queue, or drops them if the listeners lag by more than {@link
 * EventBacklogs} allows.
 */
public final class EventDispatcher<K, V> {
    private static final Logger LOG = Log.of(EventDispatcher.class);
    /** Whoever writes what cannot be read can do so very often. */
    private static final long SAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Cache<K, V> source;
    private final CacheStore store;
    private final long cacheId;
    private final Binding<K, V> binding;
    private final Executor executor;
    private final Executor asynchronous;
    private final Duration patience;
    private final EventBacklogs.Backlog backlog;

    private final List<Registration<K, V>> registrations = new CopyOnWriteArrayList<>();
    private final Queue<Change> queue = new ConcurrentLinkedQueue<>();
    /** Changes that came; written by the thread of the log alone. */
    private final AtomicLong received = new AtomicLong();

    private final DeadlockAwareLock delivery = new DeadlockAwareLock();
    private volatile boolean anySynchronous;
    private CacheStore.@Nullable Subscription subscription;
    /** Listener failures of the current delivery, for the waiting caller. Guarded by the lock. */
    private final List<Failure> failures = new ArrayList<>();
    /** Changes that could not be read and were not told of yet. Guarded by the lock, as the next. */
    private long unreadable;

    private long sayAgainNanos = System.nanoTime();

    private long delivered;
    /** An error of the virtual machine that a listener threw, for the thread that delivers. Guarded by the lock. */
    private @Nullable VirtualMachineError fatal;

    private record Failure(long number, Bytes key, Throwable thrown) {}

    private static final int KEPT_FAILURES = 256;

    /** The heap bytes of a queued change or event beside its key and values. */
    private static final int EVENT_OVERHEAD = 160;

    /** Changes that were dropped and not logged yet. Of the thread of the log, as the next. */
    private long dropped;

    private long logDropsNanos = System.nanoTime();

    public EventDispatcher(
            Cache<K, V> source,
            CacheStore store,
            long cacheId,
            Binding<K, V> binding,
            Executor executor,
            EventBacklogs backlogs) {
        this.backlog = backlogs.open();
        this.source = source;
        this.store = store;
        this.cacheId = cacheId;
        this.binding = binding;
        this.executor = executor;
        this.asynchronous = new SerialExecutor(executor);
        this.patience = store.operationTimeout();
    }

    /**
     * Makes and adds a listener.
     *
     * @throws IllegalArgumentException if there is one of an equal configuration
     * @throws CacheException if it cannot be made, or the store does not tell of changes
     */
    public synchronized void register(CacheEntryListenerConfiguration<K, V> configuration) {
        if (registrations.stream().anyMatch(known -> known.configuration().equals(configuration))) {
            throw new IllegalArgumentException(
                    "a listener of this configuration is registered already: " + configuration);
        }
        try (UserObjectFactory making = new UserObjectFactory(source.getName())) {
            register(new Registration<>(configuration, making));
            making.done();
        }
    }

    /**
     * Adds a listener that is made.
     *
     * @throws CacheException if the store does not tell of changes
     */
    public synchronized void register(Registration<K, V> registration) {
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
                    received(change);
                }

                @Override
                public void missed() {
                    LOG.warn(
                            "the listeners of cache '{}' may have missed changes: this node was cut off, or lagged"
                                    + " so far behind that it took over a snapshot",
                            source.getName());
                }
            });
        } catch (StoreException e) {
            throw Failures.translate(e, source.getName());
        }
    }

    /** Removes the listener of an equal configuration; returns its parts, which the caller is to close. */
    public synchronized List<UserObject<?>> deregister(CacheEntryListenerConfiguration<K, V> configuration) {
        for (Registration<K, V> known : registrations) {
            if (known.configuration().equals(configuration)) {
                registrations.remove(known);
                refresh();
                if (registrations.isEmpty()) {
                    unsubscribe();
                }
                return known.parts();
            }
        }
        return List.of();
    }

    private void refresh() {
        anySynchronous = registrations.stream().anyMatch(Registration::isSynchronous);
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
    }

    /** The configurations of the listeners that are registered. */
    public List<CacheEntryListenerConfiguration<K, V>> configurations() {
        return registrations.stream().map(Registration::configuration).toList();
    }

    /** On the thread that applies the log. */
    private void received(Change change) {
        if (type(change) == null) {
            return;
        }
        if (!backlog.admit(change, bytes(change))) {
            dropped();
            return;
        }
        queue.add(change);
        received.incrementAndGet();
        deliverSoon();
    }

    private static long bytes(Change change) {
        return EVENT_OVERHEAD + change.key().length() + length(change.before()) + length(change.after());
    }

    private static long length(@Nullable Entry entry) {
        return entry == null ? 0 : entry.value().length();
    }

    private void dropped() {
        dropped++;
        long now = System.nanoTime();
        if (now - logDropsNanos >= 0) {
            LOG.warn(
                    "the listeners of cache '{}' missed {} change(s): their backlog exceeds the memory budget; make them"
                            + " faster, or raise memory.max",
                    source.getName(),
                    dropped);
            dropped = 0;
            logDropsNanos = now + SAY_NANOS;
        }
    }

    private void deliverSoon() {
        try {
            executor.execute(this::deliverWhatCame);
        } catch (RejectedExecutionException e) {
            LOG.debug("the cache is closing; its listeners hear no more");
        } catch (OutOfMemoryError e) {
            // Usually there are too many threads. The thread that applies the log must survive that.
            LOG.error("no thread for the listeners of cache '{}'; they hear with the next change", source.getName(), e);
        }
    }

    private static @Nullable EventType type(Change change) {
        return switch (change.kind()) {
            case CREATED -> EventType.CREATED;
            case UPDATED -> EventType.UPDATED;
            case REMOVED -> EventType.REMOVED;
            case EXPIRED -> EventType.EXPIRED;
            case EVICTED, TOUCHED, CLEARED, DESTROYED -> null;
        };
    }

    /**
     * Runs a write, and waits until the synchronous listeners have heard of it.
     *
     * @param key which is written, null for several
     * @throws CacheEntryListenerException if a listener failed with a change of the key meanwhile
     */
    public <T extends @Nullable Object> T awaitingListeners(@Nullable Object key, Supplier<T> write) {
        long mark = received.get();
        Bytes bytes = key == null || !anySynchronous ? null : binding.key(key); // where the entry lies now
        T result = write.get();
        awaitDelivery(mark, bytes);
        return result;
    }

    /**
     * Waits until the synchronous listeners have heard of everything that came up to now. Does not wait when called by a
     * listener, or by whom a listener waits for.
     *
     * @param mark how many changes had come before the operation
     * @throws CacheEntryListenerException if a listener failed with a change of the key since the mark
     * @throws VirtualMachineError if it failed with that
     */
    private void awaitDelivery(long mark, @Nullable Bytes key) {
        if (!anySynchronous || delivery.isMine()) {
            return;
        }
        long target = received.get();
        switch (delivery.enter(patience.toNanos())) {
            case CIRCLE -> {
                return;
            }
            case GIVEN_UP ->
                throw new CacheEntryListenerException(
                        Thread.currentThread().isInterrupted()
                                ? "the operation was applied; interrupted while listeners ran"
                                : "the operation was applied, but the synchronous listeners did not finish within "
                                        + patience.toMillis() + " ms");
            case ENTERED -> {}
        }
        try {
            VirtualMachineError thrown = deliver();
            for (Failure failure : failures) {
                if (failure.number > mark && failure.number <= target && (key == null || key.equals(failure.key))) {
                    throw new CacheEntryListenerException(
                            "the operation was applied, but a listener failed: " + failure.thrown.getMessage(),
                            Failures.ofUser(failure.thrown));
                }
            }
            passOn(thrown);
        } finally {
            unlock();
        }
    }

    private void deliverWhatCame() {
        if (queue.isEmpty() || !delivery.tryEnter()) {
            return; // whoever holds the lock looks once more when he has given it back
        }
        VirtualMachineError thrown;
        try {
            thrown = deliver();
        } finally {
            unlock();
        }
        passOn(thrown);
    }

    /** Gives the lock back; what came after the last look, and found the lock taken, is delivered soon. */
    private void unlock() {
        delivery.leave();
        if (!queue.isEmpty()) {
            deliverSoon();
        }
    }

    private static void passOn(@Nullable VirtualMachineError thrown) {
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Returns what is to be thrown when the lock is given back. Guarded by the lock. */
    private @Nullable VirtualMachineError deliver() {
        fatal = null;
        for (Change change = queue.poll(); change != null; change = queue.poll()) {
            delivered++;
            List<Registration<K, V>> interested = new ArrayList<>();
            EventType type = Objects.requireNonNull(type(change));
            for (Registration<K, V> each : registrations) {
                if (each.listensTo(type)) {
                    interested.add(each);
                }
            }
            if (!interested.isEmpty()) {
                deliver(change, type, interested);
            }
            backlog.add(-bytes(change));
        }
        return fatal;
    }

    private void deliver(Change change, EventType type, List<Registration<K, V>> interested) {
        ConcordEvent<K, V> withOld;
        ConcordEvent<K, V> without;
        try {
            Entry before = change.before();
            Entry after = change.after();
            K key = binding.readKey(change.key());
            V old = before == null ? null : binding.readValue(before.value());
            V value = Objects.requireNonNull(
                    after == null ? old : binding.readValue(after.value()),
                    "another version of its class wrote the value");
            withOld = new ConcordEvent<>(source, type, key, value, old, change.stamp());
            without = type == EventType.UPDATED
                    ? new ConcordEvent<>(source, type, key, value, null, change.stamp())
                    : withOld;
        } catch (RuntimeException | LinkageError | AssertionError e) {
            unreadable(e); // classes that are not there, and marshallers of the user's
            return;
        }
        Runnable release = null;
        for (Registration<K, V> each : interested) {
            ConcordEvent<K, V> event = each.wantsOldValue() ? withOld : without;
            if (each.isSynchronous()) {
                deliverNow(each, event, change.key());
            } else {
                release = release == null ? countDecoded(withOld, change) : release;
                asynchronous.execute(() -> deliverLogged(each, event));
            }
        }
        if (release != null) {
            asynchronous.execute(release);
        }
    }

    /** Counts an event that waits for asynchronous listeners, and returns the task that releases it. */
    private Runnable countDecoded(ConcordEvent<K, V> event, Change change) {
        V old = change.after() == null ? null : event.getOldValue();
        long bytes = EVENT_OVERHEAD
                + HeapEstimator.of(event.getKey(), change.key().length())
                + HeapEstimator.of(
                        event.getValue(), (int) length(change.after() == null ? change.before() : change.after()))
                + (old == null ? 0 : HeapEstimator.of(old, (int) length(change.before())));
        backlog.addDecoded(change, bytes);
        return () -> backlog.add(-bytes);
    }

    private void unreadable(Throwable why) {
        unreadable++;
        long now = System.nanoTime();
        if (now - sayAgainNanos >= 0) {
            LOG.error(
                    "{} change(s) of cache '{}' could not be read; its listeners do not hear of them: {}",
                    unreadable,
                    source.getName(),
                    why.getMessage());
            unreadable = 0;
            sayAgainNanos = now + SAY_NANOS;
        }
    }

    private void deliverNow(Registration<K, V> to, ConcordEvent<K, V> event, Bytes key) {
        try {
            to.deliver(event);
        } catch (CacheEntryListenerException e) {
            failed(key, e);
        } catch (VirtualMachineError e) {
            fatal = e; // first the others hear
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

    private void deliverLogged(Registration<K, V> to, ConcordEvent<K, V> event) {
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

    /** Removes all listeners and ends delivery; returns their parts, which the caller is to close. */
    public synchronized List<UserObject<?>> close() {
        unsubscribe();
        queue.clear();
        backlog.close();
        List<UserObject<?>> parts = registrations.stream()
                .<UserObject<?>>flatMap(each -> each.parts().stream())
                .toList();
        registrations.clear();
        return parts;
    }
}
