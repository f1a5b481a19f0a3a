package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Concurrent reads against a member whose responses the test controls. */
@Timeout(60)
class ReadBatcherTest {
    private static final long CACHE = 7;
    private static final int GREETING = 4;

    private record Asked(long id, Request.Read read) {}

    private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final MemberChannels channels = new MemberChannels("c", LinkCompression.OFF, null, null, Traces.none());
    private final List<Thread> readers = new ArrayList<>();
    private ServerSocket listener;
    private volatile Link link;
    private ReadBatcher joined;

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Member member = new Member("m", "127.0.0.1", listener.getLocalPort());
        ServerPool servers = new ServerPool(List.of(member), channels, () -> {});
        Duration timeout = Duration.ofSeconds(50);
        joined = new ReadBatcher(servers, channels, new RemoteReader(servers, timeout), timeout, any -> false);
        callers.execute(() -> {
            try {
                Socket socket = listener.accept();
                assertThat(socket.getInputStream().readNBytes(GREETING)).hasSize(GREETING);
                link = Link.serve(socket, socket, "member", timer, LinkCompression.OFF, to -> new Noting());
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
    }

    @AfterEach
    void end() throws IOException {
        channels.close();
        if (link != null) {
            link.close();
        }
        listener.close();
        callers.shutdownNow();
        timer.shutdownNow();
    }

    private final class Noting implements Link.Receiver {
        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) {
            asked.add(new Asked(id, (Request.Read) RequestCodec.decode(body).request()));
        }

        @Override
        public void closed() {}
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }

    private Future<Entry> read(int number) {
        FutureTask<Entry> task = new FutureTask<>(() -> joined.read(CACHE, key(number)));
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        readers.add(thread);
        return task;
    }

    /** Each key is its own value. */
    private void answer(Asked question) throws IOException {
        List<Entry> entries = new ArrayList<>();
        question.read.keys().forEach(key -> entries.add(Entry.of(key, 1, 0)));
        assertThat(link.send(
                        Link.Kind.ANSWER, question.id, ResponseCodec.encode(new Response.Entries(entries, 1, 1, 1))))
                .isTrue();
    }

    @Test
    void readsThatArriveWhileOthersAreInFlightShareABatch() throws Exception {
        List<Future<Entry>> reads = new ArrayList<>(List.of(read(0)));
        Asked first = asked.take();
        reads.add(read(1));
        Asked second = asked.take();
        assertThat(first.read.keys()).containsExactly(key(0));
        assertThat(second.read.keys()).containsExactly(key(1));
        for (int number = 2; number < 22; number++) {
            reads.add(read(number));
        }
        await().until(() -> readers.stream().allMatch(reader -> reader.getState() == Thread.State.TIMED_WAITING));
        answer(first);
        Asked third = asked.take();
        assertThat(third.read.keys()).hasSize(20).doesNotHaveDuplicates();
        answer(second);
        answer(third);
        for (int number = 0; number < reads.size(); number++) {
            assertThat(reads.get(number).get(30, TimeUnit.SECONDS).value()).isEqualTo(key(number));
        }
        assertThat(asked).isEmpty();
    }

    @Test
    void theQueueBehindASilentMemberIsBounded() {
        var read = new Request.ConditionalRead(CACHE, List.of(key(0)), List.of(0L), 1, 0);
        for (int i = 0; i < 20_000; i++) {
            var _ = joined.submit(read);
        }
        assertThat(joined.submit(read)).isCompletedWithValue(null);
    }
}
