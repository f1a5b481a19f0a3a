package io.concordcache.raft.link;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that makes one blocking call at a time, and can then be extended to another server with {@link Request.Relay}. TLS with
 * that server runs inside TLS with the first. Used by one thread; any may close it.
 */
final class Tunnel implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final Credentials credentials;
    private final Socket socket = new Socket();
    private volatile Socket innermost = socket;

    /** @param tls null for plaintext */
    record Credentials(
            String cluster, @Nullable Tls tls, @Nullable Secret token) {}

    Tunnel(Credentials credentials) {
        this.credentials = credentials;
    }

    /** Connects directly. The {@link #handshake} remains to be done. */
    void connect(Member server) throws IOException {
        Handshake.connect(socket, server.host(), server.port());
    }

    /** Connects through a server of the home shard. The {@link #handshake} with the target remains to be done. */
    void connect(Member home, Member target) throws IOException {
        try {
            connect(home);
            handshake(home);
            Secret token = credentials.token;
            if (token != null) {
                var _ = call(new Request.Token(token.value()));
            }
            Response response = call(new Request.Relay(target.address()));
            if (response instanceof Response.Failed failed) {
                throw new IOException(failed.message());
            }
        } catch (IOException e) {
            throw new IOException("the home server " + home.address() + " does not relay: " + e.getMessage(), e);
        }
    }

    void handshake(Member server) throws IOException {
        innermost = Handshake.perform(
                innermost, InetSocketAddress.createUnresolved(server.host(), server.port()), credentials.tls);
    }

    /** Reads no byte beyond the response. */
    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    Response call(Request request) throws IOException {
        socket.setSoTimeout(Handshake.RESPONSE_MILLIS);
        ByteBuffer frame = Link.frame(Link.Kind.CALL, 0, RequestCodec.encode(credentials.cluster, request));
        innermost.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.remaining());
        ByteBuffer head = read(Link.HEAD_BYTES);
        int length = head.getInt() - (Link.HEAD_BYTES - Integer.BYTES);
        if (length < 0 || length > MAX_RESPONSE_BYTES || head.get() != Link.Kind.ANSWER.ordinal()) {
            throw new IOException("unexpected response");
        }
        ByteBuffer body = read(length);
        socket.setSoTimeout(0);
        try {
            return ResponseCodec.decode(body);
        } catch (CorruptDataException e) {
            throw new IOException("cannot decode the response", e);
        }
    }

    private ByteBuffer read(int length) throws IOException {
        byte[] bytes = innermost.getInputStream().readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the connection was closed");
        }
        return ByteBuffer.wrap(bytes);
    }

    /** Returns the TCP socket. */
    Socket socket() {
        return socket;
    }

    /** Returns the socket to read and write. */
    Socket innermost() {
        return innermost;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close cleanly", e);
        }
    }
}
