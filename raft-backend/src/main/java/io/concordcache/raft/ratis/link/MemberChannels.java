package io.concordcache.raft.ratis.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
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
public final class MemberChannels implements AutoCloseable {
    /** An idle stream is pinged after this long, which is gRPC's minimum. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    private static final long KEEP_ALIVE_ANSWER_SECONDS = 1;
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(2);
    private final String cluster;
    private final @Nullable Secret token;
    private final Traces traces;
    private final @Nullable SslContext grpcTls;
    private final StreamConnections channels = new StreamConnections(this::open);
    private final Map<String, MemberConnection> connections = new ConcurrentHashMap<>();
    private final MemberConnection.Context connectionContext;
    private final @Nullable RelayedStreams relayedStreams;
    /** Only enforces timeouts, so it never blocks. */
    private final ScheduledThreadPoolExecutor timer;

    private volatile Listener listener = new Listener() {};

    private volatile Supplier<ClusterId> clusterId = () -> ClusterId.NONE;
    private volatile boolean closed;

    /** Receives connection events, on threads that must not be blocked. */
    public interface Listener {
        /** Called before {@link #call} sends a request. */
        default void onCall(Request request) {}

        /** Called when a member pushes an unsolicited message. */
        default void onPush(Member from, Response news) {}

        /** Called when the connection for calls to a member has closed. */
        default void onDisconnect(Member member) {}
    }

    /**
     * @param tls null for plaintext
     * @param token the token to present to members, or null
     */
    public MemberChannels(
            String cluster, LinkCompression compression, @Nullable Tls tls, @Nullable Secret token, Traces traces) {
        this(new Tunnel.Credentials(cluster, tls, token), compression, traces, null);
    }

    /** Creates a client's connections to an added shard, with the credentials of its connections to the home shard. */
    public MemberChannels(RelayRoutes routes, Traces traces) {
        this(routes.credentials(), LinkCompression.OFF, traces, routes);
    }

    private MemberChannels(
            Tunnel.Credentials credentials, LinkCompression compression, Traces traces, @Nullable RelayRoutes routes) {
        Tls tls = credentials.tls();
        this.cluster = credentials.cluster();
        this.traces = traces;
        this.token = credentials.token();
        relayedStreams = routes == null ? null : new RelayedStreams(routes);
        grpcTls = tls == null ? null : GrpcTls.client(tls);
        timer = StoreThreads.timer("concord-call-timer");
        timer.setRemoveOnCancelPolicy(true);
        connectionContext = new MemberConnection.Context(
                cluster,
                compression,
                tls,
                token,
                routes,
                timer,
                () -> clusterId.get(),
                () -> closed,
                (member, message) -> listener.onPush(member, message),
                member -> listener.onDisconnect(member));
    }

    /**
     * Returns new routes through the servers that these connections lead to.
     *
     * @param servers supplies the addresses in use, the preferred one first; must not block
     */
    public RelayRoutes relayThrough(Supplier<List<Member>> servers) {
        return new RelayRoutes(new Tunnel.Credentials(cluster, connectionContext.tls(), token), servers);
    }

    /** Returns whether new connections to a member go through the home shard. */
    public boolean isRelayed(Member member) {
        return connectionContext.relayOf(member) != null;
    }

    private StreamConnections.Target targetOf(Member member) {
        return new StreamConnections.Target(member, isRelayed(member));
    }

    /** Sets the listener; initially there is none. */
    public void setListener(Listener to) {
        listener = to;
    }

    /** Sends this cluster id with later calls, so that members of another cluster reject them. */
    public void setClusterId(Supplier<ClusterId> id) {
        clusterId = id;
    }

    /**
     * Sends a request to a member. The future completes on a thread that must not be blocked.
     *
     * @param timeout for a small request; a large one gets longer, see {@link AdaptiveTimeout}
     * @throws RequestRejectedException if the request is too large to be sent
     */
    public CompletableFuture<Response> call(Member member, Request request, Duration timeout) {
        return call(member, request, timeout, Duration.ZERO);
    }

    /**
     * As {@link #call}, for a log entry. It fails after two seconds if the member is unresponsive, so that it can be resent
     * to the next leader. It waits for a leader that is merely slow, to which a resend would only add work.
     */
    public CompletableFuture<Response> append(Member member, Request request, Duration operationTimeout) {
        return call(member, request, APPEND_TIMEOUT, operationTimeout);
    }

