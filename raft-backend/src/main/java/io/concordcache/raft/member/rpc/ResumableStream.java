package io.concordcache.raft.member.rpc;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.history.ChangeHistory;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Streams the history of one cache to one client, as fast as the connection accepts it. It holds a cursor and no queue, and fetches from
 * other members what the local history lacks. Thread-safe.
 */
final class ResumableStream implements ChangeHistory.Reader {
    private static final RateLimitedLogger GAPS = new RateLimitedLogger(LoggerFactory.getLogger(ResumableStream.class));

    /**
     * What the streams of a member share.
     *
     * @param due the streams to flush after the next log entry; they add and remove themselves
     */
    record Context(
            ChangeHistory history,
            Function<StreamRequest.ReadChanges, CompletableFuture<Response>> peers,
            Executor executor,
            LongSupplier nowMillis,
            Set<ResumableStream> due) {}

    private final long cacheId;
    private final StreamSink sink;
    private final Set<Change.Kind> kinds;
    private final Context context;

    private volatile ChangeCursor cursor;
    private long sentIndex = Long.MIN_VALUE;
    private boolean missed;
    private boolean isFetching;
    private boolean begun;
    private boolean ended;
    private Runnable closing = () -> {};

    // The client has asked for every log entry up to this index and this time
    private long reportUpTo = -1;
    private long reportUntilNanos = System.nanoTime();

    /** Begins at the end of the log if the request has no cursor, or one of another log. */
    ResumableStream(StreamRequest.Resume request, StreamSink sink, Set<Change.Kind> kinds, Context context) {
        this.cacheId = request.cacheId();
        this.sink = sink;
        this.kinds = kinds;
        this.context = context;
        ChangeCursor after = request.after();
        missed = after != null && !context.history.isInLog(after);
        cursor = after == null || missed ? context.history.end() : after;
        if (after != null && missed) {
            GAPS.warn(
                    "A listener of cache {} cannot resume after log entry {}, because the log was replaced or rolled back",
                    cacheId,
                    after.index());
        }
    }

    @Override
    public long readIndex() {
        return cursor.index();
    }

    @Override
    public void wake() {
        context.due.add(this);
    }

    /** The first message confirms that the stream is open. */
    synchronized void begin() {
        begun = true;
        send(List.of(), cursor);
        flush();
    }

    /** Reports every log entry up to this index, and for this long. */
    synchronized void reportProgress(long index, long millis) {
        long now = System.nanoTime();
        reportUpTo = Math.max(reportUpTo, index);
        reportUntilNanos = now + Math.max(reportUntilNanos - now, TimeUnit.MILLISECONDS.toNanos(millis));
        flush();
    }

    private boolean reportsProgress() {
        return sentIndex < reportUpTo || System.nanoTime() - reportUntilNanos < 0;
    }

    /** Sends as much as the connection accepts now. */
    synchronized void flush() {
        if (reportsProgress() && !ended) { // before the history is read, so that no later entry is overlooked
            wake();
        } else {
            context.due.remove(this);
        }
        try {
            boolean hasMore = begun && !ended && !isFetching;
            while (hasMore && sink.isReady()) {
                hasMore = sendNext();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // This may be the apply thread, which has to continue without this client.
            end(new StoreUnavailableException("changes could not be sent: " + e));
        }
    }

    private boolean sendNext() {
        ChangeCursor from = cursor;
        Response.ChangePage page = context.history.read(cacheId, from, null);
        if (page == null) {
            isFetching = true;
            var _ = CompletableFuture.completedFuture(new StreamRequest.ReadChanges(cacheId, from, null))
                    .thenComposeAsync(context.peers, context.executor)
                    .thenAcceptAsync(this::fetched, context.executor);
            return false;
        }
        forward(page);
        return page.end().isAfter(from);
    }

    private synchronized void fetched(Response response) {
        isFetching = false;
        if (ended) {
            return;
        }
        if (response instanceof Response.ChangePage page) {
            forward(page);
        } else {
            GAPS.warn(
                    "A listener of cache {} misses changes after log entry {}, because no reachable member has them",
                    cacheId,
                    cursor.index());
            missed = true;
            // At once, because the floor of a full history moves with each log entry.
            forward(context.history.readOldest(cacheId));
        }
        flush();
    }

    private void forward(Response.ChangePage page) {
        List<Change> wanted = new ArrayList<>();
        for (Change change : page.changes()) {
            if (kinds.contains(change.kind())) {
                wanted.add(
                        sink.needsValues()
                                ? change
                                : new Change(change.kind(), cacheId, change.key(), null, null, change.stamp()));
            }
        }
        missed |= !cursor.belongsTo(page.end().cluster());
        if (missed || !wanted.isEmpty() || (page.end().index() > sentIndex && reportsProgress())) {
            send(wanted, page.end());
        }
        cursor = page.end();
    }

    private void send(List<Change> changes, ChangeCursor end) {
        if (!ended) {
            sink.send(new Response.ChangePage(missed, changes, end, context.nowMillis.getAsLong()));
            missed = false;
            sentIndex = end.index();
        }
    }

    /** Ends the stream with a failure. */
    synchronized void end(StoreException why) {
        if (!ended) {
            close();
            sink.send(ResponseMapper.toResponse(why));
            sink.complete();
        }
    }

    /** Sets the action that frees the stream's registrations; call it before the stream can end. */
    synchronized void onClose(Runnable action) {
        closing = action;
    }

    synchronized void close() {
        ended = true;
        closing.run();
        context.due.remove(this);
    }
}
