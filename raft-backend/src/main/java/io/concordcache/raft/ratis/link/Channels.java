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
 * The connections to the members that this node talks to, made when first needed: one {@link Link} to each for calls, one of
 * gRPC for streams. Thread-safe.
 */
public final class Channels implements AutoCloseable {
    /** A stream that says nothing for so long is asked whether it lives; gRPC takes no less. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    private static final long KEEP_ALIVE_ANSWER_SECONDS = 1;
    /** More than surrounds a request that says where in a trace it is. */
    private static final int TRACE_BYTES = 1 << 10;
    /** A member that cannot be reached is tried again after so long, while somebody waits for it. */
    private static final long RECONNECT_MILLIS = 50;

    private final String cluster;
    private final LinkCompression compression;
    private final @Nullable Tls tls;
    private final @Nullable Secret token;
    private final Traces traces;
    private final @Nullable SslContext grpcTls;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, Line> lines = new ConcurrentHashMap<>();
    /** Only ends what takes too long, so that it is never blocked itself. */
    private final ScheduledThreadPoolExecutor timer;

    private volatile Listener listener = new Listener() {};

    private volatile Supplier<ClusterId> clusterId = () -> ClusterId.NONE;
    private volatile boolean closed;

    /** Hears of what nobody asked for; called by threads that must not be blocked. */
    public interface Listener {
        /** A member says something by itself. */
        default void told(Member from, Response news) {}

        /** The connection for calls to a member has ended. */
        default void lost(Member member) {}
    }

    /**
     * @param tls null to connect without
     * @param token to show to members, null for none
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

    /** Who hears of what nobody asked for; nobody at first. */
    public void listen(Listener to) {
        listener = to;
    }

    /** From now on, members of another cluster refuse the calls; at first none does. */
    public void identify(Supplier<ClusterId> id) {
        clusterId = id;
    }

    /**
     * Asks a member. The future completes on a thread that must not be blocked.
     *
     * @param timeout of a small request; a large one has more, see {@link AdaptiveTimeout}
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

    /** Others are joined ones, of many calls and of none. */
    private static boolean isOfACall(Request request) {
        return !(request instanceof Request.Position
                || request instanceof Request.Fence
                || request instanceof Request.Used
                || request instanceof Request.Lease
                || request instanceof Request.Dropped);
    }

    /** Asks a member that may just be starting: waits for a connection as long as for an answer. */
    public CompletableFuture<Response> callPatiently(Member member, Request request, Duration timeout) {
        return line(member).call(member, request, null, timeout, true);
    }

    /** Ends the connection for calls, so that a load balancer can choose another member. Calls under way fail. */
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
     * Asks a member for a stream. Nothing comes before {@link Stream#more}.
     *
     * @param ended runs once, with null for a good end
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

    /** A stream of answers, one for each that is asked for. */
    public static final class Stream implements AutoCloseable {
        private final ClientCall<ByteBuffer, ByteBuffer> call;

        private final ManagedChannel channel;

        private Stream(ClientCall<ByteBuffer, ByteBuffer> call, ManagedChannel channel) {
            this.call = call;
            this.channel = channel;
        }

        /** Closes a stream that has never answered, and a connection that is stuck in its handshake, for which gRPC has no timeout. */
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
            call.cancel("not needed any more", null);
        }
    }

    private ClientCall<ByteBuffer, ByteBuffer> start(
            Member member,
            Request request,
            Metadata headers,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        // Else a stream that is opened while one from outside is served would be cancelled with that.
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
                            call.cancel("the answer cannot be read", e);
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
                .disableRetry() // an entry must go into the log once for each call
                .directExecutor()
                .maxInboundMessageSize(Rpc.MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1000)
                .build();
    }

    /** The calls to one member. */
    private final class Line {
        private final Member member;
        private final AtomicLong ids = new AtomicLong();
        private final Map<Long, Call> calls = new ConcurrentHashMap<>();
        private final AtomicBoolean connecting = new AtomicBoolean();
        private final AdaptiveTimeout patience = new AdaptiveTimeout(0);
        private volatile @Nullable Link link;
        /** Whether the member at the other end is of an older release, which does not understand all that is asked now. */
        private volatile boolean older;

        /** Whether it is of release 0.2.0 or older, which reads no {@link Envelope}. */
        private volatile boolean readsNoEnvelope;

