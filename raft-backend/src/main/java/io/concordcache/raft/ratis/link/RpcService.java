package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.tls.Peer;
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

/** Our service on a member's port: reads requests, lets a {@link Handler} answer them. Streams go over gRPC. */
public final class RpcService {
    private static final Logger LOG = Log.of(RpcService.class);
    /** Clients may ask so often whether the connection lives. */
    private static final long MIN_KEEP_ALIVE_MILLIS = 500;
    /** A silent client is pinged after so long, and loses its streams after as long again; gRPC's default is two hours. */
    private static final long KEEP_ALIVE_SECONDS = 30;

    /** Who has not ended the handshakes of TLS and HTTP/2 by then is cut off. */
    private static final long HANDSHAKE_SECONDS = 4;
    /** Connections without a call are closed after so long; who needs one again makes it. */
    private static final long IDLE_HOURS = 1;
    /** A client has one call open for each cache that it hears of. */
    private static final int MAX_CALLS = 10_000;

    /** Answers requests; called by many threads, must not block for long. */
    public interface Handler {
        CompletableFuture<Response> answer(Request request, Caller caller);

        /** The answer if nothing has to be waited for, and nothing is refused; else null, and the request is to be answered. */
        @Nullable
        Response answerAtOnce(Request request, Caller caller);

        /**
         * Why a request is meant for another cluster or member; null if it is not. Called first, and must not block.
         *
         * @param envelope null from a caller of release 0.2.0 or older
         */
        @Nullable
        String refusal(Request request, @Nullable Envelope envelope, Caller caller);

        /** What bounds the replies that are not sent yet. */
        ReplyBuffers replyBuffers();

        /** How to tell of what is answered. */
        Traces traces();

        /** Answers with a stream until it is complete or cancelled. */
        void stream(Request request, Caller caller, Sink sink);
    }

    /** Where a stream goes. */
    public static final class Sink {
        private final ServerCallStreamObserver<ByteBuffer> observer;
        private final boolean needsValues;

