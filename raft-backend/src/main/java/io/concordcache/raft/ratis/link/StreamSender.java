package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the streams of one inbound link. Producers, the apply thread among them, only queue responses. A pool thread encodes and writes
 * them, once the {@link ReplyBuffers} have room. The streams take turns, frame by frame. Thread-safe; handlers run without this object's lock.
 */
public final class StreamSender {
    /** A client has one stream for each cache that it subscribes to. */
    static final int MAX_STREAMS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(StreamSender.class);
    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    /** A stream that has queued this much is not ready. */
    private static final long MAX_QUEUED_BYTES = 32 << 10;
    /** A client keeps its streams through a GC pause of this length, unless the reply buffers are needed. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private static final int FRAGMENT_BYTES = 80 << 10;

    private final Link link;
    private final ReplyBuffers.Connection buffers;
    private final BlockingRequests requests;
    private final Duration maxPause;
    private final BiConsumer<Request, StreamSink> handler;
    private final Map<Long, LinkSink> streams = new ConcurrentHashMap<>();
    /** The streams that wait for their turn to write. Guarded by this, as are the next field and the state of each sink. */
    private final Queue<LinkSink> turns = new ArrayDeque<>();

    private boolean isWriting;
    private volatile boolean hasOtherCalls;

    private record Message(Response response, long sizeBound) {}

    /** The unsent rest of a message, and the task that frees its buffer. */
    private record Encoded(ByteBuffer rest, int totalBytes, Runnable release) {}

    /** @param handler starts a stream; may block */
    public StreamSender(
            Link link,
            ReplyBuffers.Connection buffers,
            BlockingRequests requests,
            BiConsumer<Request, StreamSink> handler) {
        this(link, buffers, requests, handler, MAX_PAUSE);
    }

    StreamSender(
            Link link,
            ReplyBuffers.Connection buffers,
            BlockingRequests requests,
            BiConsumer<Request, StreamSink> handler,
            Duration maxPause) {
        this.maxPause = maxPause;
        this.link = link;
        this.buffers = buffers;
        this.requests = requests;
        this.handler = handler;
    }

    /** Called on the link's reader thread. Ignores requests for streams that have ended. */
    public void received(long id, StreamRequest.StreamControl request) throws IOException {
        LinkSink sink = streams.get(id);
        if (request instanceof StreamRequest.OpenStream open) {
            if (sink != null) {
                throw new IOException("stream " + id + " is open already");
            }
            open(id, open);
        } else if (sink != null && request instanceof StreamRequest.StreamCredit credit) {
            sink.update(credit.bytes(), 0);
        } else if (sink != null) {
            sink.cancel();
        }
    }

    private void open(long id, StreamRequest.OpenStream open) throws IOException {
        if (streams.size() >= MAX_STREAMS) {
            var _ = link.send(
                    Link.Kind.ANSWER,
                    id,
                    ResponseCodec.encode(unavailable(
                            "this client has " + MAX_STREAMS + " streams open; close caches or listeners")));
            return;
        }
        link.limitPauses(maxPause, () -> !hasOtherCalls && !streams.isEmpty());
        LinkSink sink = new LinkSink(id, open);
        streams.put(id, sink);
        Runnable start = () -> {
            if (link.isOpen()) {
                sink.run(() -> handler.accept(open.request(), sink));
            }
        };
        if (!requests.offer(open.request(), 0, start)) {
            sink.send(BlockingRequests.OVERLOADED);
            sink.complete();
        }
    }

    private static Response unavailable(String why) {
        return new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", why);
    }

    /** Reports a call whose response may be sent by a thread that must not wait long for this link. */
    public void onOtherCall() {
        if (!hasOtherCalls) {
            hasOtherCalls = true;
        }
    }

    /** Cancels all streams; to be called after the link's last frame. */
    public void close() {
        streams.values().forEach(LinkSink::cancel);
    }

    private void execute(Runnable task) {
        try {
            requests.threads().execute(task);
        } catch (RejectedExecutionException e) {
            link.close(); // the member is closing
        }
    }

    private synchronized @Nullable LinkSink next() {
        isWriting = !turns.isEmpty();
        return turns.poll();
    }

    /** Gives a stream another turn if it has more to write; returns how many streams wait. */
    private synchronized int requeue(LinkSink sink) {
        sink.hasTurn = !sink.queue.isEmpty() || sink.encoded != null;
        if (sink.hasTurn) {
            turns.add(sink);
        }
        return turns.size();
    }

    private void writeQueued() {
        try {
            int withoutRoom = 0;
            for (LinkSink sink = next(); sink != null; sink = next()) {
                long missing = sink.writeFrame();
                withoutRoom = missing == 0 ? 0 : withoutRoom + 1;
                if (requeue(sink) <= withoutRoom && missing > 0) {
                    buffers.awaitRoomBriefly(missing);
                    withoutRoom = 0;
                }
            }
        } catch (IOException e) {
            LOG.debug("the caller has disconnected", e);
            link.close();
        } catch (RuntimeException | OutOfMemoryError e) {
            link.abort();
            FAILED.warn(
                    "closed {} streams of a client, because a message could not be sent: {}",
                    streams.size(),
                    e.toString());
        }
    }

