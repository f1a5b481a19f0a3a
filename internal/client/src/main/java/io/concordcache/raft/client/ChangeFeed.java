package io.concordcache.raft.client;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.link.ResponseStream;
import io.concordcache.raft.near.BoundedStalenessCache;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.adapter.StoreCacheHandle;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The change stream of one cache. It fails over between members and resumes at its cursor. Without a cursor, as for a near cache,
 * it notifies the listener that changes may have been missed. Thread-safe.
 */
final class ChangeFeed implements CacheStore.Subscription {
    /** The interval between calls of {@link #failOverIfStalled}. */
    static final long CHECK_MILLIS = StreamWatchdog.CHECK_MILLIS;

    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

    /** How long a feed reports every log entry after a write has waited for it, so that the next writes need not ask. */
    private static final long WRITE_PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A near cache that nobody reads is dropped after this many changes more than it has entries. */
    private static final int IDLE_CHANGES = 100;

    /** The delay between reconnect attempts in an outage; there is one feed per open cache. */
    private static final long OUTAGE_PAUSE_MILLIS = 200;

    /** How many of these pauses follow a refusal to resume. The refusals of all feeds would slow down members that are starting. */
    private static final int PAUSES_AFTER_REFUSAL = 10;

    private static final long BACKLOG_PAUSE_MILLIS = 10;
    private static final long REJECTED_PAUSE_MILLIS = 2000;

    /**
     * What the feeds of a client share.
     *
     * @param maxLagNanos a feed that lags without progress for this long fails over to another member
     * @param onEnd receives each feed that has ended
     */
    record Context(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            ClientCounters counters,
            ScheduledExecutorService scheduler,
            long maxLagNanos,
            Consumer<ChangeFeed> onEnd) {}

    /** A stream that has responded, and so is known to its member. */
    private record Source(ResponseStream stream, long streamId) {}

    private final Context context;
    private final ServerPool servers;
    private final RemoteReader reads;
    private final long cacheId;
    private final ChangeListener listener;
    private final @Nullable BoundedStalenessCache near;
    private final boolean isAwaited;
    private final boolean needsValues;
    private final boolean countsEvictions;
    private final boolean isResumable;
    private final boolean ignoresWrites;
    private final Set<Change.Kind> kinds;
    private final StreamWatchdog watchdog;
    private final AppliedIndex delivered = new AppliedIndex();
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private volatile @Nullable ResponseStream stream;
    private volatile @Nullable Member member;
    /** Null while the feed connects. */
    private volatile @Nullable Source source;
    /** The log index that a write or a probe waits for. */
    private final AtomicLong wanted = new AtomicLong();

    // The highest index that a write has waited for, and since when some write has been waiting
    private volatile long awaitedIndex;
    private volatile long awaitedSinceNanos;

    // The member was asked to report every log entry up to this index and this time
    private volatile long reportsUpTo;
    private volatile long reportsUntilNanos = System.nanoTime();

    private volatile boolean dropped;
    private volatile String problem = "no member responds";
    private final AtomicLong idleChanges = new AtomicLong();

    private boolean ended;
    private boolean interruptedBefore;
    /** Whether a member has rejected this feed since its last changes. */
    private boolean isRejected;

    /** The position after the delivered changes; null if it is unknown. */
    private @Nullable ChangeCursor cursor;

    /** Whether the current stream continues an earlier one, and has reported no gap. */
    private boolean isSeamless;

    private long deliveredStamp;
    /** A lagging member repeats the changes up to this timestamp, unless the stream resumes at a cursor. */
    private long repeatedUpTo;

    private long logGeneration;

