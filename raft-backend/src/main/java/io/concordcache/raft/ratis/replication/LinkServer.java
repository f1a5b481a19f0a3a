package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.link.Handshake;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.ratis.link.BlockingRequests;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.link.SharedPort;
import io.concordcache.raft.ratis.link.StreamSender;
import io.concordcache.raft.ratis.log.LogMemoryBudget;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a member's incoming {@link Link}s: replication requests from the leader, and calls from members and clients.
 */
public final class LinkServer implements Closeable, SharedPort.LinkAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LinkServer.class);

    /** The follower side of replication. */
    public interface FollowerHandler {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        /** Applies the entries that this accepted request reported committed. */
        void apply(AppendEntriesRequestProto request) throws IOException;

        /** May block for a long time. */
        InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException;

        /** Returns whether the server is closing, which then explains any failure. */
        boolean isEnding();
    }

    private static final int MAX_HANDSHAKES = 256;
    private static final Duration LARGE_CALL_LIFETIME = Duration.ofSeconds(1);

    /** Roughly the time after which the sender abandons the connection. */
    private static final Duration LARGE_CALL_WAIT = Duration.ofSeconds(4);

    private static final RateLimitedLogger REFUSED = new RateLimitedLogger(LOG);

    private final String cluster;
    private final RpcService.Handler handler;
    private final LinkCompression compression;
    private final @Nullable Tls tls;
    private final MemberAuthenticator members;
    private final LargeCallLimiter largeCalls;
    private final FollowerConnector followers;
    private final AtomicInteger handshakes = new AtomicInteger();
    private final Map<Link, Caller> links = new ConcurrentHashMap<>();
    private final ExecutorService executor = Executors.newCachedThreadPool(StoreThreads.daemon("concord-call"));
    private final BlockingRequests requests = new BlockingRequests(executor);
    private final ScheduledThreadPoolExecutor timer = StoreThreads.timer("concord-link-timer");

    private volatile @Nullable FollowerHandler raft;
    private volatile Runnable onClose = () -> {};
    private volatile boolean closed;

    public LinkServer(
            String cluster,
            RpcService.Handler handler,
            LinkCompression compression,
            @Nullable Tls tls,
            MemberAuthenticator members,
            LogMemoryBudget memory) {
        // Half, so that the backlog has capacity for entries that are acknowledged but not yet released.
        this.largeCalls = new LargeCallLimiter(() -> memory.inFlightLimit() / 2, LARGE_CALL_LIFETIME, LARGE_CALL_WAIT);
        this.cluster = cluster;
        this.handler = handler;
        this.compression = compression;
        this.tls = tls;
        this.members = members;
        this.followers = new FollowerConnector(timer, compression, tls);
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Returns the timer that monitors links. Its tasks must not block. */
    public ScheduledExecutorService timer() {
        return timer;
    }

    public List<Caller> clients() {
        return links.values().stream().filter(Caller::isClient).toList();
    }

    public FollowerConnector followers() {
        return followers;
    }

    /** Returns the member's TLS for incoming and outgoing connections, or null for none. */
    public @Nullable Tls tls() {
        return tls;
    }

    public MemberAuthenticator members() {
        return members;
    }

    /** Sets the action that {@link #close} runs last, whether or not the Raft server has started. */
    public void onClose(Runnable action) {
        onClose = action;
    }

    public void serve(FollowerHandler with) {
        raft = with;
    }

    @Override
    public void accept(SocketChannel channel) {
        if (tls == null) {
            serve(channel.socket(), channel.socket(), PeerCertificate.NOBODY);
            return;
        }
        onHandshakeThread(channel, () -> {
            SSLSocket secured = tls.accept(channel.socket());
            Handshake.accepted(secured);
            return () -> serve(channel.socket(), secured, PeerCertificate.of(secured.getSession()));
        });
    }

    @Override
    public void refuse(SocketChannel channel) {
        String why = tls == null
                ? "this member does not use TLS; connect without TLS, or enable it on the member (tls.enabled)"
                : "this member accepts only TLS; set tls.enabled and the related tls settings here too";
        onHandshakeThread(channel, () -> {
            channel.write(Link.refusal(why));
            drain(channel);
            return channel.socket()::close;
        });
    }

    /**
     * Reads until a refused peer disconnects. Closing first would reset the connection, and a peer that is still
     * writing would see a broken pipe instead of the refusal.
     */
    private static void drain(SocketChannel channel) {
        try {
            channel.shutdownOutput();
            long discarded = channel.socket().getInputStream().transferTo(OutputStream.nullOutputStream());
            LOG.trace("discarded {} bytes of a refused connection", discarded);
        } catch (IOException e) {
            LOG.debug("a refused connection did not end cleanly", e);
        }
    }

    private interface HandshakeStep {
        /** Performs the handshake, and returns the action that follows it. */
        Continuation run() throws IOException;
    }

    private interface Continuation {
        void run() throws IOException;
    }

    /** Runs a handshake on its own thread, with a timeout and a limit on concurrent handshakes. */
    private void onHandshakeThread(SocketChannel channel, HandshakeStep start) {
        if (handshakes.incrementAndGet() > MAX_HANDSHAKES) {
            handshakes.decrementAndGet();
            REFUSED.warn(
                    "closed a connection from {}: {} handshakes are already in progress",
                    channel.socket().getRemoteSocketAddress(),
                    MAX_HANDSHAKES);
            close(channel);
            return;
        }
        try {
            executor.execute(() -> {
                try {
                    Future<?> late =
                            timer.schedule(() -> close(channel), Handshake.ACCEPT_MILLIS, TimeUnit.MILLISECONDS);
                    Continuation then;
                    try {
                        then = start.run();
                    } catch (SSLException e) {
                        drain(channel);
                        throw e;
                    } finally {
                        late.cancel(false);
                    }
                    then.run();
                } catch (IOException | RejectedExecutionException e) {
                    REFUSED.warn(
                            "refused a connection from {}: {}",
                            channel.socket().getRemoteSocketAddress(),
                            e instanceof ClosedChannelException || e.getCause() instanceof ClosedChannelException
                                    ? "no handshake within " + Handshake.ACCEPT_MILLIS + " ms"
                                    : String.valueOf(e.getMessage()));
                    close(channel);
                } finally {
                    handshakes.decrementAndGet();
                }
            });
        } catch (RejectedExecutionException e) {
            handshakes.decrementAndGet();
            close(channel);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close cleanly", e);
        }
    }

    private void serve(Socket socket, Socket through, PeerCertificate caller) {
        try {
            Caller remote = new Caller(socket.getRemoteSocketAddress(), caller);
            Link accepted = Link.serve(
                    socket, through, "concord-link", timer, compression, link -> new Connection(link, remote));
            links.put(accepted, remote);
            if (closed || !accepted.isOpen()) {
                accepted.close();
                links.remove(accepted);
            }
        } catch (IOException | RejectedExecutionException e) {
            LOG.debug("a connection was lost", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        links.keySet().forEach(Link::close);
        executor.shutdownNow();
        timer.shutdownNow();
        followers.close();
        onClose.run();
    }

    public static ByteBuffer bytes(MessageLite message) {
        return ByteBuffer.wrap(message.toByteArray());
    }

    /** Returns a stream whose parsed messages share these bytes. */
    static CodedInputStream in(ByteBuffer body) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        return in;
    }

    private final class Connection implements Link.Receiver {
        private final Link link;
        private final Caller caller;
        private final ReplyBuffers.Connection buffers;
        private final StreamSender streams;
        /** The member id that the caller was authorized for. Confined to the reader thread. */
        private @Nullable ByteString member;

        /** The permit of the large call that is being read; null for none. Confined to the reader thread. */
        private LargeCallLimiter.@Nullable Permit permit;

        Connection(Link link, Caller caller) {
            this.link = link;
            this.caller = caller;
            this.buffers = handler.replyBuffers().open(link, caller.address());
            this.streams =
                    new StreamSender(link, buffers, requests, (request, sink) -> handler.stream(request, caller, sink));
            caller.setPushChannel(this::push);
            caller.setLink(link);
        }

        private void push(Response notification) {
            try {
                if (!link.post(
                        Link.Kind.ANSWER, Link.UNASKED, ResponseCodec.encode(notification), () -> {}, executor)) {
                    LOG.debug("the caller has disconnected");
                }
            } catch (IOException | RejectedExecutionException e) {
                LOG.debug("the caller has disconnected", e);
            }
        }

        private void require(RaftRpcRequestProto from) throws IOException {
            if (!from.getRequestorId().equals(member)) {
                members.require(caller.identity().peer(), from.getRequestorId());
                member = from.getRequestorId();
            }
        }

        @Override
        public void awaitRoom(Link.Kind kind, int length) throws IOException {
            if (kind == Link.Kind.CALL) {
                permit = largeCalls.acquire(length);
            }
        }

        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            switch (kind) {
                case APPEND_ENTRIES -> append(id, AppendEntriesRequestProto.parseFrom(in(body)));
                case INSTALL_SNAPSHOT -> install(id, InstallSnapshotRequestProto.parseFrom(in(body)));
                case CALL -> call(id, body);
                case APPEND_ENTRIES_REPLY, INSTALL_SNAPSHOT_REPLY, ANSWER, FAILURE, COMPRESS, COMPRESS_REPLY ->
                    throw new IOException("unsolicited reply of kind " + kind);
            }
        }

        /** Runs on the reader thread, so requests are appended in the order in which they were sent. */
        private void append(long id, AppendEntriesRequestProto request) {
            CompletableFuture<AppendEntriesReplyProto> reply;
            try {
                require(request.getServerRequest());
                reply = raft().append(request);
            } catch (IOException | RuntimeException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            // The leader waits for a reply to entries, so that is sent before applying. A reply to a commit
            // notification can wait.
            boolean isHeartbeat = request.getEntriesCount() == 0;
            // A heartbeat without a previous entry commits nothing, and its thread must stay free: see HeartbeatLink.
            if (isHeartbeat && request.hasPreviousLog()) {
                var _ = reply.thenAccept(appended -> apply(request));
            }
            respond(Link.Kind.APPEND_ENTRIES_REPLY, id, reply.thenApply(LinkServer::bytes));
            if (!isHeartbeat) {
                var _ = reply.thenAccept(appended -> apply(request));
            }
        }

        private void apply(AppendEntriesRequestProto request) {
            try {
                raft().apply(request);
            } catch (IOException e) {
                LOG.debug("entries not applied: the member is closing", e);
            }
        }

        private void install(long id, InstallSnapshotRequestProto request) {
            CompletableFuture<ByteBuffer> reply;
            try {
                require(request.getServerRequest());
                reply = CompletableFuture.completedFuture(bytes(raft().installSnapshot(request)));
            } catch (IOException | RuntimeException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            respond(Link.Kind.INSTALL_SNAPSHOT_REPLY, id, reply);
        }

        private FollowerHandler raft() throws IOException {
            FollowerHandler to = raft;
            if (to == null) {
                throw new IOException("the member is starting");
            }
            return to;
        }

        private void call(long id, ByteBuffer body) throws IOException {
            int bytes = body.remaining();
            RpcService.Call call = new RpcService.Call(cluster, handler, caller, buffers, body);
            StreamRequest.StreamControl control = call.streamControl();
            if (control != null) {
                releasePermit();
                streams.received(id, control);
                return;
            }
            if (!call.accompaniesStreams()) {
                streams.onOtherCall();
            }
            if (call.isQuick()) {
                CompletableFuture<ByteBuffer> reply = call.answer();
                releasePermit(); // not after the reply, which may wait for a message behind the next large call
                respond(Link.Kind.ANSWER, id, reply, call::release);
                return;
            }
            releasePermit();
            ByteBuffer known = call.answerAtOnce();
            if (known != null) {
                respond(Link.Kind.ANSWER, id, CompletableFuture.completedFuture(known), call::release);
                return;
            }
            Runnable answer = () -> {
                if (!closed) {
                    respond(Link.Kind.ANSWER, id, call.answer(), call::release);
                }
            };
            if (!requests.offer(call.request(), bytes, answer)) {
                ByteBuffer refusal = ResponseCodec.encode(BlockingRequests.OVERLOADED);
                respond(Link.Kind.ANSWER, id, CompletableFuture.completedFuture(refusal));
            }
        }

        private void releasePermit() {
            if (permit != null) {
                permit.release();
                permit = null;
            }
        }

        private void respond(Link.Kind kind, long id, CompletableFuture<ByteBuffer> reply) {
            respond(kind, id, reply, () -> {});
        }

        /**
         * A response that is ready is sent by this thread, which serves only this connection. A later one is completed by a thread that
         * replicates or applies the log, and must not wait for a client.
         */
        private void respond(Link.Kind kind, long id, CompletableFuture<ByteBuffer> reply, Runnable written) {
            boolean mayBlock = reply.isDone() || kind != Link.Kind.ANSWER;
            var _ = reply.whenComplete((body, failure) -> {
                if (isClosing(failure)) {
                    link.close(); // looks like a stopped process to the peer; a shutdown is not an error to report
                    return;
                }
                Link.Kind sentKind = failure == null ? kind : Link.Kind.FAILURE;
                ByteBuffer sentBody = failure == null ? body : text(failure);
                try {
                    boolean sent = mayBlock
                            ? link.send(sentKind, id, sentBody, written)
                            : link.post(sentKind, id, sentBody, written, executor);
                    if (!sent) {
                        LOG.debug("the caller has disconnected");
                    }
                } catch (IOException | RuntimeException e) {
                    LOG.debug("the caller has disconnected", e);
                }
            });
        }

        private boolean isClosing(@Nullable Throwable failure) {
            FollowerHandler of = raft;
            return failure != null
                    && (Causes.of(failure) instanceof ServerNotReadyException || (of != null && of.isEnding()));
        }

        private ByteBuffer text(Throwable failure) {
            return ByteBuffer.wrap(
                    String.valueOf(Causes.of(failure).getMessage()).getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void closed() {
            releasePermit();
            links.remove(link);
            streams.close();
            buffers.close();
        }
    }
}