    private final class LinkSink implements StreamSink {
        private final long id;
        private final StreamRequest.OpenStream opened;
        private final Queue<Message> queue = new ArrayDeque<>();
        /** The head of the queue, once it is being written. Confined to the writing thread. */
        private @Nullable Encoded encoded;

        private boolean hasTurn;
        private long credit;
        private long queuedBytes;
        private boolean isAwaited;
        private boolean isComplete;
        private boolean isCancelled;
        private volatile Runnable onReady = () -> {};
        private Runnable onCancel = () -> {};

        LinkSink(long id, StreamRequest.OpenStream opened) {
            this.id = id;
            this.opened = opened;
            this.credit = opened.window();
        }

        @Override
        public StreamFilter filter() {
            StreamFilter filter = opened.filter();
            if (filter == null) {
                throw new RequestRejectedException(
                        RequestRejectedException.Reason.NOT_UNDERSTOOD, "a change stream needs a filter");
            }
            return filter;
        }

        @Override
        public boolean needsValues() {
            return opened.needsValues();
        }

        @Override
        public boolean isReady() {
            synchronized (StreamSender.this) {
                boolean isReady = !isComplete && !isCancelled && queuedBytes < Math.min(credit, MAX_QUEUED_BYTES);
                isAwaited |= !isReady;
                return isReady;
            }
        }

        @Override
        public boolean isDrained() {
            synchronized (StreamSender.this) {
                return queuedBytes < MAX_QUEUED_BYTES;
            }
        }

        @Override
        public boolean isCancelled() {
            synchronized (StreamSender.this) {
                return isCancelled;
            }
        }

        @Override
        public void onReady(Runnable action) {
            onReady = action;
        }

        @Override
        public void onCancel(Runnable action) {
            synchronized (StreamSender.this) {
                if (!isCancelled) {
                    onCancel = action;
                    return;
                }
            }
            action.run();
        }

        @Override
        public void send(Response response) {
            Message message = new Message(response, ResponseCodec.streamedSizeBound(response));
            synchronized (StreamSender.this) {
                if (isComplete || isCancelled) {
                    return;
                }
                isComplete = response instanceof Response.Done;
                queue.add(message);
                queuedBytes += message.sizeBound;
                if (!hasTurn) {
                    hasTurn = true;
                    turns.add(this);
                }
                if (isWriting) {
                    return;
                }
                isWriting = true;
            }
            execute(StreamSender.this::writeQueued);
        }

        @Override
        public void complete() {
            send(new Response.Done());
        }

        /** Writes the next frame, if any, and returns 0; or returns the size for which the reply buffers have no room. */
        private long writeFrame() throws IOException {
            Message message;
            synchronized (StreamSender.this) {
                message = queue.peek();
            }
            Encoded current = encoded;
            encoded = null;
            if (message == null) { // cancelled
                if (current != null) {
                    current.release.run();
                }
                return 0;
            }
            if (current == null) {
                Runnable release = buffers.tryReserve(message.sizeBound);
                if (release == null) {
                    return message.sizeBound;
                }
                ByteBuffer body = ResponseCodec.encode(message.response);
                current = new Encoded(body, body.remaining(), release);
            }
            boolean isLast = current.rest.remaining() <= FRAGMENT_BYTES;
            ByteBuffer frame = current.totalBytes <= FRAGMENT_BYTES ? current.rest : nextFragment(current);
            var _ = link.send(Link.Kind.ANSWER, id, frame, isLast ? current.release : () -> {});
            if (isLast) {
                written(message, current.totalBytes);
            } else {
                encoded = current;
            }
            return 0;
        }

        private static ByteBuffer nextFragment(Encoded of) {
            byte[] part = new byte[Math.min(FRAGMENT_BYTES, of.rest.remaining())];
            of.rest.get(part);
            return ResponseCodec.encode(new Response.Fragment(of.totalBytes, Bytes.wrap(part)));
        }

        private void written(Message message, int bytes) {
            synchronized (StreamSender.this) {
                queue.poll();
            }
            if (message.response instanceof Response.Done) {
                streams.remove(id, this);
            }
            update(-bytes, message.sizeBound);
        }

        private void update(long addedCredit, long dequeuedBytes) {
            synchronized (StreamSender.this) {
                credit += addedCredit;
                queuedBytes -= dequeuedBytes;
                if (!isAwaited || isComplete || isCancelled) {
                    return;
                }
                isAwaited = false;
            }
            run(onReady);
        }

        /** A producer's failure ends only its own stream. */
        private void run(Runnable producer) {
            try {
                producer.run();
            } catch (RuntimeException | OutOfMemoryError e) {
                if (FAILED.tryAcquire()) {
                    LOG.warn("a stream failed{}", FAILED.suppressedSuffix(), e);
                }
                send(unavailable("the stream failed; see the member's log"));
                complete();
                stopProducer();
            }
        }

        private void cancel() {
            stopProducer();
            synchronized (StreamSender.this) {
                queue.clear();
            }
            streams.remove(id, this);
        }

        private void stopProducer() {
            Runnable action;
            synchronized (StreamSender.this) {
                isCancelled = true;
                action = onCancel;
                onCancel = () -> {};
            }
            action.run();
        }
    }
}
