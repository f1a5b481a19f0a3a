package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A current client against a 0.1.0 member, which closes the connection on an unknown frame. */
@Timeout(30)
class OlderMemberTest {
    /** Frames of 0.1.0: from APPEND_ENTRIES to COMPRESS_REPLY. */
    private static final int KINDS = 9;

    private static final int HEAD_BYTES = 9;

    private static final Response.ProbeResult HERE = new Response.ProbeResult(
            new ClusterStatus.MemberStatus(Member.parse("m=h:1"), ClusterStatus.Role.LEADER, 1, 1, 1, 1, 1, 1, null),
            1,
            1,
            true,
            0,
            List.of(),
            null,
            List.of());

    private static final Request.Forward FORWARD = new Request.Forward(LogEntry.registration(0));

    /** The requests that it understands, and their responses. */
    private static final Map<Request, Response> KNOWN = Map.of(
            new Request.Fence(),
            new Response.Done(),
            new Request.Probe(null),
            HERE,
            FORWARD.append(),
            new Response.NotLeader(null));

    /** Responds to calls as a 0.1.0 member would, including those that it does not understand. */
    private static void serve(ServerSocket listener) {
        try (Socket socket = listener.accept();
                DataInputStream in = new DataInputStream(socket.getInputStream());
                DataOutputStream out = new DataOutputStream(socket.getOutputStream())) {
            in.skipNBytes(Handshake.magic().length);
            while (true) {
                int length = in.readInt() - HEAD_BYTES;
                int kind = in.readByte();
                long id = in.readLong();
                byte[] body = in.readNBytes(length);
                if (kind >= KINDS) {
                    return;
                }
                RequestCodec.DecodedRequest call = RequestCodec.decode(ByteBuffer.wrap(body));
                Response known = call.envelope() == null ? KNOWN.get(call.request()) : null;
                String why = call.envelope() == null ? "unknown request tag" : "a request of protocol version 129";
                byte[] answer = RawPeer.bytes(ResponseCodec.encode(
                        known != null
                                ? known
                                : new Response.Failed(
                                        Response.Failed.Kind.REJECTED, "NO_CLUSTER", "not understood: " + why)));
                out.writeInt(HEAD_BYTES + answer.length);
                out.writeByte(Link.Kind.ANSWER.ordinal());
                out.writeLong(id);
                out.write(answer);
            }
        } catch (IOException e) {
            // the client is gone
        }
    }

    private static void expect(Request request, @Nullable Secret token, Response expected) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> served = CompletableFuture.runAsync(() -> serve(listener));
            Member member = new Member("m", "127.0.0.1", listener.getLocalPort());
            try (MemberChannels channels =
                    new MemberChannels("concord", LinkCompression.OFF, null, token, Traces.none())) {
                for (int i = 0; i < 3; i++) {
                    assertThat(channels.call(member, request, Duration.ofSeconds(10))
                                    .get(10, TimeUnit.SECONDS))
                            .isEqualTo(expected);
                }
            }
            served.get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void aClientWithATokenIsStillServed() throws Exception {
        expect(new Request.Fence(), new Secret("token-of-the-job-0123456789"), new Response.Done());
    }

    @Test
    void aWriteToForwardIsSentAsAPlainAppend() throws Exception {
        expect(FORWARD, null, new Response.NotLeader(null));
    }

    @Test
    void anOlderMemberReportsItsStatusWithoutClients() throws Exception {
        assertThat(HERE.status().clients()).isNull();
        expect(new Request.Probe(null, true), null, HERE);
    }
}
