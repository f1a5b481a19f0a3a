package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class MemberChannelsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private ServerSocket listener;
    private MemberChannels channels;
    private Member member;

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        member = new Member("m1", "127.0.0.1", listener.getLocalPort());
        channels = new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none());
    }

    @AfterEach
    void end() throws IOException {
        channels.close();
        listener.close();
    }

    /** Returns the failure of a call when the member receives it, sends this message and closes the connection. */
    private Throwable failureAfter(String words) throws Exception {
        CompletableFuture<Response> call = channels.call(member, new PeerRequest.Probe(null), TIMEOUT);
        try (Socket socket = listener.accept()) {
            assertThat(socket.getInputStream().readNBytes(Handshake.magic().length))
                    .isEqualTo(Handshake.magic());
            assertThat(socket.getInputStream().read()).isZero(); // its frame has started to arrive
            socket.getInputStream().skipNBytes(socket.getInputStream().available());
            socket.getOutputStream().write(Link.refusal(words).array());
            socket.shutdownOutput();
            try {
                call.get(10, TimeUnit.SECONDS);
                throw new AssertionError("it was answered");
            } catch (ExecutionException e) {
                return e.getCause();
            }
        }
    }

    /** The member processed the frames before the rejected one, so a write must not count as never sent. */
    @Test
    void aRejectedFrameLeavesEarlierCallsInDoubt() throws Exception {
        for (String words : List.of("TOO_LARGE: the frame announces 1 bytes", "UNSUPPORTED: unknown frame kind 31")) {
            assertThat(failureAfter(words)).isNotInstanceOf(NotSentException.class);
        }
    }

    @Test
    void aRefusedConnectionMeansNotSent() throws Exception {
        assertThat(failureAfter("this member accepts only TLS"))
                .isInstanceOf(NotSentException.class)
                .hasMessageContaining("accepts only TLS");
    }

    /** A second connection would replace the first, which nobody would then close. */
    @Test
    void aRetryOpensNoSecondConnection() throws Exception {
        listener.close();
        var _ = channels.callWhenConnected(member, new PeerRequest.Probe(null), TIMEOUT);
        for (int attempt = 0; attempt < 5; attempt++) { // each failure schedules a retry for the waiting call
            assertThatThrownBy(channels.call(member, new PeerRequest.Probe(null), TIMEOUT)::join)
                    .hasCauseInstanceOf(NotSentException.class);
        }
        listener = new ServerSocket(member.port(), 10, InetAddress.getLoopbackAddress());
        var _ = channels.call(member, new PeerRequest.Probe(null), TIMEOUT);

        try (Socket _ = listener.accept()) {
            listener.setSoTimeout(300);
            assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    /** Its sender has stopped counting it as in flight, so the queue would grow with each retry. */
    @Test
    void aCallThatTimesOutInTheQueueIsNotSent() throws Exception {
        List<Bytes> keys = Collections.nCopies(24, Bytes.wrap(new byte[1 << 20]));
        var _ = channels.call(member, new Request.Read(1, keys, ReadLevel.LINEARIZABLE, 0), TIMEOUT);
        try (Socket socket = listener.accept()) {
            DataInputStream frames = new DataInputStream(socket.getInputStream());
            frames.skipNBytes(Handshake.magic().length);
            int largeBytes = frames.readInt();

            CompletableFuture<Response> second =
                    channels.call(member, new PeerRequest.Probe(null), Duration.ofMillis(200));
            assertThatThrownBy(second::join).hasMessageContaining("no response");
            var _ = channels.call(member, new PeerRequest.Probe(null), TIMEOUT);

            frames.skipNBytes(largeBytes + Integer.BYTES + 1L);
            assertThat(frames.readLong()).as("the id of the next frame").isEqualTo(3);
        }
    }

    /** It would close the connection for all other calls. */
    @Test
    void anOversizedRequestIsNotSent() {
        Bytes key = Bytes.wrap(new byte[1 << 20]);
        Request tooLarge = new Request.Read(1, Collections.nCopies(65, key), ReadLevel.LINEARIZABLE, 0);
        assertThatThrownBy(() -> channels.call(member, tooLarge, TIMEOUT))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("fewer keys");
    }
}
