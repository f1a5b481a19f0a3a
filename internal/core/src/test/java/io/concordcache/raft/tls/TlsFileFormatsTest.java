package io.concordcache.raft.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.store.StartException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys, certificates and stores in the forms in which cert-manager, OpenSSL, keytool and Windows write them. */
@Timeout(120)
@Tag("slow")
class TlsFileFormatsTest {
    private static final String PASSWORD = "pässword";
    private static final byte[] P_256 = {6, 8, 42, -122, 72, -50, 61, 3, 1, 7};

    private static KeyPair rsa;

    private final TestCa authority = new TestCa("authority");

    @TempDir
    private Path directory;

    @BeforeAll
    static void makeKey() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
    }

    /** Settings with files whose key is replaced by this text. */
    private TlsSettings with(TestCa.Issued issued, String key) throws IOException {
        TlsSettings settings = authority.write(directory, issued);
        Files.writeString(file("key.pem"), key);
        return settings;
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private TlsSettings withPassword(TlsSettings of, String password) throws IOException {
        return new TlsSettings(
                of.certificate(),
                of.key(),
                of.keystore(),
                Files.writeString(file("password"), password + "\r\nanother line\n"),
                null,
                of.trust(),
                true);
    }

    /** Loads all files, which verifies by a signature that the key matches the certificate. */
    private static void read(TlsSettings settings) {
        try (Tls tls = Tls.open(settings)) {
            assertThat(tls.context()).isNotNull();
        }
    }

    private static void refused(TlsSettings settings, String... words) {
        assertThatThrownBy(() -> Tls.open(settings).close())
                .isInstanceOf(StartException.class)
                .message()
                .contains(words)
                .hasLineCount(1);
    }

    private static byte[] pkcs1(PrivateKey key) {
        RSAPrivateCrtKey crt = (RSAPrivateCrtKey) key;
        byte[][] numbers = List.of(
                        BigInteger.ZERO,
                        crt.getModulus(),
                        crt.getPublicExponent(),
                        crt.getPrivateExponent(),
                        crt.getPrimeP(),
                        crt.getPrimeQ(),
                        crt.getPrimeExponentP(),
                        crt.getPrimeExponentQ(),
                        crt.getCrtCoefficient())
                .stream()
                .map(number -> Der.element(Der.INTEGER, number.toByteArray()))
                .toArray(byte[][]::new);
        return Der.element(Der.SEQUENCE, numbers);
    }

    @Test
    void readsAPkcs1Key() throws Exception {
        read(with(authority.issue("a", rsa, "a.example"), TestCa.pem("RSA PRIVATE KEY", pkcs1(rsa.getPrivate()))));
    }

    @Test
    void readsASec1Key() throws Exception {
        TestCa.Issued own = authority.issue("a", "a.example");
        byte[] number = ((ECPrivateKey) own.key()).getS().toByteArray();
        byte[] padded = new byte[32];
        int length = Math.min(number.length, padded.length);
        System.arraycopy(number, number.length - length, padded, padded.length - length, length);
        byte[] one = Der.element(Der.INTEGER, new byte[] {1});
        byte[] curve = Der.element(0xa0, P_256);
        String parameters = TestCa.pem("EC PARAMETERS", P_256);
        read(with(
                own,
                parameters
                        + TestCa.pem(
                                "EC PRIVATE KEY",
                                Der.element(Der.SEQUENCE, one, Der.element(Der.OCTETS, padded), curve))));
        refused(
                with(
                        own,
                        TestCa.pem("EC PRIVATE KEY", Der.element(Der.SEQUENCE, one, Der.element(Der.OCTETS, padded)))),
                "key.pem holds a key that does not name its curve",
                "openssl pkcs8");
    }

    private static byte[] id(String hex) {
        return Der.element(Der.OBJECT_ID, HexFormat.of().parseHex(hex));
    }

    private static String pem(byte[] algorithm, byte[] encrypted) {
        return TestCa.pem(
                "ENCRYPTED PRIVATE KEY", Der.element(Der.SEQUENCE, algorithm, Der.element(Der.OCTETS, encrypted)));
    }

    /** Encrypts with PBES2 (RFC 8018) and the cipher of this id. */
    private static String encrypted(PrivateKey key, String cipher, int keyBytes, String id, String password)
            throws Exception {
        byte[] salt = {1, 2, 3, 4, 5, 6, 7, 8};
        SecretKey derived = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 1000, keyBytes * 8));
        Cipher encryption = Cipher.getInstance(cipher + "/CBC/PKCS5Padding");
        encryption.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(derived.getEncoded(), cipher));
        byte[] hash = Der.element(Der.SEQUENCE, id("2a864886f70d0209"), new byte[] {5, 0});
        byte[] derivation = Der.element(
                Der.SEQUENCE,
                id("2a864886f70d01050c"),
                Der.element(
                        Der.SEQUENCE,
                        Der.element(Der.OCTETS, salt),
                        Der.element(Der.INTEGER, new byte[] {3, (byte) 0xe8}),
                        hash));
        byte[] way = Der.element(Der.SEQUENCE, id(id), Der.element(Der.OCTETS, encryption.getIV()));
        return pem(
                Der.element(Der.SEQUENCE, id("2a864886f70d01050d"), Der.element(Der.SEQUENCE, derivation, way)),
                encryption.doFinal(key.getEncoded()));
    }

    private static String encrypted(PrivateKey key, String password) throws Exception {
        return encrypted(key, "AES", 32, "60864801650304012a", password);
    }

    @ParameterizedTest
    @CsvSource({
        "AES, 16, 608648016503040102",
        "AES, 24, 608648016503040116",
        "AES, 32, 60864801650304012a",
        "DESede, 24, 2a864886f70d0307"
    })
    void anEncryptedKeyIsReadWithItsPassword(String cipher, int keyBytes, String id) throws Exception {
        TestCa.Issued own = authority.issue("a", "a.example");
        TlsSettings settings = with(own, encrypted(own.key(), cipher, keyBytes, id, PASSWORD));
        read(withPassword(settings, PASSWORD));
        refused(withPassword(settings, "another"), "key.pem cannot be decrypted: the password is wrong");
        refused(settings, "key.pem needs a password", "tls.keystore-password-file", "CONCORD_TLS_KEYSTORE_PASSWORD");
    }

    @Test
    void readsAKeyEncryptedByTheJdk() throws Exception {
        TestCa.Issued own = authority.issue("a", "a.example");
        Cipher cipher = Cipher.getInstance("PBEWithSHA1AndDESede");
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance("PBEWithSHA1AndDESede")
                        .generateSecret(new PBEKeySpec("password".toCharArray())));
        byte[] bytes = cipher.doFinal(own.key().getEncoded());
        TlsSettings settings = with(
                own,
                TestCa.pem(
                        "ENCRYPTED PRIVATE KEY",
                        new EncryptedPrivateKeyInfo(cipher.getParameters(), bytes).getEncoded()));
        read(withPassword(settings, "password"));
        refused(withPassword(settings, PASSWORD), "the password is wrong");
    }

    @Test
    void reportsAnUnsupportedEncryptionScheme() throws Exception {
        byte[] unknown = Der.element(
                Der.SEQUENCE,
                id("2a864886f70d01050d"),
                Der.element(Der.SEQUENCE, Der.element(Der.SEQUENCE, id("2b06010401da47040b")))); // scrypt
        refused(
                withPassword(with(authority.issue("a", "a.example"), pem(unknown, new byte[16])), "x"),
                "key.pem uses an unsupported encryption scheme",
                "openssl pkcs8 -topk8");
    }

    @Test
    void reportsLegacyOpensslEncryption() throws Exception {
        refused(
                with(authority.issue("a", rsa, "a.example"), """
                        -----BEGIN RSA PRIVATE KEY-----
                        Proc-Type: 4,ENCRYPTED
                        DEK-Info: AES-256-CBC,5C1C6CDD7F5B0F5F6B8F4A4E3B2F1A0D

                        AAECAwQFBgcICQoLDA0ODw==
                        -----END RSA PRIVATE KEY-----
                        """),
                "key.pem holds a key with OpenSSL's legacy encryption",
                "openssl pkcs8 -topk8");
    }

    @Test
    void reportsUnsupportedAndTruncatedKeys() throws Exception {
        TestCa.Issued own = authority.issue("a", "a.example");
        refused(with(own, TestCa.pem("OPENSSH PRIVATE KEY", new byte[9])), "'OPENSSH PRIVATE KEY'", "PKCS #8");
        String whole = TestCa.pem("PRIVATE KEY", own.key().getEncoded());
        refused(
                with(own, whole.substring(0, whole.length() - 10)),
                "key.pem is not valid PEM",
                "is the file truncated?");
        refused(with(own, "nothing"), "key.pem is not valid PEM: it has no -----BEGIN line");
        refused(with(own, TestCa.pem("RSA PRIVATE KEY", new byte[] {48, 3, 2, 1, 9})), "corrupt private key");
        refused(
                withPassword(with(own, TestCa.pem("ENCRYPTED PRIVATE KEY", new byte[] {48, 3, 2, 1, 9})), "x"),
                "corrupt private key");
    }

    @Test
    void readsWindowsTextEncodings() throws Exception {
        TestCa.Issued own = authority.issue("a", "a.example");
        TlsSettings settings = authority.write(directory, own);
        String trust = Files.readString(file("trust.pem"));
        for (String name : List.of("key.pem", "certificate.pem", "trust.pem")) {
            String text = Files.readString(file(name)).replace("\n", "\r\n");
            Files.write(file(name), ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE));
        }
        read(settings);
        Files.writeString(file("key.pem"), encrypted(own.key(), PASSWORD));
        TlsSettings encrypted = withPassword(settings, PASSWORD);
        read(encrypted);
        Files.write(file("password"), ("\uFEFF" + PASSWORD + "\r\n").getBytes(StandardCharsets.UTF_16LE));
        read(encrypted);
        Files.writeString(file("password"), "\uFEFF" + PASSWORD);
        read(encrypted);
        Files.write(file("trust.pem"), ("Köln\r\n" + trust).getBytes(StandardCharsets.ISO_8859_1));
        read(encrypted);
        Files.write(file("password"), "größer".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> read(encrypted)).hasMessageContainingAll("password", "is not UTF-8");
    }

    private static Certificate certificate(byte[] bytes) throws Exception {
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
    }

    @Test
    void readsDerCertificatesAndJksStores() throws Exception {
        TestCa.Issued own = authority.issue("a", "a.example");
        TlsSettings pem = authority.write(directory, own);
        Certificate trusted = certificate(Files.readAllBytes(file("trust.pem")));
        Path binary = Files.write(file("trust.der"), trusted.getEncoded());
        Files.write(file("certificate.der"), own.certificate());
        read(TestCa.pemSettings(file("certificate.der"), file("key.pem"), binary));

        for (String kind : List.of("JKS", "PKCS12")) {
            KeyStore store = KeyStore.getInstance(kind);
            store.load(null, null);
            store.setKeyEntry(
                    "own", own.key(), "password".toCharArray(), new Certificate[] {certificate(own.certificate())});
            store.setCertificateEntry("authority", trusted);
            try (var out = Files.newOutputStream(file(kind))) {
                store.store(out, "password".toCharArray());
            }
            read(withPassword(new TlsSettings(null, null, file(kind), null, null, file(kind), true), "password"));
            refused(
                    withPassword(new TlsSettings(null, null, file(kind), null, null, pem.trust(), true), "x"),
                    "the password is wrong");
        }
    }

    // Files written by OpenSSL

    private void openssl(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(Arrays.asList(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(file("openssl.out").toFile())
                .start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue())
                .as(String.join(" ", command) + ": " + Files.readString(file("openssl.out")))
                .isZero();
    }

    @Test
    @Tag("system")
    void readsOpensslKeys() throws Exception {
        TlsSettings ec = authority.write(directory, authority.issue("a", "a.example"));
        Path original = Files.copy(file("key.pem"), file("original.pem"));
        openssl("ec", "-in", "original.pem", "-out", "key.pem");
        assertThat(file("key.pem")).content().contains("BEGIN EC PRIVATE KEY");
        read(ec);
        for (String cipher : List.of("aes-256-cbc", "aes-192-cbc", "des3")) {
            String[] convert = {"pkcs8", "-topk8", "-v2", cipher, "-in", "original.pem", "-out", "key.pem"};
            openssl(join(convert, "-passout", "pass:" + PASSWORD));
            read(withPassword(ec, PASSWORD));
        }
        openssl("ec", "-in", "original.pem", "-aes256", "-passout", "pass:x", "-out", "key.pem");
        refused(withPassword(ec, "x"), "key.pem holds a key with OpenSSL's legacy encryption");
        assertThat(original).exists();
    }

    private static String[] join(String[] some, String... others) {
        List<String> all = new ArrayList<>(Arrays.asList(some));
        all.addAll(Arrays.asList(others));
        return all.toArray(new String[0]);
    }

    @Test
    @Tag("system")
    void readsOrExplainsOpensslStores() throws Exception {
        TlsSettings pem = authority.write(directory, authority.issue("a", "a.example"));
        openssl(
                "pkcs12",
                "-export",
                "-inkey",
                "key.pem",
                "-in",
                "certificate.pem",
                "-out",
                "own.p12",
                "-passout",
                "pass:x");
        TlsSettings stored = new TlsSettings(null, null, file("own.p12"), null, null, pem.trust(), true);
        read(withPassword(stored, "x"));
        refused(withPassword(stored, PASSWORD), "own.p12 cannot be opened", "non-ASCII characters");
        openssl("pkcs12", "-export", "-nokeys", "-in", "trust.pem", "-out", "trust.p12", "-passout", "pass:x");
        refused(
                withPassword(TestCa.pemSettings(file("certificate.pem"), file("key.pem"), file("trust.p12")), "x"),
                "trust.p12 holds no certificate that is marked as trusted",
                "openssl pkcs12",
                "keytool -importcert");
    }
}
