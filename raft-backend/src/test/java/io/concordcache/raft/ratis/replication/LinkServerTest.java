package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.log.LogMemoryBudget;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the responses of a follower that cannot append, and of a member whose requests block. */
@Timeout(30)
class LinkServerTest {
    private static final String CLOSED = "the log is expected to be open, but it is closed";

    private record Failing(boolean isEnding) implements LinkServer.FollowerHandler {
        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
            throw new IllegalStateException(CLOSED);
        }

        @Override
        public void apply(AppendEntriesRequestProto request) {
            throw new IllegalStateException(CLOSED);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
            throw new IllegalStateException(CLOSED);
        }
    }

    /** Records the link's messages and its closing. */
    private static final class Leader implements Link.Receiver {
        private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) {
            heard.add(kind + " " + StandardCharsets.UTF_8.decode(body));
        }

        @Override
        public void closed() {
            heard.add("closed");
        }
    }

    /** A connection needs its buffers, but no call comes. */
    private static RpcService.Handler noCalls() {
        ReplyBuffers buffers = new ReplyBuffers(new BufferPool(MemoryBudget.unshared()).account(), 1 << 20);
        return (RpcService.Handler) Proxy.newProxyInstance(
                LinkServerTest.class.getClassLoader(),
                new Class<?>[] {RpcService.Handler.class},
                (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("replyBuffers");
                    return buffers;
                });
    }

    private static String hears(Link.Kind kind, boolean ending) throws IOException, InterruptedException {
        Leader leader = new Leader();
        try (LinkServer server = serverOf(noCalls());
                ServerSocketChannel listener = listen();
                Link link = connect(server, listener, leader)) {
            server.serve(new Failing(ending));
            assertThat(link.send(kind, 7, ByteBuffer.allocate(0))).isTrue();
            return leader.heard.take();
        }
    }

    private static LinkServer serverOf(RpcService.Handler handler) {
        LogMemoryBudget memory = new LogMemoryBudget(MemoryBudget.unshared());
        return new LinkServer("c", handler, LinkCompression.OFF, null, MemberAuthenticator.none(), memory);
    }

    private static ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static Link connect(LinkServer server, ServerSocketChannel listener, Leader peer) throws IOException {
        InetSocketAddress address = (InetSocketAddress) listener.getLocalAddress();
        Link link = Link.connect(address, "leader", server.timer(), LinkCompression.OFF, null, peer);
        SocketChannel accepted = listener.accept();
        int magic = accepted.read(ByteBuffer.allocate(4));
        assertThat(magic).isEqualTo(4);
        server.accept(accepted);
        return link;
    }

    @Test
    void reportsTheCauseWhileRunning() throws Exception {
        assertThat(hears(Link.Kind.APPEND_ENTRIES, false)).isEqualTo("FAILURE " + CLOSED);
        assertThat(hears(Link.Kind.INSTALL_SNAPSHOT, false)).isEqualTo("FAILURE " + CLOSED);
    }

    /** The leader would log it as a failure, which a graceful shutdown is not. */
    @Test
    void reportsNoFailureWhileClosing() throws Exception {
        assertThat(hears(Link.Kind.APPEND_ENTRIES, true)).isEqualTo("closed");
        assertThat(hears(Link.Kind.INSTALL_SNAPSHOT, true)).isEqualTo("closed");
    }

    /** Runs the action for each stream and linearizable read. */
    private static RpcService.Handler withoutQuorum(Runnable block) {
        ReplyBuffers buffers = noCalls().replyBuffers();
        return (RpcService.Handler) Proxy.newProxyInstance(
                LinkServerTest.class.getClassLoader(),
                new Class<?>[] {RpcService.Handler.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "replyBuffers" -> buffers;
                    case "traces" -> Traces.none();
                    case "answer", "stream" -> {
                        if (!(arguments[0] instanceof Request.Read read) || read.level() == ReadLevel.LINEARIZABLE) {
                            block.run();
                        }
                        yield CompletableFuture.completedFuture(new Response.Done());
                    }
                    default -> null;
                });
    }

    private static void send(Link link, int firstId, int count, Request request) throws IOException {
        for (int i = 0; i < count; i++) {
            assertThat(link.send(Link.Kind.CALL, (long) firstId + i, RequestCodec.encode("c", request)))
                    .isTrue();
        }
    }

    @Test
    @Tag("slow")
    void blockedRequestsAreBoundedAndDelayNoOtherKind() throws Exception {
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        RpcService.Handler handler = withoutQuorum(() -> {
            begun.incrementAndGet();
            release.join();
        });
        Leader client = new Leader();
        Request read = new Request.Read(1, List.of(), ReadLevel.LINEARIZABLE, 0);
        try (LinkServer server = serverOf(handler);
                ServerSocketChannel listener = listen();
                Link link = connect(server, listener, client)) {
            send(link, 0, 300, read);
            send(link, 300, 300, new StreamRequest.OpenStream(new StreamRequest.Subscribe(1), true, null, 1));
            await().during(Duration.ofMillis(100)).until(() -> begun.get() == 2 * 256);

            int accepted = 256 + 16_384;
            send(link, 600, accepted - 300 + 1, read);
            assertThat(client.heard.take()).contains("too many requests");
            send(link, 20_000, 1, new Request.Read(1, List.of(), ReadLevel.EVENTUAL, 0));
            assertThat(client.heard.take()).startsWith("ANSWER").doesNotContain("too many requests");

            release.complete(true);
            await().until(() -> client.heard.size() == accepted && begun.get() == accepted + 300);
        } finally {
            release.complete(true);
        }
    }
}
