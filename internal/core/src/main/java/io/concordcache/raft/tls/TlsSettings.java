package io.concordcache.raft.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locations of a node's certificates and keys, and its requirements for peers.
 *
 * @param certificate PEM: this node's certificate, followed by its intermediate certificates; null with a key store, or
 *     for a client without a certificate
 * @param key PEM: the certificate's private key, as PKCS #8, PKCS #1 or SEC 1; null if and only if the certificate is
 * @param keystore PKCS #12 with one key and its certificate chain, instead of the two PEM files
 * @param keystorePasswordFile a file whose first line is the password of the stores, and of the key if it is encrypted
 * @param keystorePassword the password itself, instead of the file
 * @param trust PEM or PKCS #12: the trusted certificates, usually of CAs
 * @param demandClientCertificate whether a member rejects clients without a certificate
 */
public record TlsSettings(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path keystore,
        @Nullable Path keystorePasswordFile,
        @Nullable Secret keystorePassword,
        Path trust,
        boolean demandClientCertificate) {
    public TlsSettings {
        Objects.requireNonNull(trust, "trust");
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("a certificate and its key belong together; give both or none");
        }
        if (certificate != null && keystore != null) {
            throw new IllegalArgumentException("a certificate is given as PEM and in a key store; keep one");
        }
        if (keystorePasswordFile != null && keystorePassword != null) {
            throw new IllegalArgumentException("the password of the key store is given twice; keep one");
        }
    }

    /** Whether this node has a certificate to present. */
    public boolean hasCertificate() {
        return certificate != null || keystore != null;
    }

    List<Path> files() {
        return Stream.of(certificate, key, keystore, keystorePasswordFile, trust)
                .filter(Objects::nonNull)
                .toList();
    }
}