        public Sink(ServerCallStreamObserver<ByteBuffer> observer, boolean needsValues) {
            this.observer = observer;
            this.needsValues = needsValues;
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

    /** Who calls, while its request is served. */
    public static final Context.Key<Caller> CALLER = Context.key("concord-caller");

    /** The token of the caller, as text. */
    static final Metadata.Key<String> TOKEN = Metadata.Key.of("concord-token", Metadata.ASCII_STRING_MARSHALLER);

    /** The caller's cluster id, in place of an {@link Envelope}: older releases ignore a header. */
    static final Metadata.Key<String> CLUSTER_ID = Metadata.Key.of("concord-cluster", Metadata.ASCII_STRING_MARSHALLER);

    /** Present if a change stream may omit entries. Older releases ignore it, and send them. */
    static final Metadata.Key<String> KEYS_ONLY =
            Metadata.Key.of("concord-keys-only", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Envelope> ENVELOPE = Context.key("concord-envelope");
    private static final Context.Key<Boolean> NEEDS_VALUES = Context.keyWithDefault("concord-needs-values", true);

    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    /** Where gRPC tells, with a stack, of each connection that ends badly; whoever connects can cause that. */
    private static final java.util.logging.Logger ENDED = java.util.logging.Logger.getLogger(
            NettyServerBuilder.class.getPackageName() + ".NettyServerTransport.connections");

    static {
        RateLimitedLogger seldom = new RateLimitedLogger(LOG);
        ENDED.setFilter(line -> line.getLevel().intValue() < Level.INFO.intValue() || seldom.isDue());
    }

    /** Ratis' protocols for clients and administration are used by nobody, and are no way around ours. */
    private static final Set<String> SERVED = Set.of(Rpc.SERVICE, RaftServerProtocolServiceGrpc.SERVICE_NAME);

    private RpcService() {}

    /**
     * Adds our service to Ratis' port.
     *
     * @param tls null for none
     * @param members who may use Ratis' protocol
     */
    public static GrpcServices.Customizer on(String cluster, Handler handler, @Nullable Tls tls, MemberCheck members) {
        ServerServiceDefinition service = ServerServiceDefinition.builder(Rpc.SERVICE)
                .addMethod(
                        Rpc.STREAM,
                        ServerCalls.asyncServerStreamingCall(
                                (request, answer) -> stream(cluster, handler, request, answer)))
                .build();
        return (builder, types) -> (tls == null ? builder : builder.sslContext(GrpcTls.server(tls)))
                .intercept(new Guard(members))
                .addService(service)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_HOURS, TimeUnit.HOURS)
                .maxConcurrentCallsPerConnection(MAX_CALLS)
                .maxInboundMessageSize(Rpc.MAX_MESSAGE_BYTES)
                .permitKeepAliveTime(MIN_KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private static final class Guard implements ServerInterceptor {
        private final MemberCheck members;

        Guard(MemberCheck members) {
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
            Peer peer = Peer.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            if (!service.equals(Rpc.SERVICE) && !members.mayBeMember(peer)) {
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

    /** One request, read and answered. */
    public static final class Call {
        private final Handler handler;
        private final Caller caller;
        private final @Nullable Request request;
        private final @Nullable String trace;
        private final boolean isOlderCaller;
        /** The answer, if no handler is needed for it. */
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
                RequestCodec.Addressed addressed = read(cluster, bytes);
                traced = addressed.trace();
                envelope = addressed.envelope();
                read = addressed.request();
                if (read instanceof Request.Token token) {
                    caller.shows(Token.of(token.text()));
                    read = null;
                    refused = new Response.Done();
                } else {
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

        /** Whether {@link #answer} does not wait. */
        public boolean isQuick() {
            return request == null
                    || request instanceof Request.Append
                    || request instanceof Request.Position
                    || request instanceof Request.Dropped;
        }

        /** The answer if it is there without waiting, null if not. Who is in a trace is answered in full. */
        public @Nullable ByteBuffer answerAtOnce() {
            boolean isRead = request instanceof Request.Read || request instanceof Request.ReadToKeep;
            Response response =
                    request != null && isRead && trace == null ? handler.answerAtOnce(request, caller) : null;
            if (response == null) {
                return null;
            }
            long bytes = ResponseCodec.sizeBound(response);
            Runnable reserved = bytes > buffers.maxReplyBytes() ? null : buffers.tryReserve(bytes);
            return reserved == null ? null : encode(response, reserved);
        }

        /** Frees the buffer of the answer; to be called once, when it has been written to the socket. */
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
                        if (failure != null && FAILED.isDue()) {
                            LOG.warn("a request failed{}", FAILED.others(), failure);
                        }
                    })
                    .thenApply(this::encode);
        }

        /** Waits for room if the response has entries; only reads have them, and those are never {@link #isQuick}. */
        private ByteBuffer encode(Response response) {
            long bytes = ResponseCodec.sizeBound(response);
            if (bytes == 0) {
                ByteBuffer answer = ResponseCodec.encode(isOlderCaller ? response.older() : response);
                if (answer.remaining() > Rpc.MAX_MESSAGE_BYTES) {
                    return tooLarge(answer.remaining(), Rpc.MAX_MESSAGE_BYTES);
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
            return ResponseCodec.encode(isOlderCaller ? response.older() : response);
        }

        /** The caller would give up the connection, and all that is under way on it, if it got too large a frame. */
        private static ByteBuffer tooLarge(long bytes, long limit) {
            return ResponseCodec.encode(new RefusedException(
                            Reason.BATCH_TOO_LARGE,
                            "the answer has " + bytes + " bytes, and " + limit
                                    + " go at once; ask for fewer keys at a time")
                    .response());
        }
    }

    private static void end(
            Tracing.Step span, @Nullable Request asked, @Nullable Response answer, @Nullable Throwable failure) {
        if (asked instanceof Request.Append append && answer instanceof Response.Appended appended) {
            span.appended(append.entry().commands().size(), appended.index());
        }
        span.end(answer == null ? failure : Replies.failure(answer));
    }

    private static void stream(String cluster, Handler handler, ByteBuffer request, StreamObserver<ByteBuffer> answer) {
        Sink sink = new Sink((ServerCallStreamObserver<ByteBuffer>) answer, NEEDS_VALUES.get());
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

    private static RequestCodec.Addressed read(String cluster, ByteBuffer bytes) {
        try {
            RequestCodec.Addressed addressed = RequestCodec.decode(bytes);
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