        Line(Member member) {
            this.member = member;
        }

        CompletableFuture<Response> call(
                Member addressee, Request request, @Nullable String trace, Duration timeout, boolean patient) {
            // A position counts for one voter; any member of the cluster may answer the rest.
            Envelope envelope =
                    new Envelope(clusterId.get(), request instanceof Request.Position ? addressee.id() : "");
            ByteBuffer encoded = RequestCodec.encode(cluster, envelope, request);
            int bytes = encoded.remaining();
            if (bytes > Rpc.MAX_MESSAGE_BYTES - TRACE_BYTES) {
                throw new RequestRejectedException(
                        RequestRejectedException.Reason.BATCH_TOO_LARGE,
                        "a request has " + bytes + " bytes, and a member takes " + (Rpc.MAX_MESSAGE_BYTES - TRACE_BYTES)
                                + " at once; ask for fewer keys at a time");
            }
            Call call = new Call(ids.incrementAndGet(), request, encoded, trace, patient);
            if (closed) {
                call.completeExceptionally(new IllegalStateException("the connections are closed"));
                return call;
            }
            calls.put(call.id, call);
            long began = System.nanoTime();
            Duration most = timeout.plusNanos(patience.nanos(bytes));
            Future<?> end = timer.schedule(() -> timedOut(call, most), most.toNanos(), TimeUnit.NANOSECONDS);
            var unused = call.whenComplete((response, failure) -> {
                if (failure == null) {
                    patience.answered(bytes, System.nanoTime() - began);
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
                    call.completeExceptionally(new IllegalStateException(member + " may not have got it", e));
                }
            }
        }

        private ByteBuffer bytes(Call call) {
            Request plain = call.request.older();
            boolean toOlder = older; // it may change meanwhile
            call.isPlain = toOlder || (call.trace == null && plain == null);
            call.hasEnvelope = !toOlder && !readsNoEnvelope;
            if (!call.hasEnvelope && call.request instanceof Request.Forward forward) {
                call.isPlain = true; // such a member cannot forward, but it may lead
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
                    new IllegalStateException("no answer from " + member + " within " + timeout.toMillis() + " ms"));
            Link silent = call.via.get();
            if (late && silent != null) {
                patience.late(call.encoded.remaining());
                silent.abandon(); // perhaps it lives, but then it is soon made anew
            }
        }

        /** On a thread of its own, for it may take a while. */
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
                older = false; // it may have been updated
                readsNoEnvelope = false;
                if (token != null) {
                    // What follows on the connection is taken in after it, so its answer is not waited for.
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

        /** What comes over one connection. */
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
                    return; // it came too late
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
                    throw new IOException("an answer of kind " + kind);
                }
            }

            private void told(ByteBuffer body) throws IOException {
                try {
                    listener.told(member, ResponseCodec.decode(body));
                } catch (CorruptDataException e) {
                    throw new IOException("unreadable news", e); // to go on would be to serve what is to be dropped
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
                call.via.set(null); // nothing was done, so it may be sent again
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
                                        ? new IllegalStateException("the connection with " + member + " ended")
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

    /** Older releases take the mark of an envelope for a version number. */
    private static boolean isOtherVersion(Response response) {
        return isNotUnderstood(response)
                && response instanceof Response.Failed failed
                && failed.message().contains("protocol version");
    }

    /** Whether the peer does not know the request. Members of 0.1.0 give another reason, and say it in words. */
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
        /** Where in a trace it is, null for nowhere. */
        private final @Nullable String trace;
        /** Whether members of older releases understand what was last sent. */
        private volatile boolean isPlain;

        private volatile boolean hasEnvelope;
        /** Whether it waits for a member that cannot be reached yet. */
        private final boolean patient;

        /** Over which connection it went, null for none yet. */
        private final AtomicReference<@Nullable Link> via = new AtomicReference<>();

        Call(long id, Request request, ByteBuffer encoded, @Nullable String trace, boolean patient) {
            this.id = id;
            this.request = request;
            this.encoded = encoded;
            this.trace = trace;
            this.patient = patient;
        }
    }

    /** Ends all connections; calls under way fail. */
    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
        lines.values().forEach(Line::close);
        timer.shutdownNow();
    }
}
