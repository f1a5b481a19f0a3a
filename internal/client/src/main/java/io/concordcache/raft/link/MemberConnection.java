package io.concordcache.raft.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes the calls to one member over one {@link Link}: connects on demand, and enforces timeouts. Thread-safe.
 */
final class MemberConnection {
    /** An upper bound for the trace context that wraps a request. */
    private static final int TRACE_BYTES = 1 << 10;
    /** The delay between attempts to connect to an unreachable member while a call waits for it. */
    private static final long RECONNECT_MILLIS = 50;

    /** A log entry's timeout is extended in steps of this length, each after a response to a probe. */
    private static final Duration EXTENSION = Duration.ofSeconds(1);

    private final LinkContext context;
    private final Member member;
    private final LinkHistory.@Nullable Listener historyListener;
    private final Supplier<@Nullable Request> introduction;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final AtomicBoolean connecting = new AtomicBoolean();
    private final AdaptiveTimeout transferTimeout = new AdaptiveTimeout(0);
    private volatile @Nullable Link link;

    /** The last link that went through the home shard. */
    private volatile @Nullable Link relayed;

    /** @param introduction supplies the request that describes a client; null for another caller */
    MemberConnection(
            Member member,
            LinkContext context,
            LinkHistory.@Nullable Listener historyListener,
            Supplier<@Nullable Request> introduction) {
        this.introduction = introduction;
        this.historyListener = historyListener;
        this.context = context;
        this.member = member;
    }

    /**
     * Sends a request.
     *
     * @param trace the trace context, or null
     * @param limit up to which the timeout of a log entry is extended while the leader responds; zero for other requests
     * @param waitsForConnection whether to keep trying to connect until the timeout, instead of failing at once
     * @throws RequestRejectedException if the request is too large to be sent
     */
    CompletableFuture<Response> call(
            Member addressee,
            Request request,
            @Nullable String trace,
            Duration timeout,
            Duration limit,
            boolean waitsForConnection) {
        // A position counts for one specific voter; any member of the cluster may answer other requests.
        Envelope envelope =
                new Envelope(context.clusterId().get(), request instanceof PeerRequest.Position ? addressee.id() : "");
        ByteBuffer encoded = RequestCodec.encode(context.cluster(), envelope, request);
        int bytes = encoded.remaining();
        if (bytes > Link.MAX_MESSAGE_BYTES - TRACE_BYTES) {
            throw new RequestRejectedException(
                    RequestRejectedException.Reason.BATCH_TOO_LARGE,
                    "the request has " + bytes + " bytes; the limit is " + (Link.MAX_MESSAGE_BYTES - TRACE_BYTES)
                            + ": request fewer keys at a time");
        }
        Call call = new Call(
                ids.incrementAndGet(),
                request,
                trace == null ? encoded : RequestCodec.traced(encoded, trace),
                waitsForConnection);
        if (context.isClosed().getAsBoolean()) {
            call.completeExceptionally(new IllegalStateException("the connections are closed"));
            return call;
        }
        calls.put(call.id, call);
        Duration most = timeout.plusNanos(transferTimeout.nanos(bytes));
        call.isExtensible = limit.compareTo(most) > 0;
        Future<?> end = call.isExtensible
                ? context.timer()
                        .schedule(
                                () -> extendIfLeading(call, most, limit),
                                most.minus(EXTENSION).toNanos(),
                                TimeUnit.NANOSECONDS)
                : context.timer().schedule(() -> timedOut(call, most), most.toNanos(), TimeUnit.NANOSECONDS);
        var _ = call.whenComplete((response, failure) -> {
            if (failure == null) {
                transferTimeout.onResponse(bytes, System.nanoTime() - call.beganNanos);
            }
            end.cancel(false);
            calls.remove(call.id);
        });
        send(call);
        return call;
    }

    /** Sends the current introduction, if the connection is open. Its response is ignored. */
    void introduce() {
        introduce(link);
    }

    private void introduce(@Nullable Link open) {
        Request request = introduction.get();
        if (open != null && request != null) {
            try {
                var _ = open.send(Link.Kind.CALL, 0, RequestCodec.encode(context.cluster(), request));
            } catch (IOException e) {
                // the next connection sends it again
            }
        }
    }

