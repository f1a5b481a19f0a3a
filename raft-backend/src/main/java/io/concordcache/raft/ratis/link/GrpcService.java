package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.link.Handshake;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamFilter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC side of a member's port: guards Ratis' protocol, and serves the streams of clients of releases up to 0.3.0. */
public final class GrpcService {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcService.class);
    /** The minimum interval between a client's keep-alive pings. */
    private static final long MIN_KEEP_ALIVE_MILLIS = 500;
    /**
     * An idle client is pinged after this long, and loses its streams after as long again; gRPC's default is two hours.
     */
    private static final long KEEP_ALIVE_SECONDS = 30;

    /** Connections without a call are closed after this long; clients reconnect on demand. */
    private static final long IDLE_HOURS = 1;
    /** The caller whose request is being served. */
    public static final Context.Key<Caller> CALLER = Context.key("concord-caller");

    /** The caller's token, as text. */
    static final Metadata.Key<String> TOKEN = Metadata.Key.of("concord-token", Metadata.ASCII_STRING_MARSHALLER);

    /** The caller's cluster id, in place of an {@link Envelope}: older releases ignore a header. */
    static final Metadata.Key<String> CLUSTER_ID = Metadata.Key.of("concord-cluster", Metadata.ASCII_STRING_MARSHALLER);

    /** Present if a change stream may omit entries. Older releases ignore it, and send them. */
    static final Metadata.Key<String> KEYS_ONLY =
            Metadata.Key.of("concord-keys-only", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Envelope> ENVELOPE = Context.key("concord-envelope");
    private static final Context.Key<Boolean> NEEDS_VALUES = Context.keyWithDefault("concord-needs-values", true);

    /** gRPC logs a stack trace here for each connection that fails, which any client can cause. */
    private static final java.util.logging.Logger ENDED = java.util.logging.Logger.getLogger(
            NettyServerBuilder.class.getPackageName() + ".NettyServerTransport.connections");

    static {
        RateLimitedLogger limiter = new RateLimitedLogger(LOG);
        ENDED.setFilter(line -> line.getLevel().intValue() < Level.INFO.intValue() || limiter.tryAcquire());
    }

    /** Excludes Ratis' client and admin protocols, which are unused and must not bypass access control. */
    private static final Set<String> SERVED = Set.of(GrpcMethod.SERVICE, RaftServerProtocolServiceGrpc.SERVICE_NAME);

    private GrpcService() {}

    /**
     * Adds Concord's service to Ratis' port.
     *
     * @param tls null for none
     * @param members decides who may use Ratis' protocol
     */
    public static GrpcServices.Customizer on(
            String cluster, RpcService.Handler handler, @Nullable Tls tls, MemberAuthenticator members) {
        ServerServiceDefinition service = ServerServiceDefinition.builder(GrpcMethod.SERVICE)
                .addMethod(
                        GrpcMethod.STREAM,
                        ServerCalls.asyncServerStreamingCall(
                                (request, answer) -> stream(cluster, handler, request, answer)))
                .build();
        return (builder, types) -> (tls == null ? builder : builder.sslContext(GrpcTls.server(tls)))
                .intercept(new AuthInterceptor(members))
                .addService(service)
                .handshakeTimeout(Handshake.ACCEPT_MILLIS, TimeUnit.MILLISECONDS)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_HOURS, TimeUnit.HOURS)
                .maxConcurrentCallsPerConnection(StreamSender.MAX_STREAMS)
                .maxInboundMessageSize(Link.MAX_MESSAGE_BYTES)
                .permitKeepAliveTime(MIN_KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private static final class AuthInterceptor implements ServerInterceptor {
        private final MemberAuthenticator members;

        AuthInterceptor(MemberAuthenticator members) {
            this.members = members;
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String service = String.valueOf(call.getMethodDescriptor().getServiceName());
            if (!SERVED.contains(service)) {
                return refused(call, "not served here");
            }
            String token = headers.get(TOKEN);
            PeerCertificate peer = PeerCertificate.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            if (!service.equals(GrpcMethod.SERVICE) && !members.mayBeMember(peer)) {
                return refused(call, "FORBIDDEN: the certificate of " + peer + " is not for a member");
            }
            Caller caller = new Caller(
                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                    peer,
                    token == null ? null : Token.of(token));
            Context context =
                    Context.current().withValues(CALLER, caller, NEEDS_VALUES, !headers.containsKey(KEYS_ONLY));
            String id = headers.get(CLUSTER_ID);
            if (id != null && id.matches("\\p{XDigit}{16}")) {
                context = context.withValue(
                        ENVELOPE, new Envelope(new ClusterId(HexFormat.fromHexDigitsToLong(id), 0), ""));
            }
            return Contexts.interceptCall(context, call, headers, next);
        }
    }

    private static <Q, A> ServerCall.Listener<Q> refused(ServerCall<Q, A> call, String why) {
        call.close(Status.PERMISSION_DENIED.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static void stream(
            String cluster, RpcService.Handler handler, ByteBuffer request, StreamObserver<ByteBuffer> answer) {
        StreamSink sink = new GrpcSink((ServerCallStreamObserver<ByteBuffer>) answer, NEEDS_VALUES.get());
        try {
            Request asked = RpcService.read(cluster, request).request();
            String why = handler.refusal(asked, ENVELOPE.get(), CALLER.get());
            if (why == null) {
                handler.stream(asked, CALLER.get(), sink);
            } else {
                sink.send(new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", why));
                sink.complete();
            }
        } catch (RpcService.RefusedException e) {
            sink.send(e.response());
            sink.complete();
        }
    }

    private record GrpcSink(ServerCallStreamObserver<ByteBuffer> observer, boolean needsValues) implements StreamSink {
        @Override
        public @Nullable StreamFilter filter() {
            return null;
        }

        @Override
        public boolean isReady() {
            return observer.isReady();
        }

        @Override
        public boolean isCancelled() {
            return observer.isCancelled();
        }

        @Override
        public void onReady(Runnable handler) {
            observer.setOnReadyHandler(handler);
        }

        @Override
        public void onCancel(Runnable handler) {
            observer.setOnCancelHandler(handler);
        }

        @Override
        public synchronized void send(Response response) {
            if (!observer.isCancelled()) {
                observer.onNext(ResponseCodec.encode(response));
            }
        }

        @Override
        public synchronized void complete() {
            if (!observer.isCancelled()) {
                observer.onCompleted();
            }
        }
    }
}
