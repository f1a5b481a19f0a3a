package io.concordcache.raft.ratis.link;

import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * This node's connections to members, opened on demand: per member one {@link Link} for calls and one gRPC channel for
 * streams. Thread-safe.
 */
public final class Channels implements AutoCloseable {
    /** An idle stream is pinged after this long, which is gRPC's minimum. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    private static final long KEEP_ALIVE_ANSWER_SECONDS = 1;
    /** An upper bound for the trace context that wraps a request. */
    private static final int TRACE_BYTES = 1 << 10;
    /** The delay between attempts to connect to an unreachable member while a call waits for it. */
    private static final long RECONNECT_MILLIS = 50;

    private final String cluster;
    private final LinkCompression compression;
    private final @Nullable Tls tls;
    private final @Nullable Secret token;
    private final Traces traces;
    private final @Nullable SslContext grpcTls;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, Line> lines = new ConcurrentHashMap<>();
    /** Only enforces timeouts, so it never blocks. */
    private final ScheduledThreadPoolExecutor timer;

    private volatile Listener listener = new Listener() {};

    private volatile Supplier<ClusterId> clusterId = () -> ClusterId.NONE;
    private volatile boolean closed;

    /** Receives connection events, on threads that must not be blocked. */
    public interface Listener {
        /** Called when a member pushes an unsolicited message. */
        default void told(Member from, Response news) {}

        /** Called when the connection for calls to a member has closed. */
        default void lost(Member member) {}
    }

