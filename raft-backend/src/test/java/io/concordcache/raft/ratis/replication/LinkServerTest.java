package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.log.LogMemoryBudget;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.MemoryBudget;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the response of a follower that cannot append. */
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
        try (LinkServer server = new LinkServer(
                        "c",
                        noCalls(),
                        LinkCompression.OFF,
                        null,
                        MemberAuthenticator.none(),
                        new LogMemoryBudget(MemoryBudget.unshared()));
                ServerSocketChannel listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.serve(new Failing(ending));
            InetSocketAddress address = (InetSocketAddress) listener.getLocalAddress();
            try (Link link = Link.connect(address, "leader", server.timer(), LinkCompression.OFF, null, leader)) {
                SocketChannel accepted = listener.accept();
                int magic = accepted.read(ByteBuffer.allocate(4));
                assertThat(magic).isEqualTo(4);
                server.accept(accepted);
                assertThat(link.send(kind, 7, ByteBuffer.allocate(0))).isTrue();
                return leader.heard.take();
            }
        }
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
}
