package io.concordcache.raft.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses PEM certificates and keys (RFC 7468, and OpenSSL's legacy formats). Text outside the blocks is ignored. */
final class Pem {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
    private static final String DASHES = "-----";
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");
    private static final String ENCRYPTED = "ENCRYPTED PRIVATE KEY";
    private static final List<String> KEY_KINDS = List.of("EC", "RSA", "EdDSA");

    private static final byte[] ZERO = Der.element(Der.INTEGER, new byte[1]);
    /** The algorithm rsaEncryption with its parameter NULL. */
    private static final byte[] RSA = Der.element(
            Der.SEQUENCE, Der.element(Der.OBJECT_ID, new byte[] {42, -122, 72, -122, -9, 13, 1, 1, 1}), new byte[] {5, 0
            });

    private static final byte[] EC = Der.element(Der.OBJECT_ID, new byte[] {42, -122, 72, -50, 61, 2, 1});
    private static final int EC_CURVE = 0xa0;

    private Pem() {}

    /** @param body in the legacy format, starts with headers such as {@code Proc-Type: 4,ENCRYPTED} */
    private record Block(String label, String body) {
        private int headers() {
            int colon = body.lastIndexOf(':'); // never occurs in Base64
            return colon < 0 ? 0 : Math.max(colon, body.indexOf('\n', colon));
        }

        boolean hasLegacyEncryption() {
            return body.substring(0, headers()).contains("ENCRYPTED");
        }

        byte[] bytes() throws GeneralSecurityException {
            try {
                return Base64.getMimeDecoder().decode(body.substring(headers()));
            } catch (IllegalArgumentException e) {
                throw new GeneralSecurityException("is not valid PEM: a block is corrupt", e);
            }
        }
    }

    private static List<Block> blocks(String text) throws GeneralSecurityException {
        List<Block> found = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int from = 0;
        while (begin.find(from)) {
            from = begin.end();
            String label = begin.group(1);
            int end = text.indexOf(DASHES, from);
            if (end >= 0 && text.startsWith(DASHES + "END " + label + DASHES, end)) {
                found.add(new Block(label, text.substring(from, end)));
                from = end + DASHES.length();
            }
        }
        if (found.isEmpty()) {
            throw new GeneralSecurityException(
                    text.contains(DASHES + "BEGIN ")
                            ? "is not valid PEM: no -----BEGIN line has a matching -----END line; is the file truncated?"
                            : "is not valid PEM: it has no -----BEGIN line");
        }
        return found;
    }

    /** Returns all certificates in file order; at least one. */
    static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> found = new ArrayList<>();
        for (Block block : blocks(text)) {
            if (CERTIFICATES.contains(block.label)) {
                try {
                    found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
                } catch (CertificateException e) {
                    throw new GeneralSecurityException("holds a corrupt certificate", e);
                }
            }
        }
        if (found.isEmpty()) {
            throw new GeneralSecurityException("holds no certificate");
        }
        return found;
    }

    private static Block keyBlock(String text) throws GeneralSecurityException {
        List<Block> keys = blocks(text).stream()
                .filter(block -> block.label.endsWith("PRIVATE KEY"))
                .toList();
        if (keys.size() != 1) {
            throw new GeneralSecurityException("holds " + keys.size() + " private keys; it must hold one");
        }
        return keys.get(0);
    }

    /** Whether {@link #key} needs a password for the private key. */
    static boolean isEncrypted(String text) throws GeneralSecurityException {
        return keyBlock(text).label.equals(ENCRYPTED);
    }

    /**
     * Returns the only private key, which may be PKCS #8 (encrypted or not), PKCS #1 or SEC 1.
     *
     * @param password ignored if the key is not encrypted
     */
    static PrivateKey key(String text, char[] password) throws GeneralSecurityException {
        Block key = keyBlock(text);
        if (key.hasLegacyEncryption()) {
            throw new GeneralSecurityException("holds a key with OpenSSL's legacy encryption (Proc-Type:"
                    + " 4,ENCRYPTED), which is weak and not supported; convert it: openssl pkcs8 -topk8 -v2"
                    + " aes-256-cbc, or without a password: openssl pkcs8 -topk8 -nocrypt");
        }
        byte[] bytes = key.bytes();
        return switch (key.label) {
            case "PRIVATE KEY" -> key(bytes);
            case "RSA PRIVATE KEY" -> key(Der.element(Der.SEQUENCE, ZERO, RSA, Der.element(Der.OCTETS, bytes)));
            case "EC PRIVATE KEY" -> key(Der.element(Der.SEQUENCE, ZERO, curve(bytes), Der.element(Der.OCTETS, bytes)));
            case ENCRYPTED -> decrypted(bytes, password);
            default ->
                throw new GeneralSecurityException("holds a key as '" + key.label
                        + "', which is not supported; create a PKCS #8 key, for example with openssl genpkey");
        };
    }

    private static PrivateKey decrypted(byte[] bytes, char[] password) throws GeneralSecurityException {
        byte[] plain = EncryptedKey.decrypt(bytes, password);
        try {
            return key(plain);
        } catch (GeneralSecurityException e) {
            throw EncryptedKey.wrongPassword(e); // one in 256 wrong passwords yields valid padding
        }
    }

    /** Returns the algorithm identifier with the curve that a SEC 1 key names. */
    private static byte[] curve(byte[] key) throws GeneralSecurityException {
        Der fields = Der.of(key).within(Der.SEQUENCE);
        fields.content(Der.INTEGER);
        fields.content(Der.OCTETS);
        if (!fields.isNext(EC_CURVE)) {
            throw new GeneralSecurityException(
                    "holds a key that does not name its curve; convert it to PKCS #8: openssl"
                            + " pkcs8 -topk8 -nocrypt");
        }
        return Der.element(Der.SEQUENCE, EC, fields.content(EC_CURVE));
    }

    private static PrivateKey key(byte[] pkcs8) throws GeneralSecurityException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(pkcs8);
        for (String kind : KEY_KINDS) {
            try {
                return KeyFactory.getInstance(kind).generatePrivate(spec);
            } catch (InvalidKeySpecException e) {
                // try the next algorithm
            }
        }
        throw new GeneralSecurityException(
                "holds a corrupt private key, or one whose algorithm is not among " + KEY_KINDS);
    }
}
