package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

/** Concord's service on a member's port: decodes requests and passes them to a {@link Handler}. Streams use gRPC. */
public final class RpcService {
    private static final Logger LOG = Log.of(RpcService.class);
    /** The minimum interval between a client's keep-alive pings. */
    private static final long MIN_KEEP_ALIVE_MILLIS = 500;
    /**
     * An idle client is pinged after this long, and loses its streams after as long again; gRPC's default is two hours.
     */
    private static final long KEEP_ALIVE_SECONDS = 30;

    /** Connections without a call are closed after this long; clients reconnect on demand. */
    private static final long IDLE_HOURS = 1;
    /** A client has one open call for each cache that it subscribes to. */
    private static final int MAX_CALLS = 10_000;

    /** Handles requests; called by many threads, and must not block for long. */
    public interface Handler {
        CompletableFuture<Response> answer(Request request, Caller caller);

        /**
         * Returns the response if it needs no waiting and is not a rejection; otherwise null, and {@link #answer} is
         * called.
         */
        @Nullable
        Response answerAtOnce(Request request, Caller caller);

        /**
         * Returns why a request is meant for another cluster or member, or null if it is not. Called first, and must
         * not block.
         *
         * @param envelope null from a caller of release 0.2.0 or older
         */
        @Nullable
        String refusal(Request request, @Nullable Envelope envelope, Caller caller);

        /** Returns the buffers that bound unsent replies. */
        ReplyBuffers replyBuffers();

        /** Returns the tracing for served requests. */
        Traces traces();

        /** Streams responses until the stream is complete or cancelled. */
        void stream(Request request, Caller caller, Sink sink);
    }

    /** The destination of a response stream. */
    public static final class Sink {
        private final ServerCallStreamObserver<ByteBuffer> observer;
        private final boolean needsValues;
        private final @Nullable StreamFilter filter;

        public Sink(ServerCallStreamObserver<ByteBuffer> observer, boolean needsValues, @Nullable StreamFilter filter) {
            this.observer = observer;
            this.needsValues = needsValues;
            this.filter = filter;
        }

        /** Returns the filter of a change stream; null from a caller of release 0.3.0 or older. */
        public @Nullable StreamFilter filter() {
            return filter;
        }

        /** Whether the caller reads the entries of changes, and not only their keys. */
        public boolean needsValues() {
            return needsValues;
        }

        /** Whether the next message would be sent at once. */
        public boolean isReady() {
            return observer.isReady();
        }

        public boolean isCancelled() {
            return observer.isCancelled();
        }

        public void onReady(Runnable handler) {
            observer.setOnReadyHandler(handler);
        }

        public void onCancel(Runnable handler) {
            observer.setOnCancelHandler(handler);
        }

        public synchronized void send(Response response) {
            if (!observer.isCancelled()) {
                observer.onNext(ResponseCodec.encode(response));
            }
        }

        public synchronized void complete() {
            if (!observer.isCancelled()) {
                observer.onCompleted();
            }
        }
    }

    /** The caller whose request is being served. */
    public static final Context.Key<Caller> CALLER = Context.key("concord-caller");

    /** The caller's token, as text. */
    static final Metadata.Key<String> TOKEN = Metadata.Key.of("concord-token", Metadata.ASCII_STRING_MARSHALLER);

    /** The caller's cluster id, in place of an {@link Envelope}: older releases ignore a header. */
    static final Metadata.Key<String> CLUSTER_ID = Metadata.Key.of("concord-cluster", Metadata.ASCII_STRING_MARSHALLER);

    /** Present if a change stream may omit entries. Older releases ignore it, and send them. */
    static final Metadata.Key<String> KEYS_ONLY =
            Metadata.Key.of("concord-keys-only", Metadata.ASCII_STRING_MARSHALLER);

