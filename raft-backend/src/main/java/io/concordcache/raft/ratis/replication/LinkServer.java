package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.Handshake;
import io.concordcache.raft.ratis.link.Link;
import io.concordcache.raft.ratis.link.LinkCompression;
import io.concordcache.raft.ratis.link.MemberCheck;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.link.SharedPort;
import io.concordcache.raft.ratis.log.LogMemory;
import io.concordcache.raft.tls.Peer;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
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

/** What a member answers over the {@link Link}s that others made to it. */
public final class LinkServer implements Closeable, SharedPort.Links {
    private static final Logger LOG = Log.of(LinkServer.class);

    /** The part of Raft that others call. */
    public interface Raft {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        /** Applies what is committed, of which a request has told that was appended. */
        void apply(AppendEntriesRequestProto request) throws IOException;

        /** May take long. */
        InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException;

        /** Whether this member has begun to close; what then fails, fails for that. */
        boolean isEnding();
    }

    private static final int MAX_HANDSHAKES = 256;
    private static final Duration LARGE_CALL_LIFETIME = Duration.ofSeconds(1);

    /** About when its sender gives the connection up. */
    private static final Duration LARGE_CALL_WAIT = Duration.ofSeconds(4);

    private static final RateLimitedLogger REFUSED = new RateLimitedLogger(LOG);

    private final String cluster;
    private final RpcService.Handler handler;
    private final LinkCompression compression;
    private final @Nullable Tls tls;
    private final MemberCheck members;
    private final LargeCallLimiter largeCalls;
    private final AtomicInteger handshakes = new AtomicInteger();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final ExecutorService executor = Executors.newCachedThreadPool(Threads.daemon("concord-call"));
    private final ScheduledThreadPoolExecutor timer = Threads.timer("concord-link-timer");

    private volatile @Nullable Raft raft;
    private volatile Runnable onClose = () -> {};
    private volatile boolean closed;

