package io.concordcache.raft.member.rpc;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;

/** Manages the change streams that have no history: those of near caches and of statistics. */
public final class ChangeStreams {
    private static final long MAX_MESSAGE_BYTES = Link.MAX_MESSAGE_BYTES - (8L << 20);
    private static final int CHANGE_OVERHEAD = 1 << 10;

    /** The transports may hold this fraction of the heap's size. */
    private static final int IN_FLIGHT_DIVISOR = 4;

    private final Subscriptions subscriptions;
    private final Replica replica;
    private final ReadConsistency consistency;
    private final ChangeBacklog backlog;
    private final EvictionReporter evictions;
    private final ChangeStream.Limits limits;
    private final Set<ChangeStream> all = ConcurrentHashMap.newKeySet();
    private final Map<Long, ChangeStream> byId = new ConcurrentHashMap<>();
    private volatile long publishedIndex = -1;

    public ChangeStreams(
            Subscriptions subscriptions,
            Replica replica,
            ReadConsistency consistency,
            BufferPool pool,
            SizeLimits sizes,
            ScheduledExecutorService scheduler) {
        this.subscriptions = subscriptions;
        this.replica = replica;
        this.evictions = new EvictionReporter(subscriptions, scheduler);
        this.consistency = consistency;
        this.backlog = new ChangeBacklog(pool.account());
        long largestUpdate = 2L * sizes.valueBytes() + sizes.keyBytes() + CHANGE_OVERHEAD;
        long maxEntryBytes = Math.min(MAX_MESSAGE_BYTES, Math.max(pool.limit(), largestUpdate));
        long inFlight = Math.max(maxEntryBytes, JvmHeap.maxBytes() / IN_FLIGHT_DIVISOR);
        this.limits =
                new ChangeStream.Limits(maxEntryBytes, new Semaphore((int) Math.min(Integer.MAX_VALUE, inFlight)));
    }

    /** Called on the apply thread, after the changes of the entry were published. */
    public void applied(long index, LeaderClock clock) {
        publishedIndex = index;
        if (backlog.streams().isEmpty()) {
            return;
        }
        long committed = replica.stateMachine().committedIndex();
        for (ChangeStream stream : backlog.streams()) {
            stream.applied(index, committed, clock);
        }
        backlog.enforce();
    }

    /**
     * Opens a stream of the changes of a cache. The first message confirms that it is open.
     *
     * @param check throws once the client is no longer authorized to receive them
     */
    void open(long cacheId, StreamSink sink, Runnable check) {
        StreamFilter filter = sink.filter();
        ChangeStream stream = new ChangeStream(cacheId, sink, check, limits, backlog.streams());
        consistency.awaitReady(ReadLevel.EVENTUAL);
        consistency.checkNotPartitioned(cacheId);
        CacheStore.Subscription subscription = subscriptions.add(cacheId, stream);
        stream.onClose(() -> {
            all.remove(stream);
            evictions.remove(stream);
            byId.remove(filter.streamId(), stream);
            subscription.close();
        });
        byId.put(filter.streamId(), stream);
        if (filter.countsEvictions()) {
            evictions.add(stream);
        }
        all.add(stream);
        stream.check(); // checkAll may have run since the request was authorized
        stream.activate();
        sink.onCancel(() -> {
            stream.close();
            backlog.resume();
        });
        sink.onReady(() -> {
            stream.flush();
            backlog.resume();
        });
        // The changes of an entry that is being applied may have been published before the stream subscribed.
        long from = replica.newestIndex();
        var _ = replica.stateMachine().applied().await(from).thenAccept(applied -> {
            stream.begin(from, consistency.nowMillis());
            backlog.resume();
        });
    }

    /** Ignores an unknown stream; its client reconnects when it sees no progress. */
    void reportProgress(StreamRequest.Progress request) {
        ChangeStream stream = byId.get(request.streamId());
        if (stream != null) {
            stream.reportProgress(request, () -> publishedIndex);
            backlog.resume();
        }
    }

    /** Closes the streams of clients that are no longer authorized. */
    public void checkAll() {
        all.forEach(ChangeStream::check);
        backlog.resume();
    }
}
