package io.concordcache.jcache.event;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.cache.Cache;

/** Tells the listeners of one cache of gaps, and again after an outage. Thread-safe. */
final class GapNotifier<K, V> {
    private final Cache<K, V> source;
    private final List<ListenerRegistration<K, V>> registrations;
    private final Executor asynchronous;
    private final Runnable onRetryDue;

    /** The listeners whose gap is due again. */
    private final Queue<ListenerRegistration<K, V>> retriedGaps = new ConcurrentLinkedQueue<>();

    private final Set<ListenerRegistration<K, V>> retrying = ConcurrentHashMap.newKeySet();

    /** The asynchronous listeners for which a gap is queued, with no event behind it. */
    private final Map<ListenerRegistration<K, V>, Object> queuedGaps = new ConcurrentHashMap<>();

    GapNotifier(
            Cache<K, V> source,
            List<ListenerRegistration<K, V>> registrations,
            Executor asynchronous,
            Runnable onRetryDue) {
        this.source = source;
        this.registrations = registrations;
        this.asynchronous = asynchronous;
        this.onRetryDue = onRetryDue;
    }

    /** Calls a synchronous listener on this thread. Throws only a {@link VirtualMachineError}. */
    void deliver(ListenerRegistration<K, V> to) {
        Object gap = new Object();
        if (to.isSynchronous()) {
            tellOfGap(to);
        } else if (queuedGaps.putIfAbsent(to, gap) == null) {
            asynchronous.execute(() -> {
                queuedGaps.remove(to, gap);
                if (registrations.contains(to)) {
                    tellOfGap(to);
                }
            });
        }
    }

    /** A gap often coincides with an outage, in which the listener cannot reread the cache. */
    private void tellOfGap(ListenerRegistration<K, V> to) {
        if (!to.deliverGap(source) && retrying.add(to)) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> {
                        retriedGaps.add(to);
                        onRetryDue.run();
                    });
        }
    }

    /** Keeps the listener's next gap from merging with one before this event. */
    void eventQueued(ListenerRegistration<K, V> to) {
        queuedGaps.remove(to);
    }

    boolean hasDueRetries() {
        return !retriedGaps.isEmpty();
    }

    void takeDueRetries(Consumer<ListenerRegistration<K, V>> action) {
        for (var due = retriedGaps.poll(); due != null; due = retriedGaps.poll()) {
            if (retrying.remove(due) && registrations.contains(due)) {
                action.accept(due);
            }
        }
    }
}