    public LinkServer(
            String cluster,
            RpcService.Handler handler,
            LinkCompression compression,
            @Nullable Tls tls,
            MemberCheck members,
            LogMemory memory) {
        // Half, so that the backlog has room for what was answered and is not released yet.
        this.largeCalls = new LargeCallLimiter(() -> memory.inFlightLimit() / 2, LARGE_CALL_LIFETIME, LARGE_CALL_WAIT);
        this.cluster = cluster;
        this.handler = handler;
        this.compression = compression;
        this.tls = tls;
        this.members = members;
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Watches links; must not be blocked. */
    public ScheduledExecutorService timer() {
        return timer;
    }

    /** Compression that the member uses. */
    public LinkCompression compression() {
        return compression;
    }

    /** TLS of the member, for incoming and outgoing connections; null for none. */
    public @Nullable Tls tls() {
        return tls;
    }

    public MemberCheck members() {
        return members;
    }

    /** Sets what {@link #close} runs last; that is called whether or not the Raft server has started. */
    public void onClose(Runnable action) {
        onClose = action;
    }

    public void serve(Raft with) {
        raft = with;
    }

    @Override
    public void accept(SocketChannel channel) {
        if (tls == null) {
            serve(channel.socket(), channel.socket(), Peer.NOBODY);
            return;
        }
        onHandshakeThread(channel, () -> {
            SSLSocket secured = tls.accept(channel.socket());
            Handshake.accepted(secured);
            return () -> serve(channel.socket(), secured, Peer.of(secured.getSession()));
        });
    }

    @Override
    public void refuse(SocketChannel channel) {
        String why = tls == null
                ? "this member does not use TLS; connect without, or give the member its certificates (tls.enabled)"
                : "this member speaks TLS alone; set tls.enabled and what belongs to it here too";
        onHandshakeThread(channel, () -> {
            channel.write(Link.refusal(why));
            channel.shutdownOutput();
            // Closed with bytes unread it would be reset, and the words might be lost.
            byte[] rest = new byte[1 << 10];
            for (int read = 0;
                    read >= 0;
                    read = channel.socket().getInputStream().read(rest)) {
                LOG.trace("{} bytes of a connection that is refused", read);
            }
            return channel.socket()::close;
        });
    }

    private interface Start {
        /** Talks to the other side, and returns what is to be done then. */
        Then run() throws IOException;
    }

    private interface Then {
        void run() throws IOException;
    }

    /** On a thread of its own, and not for long, nor for too many at once. */
    private void onHandshakeThread(SocketChannel channel, Start start) {
        if (handshakes.incrementAndGet() > MAX_HANDSHAKES) {
            handshakes.decrementAndGet();
            REFUSED.warn(
                    "a connection from {} is closed: {} are in their handshake already",
                    channel.socket().getRemoteSocketAddress(),
                    MAX_HANDSHAKES);
            close(channel);
            return;
        }
        try {
            executor.execute(() -> {
                try {
                    Future<?> late = timer.schedule(() -> close(channel), Handshake.MILLIS, TimeUnit.MILLISECONDS);
                    Then then;
                    try {
                        then = start.run();
                    } finally {
                        late.cancel(false);
                    }
                    then.run();
                } catch (IOException | RejectedExecutionException e) {
                    REFUSED.warn(
                            "a connection from {} is refused: {}",
                            channel.socket().getRemoteSocketAddress(),
                            String.valueOf(e.getMessage()));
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

    private void serve(Socket socket, Socket through, Peer caller) {
        try {
            Link accepted = Link.serve(
                    socket,
                    through,
                    "concord-link",
                    timer,
                    compression,
                    link -> new Connection(link, new Caller(socket.getRemoteSocketAddress(), caller, null)));
            links.add(accepted);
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
        links.forEach(Link::close);
        executor.shutdownNow();
        timer.shutdownNow();
        onClose.run();
    }

    public static ByteBuffer bytes(MessageLite message) {
        return ByteBuffer.wrap(message.toByteArray());
    }

    /** Reads a message that goes on using these bytes. */
    static CodedInputStream in(ByteBuffer body) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        return in;
    }

    private final class Connection implements Link.Receiver {
        private final Link link;
        private final Caller caller;
        private final ReplyBuffers.Connection buffers;
        /** As which member the caller has been let in. Guarded by the reader thread. */
        private @Nullable ByteString member;

        /** Of the large call that is being read; null for none. Guarded by the reader thread. */
        private LargeCallLimiter.@Nullable Permit permit;

        Connection(Link link, Caller caller) {
            this.link = link;
            this.caller = caller;
            this.buffers = handler.replyBuffers().open(link, caller.address());
            caller.hears(this::tell);
        }

        private void tell(Response news) {
            try {
                if (!link.send(Link.Kind.ANSWER, Link.UNASKED, ResponseCodec.encode(news))) {
                    LOG.debug("the caller is gone");
                }
            } catch (IOException e) {
                LOG.debug("the caller is gone", e);
            }
        }

        private void require(RaftRpcRequestProto from) throws IOException {
            if (!from.getRequestorId().equals(member)) {
                members.require(caller.who().peer(), from.getRequestorId());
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
                    throw new IOException("an answer of kind " + kind + " to nothing");
            }
        }

        /** On the thread that reads, so in the order in which they were sent. */
        private void append(long id, AppendEntriesRequestProto request) {
            CompletableFuture<AppendEntriesReplyProto> reply;
            try {
                require(request.getServerRequest());
                reply = raft().append(request);
            } catch (IOException | RuntimeException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            // The leader waits for an answer to entries. That to nothing but news of what is committed can wait itself.
            boolean isNews = request.getEntriesCount() == 0;
            // A heartbeat that names no entry commits nothing, and its thread must stay free: see HeartbeatLink.
            if (isNews && request.hasPreviousLog()) {
                var unused = reply.thenAccept(appended -> apply(request));
            }
            answer(Link.Kind.APPEND_ENTRIES_REPLY, id, reply.thenApply(LinkServer::bytes));
            if (!isNews) {
                var unused = reply.thenAccept(appended -> apply(request));
            }
        }

        private void apply(AppendEntriesRequestProto request) {
            try {
                raft().apply(request);
            } catch (IOException e) {
                LOG.debug("nothing is applied: the member is ending", e);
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
            answer(Link.Kind.INSTALL_SNAPSHOT_REPLY, id, reply);
        }

        private Raft raft() throws IOException {
            Raft to = raft;
            if (to == null) {
                throw new IOException("the member is starting");
            }
            return to;
        }

        private void call(long id, ByteBuffer body) throws IOException {
            RpcService.Call call = new RpcService.Call(cluster, handler, caller, buffers, body);
            if (call.isQuick()) {
                CompletableFuture<ByteBuffer> reply = call.answer();
                releasePermit(); // not after the reply, which may wait for a message behind the next large call
                answer(Link.Kind.ANSWER, id, reply, call::release);
                return;
            }
            releasePermit();
            ByteBuffer known = call.answerAtOnce();
            if (known != null) {
                answer(Link.Kind.ANSWER, id, CompletableFuture.completedFuture(known), call::release);
                return;
            }
            try {
                executor.execute(() -> answer(Link.Kind.ANSWER, id, call.answer(), call::release));
            } catch (RejectedExecutionException e) {
                throw new IOException("the member is closing", e);
            }
        }

        private void releasePermit() {
            if (permit != null) {
                permit.release();
                permit = null;
            }
        }

        private void answer(Link.Kind kind, long id, CompletableFuture<ByteBuffer> reply) {
            answer(kind, id, reply, () -> {});
        }

        private void answer(Link.Kind kind, long id, CompletableFuture<ByteBuffer> reply, Runnable written) {
            var unused = reply.whenComplete((body, failure) -> {
                if (isEnding(failure)) {
                    link.close(); // as if the process had ended: nothing that the others would have to be told
                    return;
                }
                try {
                    boolean sent = failure == null
                            ? link.send(kind, id, body, written)
                            : link.send(Link.Kind.FAILURE, id, text(failure), written);
                    if (!sent) {
                        LOG.debug("the caller is gone");
                    }
                } catch (IOException | RuntimeException e) {
                    LOG.debug("the caller is gone", e);
                }
            });
        }

        private boolean isEnding(@Nullable Throwable failure) {
            Raft of = raft;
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
            buffers.close();
        }
    }
}
