package io.concordcache.raft.link;

import io.concordcache.raft.tls.Tls;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.CertificateExpiredException;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The handshake of a {@link Link}: magic bytes, followed by TLS if the cluster uses it. */
public final class Handshake {
    /** The first bytes of a plaintext link, which distinguish it from HTTP/2. */
    private static final byte[] MAGIC = {'C', 'N', 'C', 1};

    /** The first bytes of a TLS link, sent before the TLS handshake; the peer echoes them inside TLS. */
    private static final byte[] MAGIC_TLS = {'C', 'N', 'C', 2};

    /**
     * How long a member allows for a whole inbound handshake. It includes the work of the peer, whose JVM may still
     * have to load its TLS classes.
     */
    public static final int ACCEPT_MILLIS = 4000;

    /** The connecting side's timeout for each response. An election may wait this long for an appender to stop. */
    static final int RESPONSE_MILLIS = 2000;

    private static final int CONNECT_MILLIS = 500;

    private Handshake() {}

    /** Returns the first bytes of a plaintext link. */
    public static byte[] magic() {
        return MAGIC.clone();
    }

    /** Returns the first bytes of a TLS link. */
    public static byte[] tlsMagic() {
        return MAGIC_TLS.clone();
    }

    /** Resolves the host, and connects within half a second. */
    static void connect(Socket socket, String host, int port) throws IOException {
        socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
        socket.setTcpNoDelay(true);
        TcpKeepAlive.enable(socket);
    }

    /**
     * Performs the handshake on a new outbound connection.
     *
     * @param tls null for plaintext
     * @return the socket to use from now on
     * @throws RefusedLinkException if the peer is reachable, but TLS fails
     */
    static Socket perform(Socket socket, InetSocketAddress address, @Nullable Tls tls) throws IOException {
        if (tls == null) {
            socket.getOutputStream().write(MAGIC);
            return socket;
        }
        return secure(socket, address, tls);
    }

    private static Socket secure(Socket socket, InetSocketAddress address, Tls tls) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RESPONSE_MILLIS);
        socket.getOutputStream().write(MAGIC_TLS);
        try {
            Socket secured = tls.connect(socket, address.getHostString(), address.getPort());
            // Only the echo proves that the peer has accepted our certificate.
            if (!Arrays.equals(secured.getInputStream().readNBytes(MAGIC_TLS.length), MAGIC_TLS)) {
                throw new IOException("the connection was closed");
            }
            socket.setSoTimeout(0);
            return secured;
        } catch (IOException e) {
            String problem = "TLS with " + address.getHostString() + ":" + address.getPort() + " failed: " + explain(e);
            boolean cutOff = !(e instanceof SSLException) || e.getCause() instanceof EOFException;
            throw cutOff ? new IOException(problem, e) : new RefusedLinkException(problem, e);
        }
    }

    private static String explain(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "the member's certificate has expired (" + cause.getMessage()
                        + "); renew it as docs/security.md#renewing-certificates describes";
            }
        }
        return failure.getMessage() + "; check that both sides use TLS, that this side has a certificate"
                + " (tls.certificate), that each trusts the certificate of the other (tls.trust), that none has expired, and that the member's is for this host";
    }

    /** Confirms to the connecting side that its certificate was accepted. */
    public static void accepted(Socket secured) throws IOException {
        secured.getOutputStream().write(MAGIC_TLS);
    }
}