    /** @param near the listener again if it is a near cache, which also needs log indexes; otherwise null */
    ChangeFeed(long cacheId, ChangeListener listener, @Nullable BoundedStalenessCache near, Context context) {
        this.context = context;
        this.servers = context.servers;
        this.reads = context.reads;
        this.watchdog = new StreamWatchdog(context.maxLagNanos);
        this.cacheId = cacheId;
        this.listener = listener;
        this.near = near;
        this.isAwaited = listener.isAwaited();
        this.needsValues = listener.needsValues();
        this.kinds = listener.kinds();
        this.ignoresWrites =
                Collections.disjoint(kinds, Set.of(Change.Kind.CREATED, Change.Kind.UPDATED, Change.Kind.REMOVED));
        this.isResumable = near == null && Subscriptions.needsHistory(listener);
        this.countsEvictions = !isResumable && kinds.contains(Change.Kind.EVICTED) && !listener.needsEvictedKeys();
    }

    /** Completes with the first response; fails if the subscription is rejected. */
    CompletableFuture<Void> opened() {
        return opened;
    }

    /** Returns why the feed has not opened. */
    String problem() {
        return problem;
    }

    long cacheId() {
        return cacheId;
    }

    /** Returns whether writes to the cache wait for this feed. */
    boolean isAwaited() {
        return isAwaited;
    }

    long deliveredIndex() {
        return delivered.get();
    }

    @Nullable
    Member member() {
        return member;
    }

    /** Returns the identity of the stream's connection, or null while the feed connects. */
    @Nullable
    Object connection() {
        Source from = source;
        return from == null ? null : from.stream.connection();
    }

    /** Returns whether the feed has ended, and the next read of its near cache should open another. */
    boolean isDropped() {
        return dropped;
    }

    synchronized void open() {
        if (ended) {
            return;
        }
        logGeneration = servers.logGeneration();
        Member asked = servers.current();
        member = asked;
        isSeamless = cursor != null;
        watchdog.opening();
        long streamId = ThreadLocalRandom.current().nextLong();
        stream = context.channels.subscribe(
                asked,
                isResumable ? new StreamRequest.Resume(cacheId, cursor) : new StreamRequest.Subscribe(cacheId),
                needsValues,
                new StreamFilter(streamId, kinds, countsEvictions),
                response -> received(streamId, response),
                failure -> onStreamClosed(asked, failure));
        stream.request(2);
    }

    /** Returns whether the feed is connected, carries no writes, and has nobody waiting for it. */
    boolean isPassive() {
        return ignoresWrites && source != null && delivered.get() >= wanted.get();
    }

    CompletableFuture<Long> await(long index) {
        if (delivered.get() < index) {
            if (delivered.get() >= awaitedIndex) {
                awaitedSinceNanos = System.nanoTime();
            }
            awaitedIndex = wanted.accumulateAndGet(index, Math::max);
            followLog(WRITE_PROGRESS_NANOS);
        }
        return delivered.await(index);
    }

    /** Keeps the feed at the end of the log for this long. */
    void followLog(long nanos) {
        long now = System.nanoTime();
        if (reportsUntilNanos - now < nanos - nanos / 4) {
            reportsUntilNanos = now + nanos;
            idleChanges.set(0);
            requestProgress();
        }
    }

    /** Expects the feed to reach the log index that the client has seen; the next check asks for it. */
    void probe() {
        if (delivered.get() >= wanted.get()) {
            wanted.accumulateAndGet(reads.seenIndex(), Math::max);
        }
    }

    /** Takes no lock, because the listener may be running. A feed that is connecting asks after its first response. */
    private void requestProgress() {
        Source from = source;
        long index = wanted.get();
        long millis = Math.max(0, TimeUnit.NANOSECONDS.toMillis(reportsUntilNanos - System.nanoTime()));
        if (from != null && (index > delivered.get() || millis > 0)) {
            reportsUpTo = index;
            from.stream.requestProgress(new StreamRequest.Progress(from.streamId, index, millis));
        }
    }

