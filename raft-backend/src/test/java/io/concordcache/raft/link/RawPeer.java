package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;

/** A test client of a member's port that may violate the protocol. Waits five seconds for each response. */
public final class RawPeer implements Closeable {
    public static final byte[] MAGIC = Handshake.magic();
    public static final byte[] MAGIC_TLS = Handshake.tlsMagic();

    private static final int PATIENCE_MILLIS = 5000;
    private static final int HEAD_BYTES = 9;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    private RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(PATIENCE_MILLIS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    /** Connects without sending anything. */
    public static RawPeer silent(Member to) throws IOException {
        return new RawPeer(new Socket(to.host(), to.port()));
    }

    /** Connects and performs the link handshake. */
    public static RawPeer greeted(Member to) throws IOException {
        RawPeer peer = silent(to);
        peer.out.write(Handshake.magic());
        return peer;
    }

    /** Connects and performs the link handshake over TLS. */
    public static RawPeer greeted(Member to, TlsSettings as) throws IOException {
        try (Tls tls = Tls.open(as)) { // first, because the member limits the time for a handshake
            RawPeer peer = silent(to).write(Handshake.tlsMagic());
            RawPeer secured = new RawPeer(tls.connect(peer.socket, to.host(), to.port()));
            assertThat(secured.in.readNBytes(Handshake.tlsMagic().length)).isEqualTo(Handshake.tlsMagic());
            return secured;
        }
    }

    public Socket socket() {
        return socket;
    }

    public RawPeer write(byte... bytes) throws IOException {
        out.write(bytes);
        return this;
    }

    /** A frame header, regardless of what follows. */
    public RawPeer head(int length, int kind) throws IOException {
        out.write(ByteBuffer.allocate(5).putInt(length).put((byte) kind).array());
        return this;
    }

    public RawPeer frame(Link.Kind kind, byte[] body) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + HEAD_BYTES + body.length);
        out.write(frame.putInt(HEAD_BYTES + body.length)
                .put((byte) kind.ordinal())
                .putLong(1)
                .put(body)
                .array());
        return this;
    }

    public RawPeer call(Request request) throws IOException {
        return call("concord", request);
    }

    public RawPeer call(String cluster, Request request) throws IOException {
        return frame(Link.Kind.CALL, bytes(RequestCodec.encode(cluster, request)));
    }

    public static byte[] bytes(ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        return bytes;
    }

    /** A received frame. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Frame(Link.Kind kind, byte[] body) {
        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        public Response response() {
            assertThat(kind).isEqualTo(Link.Kind.ANSWER);
            return ResponseCodec.decode(ByteBuffer.wrap(body));
        }
    }

    public Frame read() throws IOException {
        int length = in.readInt() - HEAD_BYTES;
        Link.Kind kind = Link.Kind.values()[in.readByte()];
        long unusedId = in.readLong();
        Frame frame = new Frame(kind, in.readNBytes(length));
        assertThat(frame.text()).doesNotContain("\tat ").doesNotContain("java.").doesNotContain("io.concordcache");
        return frame;
    }

    /** The rejection of a request. */
    public Response.Failed refusal() throws IOException {
        Response response = read().response();
        assertThat(response).isInstanceOf(Response.Failed.class);
        Response.Failed failed = (Response.Failed) response;
        assertThat(failed.kind()).isEqualTo(Response.Failed.Kind.REJECTED);
        return failed;
    }

    /** Whether the peer closes the connection within the timeout; reads anything that it sends first. */
    public boolean isCutOff() throws IOException {
        long deadline = System.nanoTime() + PATIENCE_MILLIS * 1_000_000L;
        byte[] some = new byte[1 << 10];
        try {
            while (System.nanoTime() - deadline < 0) {
                if (in.read(some) < 0) {
                    return true;
                }
            }
            return false;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (EOFException | SocketException | SSLException e) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
