package io.concordcache.raft.link;

import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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
    /** The fragments of the incoming response. Confined to the reader thread. */
    private @Nullable ByteBuffer partial;

    /** The delivered bytes that have not been returned as credit. Confined to the delivering thread. */
    private long consumedBytes;

    // Guarded by this.
    private final Queue<Message> buffered = new ArrayDeque<>();
    private int demand;

    /** Whether the member has ended the stream. */
    private boolean isComplete;

    private @Nullable Throwable failure;
    /** Whether a thread has the right to run callbacks. It is never given up after the last one. */
    private boolean isDelivering;

    LinkStream(Channel channel, Executor executor, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        this.channel = channel;
        this.executor = executor;
        this.next = next;
        this.ended = ended;
    }

    void start(StreamRequest.OpenStream request) {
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
        } else {
            accept(response, bytes);
        }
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
        }
        if (isLast) {
            channel.release();
        }
        if (claimDelivery()) {
            deliver();
        }
    }

    /** Fails the stream, unless all its responses have arrived. Runs the callback on this thread. */
    void disconnected(Exception cause) {
        synchronized (this) {
            if (isComplete || failure != null) {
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
                channel.send(new StreamRequest.StreamCredit(consumedBytes));
                consumedBytes = 0;
            }
        }
    }

    @Override
    public void request(int count) {
        synchronized (this) {
            demand += count;
        }
        if (claimDelivery()) {
            executor.execute(this::deliver);
        }
    }

    @Override
    public void requestProgress(StreamRequest.Progress request) {
        channel.send(request);
    }

    @Override
    public Object connection() {
        return channel.connection();
    }

    @Override
    public void abandon() {
        close();
        channel.checkResponsive();
    }

    @Override
    public void close() {
        cancel(new CancellationException("closed by the caller"));
    }

    private void cancel(Throwable cause) {
        boolean isOpen;
        synchronized (this) {
            if (failure != null) {
                return;
            }
            failure = cause;
            buffered.clear();
            isOpen = !isComplete;
        }
        if (isOpen) {
            channel.send(new StreamRequest.CancelStream());
            channel.release();
        }
        if (claimDelivery()) {
            executor.execute(this::deliver);
        }
    }
}
