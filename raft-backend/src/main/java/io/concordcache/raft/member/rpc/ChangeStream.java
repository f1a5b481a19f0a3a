package io.concordcache.raft.member.rpc;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Streams the changes of one cache to one client, and queues them while the connection is busy. A stream that has nothing to
 * send leaves the active streams, so that the apply thread does not visit it. Thread-safe.
 */
final class ChangeStream implements ChangeListener {
    /** A stream without values queues copies of the changes, which the {@link ChangeBacklog} counts only once per cache. */
    private static final int MAX_WAITING_COPIES = 20_000;

    private static final int BATCH_ENTRIES = 64;
    private static final int BATCH_BYTES = 16 << 10;

    /**
     * A backlog is sent in messages of this size, unless one log entry is larger, so that a client with a small heap
     * can receive it.
     */
    private static final int MESSAGE_BYTES = 256 << 10;

    private static final RateLimitedLogger NOT_SENT =
            new RateLimitedLogger(LoggerFactory.getLogger(ChangeStream.class));

    /**
     * The limits that all streams of a member share.
     *
     * @param maxEntryBytes the changes of a log entry that exceed this size are reported as missed
     * @param inFlight a permit for each byte of large messages that the transport holds; at least
     *     {@code maxEntryBytes}
     */
    record Limits(long maxEntryBytes, Semaphore inFlight) {}

    /** The changes of whole log entries, sent as one message; a client's near cache relies on that. */
    private static final class Batch {
        final List<Change> changes = new ArrayList<>();
        final long firstIndex;
        long bytes;
        long lastIndex;
        long nowMillis;

        Batch(long firstIndex) {
            this.firstIndex = firstIndex;
        }
    }

    private final long cacheId;
    private final StreamSink sink;
    private final Runnable check;
    private final Limits limits;
    private final Collection<ChangeStream> activeStreams;
    private final Deque<Batch> waiting = new ArrayDeque<>();
    private volatile Runnable closing = () -> {};

    /** Changes of the entry that is being applied. */
    private List<Change> entryChanges = new ArrayList<>();

    private long entryBytes;
    private int inFlightBytes;
    private boolean active;
    private boolean begun;
    private boolean ended;
    private boolean missed;
    private long index = -1;
    private long nowMillis;
    private long sentIndex = -1;

    // The client has asked for every log entry up to this index and this time
    private long reportUpTo = -1;
    private long reportUntilNanos = System.nanoTime();

    // Written under the lock, and read by the ChangeBacklog without it
    private volatile long waitingBytes;
    private volatile int waitingChanges;
    private volatile long largestBatchBytes;
    private volatile long oldestIndex;

    /** Creates a stream whose {@code check} throws once the client is no longer authorized to receive the changes. */
    ChangeStream(long cacheId, StreamSink sink, Runnable check, Limits limits, Collection<ChangeStream> activeStreams) {
        this.cacheId = cacheId;
        this.sink = sink;
        this.check = check;
        this.limits = limits;
        this.activeStreams = activeStreams;
    }