    /**
     * @param tls null for plaintext
     * @param token the token to present to members, or null
     */
    public Channels(
            String cluster, LinkCompression compression, @Nullable Tls tls, @Nullable Secret token, Traces traces) {
        this.cluster = cluster;
        this.traces = traces;
        this.compression = compression;
        this.tls = tls;
        this.token = token;
        grpcTls = tls == null ? null : GrpcTls.client(tls);
        timer = Threads.timer("concord-call-timer");
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Sets the listener; initially there is none. */
    public void listen(Listener to) {
        listener = to;
    }

    /** Sends this cluster id with later calls, so that members of another cluster reject them. */
    public void identify(Supplier<ClusterId> id) {
        clusterId = id;
    }

    /**
     * Sends a request to a member. The future completes on a thread that must not be blocked.
     *
     * @param timeout for a small request; a large one gets longer, see {@link AdaptiveTimeout}
     * @throws RequestRejectedException if the request is too large to be sent
     */
    public CompletableFuture<Response> call(Member member, Request request, Duration timeout) {
        Tracing.Step span = isOfACall(request) ? traces.request(request.name(), member) : null;
        if (span == null) {
            return line(member).call(member, request, null, timeout, false);
        }
        CompletableFuture<Response> answer = line(member).call(member, request, span.toSend(), timeout, false);
        var unused = answer.whenComplete(
                (response, failure) -> span.end(response == null ? failure : Replies.failure(response)));
        return answer;
    }

    /** The other requests are shared by many callers, so they belong to no single trace. */
    private static boolean isOfACall(Request request) {
        return !(request instanceof Request.Position
                || request instanceof Request.Fence
                || request instanceof Request.Used
                || request instanceof Request.Lease
                || request instanceof Request.Dropped);
    }

    /** Sends a request to a member that may still be starting: keeps trying to connect until the timeout. */
    public CompletableFuture<Response> callPatiently(Member member, Request request, Duration timeout) {
        return line(member).call(member, request, null, timeout, true);
    }

    /** Closes the connection for calls, so that a load balancer can choose another member. Calls in flight fail. */
    public void reconnect(Member member) {
        Link open = line(member).link;
        if (open != null) {
            open.abandon();
        }
    }

    /** New streams use a new connection, for which a load balancer can choose another member. Open streams continue. */
    public void reconnectStreams(Member member) {
        ManagedChannel channel = channels.get(member.address());
        if (channel != null && channel.getState(false) == ConnectivityState.READY) {
            channel.enterIdle();
        }
    }

    private Line line(Member member) {
        return lines.computeIfAbsent(member.address(), address -> new Line(member));
    }

    /**
     * Opens a stream from a member. No response is delivered before {@link Stream#more} is called.
     *
     * @param ended runs once, with the failure, or null on normal completion
     */
    public Stream stream(Member member, Request request, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        return new Stream(start(member, request, headers(), next, ended), channel(member));
    }

    /** As {@link #stream}, for the changes of a cache. Unless values are needed, the member may omit the entries. */
    public Stream subscribe(
            Member member,
            long cacheId,
            boolean needsValues,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        Metadata headers = headers();
        if (!needsValues) {
            headers.put(RpcService.KEYS_ONLY, "true");
        }
        return new Stream(start(member, new Request.Subscribe(cacheId), headers, next, ended), channel(member));
    }

    /** A stream of responses, which are delivered as they are requested. */
    public static final class Stream implements AutoCloseable {
        private final ClientCall<ByteBuffer, ByteBuffer> call;

        private final ManagedChannel channel;

        private Stream(ClientCall<ByteBuffer, ByteBuffer> call, ManagedChannel channel) {
            this.call = call;
            this.channel = channel;
        }

        /**
         * Closes a stream that has never responded, and a connection that is stuck in its handshake, for which gRPC has
         * no timeout.
         */
        public void abandon() {
            close();
            if (channel.getState(false) == ConnectivityState.CONNECTING) {
                channel.enterIdle();
            }
        }

        public void more(int count) {
            call.request(count);
        }

        @Override
        public void close() {
            call.cancel("closed by the caller", null);
        }
    }

    private ClientCall<ByteBuffer, ByteBuffer> start(
            Member member,
            Request request,
            Metadata headers,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        // Otherwise a stream that is opened while serving an inbound stream would be cancelled with it.
        Context outer = Context.ROOT.attach();
        try {
            ClientCall<ByteBuffer, ByteBuffer> call = channel(member).newCall(Rpc.STREAM, CallOptions.DEFAULT);
            start(call, request, headers, next, ended);
            return call;
        } finally {
            Context.ROOT.detach(outer);
        }
    }

    private void start(
            ClientCall<ByteBuffer, ByteBuffer> call,
            Request request,
            Metadata headers,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        call.start(
                new ClientCall.Listener<>() {
                    private @Nullable CorruptDataException unreadable;

                    @Override
                    public void onMessage(ByteBuffer message) {
                        try {
                            next.accept(ResponseCodec.decode(message));
                        } catch (CorruptDataException e) {
                            unreadable = e;
                            call.cancel("cannot decode the response", e);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.accept(
                                unreadable != null ? unreadable : status.isOk() ? null : status.asRuntimeException());
                    }
                },
                headers);
        call.sendMessage(RequestCodec.encode(cluster, request));
        call.halfClose();
    }

    private Metadata headers() {
        Metadata headers = new Metadata();
        String id = clusterId.get().text();
        if (id != null) {
            headers.put(RpcService.CLUSTER_ID, id);
        }
        if (token != null) {
            headers.put(RpcService.TOKEN, token.value());
        }
        return headers;
    }

    private ManagedChannel channel(Member member) {
        ManagedChannel channel = channels.computeIfAbsent(member.address(), address -> open(member));
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    private ManagedChannel open(Member member) {
        if (closed) {
            throw new IllegalStateException("the connections are closed");
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(member.host(), member.port());
        return (grpcTls == null ? builder.usePlaintext() : builder.sslContext(grpcTls))
                .disableRetry() // each call may append an entry only once
                .directExecutor()
                .maxInboundMessageSize(Rpc.MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1000)
                .build();
    }

    /**
     * Multiplexes the calls to one member over one {@link Link}: connects on demand, enforces timeouts, and falls back
     * to the encodings of older releases. Thread-safe.
     */
    private final class Line {
        private final Member member;
        private final AtomicLong ids = new AtomicLong();
        private final Map<Long, Call> calls = new ConcurrentHashMap<>();
        private final AtomicBoolean connecting = new AtomicBoolean();
        private final AdaptiveTimeout transferTimeout = new AdaptiveTimeout(0);
        private volatile @Nullable Link link;
        /** Whether the member runs an older release that does not understand all current requests. */
        private volatile boolean older;

        /** Whether it runs release 0.2.0 or older, which cannot read an {@link Envelope}. */
        private volatile boolean readsNoEnvelope;

        Line(Member member) {
            this.member = member;
        }

        CompletableFuture<Response> call(
                Member addressee, Request request, @Nullable String trace, Duration timeout, boolean patient) {
            // A position counts for one specific voter; any member of the cluster may answer other requests.
            Envelope envelope =
                    new Envelope(clusterId.get(), request instanceof Request.Position ? addressee.id() : "");
            ByteBuffer encoded = RequestCodec.encode(cluster, envelope, request);
            int bytes = encoded.remaining();
            if (bytes > Rpc.MAX_MESSAGE_BYTES - TRACE_BYTES) {
                throw new RequestRejectedException(
                        RequestRejectedException.Reason.BATCH_TOO_LARGE,
                        "the request has " + bytes + " bytes; the limit is " + (Rpc.MAX_MESSAGE_BYTES - TRACE_BYTES) + ": request fewer keys at a time");
            }
            Call call = new Call(ids.incrementAndGet(), request, encoded, trace, patient);
            if (closed) {
                call.completeExceptionally(new IllegalStateException("the connections are closed"));
                return call;
            }
            calls.put(call.id, call);
            long began = System.nanoTime();
            Duration most = timeout.plusNanos(transferTimeout.nanos(bytes));
            Future<?> end = timer.schedule(() -> timedOut(call, most), most.toNanos(), TimeUnit.NANOSECONDS);
            var unused = call.whenComplete((response, failure) -> {
                if (failure == null) {
                    transferTimeout.answered(bytes, System.nanoTime() - began);
                }
                end.cancel(false);
                calls.remove(call.id);
            });
            send(call);
            return call;
        }

        private void send(Call call) {
            Link to = link;
            if (to == null || !to.isOpen()) {
                connect();
            } else if (call.via.compareAndSet(null, to)) {
                try {
                    if (!to.send(Link.Kind.CALL, call.id, bytes(call))) {
                        call.via.set(null);
                        connect();
                    }
                } catch (IOException e) {
                    call.completeExceptionally(new IllegalStateException(member + " may not have received the request", e));
                }
            }
        }

        private ByteBuffer bytes(Call call) {
            Request plain = call.request.older();
            boolean toOlder = older; // read once: it may change concurrently
            call.isPlain = toOlder || (call.trace == null && plain == null);
            call.hasEnvelope = !toOlder && !readsNoEnvelope;
            if (!call.hasEnvelope && call.request instanceof Request.Forward forward) {
                call.isPlain = true; // such a member cannot forward, but it may be the leader
                return RequestCodec.encode(cluster, forward.append());
            }
            if (toOlder) {
                return RequestCodec.encode(cluster, plain == null ? call.request : plain);
            }
            ByteBuffer encoded = call.hasEnvelope ? call.encoded : RequestCodec.encode(cluster, call.request);
            return call.trace == null ? encoded : RequestCodec.traced(encoded, call.trace);
        }

        private void timedOut(Call call, Duration timeout) {
            boolean late = call.completeExceptionally(
                    new IllegalStateException("no response from " + member + " within " + timeout.toMillis() + " ms"));
            Link silent = call.via.get();
            if (late && silent != null) {
                transferTimeout.late(call.encoded.remaining());
                silent.abandon(); // if the member is alive, the next call reconnects
            }
        }

        /** Connects on a separate thread, because connecting blocks. */
        private void connect() {
            if (connecting.compareAndSet(false, true)) {
                Threads.daemon("concord-connect", timer)
                        .newThread(this::connected)
                        .start();
            }
        }

        private void connected() {
            try {
                Answers answers = new Answers();
                Link made = Link.connect(
                        InetSocketAddress.createUnresolved(member.host(), member.port()),
                        "concord-answers",
                        timer,
                        compression,
                        tls,
                        answers);
                answers.of = made;
                older = false; // it may have been upgraded
                readsNoEnvelope = false;
                if (token != null) {
                    // The member processes later frames after the token, so there is no need to await the response.
                    var unused = made.send(
                            Link.Kind.CALL, 0, RequestCodec.encode(cluster, new Request.Token(token.value())));
                }
                link = made;
                connecting.set(false);
                if (closed) {
                    made.close();
                }
                calls.values().forEach(this::send);
                if (!made.isOpen()) {
                    answers.closed();
                }
            } catch (IOException | RuntimeException e) {
                connecting.set(false);
                NotSentException failure = new NotSentException(member + " cannot be reached: " + e.getMessage(), e);
                boolean wanted = false;
                for (Call call : calls.values()) {
                    if (call.via.get() == null && call.patient) {
                        wanted = true;
                    } else if (call.via.get() == null) {
                        call.completeExceptionally(failure);
                    }
                }
                if (wanted && !closed) {
                    var unused = timer.schedule(this::connect, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        }

        /** Receives the frames of one connection. */
        private final class Answers implements Link.Receiver {
            private volatile @Nullable Link of;

            @Override
            public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
                if (id == Link.UNASKED && kind == Link.Kind.ANSWER) {
                    told(body);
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
                        answered(call, ResponseCodec.decode(body));
                    } catch (CorruptDataException e) {
                        call.completeExceptionally(e);
                    }
                } else {
                    throw new IOException("unexpected frame of kind " + kind);
                }
            }

            private void told(ByteBuffer body) throws IOException {
                try {
                    listener.told(member, ResponseCodec.decode(body));
                } catch (CorruptDataException e) {
                    throw new IOException("cannot decode a pushed message", e); // continuing could serve invalidated entries
                }
            }

            private void answered(Call call, Response response) {
                if (call.hasEnvelope && isOtherVersion(response)) {
                    readsNoEnvelope = true;
                } else if (!call.hasEnvelope && !call.isPlain && isNotUnderstood(response)) {
                    older = true;
                } else {
                    call.complete(response);
                    return;
                }
                call.via.set(null); // the request was not executed, so it may be resent
                send(call);
            }

            @Override
            public void closed() {
                listener.lost(member);
                Link ended = of;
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

        void close() {
            Link open = link;
            if (open != null) {
                open.close();
            }
            calls.values()
                    .forEach(call ->
                            call.completeExceptionally(new IllegalStateException("the connections are closed")));
        }
    }

    /** Older releases mistake the envelope marker for a version number. */
    private static boolean isOtherVersion(Response response) {
        return isNotUnderstood(response)
                && response instanceof Response.Failed failed
                && failed.message().contains("protocol version");
    }

    /**
     * Whether the peer does not know the request. Members of 0.1.0 use another reason code, so their message is
     * matched.
     */
    public static boolean isNotUnderstood(@Nullable Response response) {
        return response instanceof Response.Failed failed
                && (failed.reason().equals(RequestRejectedException.Reason.NOT_UNDERSTOOD.name())
                        || (failed.reason().equals(RequestRejectedException.Reason.NO_CLUSTER.name())
                                && failed.message().startsWith("not understood: ")));
    }

    private static final class Call extends CompletableFuture<Response> {
        private final long id;
        private final Request request;
        private final ByteBuffer encoded;
        /** The trace context, or null. */
        private final @Nullable String trace;
        /** Whether members of older releases understand the encoding that was last sent. */
        private volatile boolean isPlain;

        private volatile boolean hasEnvelope;
        /** Whether the call waits for an unreachable member instead of failing. */
        private final boolean patient;

        /** The link that it was sent on; null if it has not been sent. */
        private final AtomicReference<@Nullable Link> via = new AtomicReference<>();

        Call(long id, Request request, ByteBuffer encoded, @Nullable String trace, boolean patient) {
            this.id = id;
            this.request = request;
            this.encoded = encoded;
            this.trace = trace;
            this.patient = patient;
        }
    }

    /** Closes all connections; calls in flight fail. */
    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
        lines.values().forEach(Line::close);
        timer.shutdownNow();
    }
}
