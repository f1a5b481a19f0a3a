package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.wire.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts a cache's evictions once for all clients that keep statistics, and sends them the number at intervals. In a full cache every new
 * entry evicts another. Thread-safe.
 */
final class EvictionReporter {
    private static final long INTERVAL_MILLIS = 1_000;

    private final Subscriptions subscriptions;
    private final ScheduledExecutorService scheduler;

    /** By cache id. Guarded by this. */
    private final Map<Long, Counter> counters = new HashMap<>();

    EvictionReporter(Subscriptions subscriptions, ScheduledExecutorService scheduler) {
        this.subscriptions = subscriptions;
        this.scheduler = scheduler;
    }

    synchronized void add(ChangeStream stream) {
        Counter counter = counters.computeIfAbsent(stream.cacheId(), Counter::new);
        counter.reported.put(stream, counter.total.get());
    }

    synchronized void remove(ChangeStream stream) {
        Counter counter = counters.get(stream.cacheId());
        if (counter != null && counter.reported.remove(stream) != null && counter.reported.isEmpty()) {
            counters.remove(stream.cacheId());
            counter.subscription.close();
        }
    }

    private final class Counter implements ChangeListener {
        /** The total at each stream's last report. */
        private final Map<ChangeStream, Long> reported = new ConcurrentHashMap<>();

        private final AtomicLong total = new AtomicLong();
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private final CacheStore.Subscription subscription;
        private volatile long lastStamp;

        Counter(long cacheId) {
            subscription = subscriptions.add(cacheId, this);
        }

        @Override
        public Set<Change.Kind> kinds() {
            return Set.of(Change.Kind.EVICTED);
        }

        @Override
        public void changed(Change change) {
            lastStamp = change.stamp();
            total.incrementAndGet();
            schedule();
        }

        private void schedule() {
            if (scheduled.compareAndSet(false, true)) {
                try {
                    var _ = scheduler.schedule(this::report, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException e) {
                    // the store is closing
                }
            }
        }

        private void report() {
            scheduled.set(false);
            long now = total.get();
            reported.forEach((stream, before) -> {
                if (now <= before) {
                    return;
                }
                if (stream.offer(new Response.Evicted(now - before, lastStamp))) {
                    reported.replace(stream, now);
                } else {
                    schedule();
                }
            });
        }
    }
}