    long cacheId() {
        return cacheId;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    int waitingChanges() {
        return waitingChanges;
    }

    long largestBatchBytes() {
        return largestBatchBytes;
    }

    /** Returns the log index of the oldest pending change, if there is one. */
    long oldestIndex() {
        return oldestIndex;
    }

    void onClose(Runnable action) {
        closing = action;
    }

    void check() {
        try {
            check.run();
        } catch (StoreException e) {
            end(ResponseMapper.toResponse(e));
        }
    }

    private synchronized void end(Response last) {
        if (!ended) {
            close();
            sink.send(last);
            sink.complete();
        }
    }

    /** Frees all that the stream holds; it sends nothing more. */
    synchronized void close() {
        ended = true;
        missed();
        releaseInFlight();
        deactivate();
        closing.run();
    }

    /** Makes the apply thread visit this stream, until it has begun and is idle. */
    synchronized void activate() {
        if (!active && !ended) {
            active = true;
            activeStreams.add(this);
        }
    }

    private void deactivate() {
        if (active) {
            active = false;
            activeStreams.remove(this);
        }
    }

    private boolean isIdle() {
        return begun
                && !missed
                && entryChanges.isEmpty()
                && waiting.isEmpty()
                && inFlightBytes == 0
                && index >= reportUpTo
                && System.nanoTime() - reportUntilNanos >= 0;
    }

    /** @param published the index of the last log entry whose changes all streams have received */
    synchronized void reportProgress(StreamRequest.Progress request, LongSupplier published) {
        long now = System.nanoTime();
        reportUpTo = Math.max(reportUpTo, request.index());
        reportUntilNanos = now + Math.max(reportUntilNanos - now, TimeUnit.MILLISECONDS.toNanos(request.millis()));
        activate(); // before the index is read, so that the apply thread reports any later one
        if (entryChanges.isEmpty()) {
            index = Math.max(index, published.getAsLong());
        }
        flush();
    }

    /** Starts the stream. The client receives all changes after this index, and has to read anything earlier. */
    synchronized void begin(long at, long millis) {
        begun = true;
        index = Math.max(index, at);
        nowMillis = Math.max(nowMillis, millis);
        if (send()) {
            flush();
        }
    }

    @Override
    public Set<Change.Kind> kinds() {
        return sink.filter().kinds();
    }

    @Override
    public synchronized void changed(Change change) {
        activate();
        Change sent = sink.needsValues()
                ? change
                : new Change(change.kind(), change.cacheId(), change.key(), null, null, change.stamp());
        entryChanges.add(sent);
        entryBytes += ResponseCodec.sizeBound(sent);
    }

    @Override
    public synchronized void missed() {
        activate();
        missed = true;
        waiting.clear();
        setBacklog(0, 0, 0);
    }

    private void setBacklog(long bytes, int changes, long largest) {
        waitingBytes = bytes;
        waitingChanges = changes;
        largestBatchBytes = largest;
        oldestIndex = waiting.isEmpty() ? Long.MAX_VALUE : waiting.getFirst().firstIndex;
    }

    /**
     * A member that is behind batches many entries per message; otherwise many streams could keep it from catching up.
     */
    synchronized void applied(long at, long committed, LeaderClock clock) {
        index = at;
        nowMillis = clock.estimate();
        if (!entryChanges.isEmpty()) {
            int maxWaiting = sink.needsValues() ? Integer.MAX_VALUE : MAX_WAITING_COPIES;
            boolean isTooLarge = entryChanges.size() > maxWaiting || entryBytes > limits.maxEntryBytes;
            if (isTooLarge || waitingChanges + entryChanges.size() > maxWaiting) {
                missed();
            }
            if (!isTooLarge && !ended) {
                enqueueCurrentEntry();
            }
            entryChanges = new ArrayList<>();
            entryBytes = 0;
        }
        if (at >= committed || at - sentIndex >= BATCH_ENTRIES || waitingBytes >= BATCH_BYTES) {
            flush();
        }
    }

    private void enqueueCurrentEntry() {
        Batch last = waiting.peekLast();
        if (last == null || last.bytes + entryBytes > MESSAGE_BYTES) {
            last = new Batch(index);
            waiting.add(last);
        }
        last.changes.addAll(entryChanges);
        last.bytes += entryBytes;
        last.lastIndex = index;
        last.nowMillis = nowMillis;
        setBacklog(
                waitingBytes + entryBytes,
                waitingChanges + entryChanges.size(),
                Math.max(largestBatchBytes, last.bytes));
    }

    /** Sends as much as the connection accepts now. */
    synchronized void flush() {
        boolean hasMore = begun;
        while (hasMore && (index > sentIndex || inFlightBytes > 0) && sink.isReady()) {
            releaseInFlight();
            hasMore = index > sentIndex && send();
        }
        if (inFlightBytes > 0 && sink.isDrained()) {
            releaseInFlight();
        }
        if (isIdle()) {
            deactivate();
        }
    }

    /** Sends a message beside the changes; returns false if the connection does not accept it now. */
    synchronized boolean offer(Response message) {
        boolean isReady = begun && !ended && sink.isReady();
        if (isReady) {
            sink.send(message);
        }
        return isReady;
    }

    private void releaseInFlight() {
        if (inFlightBytes > 0) {
            limits.inFlight.release(inFlightBytes);
            inFlightBytes = 0;
        }
    }

    /** Sends the next message; returns false if it did not. */
    private boolean send() {
        Batch first = waiting.peekFirst();
        int permits = first == null || first.bytes <= MESSAGE_BYTES ? 0 : (int) first.bytes;
        if (ended || (permits > 0 && !limits.inFlight.tryAcquire(permits))) {
            return false;
        }
        inFlightBytes += permits;
        List<Change> changes = first == null ? List.of() : first.changes;
        Response.Changes message = first == null || waiting.size() == 1
                ? new Response.Changes(missed, changes, index, nowMillis)
                : new Response.Changes(missed, changes, first.lastIndex, first.nowMillis);
        try {
            sink.send(message);
        } catch (RuntimeException | OutOfMemoryError e) {
            // This may be the apply thread, which has to continue without this client.
            NOT_SENT.warn(
                    "Changes up to log entry {} could not be sent, so the client is notified that it missed them: {}",
                    index,
                    e.toString());
            missed();
            releaseInFlight();
            return false;
        }
        sentIndex = message.index();
        missed = false;
        if (first != null) {
            waiting.removeFirst();
            setBacklog(
                    waitingBytes - first.bytes,
                    waitingChanges - changes.size(),
                    first.bytes < largestBatchBytes ? largestBatchBytes : findLargestBatch());
        }
        return true;
    }

    private long findLargestBatch() {
        long largest = 0;
        for (Batch batch : waiting) {
            largest = Math.max(largest, batch.bytes);
        }
        return largest;
    }
}
