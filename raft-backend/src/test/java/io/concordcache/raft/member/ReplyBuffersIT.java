package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member with a small budget, and clients that read much or nothing. */
@Tag("slow")
@Timeout(120)
class ReplyBuffersIT {
    private static final int MB = 1 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Socket> sockets = new ArrayList<>();
    private LocalCluster cluster;
    private ClientStore client;
    private MemberStore member;
    private long cache;

    /** The pool has 1.3 MB. */
    @BeforeEach
    void start() throws IOException {
        SizeLimits limits = new SizeLimits(1 << 10, 2 * MB, 3 * MB, MemoryLimit.ofBytes(32 * MB));
        cluster = LocalCluster.start(1, settings -> RecordCopier.with(settings, Map.of("limits", limits)));
        member = cluster.store("m1");
        client = ClientStore.connect(RecordCopier.with(
                ClientSettings.of("concord", cluster.members()), Map.of("operationTimeout", PATIENCE)));
        cache = TextCache.create(member);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        client.close();
        cluster.close();
    }

    @SuppressWarnings("EnumOrdinal") // the protocol
    private void requestWithoutReading(Member at, Request request, int times) throws IOException {
        URI address = URI.create("tcp://" + at.address());
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.write(new byte[] {'C', 'N', 'C', 1});
        ByteBuffer body = RequestCodec.encode("concord", request);
        for (int id = 0; id < times; id++) {
            out.writeInt(1 + Long.BYTES + body.remaining());
            out.writeByte(Link.Kind.CALL.ordinal());
            out.writeLong(id);
            out.write(body.array(), 0, body.remaining());
        }
    }

    @Test
    void clientsThatDoNotReadHoldNoMoreThanThePoolAndOthersAreServed() throws IOException {
        List<Bytes> keys =
                IntStream.range(0, 8).mapToObj(i -> TextCache.bytes("k" + i)).toList();
        for (int i = 0; i < keys.size(); i++) {
            TextCache.put(member, cache, "k" + i, "x".repeat(MB));
        }
        MemoryBudget memory = member.memory();
        LongAccumulator peak = new LongAccumulator(Math::max, 0);
        LongSupplier pool = () -> {
            long bytes = member.components().buffers.bytes();
            peak.accumulate(bytes);
            return bytes;
        };

        for (int i = 0; i < 3; i++) {
            requestWithoutReading(cluster.members().get(0), new Request.Read(cache, keys, ReadLevel.EVENTUAL, 0), 10);
        }
        await().atMost(PATIENCE).until(() -> pool.getAsLong() > 8 * MB);
        assertThat(memory.use().bufferBytes()).isGreaterThan(8 * MB);

        assertThat(client.getAll(cache, keys, ReadLevel.LINEARIZABLE)).doesNotContainNull();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> pool.getAsLong() == 0);
        assertThat(peak.get()).as("the pool and one reply").isLessThan(10 * MB);
    }

    @Test
    void theLargestValueReachesAListenerAndAReader() {
        List<Change> heard = new CopyOnWriteArrayList<>();
        var _ = client.subscribe(cache, heard::add);

        TextCache.put(client, cache, "k", "a".repeat(2 * MB));
        TextCache.put(client, cache, "k", "b".repeat(2 * MB));

        assertThat(heard).extracting(Change::kind).containsExactly(Change.Kind.CREATED, Change.Kind.UPDATED);
        assertThat(client.get(cache, TextCache.bytes("k"), ReadLevel.LINEARIZABLE))
                .isEqualTo(heard.get(1).after());
    }
}
