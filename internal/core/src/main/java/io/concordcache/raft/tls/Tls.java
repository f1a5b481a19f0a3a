package io.concordcache.raft.tls;

import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.metrics.CertificateValidity;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of one node. It polls its files every second, and new connections use changed files once they are
 * valid. Invalid files are ignored with one warning. It also warns of certificates that expire soon. Thread-safe.
 *
 * <p>Only TLS 1.3 is enabled, because both sides always support it.
 */
public final class Tls implements AutoCloseable {
    /** The enabled protocol versions. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3");

    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

    /** Shared, because a member and its admin port usually have the same files. */
    private static final CertificateMonitor EXPIRY = new CertificateMonitor();

    private final TlsSettings settings;
    private final String user;
    private final FileChangeDetector watch;
    private final ScheduledExecutorService timer;
    private volatile TlsFiles.Loaded loaded;

    private Tls(TlsSettings settings, String user) {
        this.user = user;
        this.settings = settings;
        watch = new FileChangeDetector(settings.files());
        loaded = TlsFiles.load(settings);
        warnOfExpiry();
        timer = FileChangeDetector.startPolling("concord-tls", () -> {
            reloadIfChanged();
            warnOfExpiry();
        });
    }

    /**
     * Reads the files and starts watching them.
     *
     * @throws StartException if a file is missing or invalid; the message names it and the remedy
     */
    public static Tls open(TlsSettings settings) {
        return new Tls(settings, "TLS");
    }

    /** Opens the files as {@link #open} does, and names the admin port when it logs a reload. */
    public static Tls openForAdminPort(TlsSettings settings) {
        return new Tls(settings, "TLS of the admin port");
    }

    /** Reloads changed files, at the second poll that finds them in the same state. */
    synchronized void reloadIfChanged() {
        try {
            if (!watch.hasChanged()) {
                return;
            }
            loaded = TlsFiles.load(settings);
            LOG.info("{}: reloaded the files for new connections: {}", user, settings.files());
        } catch (StartException e) {
            LOG.warn("{}: cannot load the changed files; keeping the previous ones: {}", user, e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("{}: cannot load the changed files; keeping the previous ones", user, e);
        }
    }

    private void warnOfExpiry() {
        for (String warning : EXPIRY.dueWarnings(loaded.certificates(), System.currentTimeMillis())) {
            LOG.warn(
                    "TLS: {}. Open connections outlive it, but new ones then fail, as at the next failover. Replace the files as docs/security.md#renewing-certificates describes, which needs no restart: {}",
                    warning,
                    settings.files());
        }
    }

    /** Returns the lifetimes of the current certificate and of its authority. */
    public List<CertificateValidity> certificates() {
        return loaded.certificates().stream()
                .map(CertificateMonitor.Watched::validity)
                .toList();
    }

    /** Returns the current context; call it for each new connection. */
    public SSLContext context() {
        return loaded.context();
    }

    public boolean demandsClientCertificate() {
        return settings.demandClientCertificate();
    }

    /**
     * Performs the client-side handshake, and verifies that the server's certificate names the host. Blocks.
     *
     * @throws IOException if either side rejects the other, as far as this side knows by then
     */
    public SSLSocket connect(Socket connected, String host, int port) throws IOException {
        SSLSocket socket = (SSLSocket) context().getSocketFactory().createSocket(connected, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(PROTOCOLS.toArray(new String[0]));
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** Performs the server-side handshake. Blocks. The caller closes the accepted socket, also after a failure. */
    public SSLSocket accept(Socket accepted) throws IOException {
        SSLSocket socket = (SSLSocket) context()
                .getSocketFactory()
                .createSocket(accepted, accepted.getInetAddress().getHostAddress(), accepted.getPort(), false);
        socket.setUseClientMode(false);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(PROTOCOLS.toArray(new String[0]));
        if (demandsClientCertificate()) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(true);
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
