package io.concordcache.raft.tls;

import io.concordcache.raft.store.StartException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Loads the files that {@link TlsSettings} name, and validates them as far as is possible without a peer. */
final class TlsFiles {
    /** The password of the in-memory key stores that hold PEM content. */
    private static final char[] IN_MEMORY = new char[0];
    /** The magic bytes of a legacy JKS store. */
    private static final byte[] JKS = {(byte) 0xfe, (byte) 0xed, (byte) 0xfe, (byte) 0xed};

    private final TlsSettings settings;
    private List<X509Certificate> ownChain = List.of();
    private List<X509Certificate> authorities = List.of();

    private TlsFiles(TlsSettings settings) {
        this.settings = settings;
    }

    /** @param certificates those whose expiry ends new connections */
    record Loaded(SSLContext context, List<CertificateMonitor.Watched> certificates) {}

    /** @throws StartException naming the file, the problem and the remedy */
    static Loaded load(TlsSettings settings) {
        TlsFiles files = new TlsFiles(settings);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(files.trust());
            context.init(files.keyManagers(), trust.getTrustManagers(), null);
            // Session resumption would skip the certificate check; connections are long-lived anyway.
            context.getServerSessionContext().setSessionTimeout(1);
            context.getClientSessionContext().setSessionTimeout(1);
            return new Loaded(context, CertificateMonitor.select(files.ownChain, files.authorities));
        } catch (GeneralSecurityException | IOException e) {
            throw new StartException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private KeyManager @Nullable [] keyManagers() throws GeneralSecurityException, IOException {
        Path certificate = settings.certificate();
        Path key = settings.key();
        Path store = settings.keystore();
        if (certificate != null && key != null) {
            List<X509Certificate> chain = certificates(certificate);
            return managers(certificate, chain, key(key));
        }
        return store == null ? null : stored(store);
    }

    private PrivateKey key(Path file) throws GeneralSecurityException, IOException {
        String text = text(file);
        boolean encrypted;
        try {
            encrypted = Pem.isEncrypted(text);
        } catch (GeneralSecurityException e) {
            throw bad(file, String.valueOf(e.getMessage()), e);
        }
        char[] password = encrypted ? password(file) : IN_MEMORY;
        try {
            return Pem.key(text, password);
        } catch (GeneralSecurityException e) {
            throw bad(file, String.valueOf(e.getMessage()), e);
        }
    }

    private KeyManager[] stored(Path file) throws GeneralSecurityException, IOException {
        Opened opened = open(file);
        KeyStore store = opened.store;
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias)) {
                keys.add(alias);
            }
        }
        if (keys.size() != 1) {
            throw bad(file, "holds " + keys.size() + " private keys; it must hold one", null);
        }
        List<X509Certificate> chain = new ArrayList<>();
        for (Certificate each : store.getCertificateChain(keys.get(0))) {
            chain.add((X509Certificate) each);
        }
        try {
            return managers(file, chain, (PrivateKey) store.getKey(keys.get(0), opened.password));
        } catch (UnrecoverableKeyException e) {
            throw bad(file, "has a key whose password differs from the store's; use the same password for both", e);
        }
    }

    private KeyManager[] managers(Path file, List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        ownChain = chain;
        checkDates(file, chain.get(0));
        if (!keyMatchesCertificate(chain.get(0), key)) {
            throw bad(
                    file,
                    "has a certificate (" + chain.get(0).getSubjectX500Principal()
                            + ") that does not match the private key; the node's own certificate must come first, and"
                            + " certificate and key must be replaced together",
                    null);
        }
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, IN_MEMORY);
        own.setKeyEntry("own", key, IN_MEMORY, chain.toArray(new X509Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(own, IN_MEMORY);
        return factory.getKeyManagers();
    }

    private static void checkDates(Path file, X509Certificate certificate) throws GeneralSecurityException {
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException e) {
            throw bad(
                    file,
                    "has a certificate that expired at "
                            + certificate.getNotAfter().toInstant() + "; renew it",
                    e);
        } catch (CertificateNotYetValidException e) {
            throw bad(
                    file,
                    "has a certificate that is not valid before "
                            + certificate.getNotBefore().toInstant() + "; check the clock",
                    e);
        }
    }

    private static boolean keyMatchesCertificate(X509Certificate certificate, PrivateKey key)
            throws GeneralSecurityException {
        String kind = certificate.getPublicKey().getAlgorithm();
        if (!kind.equals(key.getAlgorithm())) {
            return false;
        }
        Signature signature = Signature.getInstance(
                switch (kind) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> kind;
                });
        byte[] sample = {1, 2, 3};
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(sample);
        return signature.verify(signed);
    }

    private KeyStore trust() throws GeneralSecurityException, IOException {
        Path file = settings.trust();
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, IN_MEMORY);
        authorities = isStore(bytes(file)) ? trusted(file) : certificates(file);
        for (X509Certificate each : authorities) {
            trusted.setCertificateEntry("trusted" + trusted.size(), each);
        }
        return trusted;
    }

    private List<X509Certificate> trusted(Path file) throws GeneralSecurityException, IOException {
        KeyStore store = open(file).store;
        List<X509Certificate> certificates = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                certificates.add((X509Certificate) store.getCertificate(alias));
            }
        }
        if (certificates.isEmpty()) {
            throw bad(
                    file,
                    store.size() > 0
                            ? "holds keys, but no trusted certificate"
                            : "holds no certificate that is marked as trusted, which 'openssl pkcs12' does not do;"
                                    + " use the PEM file with the certificates instead, or create the store with"
                                    + " 'keytool -importcert'",
                    null);
        }
        return certificates;
    }

    /** Whether this is a key store, rather than text or a certificate. */
    private static boolean isStore(byte[] bytes) {
        return isJks(bytes) || (isBinary(bytes) && !isCertificate(bytes));
    }

    private static boolean isJks(byte[] bytes) {
        return bytes.length > JKS.length && Arrays.equals(bytes, 0, JKS.length, JKS, 0, JKS.length);
    }

    /** Whether this is an ASN.1 sequence, rather than text. */
    private static boolean isBinary(byte[] bytes) {
        return bytes.length > 2 && bytes[0] == Der.SEQUENCE && bytes[1] < 0;
    }

    /** A certificate begins with a nested sequence, a key store with its version. */
    private static boolean isCertificate(byte[] bytes) {
        int first = 2 + (bytes[1] & 0x7f);
        return first < bytes.length && bytes[first] == Der.SEQUENCE;
    }

    private static List<X509Certificate> certificates(Path file) throws GeneralSecurityException, IOException {
        byte[] bytes = bytes(file);
        try {
            if (isBinary(bytes) && isCertificate(bytes)) {
                return List.of((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes)));
            }
            return Pem.certificates(text(file));
        } catch (CertificateException e) {
            throw bad(file, "holds a corrupt certificate", e);
        } catch (GeneralSecurityException e) {
            throw bad(file, String.valueOf(e.getMessage()), e);
        }
    }

    /** A store, and the password that opened it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Opened(KeyStore store, char[] password) {}

    private Opened open(Path file) throws GeneralSecurityException, IOException {
        byte[] bytes = bytes(file);
        char[] password = password(file);
        KeyStore store = KeyStore.getInstance(isJks(bytes) ? "JKS" : "PKCS12");
        try {
            store.load(new ByteArrayInputStream(bytes), password);
            return new Opened(store, password);
        } catch (IOException e) {
            boolean isAscii = new String(password).chars().allMatch(c -> c < 0x80);
            throw e.getCause() instanceof UnrecoverableKeyException
                    ? bad(
                            file,
                            "cannot be opened: the password is wrong"
                                    + (isAscii ? "" : ", or has non-ASCII characters, which Java does not accept here"),
                            e)
                    : bad(file, "is not a PKCS #12 store, or is corrupt", e);
        }
    }

    private char[] password(Path store) throws GeneralSecurityException, IOException {
        Secret given = settings.keystorePassword();
        Path file = settings.keystorePasswordFile();
        if (given != null) {
            return given.value().toCharArray();
        }
        if (file == null) {
            throw bad(
                    store,
                    "needs a password: set tls.keystore-password-file to a file that holds it, or set the"
                            + " environment variable CONCORD_TLS_KEYSTORE_PASSWORD",
                    null);
        }
        String password = text(file).lines().findFirst().orElse("");
        if (!TextFile.isDecoded(password)) {
            throw bad(file, TextFile.NOT_UTF_8, null);
        }
        return password.toCharArray();
    }

    private static String text(Path file) throws GeneralSecurityException, IOException {
        return TextFile.decode(bytes(file));
    }

    private static byte[] bytes(Path file) throws GeneralSecurityException, IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw bad(file, "does not exist", e);
        } catch (IOException e) {
            throw bad(file, "cannot be read: " + e, e);
        }
    }

    private static GeneralSecurityException bad(Path file, String problem, @Nullable Throwable cause) {
        return new GeneralSecurityException("the file " + file.toAbsolutePath() + " " + problem, cause);
    }
}
