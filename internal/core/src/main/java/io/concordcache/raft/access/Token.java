package io.concordcache.raft.access;

import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A bearer token as a member stores it: the SHA-256 of its text. Tokens are long and random, so a salt or a slow hash
 * would add nothing.
 */
public final class Token {
    /** A shorter text could be guessed. */
    static final int MIN_LENGTH = 16;

    private static final int HASH_BYTES = 32;

    private final byte[] hash;

    private Token(byte[] hash) {
        this.hash = hash;
    }

    /** Hashes the text of a token. */
    public static Token of(String text) {
        try {
            return new Token(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has SHA-256
        }
    }

    /** @throws IllegalArgumentException if these are not 64 hexadecimal digits */
    static Token ofHash(String hex) {
        byte[] hash;
        try {
            hash = HexFormat.of().parseHex(hex);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is not a SHA-256 hash of 64 hexadecimal digits", e);
        }
        if (hash.length != HASH_BYTES) {
            throw new IllegalArgumentException("is not a SHA-256 hash of 64 hexadecimal digits");
        }
        return new Token(hash);
    }

    /**
     * Reads a client's token from the first line of a file.
     *
     * @throws StartException if there is none, or it is too short
     */
    public static Secret read(Path file) {
        try {
            String line = TextFile.decode(Files.readAllBytes(file))
                    .lines()
                    .findFirst()
                    .orElse("");
            if (!TextFile.isDecoded(line)) {
                throw new StartException("the token file " + file + " " + TextFile.NOT_UTF_8);
            }
            return check(new Secret(line.strip()), "the file " + file);
        } catch (IOException e) {
            throw new StartException("the token cannot be read: " + e, e);
        }
    }

    /**
     * Validates and returns the text of a client's token.
     *
     * @param where its source, for the error message
     * @throws StartException if it is too short, or is not visible ASCII
     */
    public static Secret check(Secret text, String where) {
        if (text.value().length() < MIN_LENGTH || !text.value().chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new StartException(where + " holds no valid token: use at least " + MIN_LENGTH
                    + " printable ASCII characters without spaces, for example from 'openssl rand -hex 32'");
        }
        return text;
    }

    /** Compares two tokens in constant time. */
    boolean is(Token other) {
        return MessageDigest.isEqual(hash, other.hash);
    }

    @Override
    public String toString() {
        return "********";
    }
}
