package io.concordcache.raft.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.spec.InvalidKeySpecException;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts PKCS #8 private keys. PBES2 (RFC 8018) is implemented here, because the JDK supports only AES-128 and
 * AES-256 and OpenSSL writes more; older schemes are left to the JDK.
 */
final class EncryptedKey {
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final int MAX_ITERATIONS = 10_000_000;

    private static final Map<String, String> HASHES = Map.of(
            "2a864886f70d0207", "PBKDF2WithHmacSHA1",
            "2a864886f70d0208", "PBKDF2WithHmacSHA224",
            "2a864886f70d0209", "PBKDF2WithHmacSHA256",
            "2a864886f70d020a", "PBKDF2WithHmacSHA384",
            "2a864886f70d020b", "PBKDF2WithHmacSHA512");

    private record CipherSpec(String cipher, int keyBytes) {}

    private static final Map<String, CipherSpec> CIPHERS = Map.of(
            "60864801650304" + "0102",
            new CipherSpec("AES", 16),
            "60864801650304" + "0116",
            new CipherSpec("AES", 24),
            "60864801650304" + "012a",
            new CipherSpec("AES", 32),
            "2a864886f70d0307",
            new CipherSpec("DESede", 24));

    private EncryptedKey() {}

    /**
     * Returns the key as unencrypted PKCS #8.
     *
     * @throws GeneralSecurityException if the key is corrupt, its encryption is unsupported, or the password is wrong
     */
    static byte[] decrypt(byte[] encrypted, char[] password) throws GeneralSecurityException {
        Der envelope = Der.of(encrypted).within(Der.SEQUENCE);
        Der algorithm = envelope.within(Der.SEQUENCE);
        try {
            return id(algorithm).equals(PBES2)
                    ? decrypt(algorithm.within(Der.SEQUENCE), envelope.content(Der.OCTETS), password)
                    : decryptWithJdk(encrypted, password);
        } catch (BadPaddingException e) {
            throw wrongPassword(e);
        } catch (NoSuchAlgorithmException e) {
            throw unknown(String.valueOf(e.getMessage()), e);
        } catch (InvalidKeySpecException
                | InvalidKeyException
                | InvalidAlgorithmParameterException
                | IllegalBlockSizeException e) {
            throw new GeneralSecurityException("holds a corrupt private key", e);
        }
    }

    static GeneralSecurityException wrongPassword(Exception cause) {
        return new GeneralSecurityException("cannot be decrypted: the password is wrong", cause);
    }

    private static GeneralSecurityException unknown(String way, Exception cause) {
        return new GeneralSecurityException(
                "uses an unsupported encryption scheme (" + way
                        + "); re-encrypt it: openssl pkcs8 -topk8 -v2 aes-256-cbc",
                cause);
    }

    private static String id(Der elements) throws GeneralSecurityException {
        return HexFormat.of().formatHex(elements.content(Der.OBJECT_ID));
    }

    private static byte[] decrypt(Der parameters, byte[] encrypted, char[] password) throws GeneralSecurityException {
        Der derivation = parameters.within(Der.SEQUENCE);
        String function = id(derivation);
        if (!function.equals(PBKDF2)) {
            throw new NoSuchAlgorithmException("key derivation other than PBKDF2");
        }
        Der of = derivation.within(Der.SEQUENCE);
        byte[] salt = of.content(Der.OCTETS);
        BigInteger iterations = new BigInteger(1, nonEmpty(of.content(Der.INTEGER)));
        if (iterations.signum() == 0 || iterations.compareTo(BigInteger.valueOf(MAX_ITERATIONS)) > 0) {
            throw new NoSuchAlgorithmException(iterations + " iterations");
        }
        if (of.isNext(Der.INTEGER)) {
            of.content(Der.INTEGER); // the key length, which the cipher implies
        }
        String hash =
                of.isNext(Der.SEQUENCE) ? HASHES.get(id(of.within(Der.SEQUENCE))) : "PBKDF2WithHmacSHA1"; // the default
        Der cipher = parameters.within(Der.SEQUENCE);
        CipherSpec way = CIPHERS.get(id(cipher));
        if (hash == null || way == null) {
            throw new NoSuchAlgorithmException(hash == null ? "unknown hash" : "unknown cipher");
        }
        SecretKey key = SecretKeyFactory.getInstance(hash)
                .generateSecret(
                        new PBEKeySpec(password, nonEmpty(salt), iterations.intValueExact(), way.keyBytes * Byte.SIZE));
        Cipher decryption = Cipher.getInstance(way.cipher + "/CBC/PKCS5Padding");
        decryption.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(key.getEncoded(), way.cipher),
                new IvParameterSpec(cipher.content(Der.OCTETS)));
        return decryption.doFinal(encrypted);
    }

    private static byte[] nonEmpty(byte[] bytes) throws GeneralSecurityException {
        if (bytes.length == 0) {
            throw new InvalidKeyException("empty salt or iteration count");
        }
        return bytes;
    }

    private static byte[] decryptWithJdk(byte[] encrypted, char[] password) throws GeneralSecurityException {
        EncryptedPrivateKeyInfo info;
        try {
            info = new EncryptedPrivateKeyInfo(encrypted);
        } catch (IOException e) {
            throw new InvalidKeyException(e);
        }
        SecretKey key = SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password));
        Cipher decryption = Cipher.getInstance(info.getAlgName());
        decryption.init(Cipher.DECRYPT_MODE, key, info.getAlgParameters());
        return decryption.doFinal(info.getEncryptedData());
    }
}
