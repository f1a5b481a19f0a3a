package io.concordcache.admin;

import io.concordcache.raft.tls.TlsSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Settings of an admin port.
 *
 * @param address where to listen; port 0 picks a free port
 * @param tls the TLS settings, or null for plain HTTP. Callers may present a certificate instead of a token; the
 *     settings say whether one is required
 * @param accessFile the file that grants roles, or null for the member's own. If neither exists, every caller may do
 *     everything; but if the member requires client certificates, a caller needs one too, except for health and metrics
 * @param maxBody the largest request body in bytes (default 16 MiB); each of 32 concurrent requests may use that much
 *     memory
 */
public record AdminSettings(
        InetSocketAddress address,
        @Nullable TlsSettings tls,
        @Nullable Path accessFile,
        int maxBody) {
    static final int MAX_BODY = 16 << 20;

    public AdminSettings {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("the admin port cannot listen at '" + address.getHostString()
                    + "': unknown host; specify an address of this machine");
        }
        if (tls != null && !tls.hasCertificate()) {
            throw new IllegalArgumentException(
                    "the admin port needs a certificate to use TLS: specify --tls-certificate and"
                            + " --tls-key, or --tls-keystore");
        }
        if (!address.getAddress().isLoopbackAddress() && (tls == null || accessFile == null)) {
            throw new IllegalArgumentException("an admin port on a non-loopback address (" + address.getHostString()
                    + ":" + address.getPort()
                    + ") needs TLS (--tls) and an access file (--access-file)");
        }
        if (maxBody < 1) {
            throw new IllegalArgumentException("maxBody must be positive, not " + maxBody);
        }
    }

    /** Creates settings with the default body limit. */
    public static AdminSettings of(InetSocketAddress address, @Nullable TlsSettings tls, @Nullable Path accessFile) {
        return new AdminSettings(address, tls, accessFile, MAX_BODY);
    }
}
