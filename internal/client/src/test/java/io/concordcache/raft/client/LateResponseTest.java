package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Epochs;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client learns of a rollback while a request is in flight, and then receives the old log's response. */
@Timeout(60)
class LateResponseTest {
    private static final int GREETING = 4;
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    // Each log uses one number as its index, its timestamp and its time.
    private static final long OLD = 900_000_000;
    private static final long NEW = 10;

    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final AtomicReference<Class<?>> delayed = new AtomicReference<>();
    private final CompletableFuture<Link> link = new CompletableFuture<>();
    private volatile long log = OLD;
    private volatile long minIndex;
    private ServerSocket listener;
    private Member member;

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        member = new Member("m", "127.0.0.1", listener.getLocalPort());
        var _ = timer.submit(() -> {
            Socket socket = listener.accept();
            socket.getInputStream().skipNBytes(GREETING);
            return link.complete(Link.serve(socket, socket, "member", timer, LinkCompression.OFF, to -> new Server()));
        });
    }

    @AfterEach
    void close() throws IOException {
        var _ = link.thenAccept(Link::close);
        listener.close();
        timer.shutdownNow();
    }

    private final class Server implements Link.Receiver {
        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            Request request = RequestCodec.decode(body).request();
            if (request instanceof StreamRequest.WatchHistory) {
                pushHistory();
                return;
            }
            Response response = respond(request);
            if (delayed.compareAndSet(request.getClass(), null)) {
                log = NEW;
                pushHistory();
            }
            send(id, response);
        }

        private void pushHistory() throws IOException {
            send(Link.UNASKED, new Response.History(ClusterId.NONE, Epochs.NONE.begin(1, log, 0), NEW));
        }

        private void send(long id, Response response) throws IOException {
            var _ = link.join().send(Link.Kind.ANSWER, id, ResponseCodec.encode(response));
        }

        @Override
        public void closed() {}
    }

    private Response respond(Request request) {
        if (request instanceof Request.Read read) {
            minIndex = read.minIndex();
            return new Response.Entries(List.of(Entry.of(KEY, log, 0)), log, log, log, log);
        } else if (request instanceof Request.Append append) {
            List<List<Outcome>> outcomes = Collections.nCopies(
                    append.entry().commands().size(), List.of(new Outcome(Outcome.Status.HELD, 0, null, log)));
            return new Response.Appended(new Applied(Applied.Result.APPLIED, outcomes, List.of()), log, 1);
        } else if (request instanceof CatalogRequest.Shard) {
            return new Response.Shard(
                    new ShardState(ShardIdentity.NONE, List.of(), Epochs.LEVEL, 0, log, log, ShardState.Details.NONE),
                    log);
        } else if (request instanceof CatalogRequest.SomeCaches) {
            return new Response.CacheList(List.of(), log, log);
        } else if (request instanceof PeerRequest.Probe) {
            List<Member> all = List.of(member);
            Response.Details details = new Response.Details(ClusterId.NONE, 1, Epochs.LEVEL, log);
            return new Response.ProbeResult(
                    MemberStatus.unreachable(member, ""), 1, 0, true, log, all, "m", all, List.of(), details);
        }
        return new Response.Done();
    }

    private ClientStore connect() {
        return ClientStore.connect(ClientSettings.of("c", List.of(member)));
    }

    private void assertFollowsTheNewLog(ClientStore store) {
        var _ = store.get(1, KEY, ReadLevel.SESSION);
        assertThat(minIndex).isEqualTo(NEW);
        assertThat(store.lastStamp()).isEqualTo(NEW);
        assertThat(store.loadStamp()).isEqualTo(NEW);
        assertThat(store.nowMillis()).isLessThan(OLD);
        assertThat(store.rollbacks()).isOne();
    }

    @Test
    void aBatchedReadIsRepeated() {
        try (ClientStore store = connect()) {
            delayed.set(Request.Read.class);
            assertThat(store.get(1, KEY, ReadLevel.LINEARIZABLE).version()).isEqualTo(NEW);
            assertFollowsTheNewLog(store);
        }
    }

    @Test
    void aWriteIsRepeated() {
        try (ClientStore store = connect()) {
            store.execute(new ControlCommand.Tick()); // opens the session
            delayed.set(Request.Append.class);
            store.execute(new Command.Clear(1));
            assertFollowsTheNewLog(store);
        }
    }

    @Test
    void theStateOfAShardIsReadAgain() {
        try (ClientStore store = connect()) {
            delayed.set(CatalogRequest.Shard.class);
            assertThat(store.shardState().stamp()).isEqualTo(NEW);
            assertFollowsTheNewLog(store);
        }
    }

    @Test
    void aProbeIsIgnored() {
        delayed.set(PeerRequest.Probe.class);
        try (ClientStore store = connect()) {
            assertFollowsTheNewLog(store);
        }
    }
}
