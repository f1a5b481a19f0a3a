package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.concurrent.ReadBuffer;
import io.concordcache.raft.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the near-cache hits of a client to the leader, whose eviction policy would otherwise take the hottest entries for unused.
 * Reports are lossy and bounded in size and rate, and only one is in flight. Thread-safe.
 */
final class HitReporter {
    private static final Logger LOG = LoggerFactory.getLogger(HitReporter.class);
    private static final long DELAY_MILLIS = 100;

    /** Lease renewals carry the hits under a lease, unless there is none for this long. */
    private static final long RENEWAL_WAIT_MILLIS = 500;

    /** A miss usually leads to a write and an eviction, so the hits before it are more urgent. */
    private static final long DELAY_AFTER_MISS_MILLIS = 10;

    /** A busy client has about this many misses within that delay. With fewer, a report would cost about as much as the misses. */
    private static final int URGENT_MISSES = 16;

    /** The maximum size of the keys in one report; further hits are sampled. */
    private static final int MAX_BYTES = 32 << 10;

    /** The maximum number of blocks of hits that {@link ReadBuffer} announces per report: enough to fill its ring. */
    private static final int MAX_BLOCKS = 4;

    private static final int KEY_OVERHEAD = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ServerPool servers;
    private final MemberChannels channels;
    private final ScheduledExecutorService scheduler;
    private final Set<Recorder> recorders = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean scheduledSoon = new AtomicBoolean();
    private final AtomicBoolean awaitsRenewal = new AtomicBoolean();
    private final AtomicBoolean wasRenewed = new AtomicBoolean();
    private final AtomicInteger misses = new AtomicInteger();
    private final Runnable report = this::report;
    private final Runnable reportUnlessRenewed = this::reportUnlessRenewed;

    /** Confined to the scheduler's thread. */
    private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

    /** The scheduler must have one thread. */
    HitReporter(ServerPool servers, MemberChannels channels, ScheduledExecutorService scheduler) {
        this.servers = servers;
        this.channels = channels;
        this.scheduler = scheduler;
    }

    /** Starts recording for one reader of a cache. The caller must close the recorder. */
    Recorder open(long cacheId) {
        Recorder recorder = new Recorder(cacheId);
        recorders.add(recorder);
        return recorder;
    }

    /** The unreported hits of one reader. */
    final class Recorder {
        private final long cacheId;
        private final AtomicInteger blocks = new AtomicInteger();
        private final ReadBuffer keys = new ReadBuffer(blocks::incrementAndGet);

        private Recorder(long cacheId) {
            this.cacheId = cacheId;
        }

        /** Records a hit, unless there are enough for the next report; a busy cache then pays only a read. */
        void hit(Bytes key) {
            if (blocks.get() < MAX_BLOCKS) {
                keys.add(key);
                schedule(scheduled, report, DELAY_MILLIS);
            }
        }

        /** As {@link #hit}, under a lease. */
        void leasedHit(Bytes key) {
            if (blocks.get() < MAX_BLOCKS) {
                keys.add(key);
                schedule(awaitsRenewal, reportUnlessRenewed, RENEWAL_WAIT_MILLIS);
            }
        }

        /** Notes that a read found no entry in the cluster. */
        void miss() {
            if ((scheduled.get() || awaitsRenewal.get()) && misses.incrementAndGet() >= URGENT_MISSES) {
                schedule(scheduledSoon, report, DELAY_AFTER_MISS_MILLIS);
            }
        }

        void close() {
            recorders.remove(this);
        }
    }

    private void schedule(AtomicBoolean pending, Runnable task, long millis) {
        if (pending.get() || !pending.compareAndSet(false, true)) {
            return;
        }
        try {
            var _ = scheduler.schedule(
                    () -> {
                        pending.set(false);
                        task.run();
                    },
                    millis,
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the store is closing
        }
    }

    /** Takes the recorded hits for a lease renewal. */
    Request.AccessSample takeForRenewal() {
        wasRenewed.set(true);
        return new Request.AccessSample(drain());
    }

    private void reportUnlessRenewed() {
        if (wasRenewed.getAndSet(false)) {
            schedule(awaitsRenewal, reportUnlessRenewed, RENEWAL_WAIT_MILLIS);
        } else {
            report();
        }
    }

    private void report() {
        if (!inFlight.isDone()) {
            schedule(scheduled, report, DELAY_MILLIS);
            return;
        }
        Map<Long, List<Bytes>> keys = drain();
        try {
            if (!keys.isEmpty() && !servers.isInOutage()) {
                inFlight = channels.call(servers.leaderOrCurrent(), new Request.AccessSample(keys), TIMEOUT);
            }
        } catch (RuntimeException e) {
            LOG.debug("near-cache hits were not reported", e);
        }
    }

    /** Takes all recorded hits, and returns them in their order, or a uniform sample if they are too many. */
    private synchronized Map<Long, List<Bytes>> drain() {
        misses.set(0);
        Map<Long, List<Bytes>> keys = new HashMap<>();
        for (Recorder recorder : recorders) {
            var _ = recorder.keys.drain(
                    Integer.MAX_VALUE, keys.computeIfAbsent(recorder.cacheId, id -> new ArrayList<>())::add);
            recorder.blocks.set(0);
        }
        long bytes = keys.values().stream()
                .flatMap(List::stream)
                .mapToLong(key -> key.length() + KEY_OVERHEAD)
                .sum();
        if (bytes > MAX_BYTES) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            keys.values().forEach(some -> some.removeIf(key -> random.nextLong(bytes) >= MAX_BYTES));
        }
        keys.values().removeIf(List::isEmpty);
        return keys;
    }
}
