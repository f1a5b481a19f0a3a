package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.link.Handshake;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamRequest;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class ChangeFeedsTest {
    @Test
    @Timeout(60)
    void aFeedLeavesAMemberThatARecoveryLeftBehind() throws IOException {
        Duration timeout = Duration.ofSeconds(5);
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        try (LocalCluster cluster = LocalCluster.start(1);
                ServerSocket survivor = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers = new ServerPool(cluster.members(), channels, () -> {});
            ChangeFeeds feeds = new ChangeFeeds(
                    servers, channels, new RemoteReader(servers, timeout), scheduler, timeout, new ClientCounters());
            servers.log().onNewLog(feeds::onNewLog);
            feeds.open(TextCache.create(cluster.store("m1")), change -> {}, null)
                    .opened()
                    .join();
            var old = (Response.ProbeResult) servers.send(new PeerRequest.Probe(null), timeout);

            List<Member> left = List.of(new Member("m2", "127.0.0.1", survivor.getLocalPort()));
            var epoch = new Response.Details(old.clusterId().recovered(), 1);
            servers.updateMembers(
                    left.get(0),
                    new Response.ProbeResult(old.status(), 1, 0, true, 0, left, null, left, List.of(), epoch),
                    System.nanoTime());

            survivor.setSoTimeout(10_000);
            for (boolean isStream = false; !isStream; ) {
                try (Socket connection = survivor.accept()) {
                    isStream = opensStream(connection);
                }
            }
            feeds.close();
        } finally {
            scheduler.shutdownNow();
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aFeedReconnectsIfTheMemberAcceptsAndNeverAnswers() throws IOException {
        Duration timeout = Duration.ofSeconds(5);
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        List<Socket> accepted = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers =
                    new ServerPool(List.of(new Member("m1", "127.0.0.1", silent.getLocalPort())), channels, () -> {});
            ChangeFeeds feeds = new ChangeFeeds(
                    servers, channels, new RemoteReader(servers, timeout), scheduler, timeout, new ClientCounters());
            ChangeFeed feed = feeds.open(1, change -> {}, null);

            int streams = 0;
            while (streams < 2) {
                Socket connection = silent.accept();
                accepted.add(connection);
                streams += opensStream(connection) ? 1 : 0; // the others are links for calls
            }

            assertThat(feed.opened()).isNotDone();
            feeds.close();
        } finally {
            scheduler.shutdownNow();
            for (Socket connection : accepted) {
                connection.close();
            }
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRejectedListenerFailsOverWhenItsServerBecomesUnavailable() throws IOException {
        Duration timeout = Duration.ofSeconds(5);
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        try (ServerSocket first = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers = new ServerPool(
                    List.of(
                            new Member("m1", "127.0.0.1", first.getLocalPort()),
                            new Member("m2", "127.0.0.1", second.getLocalPort())),
                    channels,
                    () -> {});
            Member asked = servers.current();
            ChangeFeeds feeds = new ChangeFeeds(
                    servers, channels, new RemoteReader(servers, timeout), scheduler, timeout, new ClientCounters());
            var _ = feeds.open(1, change -> {}, null);

            try (Socket link = (asked.id().equals("m1") ? first : second).accept()) {
                link.getInputStream().skipNBytes(Handshake.magic().length);
                long stream = awaitStream(link);
                respond(link, stream, new Response.Changes(false, List.of(), 1, 1));
                respond(
                        link,
                        stream,
                        ResponseMapper.toResponse(new RequestRejectedException(Reason.FORBIDDEN, "revoked")));
                Response unavailable = ResponseMapper.toResponse(new StoreUnavailableException("not ready"));
                var responder = CompletableFuture.runAsync(() -> {
                    try {
                        while (true) {
                            respond(link, awaitStream(link), unavailable);
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });

                await().atMost(Duration.ofSeconds(15))
                        .until(() -> !servers.current().equals(asked));
                assertThat(responder).as("the server still responds").isNotDone();
            }
            feeds.close();
        } finally {
            scheduler.shutdownNow();
        }
    }

    /** Skips other requests, and returns the id of the next stream that the client opens. */
    private static long awaitStream(Socket link) throws IOException {
        DataInputStream in = new DataInputStream(link.getInputStream());
        while (true) {
            ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            long id = frame.position(1).getLong();
            if (RequestCodec.decode(frame.slice()).request() instanceof StreamRequest.OpenStream) {
                return id;
            }
        }
    }

    private static void respond(Socket link, long id, Response response) throws IOException {
        ByteBuffer body = ResponseCodec.encode(response);
        int length = 1 + Long.BYTES + body.remaining();
        link.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + length)
                        .putInt(length)
                        .put((byte) Link.Kind.ANSWER.ordinal())
                        .putLong(id)
                        .put(body)
                        .array());
    }

    private static boolean opensStream(Socket connection) throws IOException {
        DataInputStream in = new DataInputStream(connection.getInputStream());
        try {
            in.skipNBytes(Handshake.magic().length);
            ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            return RequestCodec.decode(frame.position(1 + Long.BYTES).slice()).request()
                    instanceof StreamRequest.OpenStream;
        } catch (EOFException | SocketException e) {
            return false;
        }
    }
}
