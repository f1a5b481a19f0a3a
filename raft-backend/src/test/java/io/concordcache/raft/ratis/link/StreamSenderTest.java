package io.concordcache.raft.ratis.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.Handshake;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseStream;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both ends of streams on a real link, with the test as the producer. */
@Timeout(120)
@Tag("slow")
class StreamSenderTest {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNKS_PER_WINDOW = 16;

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final MemoryBudget memory = MemoryBudget.ofMember(MemoryLimit.ofBytes(64 << 20));
    private final BufferPool.Account account = new BufferPool(memory).account();
    private final ReplyBuffers replies = new ReplyBuffers(account, 1 << 20);
    private final ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final Member member = new Member("m", "127.0.0.1", port.getLocalPort());
    private final MemberChannels channels =
            new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none());
    private final BlockingQueue<StreamSink> sinks = new LinkedBlockingQueue<>();
    private final List<Link> links = new CopyOnWriteArrayList<>();

    private final List<Runnable> deferred = new CopyOnWriteArrayList<>();
    private volatile boolean isPaused;
    private volatile Duration maxPause = Duration.ofMinutes(1);

    StreamSenderTest() throws IOException {
        var _ = executor.submit(() -> {
            while (true) {
                Socket socket = port.accept();
                socket.getInputStream().skipNBytes(Handshake.magic().length);
                var link = Link.serve(socket, socket, "test-link", timer, LinkCompression.OFF, this::serve);
            }
        });
    }

    private Link.Receiver serve(Link link) {
        links.add(link);
        ReplyBuffers.Connection buffers = replies.open(link, "test");
        StreamSender sender = new StreamSender(
                link,
                buffers,
                new BlockingRequests(task -> {
                    if (isPaused) {
                        deferred.add(task);
                    } else {
                        executor.execute(task);
                    }
                }),
                (request, sink) -> sinks.add(sink),
                maxPause);
        return new Link.Receiver() {
            @Override
            public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
                if (RequestCodec.decode(body).request() instanceof StreamRequest.StreamControl control) {
                    sender.received(id, control);
                } else {
                    var _ = link.send(Link.Kind.ANSWER, id, ResponseCodec.encode(new Response.Done()));
                }
            }

            @Override
            public void closed() {
                sender.close();
                buffers.close();
            }
        };
    }

    @AfterEach
    void close() throws IOException {
        channels.close();
        port.close();
        executor.shutdownNow();
        timer.shutdownNow();
        memory.close();
    }

    /** A stream of numbered chunks, which are produced as fast as the sink accepts them. */
    private final class Transfer {
        final List<Integer> received = new CopyOnWriteArrayList<>();
        final CompletableFuture<Throwable> end = new CompletableFuture<>();
        final CompletableFuture<Void> cancelled = new CompletableFuture<>();
        final AtomicInteger produced = new AtomicInteger();
        final ResponseStream stream = channels.stream(
                member,
                new StreamRequest.Backup(),
                chunk -> received.add(
                        ByteBuffer.wrap(((Response.BackupChunk) chunk).bytes().unwrap())
                                .getInt()),
                end::complete);
        final StreamSink sink = sinks.take();
        final int count;

        Transfer(int count, int bytes) throws InterruptedException {
            this.count = count;
            sink.onCancel(() -> cancelled.complete(null));
            sink.onReady(() -> produce(bytes));
            produce(bytes);
        }

        private synchronized void produce(int bytes) {
            while (sink.isReady()) {
                sink.send(new Response.BackupChunk(Bytes.wrap(ByteBuffer.allocate(bytes)
                        .putInt(produced.getAndIncrement())
                        .array())));
                if (produced.get() == count) {
                    sink.complete();
                }
            }
        }

        void assertCompletes() throws Exception {
            stream.request(count);
            assertThat(end.get()).isNull();
            assertThat(received).isEqualTo(IntStream.range(0, count).boxed().toList());
        }
    }

    @Test
    void aSlowConsumerStopsOnlyItsOwnProducer() throws Exception {
        Transfer slow = new Transfer(100, CHUNK_BYTES);
        new Transfer(200, CHUNK_BYTES).assertCompletes();

        await().untilAsserted(() -> assertThat(slow.produced).hasValue(CHUNKS_PER_WINDOW));
        assertThat(slow.received).isEmpty();
        assertThat(links).hasSize(1);
        slow.assertCompletes();
    }

    @Test
    void messagesLargerThanTheWindowAndTheBuffersArrive() throws Exception {
        Transfer first = new Transfer(3, 5 << 20);
        new Transfer(3, 5 << 20).assertCompletes();
        first.assertCompletes();
        await().until(() -> account.bytes() == 0);
    }

    @Test
    void closingAStreamCancelsItsProducer() throws Exception {
        Transfer closed = new Transfer(100, CHUNK_BYTES);
        Transfer other = new Transfer(100, CHUNK_BYTES);
        closed.stream.close();
        closed.cancelled.get();
        assertThat(closed.end.get()).isInstanceOf(CancellationException.class);
        other.assertCompletes();
    }

    @Test
    void aBrokenConnectionIsNoNormalEnd() throws Exception {
        Transfer broken = new Transfer(100, CHUNK_BYTES);
        links.get(0).close();
        broken.cancelled.get();
        assertThat(broken.end.get()).isNotNull();
        await().until(() -> account.bytes() == 0);
        new Transfer(2, CHUNK_BYTES).assertCompletes();
    }

    @Test
    void aReplacedConnectionClosesAfterItsLastStream() throws Exception {
        Transfer open = new Transfer(100, CHUNK_BYTES);
        new Transfer(1, CHUNK_BYTES).assertCompletes();
        channels.reconnectStreams(member);
        new Transfer(1, CHUNK_BYTES).assertCompletes();
        assertThat(links).hasSize(2).allMatch(Link::isOpen);
        open.assertCompletes();
        await().until(() -> !links.get(0).isOpen());
    }

    @Test
    void closingTheClientEndsItsStreams() throws Exception {
        Transfer open = new Transfer(100, CHUNK_BYTES);
        channels.close();
        assertThat(open.end.get()).isNotNull();
        open.cancelled.get();
    }

    @Test
    void aSmallMessageOvertakesTheLargeOnesOfOtherStreams() throws Exception {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 3; i++) {
            channels.stream(
                            member,
                            new StreamRequest.Backup(),
                            chunk -> sizes.add(
                                    ((Response.BackupChunk) chunk).bytes().length()),
                            failure -> {})
                    .request(1);
        }
        await().until(() -> sinks.size() == 3);

        isPaused = true;
        for (int bytes : new int[] {8 << 20, 9 << 20, 1}) { // the second has to wait for the reply buffers
            sinks.take().send(new Response.BackupChunk(Bytes.wrap(new byte[bytes])));
        }
        deferred.forEach(Runnable::run);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(sizes).containsExactly(1, 8 << 20, 9 << 20));
    }

    @Test
    void aClientThatStopsPingingLosesItsStreams() throws Exception {
        maxPause = Duration.ofMillis(600); // less than the interval of pings
        Transfer stalled = new Transfer(100, CHUNK_BYTES);
        stalled.cancelled.get(30, TimeUnit.SECONDS);
        assertThat(stalled.end.get()).isNotNull();
    }
}
