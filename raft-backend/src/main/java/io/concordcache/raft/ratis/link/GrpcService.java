package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.link.Handshake;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.Tls;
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
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC side of a member's port: admits only members, and only to Ratis' server protocol. */
public final class GrpcService {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcService.class);
    /** The minimum interval between a peer's keep-alive pings. */
    private static final long MIN_KEEP_ALIVE_MILLIS = 500;
    /**
     * An idle peer is pinged after this long, and loses its connection after as long again; gRPC's default is two hours.
     */
    private static final long KEEP_ALIVE_SECONDS = 30;

    /** Connections without a call are closed after this long; peers reconnect on demand. */
    private static final long IDLE_HOURS = 1;
    /** The caller whose request is being served. */
    public static final Context.Key<Caller> CALLER = Context.key("concord-caller");

    /** gRPC logs a stack trace here for each connection that fails, which any client can cause. */
    private static final java.util.logging.Logger ENDED = java.util.logging.Logger.getLogger(
            NettyServerBuilder.class.getPackageName() + ".NettyServerTransport.connections");

    static {
        RateLimitedLogger limiter = new RateLimitedLogger(LOG);
        ENDED.setFilter(line -> line.getLevel().intValue() < Level.INFO.intValue() || limiter.tryAcquire());
    }

    private GrpcService() {}

    /**
     * Configures Ratis' port.
     *
     * @param tls null for none
     * @param members decides who may use Ratis' protocol
     */
    public static GrpcServices.Customizer on(@Nullable Tls tls, MemberAuthenticator members) {
        return (builder, types) -> (tls == null ? builder : builder.sslContext(GrpcTls.server(tls)))
                .intercept(new AuthInterceptor(members))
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
            // Ratis' client and admin protocols are unused, and must not bypass access control.
            if (!service.equals(RaftServerProtocolServiceGrpc.SERVICE_NAME)) {
                return refused(call, "not served here");
            }
            PeerCertificate peer = PeerCertificate.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            if (!members.mayBeMember(peer)) {
                return refused(call, "FORBIDDEN: the certificate of " + peer + " is not for a member");
            }
            Caller caller = new Caller(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), peer);
            return Contexts.interceptCall(Context.current().withValue(CALLER, caller), call, headers, next);
        }
    }

    private static <Q, A> ServerCall.Listener<Q> refused(ServerCall<Q, A> call, String why) {
        call.close(Status.PERMISSION_DENIED.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
