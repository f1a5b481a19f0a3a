package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves the streams of one inbound link. Producers, the apply thread among them, only queue responses. A pool thread encodes and writes
 * them, once the {@link ReplyBuffers} have room. Thread-safe; handlers run without this object's lock.
 */
public final class StreamSender {
    /** A client has one stream for each cache that it subscribes to. */
    static final int MAX_STREAMS = 10_000;

    private static final Logger LOG = Log.of(StreamSender.class);
    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    /** A stream that has queued this much is not ready. */
    private static final long MAX_QUEUED_BYTES = 32 << 10;
    /** A client keeps its streams through a GC pause of this length, unless the reply buffers are needed. */
    private static final Duration MAX_STALL = Duration.ofMinutes(1);

    private final Link link;
    private final ReplyBuffers.Connection buffers;
    private final Executor executor;
    private final BiConsumer<Request, StreamSink> handler;
    private final Map<Long, LinkSink> streams = new ConcurrentHashMap<>();
    /** Guarded by this, as are the next field and the state of each sink. */
    private final Queue<Message> queue = new ArrayDeque<>();

    private boolean isWriting;

    private record Message(LinkSink sink, Response response, long sizeBound) {}

    /** @param handler starts a stream; may block */
    public StreamSender(
            Link link, ReplyBuffers.Connection buffers, Executor executor, BiConsumer<Request, StreamSink> handler) {
        this.link = link;
        this.buffers = buffers;
        this.executor = executor;
        this.handler = handler;
    }

    /** Called on the link's reader thread. Ignores requests for streams that have ended. */
    public void received(long id, Request.StreamControl request) throws IOException {
        LinkSink sink = streams.get(id);
        if (request instanceof Request.OpenStream open) {
            if (sink != null) {
                throw new IOException("stream " + id + " is open already");
            }
            open(id, open);
        } else if (sink != null && request instanceof Request.StreamCredit credit) {
            sink.update(credit.bytes(), 0);
        } else if (sink != null) {
            sink.cancel();
        }
    }

    private void open(long id, Request.OpenStream open) throws IOException {
        if (streams.size() >= MAX_STREAMS) {
            var unused = link.send(
                    Link.Kind.ANSWER,
                    id,
                    ResponseCodec.encode(unavailable(
                            "this client has " + MAX_STREAMS + " streams open; close caches or listeners")));
            return;
        }
        link.setMaxStall(MAX_STALL);
        LinkSink sink = new LinkSink(id, open);
        streams.put(id, sink);
        execute(() -> sink.run(() -> handler.accept(open.request(), sink)));
    }

    private static Response unavailable(String why) {
        return new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", why);
    }

    /** Cancels all streams; to be called after the link's last frame. */
    public void close() {
        streams.values().forEach(LinkSink::cancel);
    }

    private void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            link.close(); // the member is closing
        }
    }

    private synchronized @Nullable Message next() {
        isWriting = !queue.isEmpty();
        return queue.poll();
    }

    private void writeQueued() {
        try {
            for (Message message = next(); message != null; message = next()) {
                write(message);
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

    private void write(Message message) throws IOException {
        LinkSink sink = message.sink;
        Runnable release = buffers.await(message.sizeBound);
        ByteBuffer body = ResponseCodec.encode(message.response);
        int bytes = body.remaining();
        if (message.response instanceof Response.Done) {
            streams.remove(sink.id, sink);
        }
        var unused = link.send(Link.Kind.ANSWER, sink.id, body, release);
        sink.update(-bytes, message.sizeBound);
    }

    private final class LinkSink implements StreamSink {
        private final long id;
        private final Request.OpenStream opened;
        private long credit;
        private long queuedBytes;
        private boolean isAwaited;
        private boolean isComplete;
        private boolean isCancelled;
        private volatile Runnable onReady = () -> {};
        private Runnable onCancel = () -> {};

        LinkSink(long id, Request.OpenStream opened) {
            this.id = id;
            this.opened = opened;
            this.credit = opened.window();
        }

        @Override
        public @Nullable StreamFilter filter() {
            return opened.filter();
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
            Message message = new Message(this, response, ResponseCodec.streamedSizeBound(response));
            synchronized (StreamSender.this) {
                if (isComplete || isCancelled) {
                    return;
                }
                isComplete = response instanceof Response.Done;
                queue.add(message);
                queuedBytes += message.sizeBound;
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
            } catch (RuntimeException e) {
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
                queue.removeIf(message -> message.sink == this);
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
