package io.concordcache.raft.link;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Multiplexes streams from one member over one {@link Link}. When that breaks, its streams fail; it does not reconnect. Thread-safe. */
final class StreamConnection implements Link.Receiver {
    /** A connection with streams is pinged at this interval. The member closes it if the pings stop. */
    private static final long KEEP_ALIVE_MILLIS = 10_000;
    /** A ping's timeout is counted in steps, so that a pause of this process does not use it up. */
    private static final long PING_STEP_MILLIS = 500;

    private static final int PING_STEPS = 4;
    /** The frame id of requests whose response is ignored. */
    private static final long NO_STREAM = 0;

    private final Member member;
    private final @Nullable Member home;
    private final LinkContext context;
    private final Executor executor;
    private final Map<Long, LinkStream> streams = new ConcurrentHashMap<>();
    /** Incremented before and after a frame is processed, so it is odd while a listener may hold up the reader thread. */
    private final AtomicLong activity = new AtomicLong();

    // Guarded by this.
    private final Queue<Frame> unsent = new ArrayDeque<>();
    private @Nullable Link link;
    private long lastId = NO_STREAM;
    private boolean isRetired;
    private boolean isClosed;

    private record Frame(long id, ByteBuffer body) {}

    /** @param home the server of the home shard that relays the connection; null for a direct one */
    StreamConnection(Member member, @Nullable Member home, LinkContext context, Executor executor) {
        this.member = member;
        this.home = home;
        this.context = context;
        this.executor = executor;
    }

    boolean isRelayed() {
        return home != null;
    }

    boolean hasResponded() {
        return activity.get() > 0;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Adds a stream; returns null if this connection accepts no more. */
    synchronized @Nullable LinkStream register(Function<LinkStream.Channel, LinkStream> factory) {
        if (isRetired || isClosed) {
            return null;
        }
        LinkStream stream = factory.apply(new StreamChannel(++lastId));
        streams.put(lastId, stream);
        return stream;
    }

    /** Closes the connection as soon as it has no streams. */
    void retire() {
        synchronized (this) {
            isRetired = true;
        }
        closeIfUnused();
    }

    private void closeIfUnused() {
        synchronized (this) {
            if (!isRetired || !streams.isEmpty()) {
                return;
            }
        }
        fail(new IllegalStateException("the connection was replaced"));
    }

    /** Connects, and sends the requests that were made meanwhile. Blocks. */
    void connect() {
        try {
            Link opened = context.connect(member, home, "concord-streams", this);
            context.authenticate(opened);
            for (Frame frame = nextUnsent(opened); frame != null; frame = nextUnsent(opened)) {
                var _ = opened.send(Link.Kind.CALL, frame.id, frame.body);
            }
            if (isClosed()) {
                opened.close();
            }
            keepAlive();
        } catch (IOException | RuntimeException e) {
            context.reportUnreachable(member);
            fail(context.unreachable(member, e));
        }
    }

    /** Publishes the link only after the last queued request, so that no later one overtakes it. */
    private synchronized @Nullable Frame nextUnsent(Link opened) {
        if (unsent.isEmpty()) {
            link = opened;
        }
        return unsent.poll();
    }

    private void send(long id, Request request) {
        ByteBuffer body = RequestCodec.encode(
                context.cluster(), new Envelope(context.clusterId().get(), ""), request);
        Link to;
        synchronized (this) {
            to = link;
            if (to == null && !isClosed) {
                unsent.add(new Frame(id, body));
            }
        }
        try {
            if (to != null) {
                var _ = to.send(Link.Kind.CALL, id, body);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    private void keepAlive() {
        schedule(KEEP_ALIVE_MILLIS, () -> {
            if (!streams.isEmpty()) {
                ping();
            }
            keepAlive();
        });
    }

    private void ping() {
        executor.execute(() -> {
            long before = activity.get();
            send(NO_STREAM, new PeerRequest.Probe(null));
            awaitActivity(before, PING_STEPS);
        });
    }

    private void awaitActivity(long before, int steps) {
        if (!isSilentSince(before)) {
            return;
        }
        if (steps == 0) {
            fail(new IllegalStateException("no response from " + member));
        } else {
            schedule(PING_STEP_MILLIS, () -> awaitActivity(before, steps - 1));
        }
    }

    private synchronized boolean isSilentSince(long before) {
        return before % 2 == 0 && (link == null || !link.isReceiving()) && activity.get() == before;
    }

    private void schedule(long millis, Runnable task) {
        try {
            if (!isClosed()) {
                var _ = context.timer().schedule(task, millis, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException e) {
            // the node is closing
        }
    }

    @Override
    public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
        activity.incrementAndGet();
        try {
            LinkStream stream = streams.get(id);
            if (stream != null && kind != Link.Kind.ANSWER) {
                throw new IOException("unexpected frame of kind " + kind);
            }
            if (stream != null) {
                stream.received(body);
            }
        } finally {
            activity.incrementAndGet();
        }
    }

    @Override
    public void closed() {
        if (!hasResponded()) {
            context.reportUnreachable(member);
        }
        IOException refused;
        synchronized (this) {
            refused = link == null ? null : link.failure();
        }
        fail(new IllegalStateException("the connection to " + member + " was closed", refused));
    }

    /** Closes the connection, and ends its streams on other threads. */
    void fail(Exception failure) {
        Link open;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            unsent.clear();
            open = link;
        }
        if (open != null) {
            open.abort();
        }
        if (!streams.isEmpty()) {
            executor.execute(() -> streams.values().forEach(stream -> stream.disconnected(failure)));
        }
    }

    private final class StreamChannel implements LinkStream.Channel {
        private final long id;

        StreamChannel(long id) {
            this.id = id;
        }

        @Override
        public void send(Request request) {
            StreamConnection.this.send(request instanceof StreamRequest.StreamControl ? id : NO_STREAM, request);
        }

        @Override
        public void release() {
            streams.remove(id);
            closeIfUnused();
        }

        @Override
        public void checkResponsive() {
            ping();
        }

        @Override
        public Object connection() {
            return StreamConnection.this;
        }
    }
}
