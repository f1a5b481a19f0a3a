package io.concordcache.raft.ratis.link;

import io.concordcache.raft.link.LegacyStreams;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkContext;
import io.concordcache.raft.link.ResponseStream;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

/** A client's gRPC streams from members of releases up to 0.3.0, with one connection per member. Thread-safe. */
final class GrpcStreams implements LegacyStreams {
    /** An idle stream is pinged after this long, which is gRPC's minimum. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    private static final long KEEP_ALIVE_ANSWER_SECONDS = 1;

    private final LinkContext context;
    private final @Nullable SslContext grpcTls;
    /** The connection for new streams, by address. Guarded by this, as is the next field. */
    private final Map<String, ManagedChannel> current = new HashMap<>();
    /** The replaced connections that may still have streams. */
    private final List<ManagedChannel> retired = new ArrayList<>();

    GrpcStreams(LinkContext context) {
        this.context = context;
        Tls tls = context.tls();
        grpcTls = tls == null ? null : GrpcTls.client(tls);
    }

    @Override
    public ResponseStream open(
            Member member, Request.OpenStream request, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        ManagedChannel channel = channelTo(member);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return new GrpcStream(start(channel, request.request(), headers(request), next, ended), channel);
    }

    private record GrpcStream(ClientCall<ByteBuffer, ByteBuffer> call, ManagedChannel connection)
            implements ResponseStream {
        @Override
        public void request(int count) {
            call.request(count);
            NettyThreadLocals.release();
        }

        @Override
        public void requestProgress(Request.Progress request) {
            // these members report every log entry
        }
        /** gRPC has no timeout for its handshake. */
        @Override
        public void abandon() {
            close();
            if (connection.getState(false) == ConnectivityState.CONNECTING) {
                connection.enterIdle();
                NettyThreadLocals.release();
            }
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
        call.sendMessage(RequestCodec.encode(context.cluster(), request));
        call.halfClose();
    }

    private Metadata headers(Request.OpenStream request) {
        Metadata headers = new Metadata();
        String id = context.clusterId().get().text();
        if (id != null) {
            headers.put(GrpcService.CLUSTER_ID, id);
        }
        Secret token = context.token();
        if (token != null) {
            headers.put(GrpcService.TOKEN, token.value());
        }
        if (!request.needsValues()) {
            headers.put(GrpcService.KEYS_ONLY, "true");
        }
        return headers;
    }

    private synchronized ManagedChannel channelTo(Member member) {
        context.checkOpen();
        return current.computeIfAbsent(member.address(), address -> connect(member));
    }

    private ManagedChannel connect(Member member) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(member.host(), member.port());
        return (grpcTls == null ? builder.usePlaintext() : builder.sslContext(grpcTls))
                .disableRetry()
                .directExecutor()
                .maxInboundMessageSize(Link.MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1000)
                .build();
    }

    @Override
    public void reconnect(Member member) {
        ManagedChannel channel;
        synchronized (this) {
            channel = current.get(member.address());
            if (channel == null || channel.getState(false) != ConnectivityState.READY) {
                return;
            }
            current.remove(member.address());
            retired.removeIf(ManagedChannel::isTerminated);
            retired.add(channel);
        }
        channel.shutdown();
        NettyThreadLocals.release();
    }

    @Override
    public void close() {
        List<ManagedChannel> all = new ArrayList<>();
        synchronized (this) {
            all.addAll(current.values());
            all.addAll(retired);
        }
        all.forEach(ManagedChannel::shutdownNow);
        NettyThreadLocals.release();
    }
}
