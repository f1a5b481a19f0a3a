package io.concordcache.raft.client;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.near.NearCopies;
import io.concordcache.raft.ratis.link.Channels;
import io.concordcache.raft.ratis.link.Replies;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The streams of changes that this client hears, one for each listener. Thread-safe. */
final class ChangeFeeds {
    private static final Logger LOG = Log.of(ChangeFeeds.class);
    private static final long LOOK_MILLIS = 200;

    private static final long FIRST_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(Servers.ATTEMPT_MILLIS);

    /** Between attempts to reconnect in an outage; there is a feed for each open cache. */
    private static final long OUTAGE_PAUSE_MILLIS = 200;

    private final Servers servers;
    private final Channels channels;
    private final Reads reads;
    private final ScheduledExecutorService scheduler;
    /** A feed that is behind for so long is taken from another member. */
    private final long patienceNanos;

    private final Set<Feed> all = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean looking = new AtomicBoolean();

    ChangeFeeds(
            Servers servers,
            Channels channels,
            Reads reads,
            ScheduledExecutorService scheduler,
            Duration operationTimeout) {
        this.servers = servers;
        this.channels = channels;
        this.reads = reads;
        this.scheduler = scheduler;
        this.patienceNanos =
                Math.min(TimeUnit.MILLISECONDS.toNanos(Servers.ATTEMPT_MILLIS), operationTimeout.toNanos() / 2);
    }

    /** Looks whether the members that are heard stand still, as long as any is. */
    private void lookLater() {
        if (!all.isEmpty() && looking.compareAndSet(false, true)) {
            try {
                var unused = scheduler.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    private void look() {
        looking.set(false);
        try {
            all.forEach(Feed::look);
        } finally {
            lookLater();
        }
    }

    /** @param near the listener, if it is these: they want to know of indexes too */
    Feed open(long cacheId, ChangeListener listener, @Nullable NearCopies near) {
        Feed feed = new Feed(cacheId, listener, near);
        all.add(feed);
        lookLater();
        feed.open();
        return feed;
    }

    /** Completes when the feeds of the caches that these commands may have changed have told what happened up to there. */
    CompletableFuture<?> heardOf(long index, List<Command> commands) {
        reads.seen(index);
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Changed changed = new Changed();
        commands.forEach(changed::by);
        return CompletableFuture.allOf(all.stream()
                .filter(feed -> changed.isAwaitedBy(feed))
                .map(feed -> feed.told.await(index))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Which caches some commands may have changed. */
    private static final class Changed implements Command.Touched {
        private final Set<Long> caches = new HashSet<>();
        private boolean any;
        private boolean asksForAll;

        private void by(Command command) {
            any |= command instanceof Command.Part; // nothing is known of what it belongs to
            asksForAll |= command instanceof Command.Tick;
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

        /** Who writes a tick changes nothing by it: he wants to have heard all that was before. */
        private boolean isAwaitedBy(Feed feed) {
            return asksForAll || (feed.isAwaited && (any || caches.contains(feed.cacheId)));
        }
    }

    void close() {
        List.copyOf(all).forEach(Feed::close);
    }

    /** The changes of one cache, from one member after another; between two of them some are missed, and that is told. */
    final class Feed implements CacheStore.Subscription {
        private final long cacheId;
        private final ChangeListener listener;
        private final @Nullable NearCopies near;
        private final boolean isAwaited;
        private final boolean needsValues;
        private final AppliedIndex told = new AppliedIndex();
        private final CompletableFuture<Void> opened = new CompletableFuture<>();
        private volatile Channels.@Nullable Stream stream;
        /** Whether the listener is at work: then it is not the member that is silent. */
        private volatile boolean busy;
        /** When the stream was opened, while it has not answered; else null. */
        private volatile @Nullable Long unansweredSince;

        /** Guarded by the watching thread: the stream that lagged at the last look, since when, and how far it was. */
        private Channels.@Nullable Stream behind;

        private long behindSince;
        private long toldBefore;
        private boolean ended;
        private boolean interruptedBefore;
        private long heardStamp;

        /** @param near the listener, if it is these: they want to know of indexes too */
        Feed(long cacheId, ChangeListener listener, @Nullable NearCopies near) {
            this.cacheId = cacheId;
            this.listener = listener;
            this.near = near;
            this.isAwaited = listener.isAwaited();
            this.needsValues = listener.needsValues();
        }

        /** Completes with the first that is heard; fails if the subscription is refused. */
        CompletableFuture<Void> opened() {
            return opened;
        }

        private synchronized void open() {
            if (ended) {
                return;
            }
            Member asked = servers.current();
            unansweredSince = System.nanoTime();
            stream = channels.subscribe(asked, cacheId, needsValues, this::received, failure -> lost(asked, failure));
            stream.more(2);
        }

        /**
         * Fails over if this member never answers, or lags behind the log index that the client has seen, as when it is paused or
         * partitioned. The writes of this client wait for it.
         */
        private void look() {
            Channels.Stream now = stream;
            long upTo = told.get();
            Long opening = unansweredSince;
            if (now != null && opening != null && System.nanoTime() - opening > FIRST_ANSWER_NANOS) {
                unansweredSince = null;
                now.abandon();
            } else if (now == null || busy || upTo >= reads.seenIndex()) {
                behind = null;
            } else if (now != behind || upTo != toldBefore) {
                behind = now;
                behindSince = System.nanoTime();
                toldBefore = upTo;
            } else if (System.nanoTime() - behindSince > patienceNanos) {
                behind = null;
                now.close();
            }
        }

        private void received(Response response) {
            unansweredSince = null;
            busy = true;
            try {
                take(response);
            } finally {
                busy = false;
            }
        }

        private synchronized void take(Response response) {
            Channels.Stream from = stream;
            if (ended || from == null) {
                return;
            }
            StoreException failure = Replies.failure(response);
            if (failure instanceof RequestRejectedException) {
                end();
                if (near != null) {
                    near.missed();
                }
                opened.completeExceptionally(failure);
                return;
            }
            if (response instanceof Response.Changes changes) {
                reads.clock().observed(changes.nowMillis());
                if (changes.missed() || interruptedBefore) {
                    interruptedBefore = false;
                    listener.missed();
                }
                if (near != null) {
                    near.beginChanges(changes.index());
                }
                long heardBefore = heardStamp;
                for (Change change : changes.changes()) {
                    // A member that is behind tells again what the one before has told; copies may come from it too.
                    if (near != null || change.stamp() > heardBefore) {
                        listener.changed(change);
                        heardStamp = Math.max(heardStamp, change.stamp());
                    }
                }
                if (near != null) {
                    near.endChanges(changes.index());
                }
                reads.seen(changes.index());
                told.reached(changes.index());
                opened.complete(null);
                from.more(1);
            }
        }

        private synchronized void lost(Member asked, @Nullable Throwable failure) {
            if (ended) {
                return;
            }
            LOG.debug("the changes of cache {} do not come any more from {}", cacheId, asked, failure);
            interruptedBefore = opened.isDone();
            try {
                scheduler.execute(
                        () -> servers.streamFailed(asked)); // it writes to sockets, and this is gRPC's event loop
                long pause = servers.isInOutage() ? OUTAGE_PAUSE_MILLIS : Servers.PAUSE_MILLIS;
                var unused = scheduler.schedule(this::open, pause, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                ended = true; // the store is closing
            }
        }

        private void end() {
            ended = true;
            all.remove(this);
            told.reached(Long.MAX_VALUE);
        }

        @Override
        public synchronized void close() {
            end();
            if (stream != null) {
                stream.close();
            }
        }
    }
}