    /**
     * Fails over if the member never responds, or does not reach the wanted log index, as when it is paused or
     * partitioned. Returns whether the feed is connected, lags and has not advanced since the last check.
     */
    boolean failOverIfStalled() {
        ResponseStream now = stream;
        long upTo = delivered.get();
        long target = wanted.updateAndGet(index -> Math.min(index, reads.seenIndex())); // a new cluster has a new log
        if (upTo < target && target != reportsUpTo) {
            requestProgress();
        }
        return watchdog.check(now, upTo, target) && source != null;
    }

    private void received(long streamId, Response response) {
        context.counters.streamMessages.increment();
        watchdog.beginResponse();
        try {
            deliver(streamId, response);
        } finally {
            watchdog.endResponse();
        }
    }

    private synchronized void deliver(long streamId, Response response) {
        ResponseStream from = stream;
        if (ended || from == null) {
            return;
        }
        StoreException failure = ResponseMapper.toException(response);
        if (failure instanceof RequestRejectedException rejection) {
            onRejected(rejection, ResponseMapper.isAccessDenied(response));
            return;
        }
        if (failure != null) {
            isRejected = false; // so that the feed fails over
            problem = String.valueOf(failure.getMessage());
        } else if (response instanceof Response.Evicted evicted) {
            Change change = new Change(Change.Kind.EVICTED, cacheId, Bytes.EMPTY, null, null, evicted.lastStamp());
            for (long i = 0; i < evicted.count(); i++) {
                listener.changed(change);
            }
            from.request(1);
        } else if (response instanceof Response.ChangePage page) {
            boolean isResumed = cursor != null;
            if (!isResumed) {
                repeatedUpTo = deliveredStamp;
            } else if (page.missed()) {
                repeatedUpTo = 0; // another log may have an earlier clock
            }
            observeTime(page.nowMillis());
            notifyListener(
                    page.missed() || (interruptedBefore && !isResumed),
                    page.changes(),
                    page.end().index());
            cursor = page.end();
            watchdog.setExcused(page.end().offset() > 0);
            advance(new Source(from, streamId), page.end().index());
        } else if (response instanceof Response.Changes changes) {
            // A near cache needs repeated changes, because it may load entries from the lagging member.
            repeatedUpTo = near == null ? deliveredStamp : Long.MIN_VALUE;
            observeTime(changes.nowMillis());
            notifyListener(changes.missed() || interruptedBefore, changes.changes(), changes.index());
            advance(new Source(from, streamId), changes.index());
            if (near != null && !changes.changes().isEmpty()) {
                dropIfIdle(near, changes.changes().size());
            }
        }
    }

    private void observeTime(long millis) {
        var _ = servers.runIfSameLog(logGeneration, () -> reads.clock().observed(millis));
    }

    private void notifyListener(boolean missed, List<Change> changes, long index) {
        cursor = null; // a listener that throws leaves the position unknown
        isRejected = false;
        interruptedBefore = false;
        if (missed) {
            isSeamless = false;
            listener.missed();
        }
        if (near != null) {
            near.beginChanges(index);
        }
        for (Change change : changes) {
            if (change.stamp() > repeatedUpTo) {
                listener.changed(change);
                deliveredStamp = Math.max(deliveredStamp, change.stamp());
            }
        }
        if (near != null) {
            near.endChanges(index);
        }
    }

    private void advance(Source from, long index) {
        var _ = servers.runIfSameLog(logGeneration, () -> reads.recordIndex(index));
        delivered.advanceTo(index);
        if (source == null && !ended) {
            source = from;
            requestProgress();
        }
        opened.complete(null);
        requestPage(from.stream);
    }

