package io.concordcache.server;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS options of a command, which correspond to the settings {@code tls.…}. */
final class TlsOptions {
    @Option(names = "--tls", description = "use TLS (CONCORD_TLS_ENABLED)")
    private @Nullable Boolean enabled;

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "client certificate, followed by its intermediate CAs (CONCORD_TLS_CERTIFICATE)")
    private @Nullable String certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "its private key (CONCORD_TLS_KEY)")
    private @Nullable String key;

    @Option(
            names = "--tls-keystore",
            paramLabel = "FILE",
            description = "PKCS #12 keystore, instead of certificate and key (CONCORD_TLS_KEYSTORE)")
    private @Nullable String keystore;

    @Option(
            names = "--tls-keystore-password-file",
            paramLabel = "FILE",
            description =
                    "file with the password of the keystore or of an encrypted key (CONCORD_TLS_KEYSTORE_PASSWORD_FILE; the password"
                            + " itself only as CONCORD_TLS_KEYSTORE_PASSWORD)")
    private @Nullable String passwordFile;

    @Option(names = "--tls-trust", paramLabel = "FILE", description = "trusted CA certificates (CONCORD_TLS_TRUST)")
    private @Nullable String trust;

    /** Adds the options by setting key; those that were not given are null. */
    void addTo(Map<String, @Nullable String> settings) {
        settings.put("tls.enabled", enabled == null ? null : enabled.toString());
        settings.put("tls.certificate", certificate);
        settings.put("tls.key", key);
        settings.put("tls.keystore", keystore);
        settings.put("tls.keystore-password-file", passwordFile);
        settings.put("tls.trust", trust);
    }
}
