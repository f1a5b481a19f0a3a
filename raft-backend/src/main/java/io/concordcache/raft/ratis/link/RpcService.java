package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Concord's service on a member's port: decodes requests and passes them to a {@link Handler}. */
public final class RpcService {
    private static final Logger LOG = LoggerFactory.getLogger(RpcService.class);
    /** Handles requests; called by many threads, and must not block for long. */
    public interface Handler {
        CompletableFuture<Response> answer(Request request, Caller caller);

        /**
         * Returns the response if it needs no waiting and is not a rejection; otherwise null, and {@link #answer} is
         * called.
         */
        @Nullable
        Response answerAtOnce(Request request, Caller caller);

        /** Returns why a request is meant for another cluster or member, or null if it is not. Called first, and must not block. */
        @Nullable
        String refusal(Request request, Envelope envelope, Caller caller);

        /** Returns the identity of the log, up to every entry that a response may reflect. Must not block. */
        Response.History history();

        /** Returns the buffers that bound unsent replies. */
        ReplyBuffers replyBuffers();

        /** Returns the tracing for served requests. */
        Traces traces();

        /** Streams responses until the stream is complete or cancelled. */
        void stream(Request request, Caller caller, StreamSink sink);
    }

    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);

    private RpcService() {}

    /** Decodes and serves one request. */
    public static final class Call {
        private final Handler handler;
        private final Caller caller;
        private final @Nullable Request request;
        private final @Nullable String trace;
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
            try {
                RequestCodec.DecodedRequest addressed = read(cluster, bytes);
                traced = addressed.trace();
                Envelope envelope = envelopeOf(addressed);
                read = addressed.request();
                if (read instanceof Request.Token token) {
                    caller.setToken(Token.of(token.text()));
                    read = null;
                    refused = new Response.Done();
                } else if (!(read instanceof StreamRequest.StreamCredit
                        || read instanceof StreamRequest.CancelStream)) {
                    caller.record(read);
                    String why = handler.refusal(
                            read instanceof StreamRequest.OpenStream open ? open.request() : read, envelope, caller);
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
            known = refused;
        }

        /** Returns the request if it is for a {@link StreamSender} instead of {@link #answer}; otherwise null. */
        public StreamRequest.@Nullable StreamControl streamControl() {
            return request instanceof StreamRequest.StreamControl control ? control : null;
        }

        /** Returns the request of a call that is not {@linkplain #isQuick quick}. */
        public Request request() {
            return Objects.requireNonNull(request);
        }

        /** Whether clients also make this call on their link for streams. */
        public boolean accompaniesStreams() {
            return request == null || request instanceof PeerRequest.Probe || request instanceof StreamRequest.Progress;
        }

        /** Whether {@link #answer} does not block. */
        public boolean isQuick() {
            return request == null
                    || request instanceof Request.Append
                    || request instanceof Request.AppendAndRead
                    || request instanceof PeerRequest.Position
                    || request instanceof StreamRequest.WatchHistory
                    || request instanceof StreamRequest.Progress
                    || request instanceof StatusRequest.Introduction
                    || request instanceof Request.InvalidationAck;
        }

        /**
         * Returns the response if it is available without waiting, otherwise null. Traced requests always take the full
         * path.
         */
        public @Nullable ByteBuffer answerAtOnce() {
            boolean isRead = request instanceof Request.Read
                    || request instanceof Request.ConditionalRead
                    || request instanceof StatusRequest.AbsenceCause
                    || request instanceof CatalogRequest.CachesProbe
                    || request instanceof CatalogRequest.SomeCachesProbe;
            Response response =
                    request != null && isRead && trace == null ? handler.answerAtOnce(request, caller) : null;
            if (response == null) {
                return null;
            }
            pushHistory();
            long bytes = ResponseCodec.sizeBound(response);
            Runnable reserved = bytes > buffers.maxReplyBytes() ? null : buffers.tryReserve(bytes);
            return reserved == null ? null : encode(response, reserved);
        }

        private void pushHistory() {
            caller.history().beforeResponse(request, handler::history, caller::push);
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
                var _ = response.whenComplete((done, failure) -> end(span, asked, done, failure));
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
            pushHistory();
            long bytes = ResponseCodec.sizeBound(response);
            if (bytes == 0) {
                ByteBuffer answer = ResponseCodec.encode(response);
                if (answer.remaining() > Link.MAX_MESSAGE_BYTES) {
                    return tooLarge(answer.remaining(), Link.MAX_MESSAGE_BYTES);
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
            return ResponseCodec.encode(response);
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

    /** Release 0.7.0 sets up and tests a connection without envelopes. Only older releases omit that of any other request. */
    private static Envelope envelopeOf(RequestCodec.DecodedRequest decoded) {
        Envelope envelope = decoded.envelope();
        if (envelope != null) {
            return envelope;
        }
        Request request = decoded.request();
        if (request instanceof Request.Token
                || request instanceof StreamRequest.WatchHistory
                || request instanceof StatusRequest.Introduction
                || request instanceof Request.Relay
                || request.equals(new PeerRequest.Probe(null))) {
            return Envelope.ANY;
        }
        throw new RefusedException(Reason.NOT_UNDERSTOOD, "not understood: " + RequestCodec.RETIRED);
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