    private CompletableFuture<Response> call(Member member, Request request, Duration timeout, Duration limit) {
        listener.onCall(request);
        Tracing.Step span = isTraced(request) ? traces.request(request.name(), member) : null;
        if (span == null) {
            return connection(member).call(member, request, null, timeout, limit, false);
        }
        CompletableFuture<Response> answer =
                connection(member).call(member, request, span.toSend(), timeout, limit, false);
        var unused = answer.whenComplete(
                (response, failure) -> span.end(response == null ? failure : ResponseMapper.toException(response)));
        return answer;
    }

    /** The other requests are shared by many callers, so they belong to no single trace. */
    private static boolean isTraced(Request request) {
        return !(request instanceof Request.Position
                || request instanceof Request.Fence
                || request instanceof Request.CachesProbe
                || request instanceof Request.Used
                || request instanceof Request.Lease
                || request instanceof Request.ResumableLease
                || (request instanceof Request.ConditionalRead read && read.wanted() == 0)
                || request instanceof Request.Dropped);
    }

    /** Sends a request to a member that may still be starting: keeps trying to connect until the timeout. */
    public CompletableFuture<Response> callWhenConnected(Member member, Request request, Duration timeout) {
        return connection(member).call(member, request, null, timeout, Duration.ZERO, true);
    }

    /** Closes the connection for calls, so that a load balancer can choose another member. Calls in flight fail. */
    public void reconnect(Member member) {
        connection(member).reconnect();
    }

    /** New streams use a new connection, for which a load balancer can choose another member. Open streams continue. */
    public void reconnectStreams(Member member) {
        channels.replace(targetOf(member));
        NettyThreadLocals.release();
    }

    private MemberConnection connection(Member member) {
        return connections.computeIfAbsent(
                member.address(), address -> new MemberConnection(member, connectionContext));
    }

    /**
     * Opens a stream from a member. No response is delivered before {@link Stream#request} is called.
     *
     * @param ended runs once, with the failure, or null on normal completion
     */
    public Stream stream(Member member, Request request, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        return stream(member, request, headers(), next, ended);
    }

    private Stream stream(
            Member member,
            Request request,
            Metadata headers,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        ManagedChannel channel = channels.acquire(targetOf(member));
        return new Stream(
                start(channel, request, headers, next, ended.andThen(failure -> channels.release(channel))), channel);
    }

    /** As {@link #stream}, for the changes of a cache. Unless values are needed, the member may omit the entries. */
    public Stream subscribe(
            Member member,
            long cacheId,
            boolean needsValues,
            StreamFilter filter,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        Metadata headers = headers();
        headers.put(RpcService.FILTER, filter.toHeader());
        if (!needsValues) {
            headers.put(RpcService.KEYS_ONLY, "true");
        }
        return stream(member, new Request.Subscribe(cacheId), headers, next, ended);
    }

    /** Sends the request on the stream's own connection, which a load balancer keeps on one member. Ignores failures. */
    public void requestProgress(Stream of, Request.Progress request) {
        start(of.channel, request, headers(), rejection -> {}, failure -> {}).request(1);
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
                NettyThreadLocals.release();
            }
        }

        /** Returns an object that is equal for the streams that share a connection. */
        public Object connection() {
            return channel;
        }

        public void request(int count) {
            call.request(count);
            NettyThreadLocals.release();
        }

        @Override
        public void close() {
            call.cancel("closed by the caller", null);
            NettyThreadLocals.release();
        }
    }

    private ClientCall<ByteBuffer, ByteBuffer> start(
            ManagedChannel channel,
            Request request,
            Metadata headers,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        // Otherwise a stream that is opened while serving an inbound stream would be cancelled with it.
        Context outer = Context.ROOT.attach();
        try {
            ClientCall<ByteBuffer, ByteBuffer> call = channel.newCall(GrpcMethod.STREAM, CallOptions.DEFAULT);
            start(call, request, headers, next, ended);
            return call;
        } finally {
            Context.ROOT.detach(outer);
            NettyThreadLocals.release();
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

    private ManagedChannel open(StreamConnections.Target target) {
        if (closed) {
            throw new IllegalStateException("the connections are closed");
        }
        Member member = target.member();
        NettyChannelBuilder builder = target.isRelayed() && relayedStreams != null
                ? relayedStreams.builderFor(member)
                : NettyChannelBuilder.forAddress(member.host(), member.port());
        return (grpcTls == null ? builder.usePlaintext() : builder.sslContext(grpcTls))
                .disableRetry() // each call may append an entry only once
                .directExecutor()
                .maxInboundMessageSize(GrpcMethod.MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1000)
                .build();
    }

    /** Closes all connections; calls in flight fail. */
    @Override
    public void close() {
        closed = true;
        channels.close();
        if (relayedStreams != null) {
            relayedStreams.close();
        }
        connections.values().forEach(MemberConnection::close);
        timer.shutdownNow();
    }
}