    private void send(Call call) {
        Link to = link;
        if (to != null && to == relayed && to.isOpen() && context.relayOf(member) == null) {
            to.close(); // callers resend directly, as after a failover
        }
        if (to == null || !to.isOpen()) {
            connect();
        } else if (call.via.compareAndSet(null, to)) {
            try {
                if (!to.send(Link.Kind.CALL, call.id, call.encoded)) {
                    call.via.set(null);
                    connect();
                }
            } catch (IOException e) {
                call.completeExceptionally(new IllegalStateException(member + " may not have received the request", e));
            }
        }
    }

    /** Probes the member one step before the timeout, so that an unresponsive one is detected no later for it. */
    private void extendIfLeading(Call call, Duration timeout, Duration limit) {
        if (call.isDone()) {
            return;
        }
        // On a separate thread, because sending may block.
        CompletableFuture<Boolean> leads = CompletableFuture.completedFuture(new PeerRequest.Probe(null))
                .thenComposeAsync(
                        probe -> call(member, probe, null, timeout, Duration.ZERO, false),
                        task -> StoreThreads.daemon("concord-probe", context.timer())
                                .newThread(task)
                                .start())
                .handle((response, failure) -> response instanceof Response.ProbeResult here && canCommit(here, call));
        Runnable decide = () -> {
            if (leads.getNow(false) && timeout.compareTo(limit) < 0) {
                extendIfLeading(call, timeout.plus(EXTENSION), limit);
            } else {
                timedOut(call, timeout);
            }
        };
        var _ = context.timer().schedule(decide, EXTENSION.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static boolean canCommit(Response.ProbeResult here, Call call) {
        return call.request instanceof Request.Forward
                ? here.leader() != null
                : here.member().id().equals(here.leader());
    }

    /** A read may time out behind a slow log entry, whose own probes decide whether the link is dead. */
    private boolean isBehindLogEntry(Call call, Link via) {
        return !call.isExtensible
                && !(call.request instanceof PeerRequest.Probe || call.request instanceof StatusRequest.ReportingProbe)
                && calls.values().stream().anyMatch(other -> other.isExtensible && other.via.get() == via);
    }

    private void timedOut(Call call, Duration timeout) {
        Link silent = call.via.get();
        if (silent != null) {
            silent.dequeue(call.id); // callers bound the bytes in flight by their incomplete calls
        }
        boolean late = call.completeExceptionally(
                new IllegalStateException("no response from " + member + " within " + timeout.toMillis() + " ms"));
        if (!late || silent == null || isBehindLogEntry(call, silent)) {
            return;
        }
        // The call may have queued behind a larger request. Aborting would restart that transfer again and again.
        Call largest = call;
        for (Call other : calls.values()) {
            if (other.via.get() == silent && other.encoded.remaining() > largest.encoded.remaining()) {
                largest = other;
            }
        }
        int bytes = largest.encoded.remaining();
        if (largest == call || System.nanoTime() - largest.beganNanos >= transferTimeout.networkNanos(bytes)) {
            transferTimeout.onTimeout(bytes);
            silent.abort(); // if the member is alive, the next call reconnects
        }
    }

    /** Connects on a separate thread, because connecting blocks. */
    private void connect() {
        if (connecting.compareAndSet(false, true)) {
            StoreThreads.daemon("concord-connect", context.timer())
                    .newThread(this::openLink)
                    .start();
        }
    }

    private void openLink() {
        Link current = link;
        if (current != null && current.isOpen()) { // another attempt has succeeded since this one was requested
            connecting.set(false);
            calls.values().forEach(this::send);
            return;
        }
        try {
            ResponseReceiver receiver = new ResponseReceiver();
            Member home = context.relayOf(member);
            Link made = context.connect(member, home, "concord-answers", receiver);
            relayed = home == null ? null : made;
            receiver.source = made;
            context.authenticate(made);
            if (historyListener != null) { // no call has the id 0, so the response is ignored
                var _ = made.send(
                        Link.Kind.CALL, 0, RequestCodec.encode(context.cluster(), new StreamRequest.WatchHistory()));
            }
            introduce(made); // before any call, because the member refuses some to a client of an unknown release
            link = made;
            connecting.set(false);
            if (context.isClosed().getAsBoolean()) {
                made.close();
            }
            calls.values().forEach(this::send);
            if (!made.isOpen()) {
                receiver.closed();
            }
        } catch (IOException | RuntimeException e) {
            connecting.set(false);
            context.reportUnreachable(member);
            NotSentException failure = context.unreachable(member, e);
            boolean wanted = false;
            for (Call call : calls.values()) {
                if (call.via.get() == null && call.waitsForConnection) {
                    wanted = true;
                } else if (call.via.get() == null) {
                    call.completeExceptionally(failure);
                }
            }
            if (wanted && !context.isClosed().getAsBoolean()) {
                var _ = context.timer().schedule(this::connect, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Receives the frames of one connection. */
    private final class ResponseReceiver implements Link.Receiver {
        private volatile @Nullable Link source;
        private volatile boolean hasResponded;

        private final @Nullable LinkHistory history = historyListener == null ? null : new LinkHistory(historyListener);

        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            if (!hasResponded) {
                hasResponded = true;
            }
            if (id == Link.UNASKED && kind == Link.Kind.ANSWER) {
                pushed(body);
                return;
            }
            Call call = calls.get(id);
            if (call == null) {
                return; // the call has already completed or timed out
            }
            if (kind == Link.Kind.FAILURE) {
                call.completeExceptionally(
                        new IllegalStateException(member + " failed: " + StandardCharsets.UTF_8.decode(body)));
            } else if (kind == Link.Kind.ANSWER) {
                try {
                    Response response = ResponseCodec.decode(body);
                    if (history != null) {
                        history.onResponse(call.request, response);
                    }
                    call.complete(response);
                } catch (CorruptDataException e) {
                    call.completeExceptionally(e);
                }
            } else {
                throw new IOException("unexpected frame of kind " + kind);
            }
        }

        private void pushed(ByteBuffer body) throws IOException {
            try {
                Response message = ResponseCodec.decode(body);
                if (history != null) {
                    history.onPush(message);
                }
                context.onPush().accept(member, message);
            } catch (CorruptDataException e) {
                throw new IOException(
                        "cannot decode a pushed message", e); // continuing could serve invalidated entries
            }
        }

        @Override
        public void closed() {
            if (!hasResponded) {
                context.reportUnreachable(member);
            }
            context.onDisconnect().accept(member);
            Link ended = source;
            IOException refused = ended == null ? null : ended.failure();
            for (Call call : calls.values()) {
                if (ended != null && call.via.get() == ended) {
                    call.completeExceptionally(
                            refused == null
                                    ? new IllegalStateException("the connection to " + member + " was closed")
                                    : new NotSentException(
                                            member + " refuses the connection: " + refused.getMessage(), refused));
                }
            }
        }
    }

    /** Aborts the current link, if any; the next call reconnects. Calls in flight fail. */
    void reconnect() {
        Link open = link;
        if (open != null) {
            open.abort();
        }
    }

    /** Closes the link and fails all calls. The context must report being closed by then. */
    void close() {
        Link open = link;
        if (open != null) {
            open.close();
        }
        calls.values()
                .forEach(call -> call.completeExceptionally(new IllegalStateException("the connections are closed")));
    }

    private static final class Call extends CompletableFuture<Response> {
        private final long id;
        private final long beganNanos = System.nanoTime();
        private final Request request;
        private final ByteBuffer encoded;

        /** Whether its timeout is extended while the leader responds. */
        private volatile boolean isExtensible;
        /** Whether the call waits for an unreachable member instead of failing. */
        private final boolean waitsForConnection;

        /** The link that it was sent on; null if it has not been sent. */
        private final AtomicReference<@Nullable Link> via = new AtomicReference<>();

        Call(long id, Request request, ByteBuffer encoded, boolean waitsForConnection) {
            this.id = id;
            this.request = request;
            this.encoded = encoded;
            this.waitsForConnection = waitsForConnection;
        }
    }
}
