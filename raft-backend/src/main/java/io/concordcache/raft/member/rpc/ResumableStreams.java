package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.history.ChangeHistory;
import io.concordcache.raft.member.history.PeerHistories;
import io.concordcache.raft.member.history.Watches;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Manages the change streams that clients can resume on another member. Thread-safe. */
public final class ResumableStreams {
    /** How often a stream without changes reports a new log index, which keeps its cursor within the history of a restarted member. */
    private static final long REPORT_MILLIS = 1_000;

    /** A member that is behind sends this many log entries per message. */
    private static final int BATCH_ENTRIES = 64;

    private final ChangeHistory history;
    private final Watches watches;
    private final ReadConsistency consistency;
    private final ScheduledExecutorService scheduler;
    private final ResumableStream.Context context;
    private final Map<Long, ResumableStream> byId = new ConcurrentHashMap<>();

    /** Each stream with the check that throws once its client is no longer authorized. */
    private final Map<ResumableStream, Runnable> all = new ConcurrentHashMap<>();

    private final AtomicBoolean isScheduled = new AtomicBoolean();

    public ResumableStreams(
            ChangeHistory history,
            Watches watches,
            PeerHistories peers,
            ReadConsistency consistency,
            ScheduledExecutorService scheduler) {
        this.history = history;
        this.watches = watches;
        this.consistency = consistency;
        this.scheduler = scheduler;
        this.context = new ResumableStream.Context(
                history, peers::read, scheduler, consistency::nowMillis, ConcurrentHashMap.newKeySet());
    }

    /** Called on the apply thread, after the history has recorded the entry. */
    public void applied(long index, long committedIndex) {
        if (all.isEmpty()) {
            return;
        }
        if (index >= committedIndex || index % BATCH_ENTRIES == 0) {
            flush();
        }
        if (isScheduled.compareAndSet(false, true)) {
            try {
                var _ = scheduler.schedule(this::reportPositions, REPORT_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    /** Sends what the history has for the streams that it has woken. Does not block. */
    public void flush() {
        context.due().forEach(ResumableStream::flush);
    }

    /** Sends the current position to each client that does not have it. */
    public void reportPositions() {
        isScheduled.set(false);
        long index = history.end().index();
        all.keySet().forEach(stream -> stream.reportProgress(index, 0));
    }

    /** Opens a stream; may block. The check throws once the client is no longer authorized. */
    void open(StreamRequest.Resume request, StreamSink sink, Runnable check) {
        StreamFilter filter = sink.filter();
        consistency.awaitReady(ReadLevel.EVENTUAL);
        consistency.checkNotPartitioned(request.cacheId());
        watches.add(request.cacheId());
        ChangeCursor after = request.after();
        if (after != null && !history.isInLog(after)) {
            consistency.awaitReady(ReadLevel.LINEARIZABLE); // tells a lagging member from a log that went back
            consistency.awaitReady(ReadLevel.EVENTUAL); // a member that has stopped meanwhile records nothing
        }
        ResumableStream stream = new ResumableStream(request, sink, filter.kinds(), context);
        CacheStore.Subscription reading = history.add(request.cacheId(), stream);
        stream.onClose(() -> {
            all.remove(stream);
            byId.remove(filter.streamId(), stream);
            reading.close();
        });
        byId.put(filter.streamId(), stream);
        all.put(stream, check);
        check(stream, check); // checkAll may have run since the request was authorized
        sink.onCancel(stream::close);
        sink.onReady(stream::flush);
        if (after == null) {
            history.awaitStable(); // the stream lacks the applied changes, so later reads must see them
        }
        stream.begin();
    }

    /** Ignores an unknown stream. */
    void reportProgress(StreamRequest.Progress request) {
        ResumableStream stream = byId.get(request.streamId());
        if (stream != null) {
            stream.reportProgress(Math.max(request.index(), history.end().index()), request.millis());
        }
    }

    /** Closes the streams of clients that are no longer authorized. */
    public void checkAll() {
        all.forEach(ResumableStreams::check);
    }

    private static void check(ResumableStream stream, Runnable check) {
        try {
            check.run();
        } catch (StoreException e) {
            stream.end(e);
        }
    }
}