    /** A {@link StreamFilter}. Older releases ignore it, and report every log entry. */
    static final Metadata.Key<String> FILTER = Metadata.Key.of("concord-filter", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<StreamFilter> STREAM_FILTER = Context.key("concord-filter");
    private static final Context.Key<Envelope> ENVELOPE = Context.key("concord-envelope");
    private static final Context.Key<Boolean> NEEDS_VALUES = Context.keyWithDefault("concord-needs-values", true);

    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    /** gRPC logs a stack trace here for each connection that fails, which any client can cause. */
    private static final java.util.logging.Logger ENDED = java.util.logging.Logger.getLogger(
            NettyServerBuilder.class.getPackageName() + ".NettyServerTransport.connections");

    static {
        RateLimitedLogger limiter = new RateLimitedLogger(LOG);
        ENDED.setFilter(line -> line.getLevel().intValue() < Level.INFO.intValue() || limiter.tryAcquire());
    }

    /** Excludes Ratis' client and admin protocols, which are unused and must not bypass access control. */
    private static final Set<String> SERVED = Set.of(GrpcMethod.SERVICE, RaftServerProtocolServiceGrpc.SERVICE_NAME);

    private RpcService() {}

    /**
     * Adds Concord's service to Ratis' port.
     *
     * @param tls null for none
     * @param members decides who may use Ratis' protocol
     */
    public static GrpcServices.Customizer on(
            String cluster, Handler handler, @Nullable Tls tls, MemberAuthenticator members) {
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
                .maxConcurrentCallsPerConnection(MAX_CALLS)
                .maxInboundMessageSize(GrpcMethod.MAX_MESSAGE_BYTES)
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
            StreamFilter filter = StreamFilter.ofHeader(headers.get(FILTER));
            if (filter != null) {
                context = context.withValue(STREAM_FILTER, filter);
            }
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

    /** Decodes and serves one request. */
    public static final class Call {
        private final Handler handler;
        private final Caller caller;
        private final @Nullable Request request;
        private final @Nullable String trace;
        private final boolean isOlderCaller;
        /** The response, if it needs no handler. */
        private final @Nullable Response known;

        private final ReplyBuffers.Connection buffers;
        private volatile Runnable release = () -> {};

        public Call(String cluster, Handler handler, Caller caller, ReplyBuffers.Connection buffers, ByteBuffer bytes) {
            this.buffers = buffers;
            this.handler = handler;
            this.caller = caller;
            Request read = null;
            String traced = null;
            Response refused = null;
            Envelope envelope = null;
            try {
                RequestCodec.DecodedRequest addressed = read(cluster, bytes);
                traced = addressed.trace();
                envelope = addressed.envelope();
                read = addressed.request();
                if (read instanceof Request.Token token) {
                    caller.setToken(Token.of(token.text()));
                    read = null;
                    refused = new Response.Done();
                } else {
                    caller.record(read);
                    String why = handler.refusal(read, envelope, caller);
                    if (why != null) { // another member may be the right one
                        read = null;
                        refused = new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", why);
                    }
                }
            } catch (RefusedException e) {
                refused = e.response();
            }
            request = read;
            trace = traced;
            isOlderCaller = envelope == null;
            known = refused;
        }

        /** Whether {@link #answer} does not block. */
        public boolean isQuick() {
            return request == null
                    || request instanceof Request.Append
                    || request instanceof Request.AppendAndRead
                    || request instanceof Request.Position
                    || request instanceof Request.Dropped;
        }

        /**
         * Returns the response if it is available without waiting, otherwise null. Traced requests always take the full
         * path.
         */
        public @Nullable ByteBuffer answerAtOnce() {
            boolean isRead = request instanceof Request.Read
                    || request instanceof Request.ReadToKeep
                    || request instanceof Request.ConditionalRead
                    || request instanceof Request.CachesProbe;
            Response response =
                    request != null && isRead && trace == null ? handler.answerAtOnce(request, caller) : null;
            if (response == null) {
                return null;
            }
            long bytes = ResponseCodec.sizeBound(response);
            Runnable reserved = bytes > buffers.maxReplyBytes() ? null : buffers.tryReserve(bytes);
            return reserved == null ? null : encode(response, reserved);
        }

        /** Frees the response's buffer. Call it once, after the response has been written to the socket. */
        public void release() {
            release.run();
        }

        public CompletableFuture<ByteBuffer> answer() {
            Request asked = request;
            Tracing.Step span = asked == null ? null : handler.traces().served(asked.name(), trace);
            CompletableFuture<Response> response;
            try (Tracing.Scope entered = span == null ? null : span.enter()) {
                response = asked == null ? CompletableFuture.completedFuture(known) : handler.answer(asked, caller);
            } catch (RuntimeException e) {
                response = CompletableFuture.failedFuture(e);
            }
            if (span != null) {
                var unused = response.whenComplete((done, failure) -> end(span, asked, done, failure));
            }
            return response.whenComplete((done, failure) -> {
                        if (failure != null && FAILED.tryAcquire()) {
                            LOG.warn("a request failed{}", FAILED.suppressedSuffix(), failure);
                        }
                    })
                    .thenApply(this::encode);
        }

        /** Waits for room if the response has entries; only reads have them, and those are never {@link #isQuick}. */
        private ByteBuffer encode(Response response) {
            long bytes = ResponseCodec.sizeBound(response);
            if (bytes == 0) {
                ByteBuffer answer = ResponseCodec.encode(isOlderCaller ? response.legacyForm() : response);
                if (answer.remaining() > GrpcMethod.MAX_MESSAGE_BYTES) {
                    return tooLarge(answer.remaining(), GrpcMethod.MAX_MESSAGE_BYTES);
                }
                release = buffers.force(answer.capacity());
                return answer;
            }
            if (bytes > buffers.maxReplyBytes()) {
                return tooLarge(bytes, buffers.maxReplyBytes());
            }
            Runnable reserved = buffers.reserve(bytes);
            return reserved != null
                    ? encode(response, reserved)
                    : ResponseCodec.encode(new Response.Failed(
                            Response.Failed.Kind.UNAVAILABLE,
                            "",
                            "not read: the member's reply buffers are full; read fewer keys at a time, or raise its"
                                    + " memory.max"));
        }

        private ByteBuffer encode(Response response, Runnable reserved) {
            release = reserved;
            return ResponseCodec.encode(isOlderCaller ? response.legacyForm() : response);
        }

        /** An oversized frame would make the caller close the connection, failing all its calls in flight. */
        private static ByteBuffer tooLarge(long bytes, long limit) {
            return ResponseCodec.encode(new RefusedException(
                            Reason.BATCH_TOO_LARGE,
                            "the response has " + bytes + " bytes; the limit is " + limit
                                    + ": request fewer keys at a time")
                    .response());
        }
    }

    private static void end(
            Tracing.Step span, @Nullable Request asked, @Nullable Response answer, @Nullable Throwable failure) {
        Request request = asked instanceof Request.AppendAndRead both ? both.append() : asked;
        Response response = answer instanceof Response.AppendedAndRead both ? both.appended() : answer;
        if (request instanceof Request.Append append && response instanceof Response.Appended appended) {
            span.appended(append.entry().commands().size(), appended.index());
        }
        span.end(answer == null ? failure : ResponseMapper.toException(answer));
    }

    private static void stream(String cluster, Handler handler, ByteBuffer request, StreamObserver<ByteBuffer> answer) {
        Sink sink = new Sink((ServerCallStreamObserver<ByteBuffer>) answer, NEEDS_VALUES.get(), STREAM_FILTER.get());
        try {
            Request asked = read(cluster, request).request();
            String why = handler.refusal(asked, ENVELOPE.get(), CALLER.get());
            if (why == null) {
                handler.stream(asked, CALLER.get(), sink);
            } else {
                sink.send(new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", why));
                sink.complete();
            }
        } catch (RefusedException e) {
            sink.send(e.response());
            sink.complete();
        }
    }

    private static RequestCodec.DecodedRequest read(String cluster, ByteBuffer bytes) {
        try {
            RequestCodec.DecodedRequest addressed = RequestCodec.decode(bytes);
            if (!addressed.cluster().equals(cluster)) {
                throw new RefusedException(
                        Reason.NO_CLUSTER,
                        "this is a member of cluster '" + cluster + "', not of '" + addressed.cluster()
                                + "'; check the cluster name and the address");
            }
            return addressed;
        } catch (CorruptDataException e) {
            throw new RefusedException(Reason.NOT_UNDERSTOOD, "not understood: " + e.getMessage());
        }
    }

    private static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final Reason reason;

        RefusedException(Reason reason, String message) {
            super(message, null, false, false);
            this.reason = reason;
        }

        Response response() {
            return new Response.Failed(Response.Failed.Kind.REJECTED, reason.name(), String.valueOf(getMessage()));
        }
    }
}