    /** Leaves the changes in the member's history while the listener catches up. Meanwhile writes wait only for a synchronous listener, and not for long. */
    private synchronized void requestPage(ResponseStream from) {
        long now = System.nanoTime();
        boolean isWaitedFor = delivered.get() < awaitedIndex && now - awaitedSinceNanos > context.maxLagNanos / 2;
        boolean isCurrent = from.equals(stream) && !ended;
        boolean isSynchronous = listener.isSynchronous();
        boolean isPaced = isResumable && isCurrent && !(isWaitedFor && isSynchronous) && listener.isBacklogged();
        if (isCurrent && cursor != null) {
            delivered.advanceTo(isPaced && !isSynchronous ? Long.MAX_VALUE : cursor.index());
        }
        if (!isPaced) {
            from.request(1);
            return;
        }
        watchdog.setExcused(true); // the lag is not the member's
        try {
            var _ = context.scheduler.schedule(() -> requestPage(from), BACKLOG_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the store is closing
        }
    }

    /**
     * A revoked role may be granted again, so an open listener keeps reconnecting, and a near cache resubscribes on its next read.
     */
    private void onRejected(RequestRejectedException rejection, boolean isAccessDenied) {
        if (opened.isDone() && near == null && !StoreCacheHandle.isMissing(rejection)) {
            if (!isRejected) {
                LOG.warn("A listener receives no changes until a server accepts it again: {}", rejection.getMessage());
            }
            isRejected = true;
            cursor = null; // it may not read the changes of this period later
            delivered.advanceTo(Long.MAX_VALUE); // writes do not wait for it meanwhile
            return;
        }
        // A partition returns if a rollback has removed it.
        dropped = isAccessDenied || Partition.isPartitionId(cacheId);
        end();
        if (near != null) {
            near.missed();
        }
        opened.completeExceptionally(rejection);
    }

    /** Ends the feed of an unused near cache once it has cost more than reading the entries again would. */
    private void dropIfIdle(BoundedStalenessCache cache, int changes) {
        if (System.nanoTime() - reportsUntilNanos < 0) {
            return;
        }
        long idle = idleChanges.addAndGet(changes);
        if (idle > IDLE_CHANGES && idle > IDLE_CHANGES + cache.size()) {
            dropped = true; // first, because the next read after missed() renews the feed
            cache.missed();
            close();
        }
    }

    private synchronized void onStreamClosed(Member asked, @Nullable Throwable failure) {
        if (ended) {
            return;
        }
        LOG.debug("lost the change stream of cache {} from {}", cacheId, asked, failure);
        source = null;
        interruptedBefore = opened.isDone();
        try {
            if (isRejected && failure == null) {
                var _ = context.scheduler.schedule(this::open, REJECTED_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                return;
            }
            // It writes to sockets, and this may be a reader thread.
            context.scheduler.execute(() -> servers.streamFailed(asked));
            long pause = servers.isInOutage() ? OUTAGE_PAUSE_MILLIS : ServerPool.PAUSE_MILLIS;
            int pauses = failure == null && cursor != null ? PAUSES_AFTER_REFUSAL : 1;
            var _ = context.scheduler.schedule(() -> reopen(pauses - 1), pause, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            ended = true; // the store is closing
        }
    }

    /** Opens the stream when the outage has ended, or after this many further pauses. */
    private void reopen(int pauses) {
        if (pauses > 0 && servers.isInOutage()) {
            var _ = context.scheduler.schedule(() -> reopen(pauses - 1), OUTAGE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            open();
        }
    }

    /** A member that was left behind never seems to lag, because its lost log is longer than the new one. */
    synchronized void forgetLog() {
        deliveredStamp = 0; // the new leader's clock may be behind
        repeatedUpTo = 0;
        logGeneration = servers.logGeneration();
        ResponseStream old = stream;
        // A member whose clock is behind repeats the timestamps of the lost log, and so may accept its cursor.
        if (isSeamless || source == null) {
            cursor = null;
        }
        if (!ended && old != null && member != null && (isSeamless || !servers.isAdvertised(member))) {
            stream = null;
            delivered.advanceTo(-1);
            if (near != null) {
                near.missed();
            }
            old.close();
        }
    }

    private void end() {
        ended = true;
        source = null;
        context.onEnd.accept(this);
        delivered.advanceTo(Long.MAX_VALUE);
    }

    @Override
    public synchronized void close() {
        end();
        if (stream != null) {
            stream.close();
        }
    }
}
