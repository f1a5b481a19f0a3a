package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.near.BoundedStalenessCache;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Manages a client's change streams, one per listener. A stream is silent unless it has changes for its listener, so whoever waits for it
 * to reach a log index asks for its progress. Thread-safe.
 */
final class ChangeFeeds {

    private static final int CHECKS_PER_PROBE = 5;

    private final ScheduledExecutorService scheduler;
    private final ChangeFeed.Context context;
    private final Set<ChangeFeed> all = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean looking = new AtomicBoolean();

    /** The check intervals since the last probe. Confined to the checking thread. */
    private long checks;

    ChangeFeeds(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            ScheduledExecutorService scheduler,
            Duration operationTimeout,
            ClientCounters counters) {
        this.scheduler = scheduler;
        long maxLagNanos =
                Math.min(TimeUnit.MILLISECONDS.toNanos(ServerPool.ATTEMPT_MILLIS), operationTimeout.toNanos() / 2);
        this.context = new ChangeFeed.Context(servers, channels, reads, counters, scheduler, maxLagNanos, all::remove);
    }

    /** Schedules the next check for stalled feeds, as long as any feed is open. */
    private void scheduleCheck() {
        if (!all.isEmpty() && looking.compareAndSet(false, true)) {
            int intervals = all.stream().allMatch(ChangeFeed::isPassive) ? CHECKS_PER_PROBE : 1;
            try {
                var _ = scheduler.schedule(
                        () -> checkFeeds(intervals), intervals * ChangeFeed.CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    private void checkFeeds(int intervals) {
        checks += intervals;
        looking.set(false);
        try {
            boolean anyStalled = false;
            for (ChangeFeed feed : all) {
                anyStalled |= feed.failOverIfStalled();
            }
            if (anyStalled) {
                all.forEach(ChangeFeed::probe);
            } else if (checks >= CHECKS_PER_PROBE) {
                checks = 0;
                probeEachConnection();
            }
        } finally {
            scheduleCheck();
        }
    }

    boolean isOpen(CacheStore.Subscription feed) {
        return all.contains(feed);
    }

    /**
     * Returns the member that all feeds are connected to, or null unless there is one and they are all passive. Feeds stay with their member
     * when the client's reads move to the leader.
     *
     * @param inUse the result if there are no feeds
     */
    @Nullable
    Member memberOfPassiveFeeds(Member inUse) {
        Member member = all.stream()
                .map(ChangeFeed::member)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(inUse);
        return all.stream().allMatch(feed -> feed.isPassive() && member.equals(feed.member())) ? member : null;
    }

    /** A paused or partitioned member is as silent as an unchanged cache. Its most advanced feed shows which it is. */
    private void probeEachConnection() {
        Map<Object, ChangeFeed> newest = new HashMap<>();
        for (ChangeFeed feed : all) {
            Object connection = feed.connection();
            if (connection != null) {
                newest.merge(
                        connection, feed, (one, other) -> one.deliveredIndex() >= other.deliveredIndex() ? one : other);
            }
        }
        newest.values().forEach(ChangeFeed::probe);
    }

    /** @param near the listener again if it is a near cache, which also needs log indexes; otherwise null */
    ChangeFeed open(long cacheId, ChangeListener listener, @Nullable BoundedStalenessCache near) {
        ChangeFeed feed = new ChangeFeed(cacheId, listener, near, context);
        all.add(feed);
        scheduleCheck();
        feed.open();
        return feed;
    }

    /**
     * Opens a feed, and waits until a member serves it.
     *
     * @param checkAvailable runs before and during the wait, and throws to end it
     */
    ChangeFeed subscribe(long cacheId, ChangeListener listener, Duration timeout, Runnable checkAvailable) {
        checkAvailable.run();
        ChangeFeed feed = open(cacheId, listener, null);
        try {
            var _ = CircuitBreaker.poll(feed.opened(), timeout.toNanos(), checkAvailable);
        } catch (StoreUnavailableException e) {
            feed.close();
            throw e;
        } catch (ExecutionException | TimeoutException e) {
            feed.close();
            throw e.getCause() instanceof StoreException failure
                    ? Answers.rethrown(failure)
                    : new StoreUnavailableException("not subscribed: " + feed.problem(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            feed.close();
            throw new StoreUnavailableException("not subscribed: interrupted", e);
        }
        return feed;
    }

    /**
     * Completes when the feeds of the caches that these commands may have changed have delivered all changes up to this
     * log index.
     */
    CompletableFuture<?> awaitDelivery(long index, List<Command> commands) {
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        AffectedCaches changed = new AffectedCaches();
        commands.forEach(changed::add);
        return CompletableFuture.allOf(all.stream()
                .filter(feed -> changed.isAwaitedBy(feed))
                .map(feed -> feed.await(index))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Collects the caches that some commands may have changed. */
    private static final class AffectedCaches implements Command.Touched {
        private final Set<Long> caches = new HashSet<>();
        private boolean any;
        private boolean isBarrier;

        private void add(Command command) {
            any |= command instanceof Command.Part; // a chunk does not reveal which cache it belongs to
            isBarrier |= command instanceof ControlCommand.Tick;
            command.touches(this);
        }

        @Override
        public void key(long cacheId, Bytes key) {
            caches.add(cacheId);
        }

        @Override
        public void cache(long cacheId) {
            caches.add(cacheId);
        }

        /** A tick is a barrier: it changes nothing, and awaits all earlier events of every feed. */
        private boolean isAwaitedBy(ChangeFeed feed) {
            return isBarrier || (feed.isAwaited() && (any || caches.contains(feed.cacheId())));
        }
    }

    /** Called when the log has been replaced, by a recovery or a new cluster. Does not block. */
    void onNewLog() {
        try {
            scheduler.execute(() -> all.forEach(ChangeFeed::forgetLog));
        } catch (RejectedExecutionException e) {
            // the store is closing
        }
    }

    void close() {
        List.copyOf(all).forEach(ChangeFeed::close);
    }
}
