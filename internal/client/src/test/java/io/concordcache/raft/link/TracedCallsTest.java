package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which calls carry a trace context. */
@Timeout(60)
class TracedCallsTest {
    private static final String CONTEXT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Traces traces = Traces.none();
    private final MemberChannels channels = new MemberChannels("c", LinkCompression.OFF, null, null, traces);
    private final Told told = new Told();
    private ServerSocket listener;
    private Peer peer;

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        traces.set(told);
    }

    @AfterEach
    void end() throws IOException {
        channels.close();
        if (peer != null && peer.link != null) {
            peer.link.close();
        }
        listener.close();
        timer.shutdownNow();
    }

    /** Simulates a traced thread, and records how its requests ended. */
    private static final class Told implements Tracing {
        private final List<String> requests = new CopyOnWriteArrayList<>();
        private final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

        /** A span ends on the link's thread, possibly after the caller has received the answer. */
        void assertEnded(String... expected) throws InterruptedException {
            for (String end : expected) {
                assertThat(ends.take()).isEqualTo(end);
            }
            assertThat(ends).isEmpty();
        }

        @Override
        public Place here() {
            return index -> {};
        }

        @Override
        public Step request(String what, Member asked) {
            requests.add(what);
            return new Step() {
                @Override
                public Scope enter() {
                    return () -> {};
                }

                @Override
                public String toSend() {
                    return CONTEXT;
                }

                @Override
                public void appended(int commands, long index) {}

                @Override
                public void end(@Nullable Throwable failure) {
                    ends.add(failure == null ? "done" : String.valueOf(failure.getMessage()));
                }
            };
        }

        @Override
        public Scope nowhere() {
            return () -> {};
        }

        @Override
        public Step call(String operation, String cache) {
            return request(operation, new Member("x", "x", 1));
        }

        @Override
        public void found(int hits, int misses) {}

        @Override
        public Step commit(List<Place> callers, int commands) {
            return request("commit", new Member("x", "x", 1));
        }

        @Override
        public @Nullable Step served(String what, String context) {
            return null;
        }

        @Override
        public Step waiting(String what) {
            return request(what, new Member("x", "x", 1));
        }

        @Override
        public Executor carrying(Executor executor) {
            return executor;
        }
    }

    /** The other end of a connection. */
    private final class Peer {
        private final List<String> came = new CopyOnWriteArrayList<>();
        private volatile @Nullable Link link;

        Peer() {
            Thread thread = new Thread(() -> {
                try {
                    Socket socket = listener.accept();
                    assertThat(socket.getInputStream().readNBytes(Handshake.magic().length))
                            .isEqualTo(Handshake.magic());
                    link = Link.serve(socket, socket, "peer", timer, LinkCompression.OFF, Answering::new);
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            thread.setDaemon(true);
            thread.start();
        }

        private final class Answering implements Link.Receiver {
            private final Link to;

            Answering(Link to) {
                this.to = to;
            }

            @Override
            public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
                came.add(String.valueOf(RequestCodec.decode(body).trace()));
                assertThat(to.send(Link.Kind.ANSWER, id, ResponseCodec.encode(new Response.Done())))
                        .isTrue();
            }

            @Override
            public void closed() {}
        }
    }

    private Response ask(Request request) throws Exception {
        return channels.call(new Member("m", "127.0.0.1", listener.getLocalPort()), request, Duration.ofSeconds(50))
                .get(50, TimeUnit.SECONDS);
    }

    @Test
    void aMemberReceivesTheTraceContext() throws Exception {
        peer = new Peer();
        assertThat(ask(new CatalogRequest.Caches())).isInstanceOf(Response.Done.class);
        assertThat(peer.came).containsExactly(CONTEXT);
        assertThat(told.requests).containsExactly("caches");
        told.assertEnded("done");
    }

    @Test
    void sharedRequestsBelongToNoTrace() throws Exception {
        peer = new Peer();
        assertThat(ask(new PeerRequest.Position("a"))).isInstanceOf(Response.Done.class);
        assertThat(ask(new Request.Fence())).isInstanceOf(Response.Done.class);
        assertThat(peer.came).containsExactly("null", "null");
        assertThat(told.requests).isEmpty();
    }

    @Test
    void withoutTracingNothingIsAdded() throws Exception {
        traces.set(null);
        peer = new Peer();
        assertThat(ask(new CatalogRequest.Caches())).isInstanceOf(Response.Done.class);
        assertThat(peer.came).containsExactly("null");
    }
}
