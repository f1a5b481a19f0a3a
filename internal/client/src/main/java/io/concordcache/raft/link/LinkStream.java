package io.concordcache.raft.link;

import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The receiving end of a stream on a link. It returns credit for the responses that it has delivered, so it buffers at most a window and
 * one response. Requested responses are delivered on the link's reader thread. Thread-safe; callbacks run without this object's lock.
 */
final class LinkStream implements ResponseStream {
    static final long WINDOW_BYTES = 1 << 20;

    /** A stream's share of its connection. */
    interface Channel {
        /** Ignores failures, which end the connection. */
        void send(Request request);
        /** Stops the stream's frames. */
        void release();
        /** Closes the connection unless the member responds soon. */
        void checkResponsive();

        Object connection();
    }

    private record Message(Response response, int bytes) {}

    private final Channel channel;
    private final Executor executor;
    private final Consumer<Response> next;
    private final Consumer<@Nullable Throwable> ended;
    private final Function<Response.Failed, ResponseStream> fallback;
    /** The fragments of the incoming response. Confined to the reader thread, as is the next field. */
    private @Nullable ByteBuffer partial;

    private boolean hasResponded;
    /** The delivered bytes that have not been returned as credit. Confined to the delivering thread. */
    private long consumedBytes;

    // Guarded by this.
    private final Queue<Message> buffered = new ArrayDeque<>();
    private int demand;
    /** Whether the member has ended the stream, or another transport is taking it over. */
    private boolean isDetached;

    private boolean isComplete;
    private @Nullable Throwable failure;
    /** Whether a thread has the right to run callbacks. It is never given up after the last one, or to a replacement. */
    private boolean isDelivering;

    private volatile @Nullable ResponseStream replacement;

    /** @param fallback opens the stream with the same callbacks on another transport, or throws a {@link StoreException} */
    LinkStream(
            Channel channel,
            Executor executor,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended,
            Function<Response.Failed, ResponseStream> fallback) {
        this.channel = channel;
        this.executor = executor;
        this.next = next;
        this.ended = ended;
        this.fallback = fallback;
    }

    void start(Request.OpenStream request) {
        channel.send(request);
    }

    void received(ByteBuffer body) {
        int bytes = body.remaining();
        Response response;
        try {
            response = ResponseCodec.decode(body);
        } catch (CorruptDataException e) {
            cancel(e);
            return;
        }
        if (response instanceof Response.Fragment fragment) {
            append(fragment);
        } else if (!hasResponded && response instanceof Response.Failed failed && PeerDialect.mayBeMisread(failed)) {
            fallBack(failed);
        } else {
            accept(response, bytes);
        }
        hasResponded = true;
    }

    private void append(Response.Fragment fragment) {
        long missing = partial == null ? fragment.totalBytes() : partial.remaining();
        if (missing > Link.MAX_MESSAGE_BYTES || missing < fragment.bytes().length()) {
            cancel(new IOException("a fragment does not fit a response of " + fragment.totalBytes() + " bytes"));
            return;
        }
        ByteBuffer whole = partial == null ? ByteBuffer.allocate((int) missing) : partial;
        whole.put(fragment.bytes().unwrap());
        partial = whole.hasRemaining() ? whole : null;
        if (partial == null) {
            received(whole.flip());
        }
    }

    private void accept(Response response, int bytes) {
        boolean isLast = response instanceof Response.Done || response instanceof Response.Failed;
        synchronized (this) {
            if (failure == null && !(response instanceof Response.Done)) {
                buffered.add(new Message(response, bytes));
            }
            isComplete = isLast;
            isDetached = isLast;
        }
        if (isLast) {
            channel.release();
        }
        if (claimDelivery()) {
            deliver();
        }
    }

    private void fallBack(Response.Failed rejection) {
        synchronized (this) {
            if (failure != null) {
                return;
            }
            isDetached = true;
            isDelivering = true;
        }
        channel.release();
        try {
            replaceWith(fallback.apply(rejection));
        } catch (RuntimeException | LinkageError e) {
            accept(
                    ResponseMapper.toResponse(
                            e instanceof StoreException known
                                    ? known
                                    : new StoreUnavailableException("cannot open a gRPC stream: " + e)),
                    0);
            deliver();
        }
    }

    private void replaceWith(ResponseStream other) {
        int requested;
        boolean isCancelled;
        synchronized (this) {
            replacement = other;
            requested = demand;
            isCancelled = failure != null;
        }
        if (isCancelled) {
            other.close();
        } else if (requested > 0) {
            other.request(requested);
        }
    }

    /** Fails the stream, unless all its responses have arrived. Runs the callback on this thread. */
    void disconnected(Exception cause) {
        synchronized (this) {
            if (isDetached || failure != null) {
                return;
            }
            failure = cause;
            buffered.clear();
        }
        channel.release();
        if (claimDelivery()) {
            deliver();
        }
    }

    private synchronized boolean claimDelivery() {
        if (isDelivering || !isCallbackDue()) {
            return false;
        }
        isDelivering = true;
        return true;
    }

    private synchronized boolean isCallbackDue() {
        return buffered.isEmpty() ? isComplete || failure != null : demand > 0;
    }

    private void deliver() {
        while (true) {
            Message message;
            Throwable cause;
            synchronized (this) {
                if (!isCallbackDue()) {
                    isDelivering = false;
                    return;
                }
                message = buffered.poll();
                cause = failure;
                demand--;
            }
            if (message == null) {
                ended.accept(cause);
                return;
            }
            try {
                next.accept(message.response);
            } catch (RuntimeException | Error e) {
                cancel(e); // the consumer learns of it, and other streams continue
            }
            consumedBytes += message.bytes;
            if (consumedBytes >= WINDOW_BYTES / 4) {
                channel.send(new Request.StreamCredit(consumedBytes));
                consumedBytes = 0;
            }
        }
    }

    @Override
    public void request(int count) {
        ResponseStream other;
        synchronized (this) {
            other = replacement;
            if (other == null) {
                demand += count;
            }
        }
        if (other != null) {
            other.request(count);
        } else if (claimDelivery()) {
            executor.execute(this::deliver);
        }
    }

    @Override
    public void requestProgress(Request.Progress request) {
        ResponseStream other = replacement;
        if (other != null) {
            other.requestProgress(request);
        } else {
            channel.send(request);
        }
    }

    @Override
    public Object connection() {
        ResponseStream other = replacement;
        return other != null ? other.connection() : channel.connection();
    }

    @Override
    public void abandon() {
        ResponseStream other = replacement;
        if (other != null) {
            other.abandon();
        } else {
            close();
            channel.checkResponsive();
        }
    }

    @Override
    public void close() {
        cancel(new CancellationException("closed by the caller"));
    }

    private void cancel(Throwable cause) {
        ResponseStream other;
        boolean isOpen;
        synchronized (this) {
            if (failure != null) {
                return;
            }
            failure = cause;
            buffered.clear();
            other = replacement;
            isOpen = !isDetached;
        }
        if (other != null) {
            other.close();
        } else if (isOpen) {
            channel.send(new Request.CancelStream());
            channel.release();
        }
        if (claimDelivery()) {
            executor.execute(this::deliver);
        }
    }
}
