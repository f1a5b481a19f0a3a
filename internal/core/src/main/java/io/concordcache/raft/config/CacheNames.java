package io.concordcache.raft.config;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Validates cache names. JSR-107 only requires a non-null name, but names appear in log entries, MBean names and log
 * lines, so characters that would break those are rejected.
 *
 * <p>Dots, parentheses, commas, colons, equals signs, slashes, spaces and letters of any script are legal: the default
 * name of an annotated method is {@code package.Class.method(java.lang.String,int)}.
 */
public final class CacheNames {
    /** The longest name, in bytes of UTF-8. */
    public static final int MAX_BYTES = 255;

    private CacheNames() {}

    /**
     * Returns the name if it is legal.
     *
     * @throws NullPointerException if the name is null
     * @throws IllegalArgumentException if the name is empty, longer than {@link #MAX_BYTES}, or contains a control
     *     character, a line separator or an unpaired surrogate; the message shows the character and its position
     */
    public static String check(String name) {
        Objects.requireNonNull(name, "the cache name is null");
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the cache name is empty; choose one with at least one character");
        }
        for (int i = 0; i < name.length(); i = name.offsetByCodePoints(i, 1)) {
            int c = name.codePointAt(i);
            if (MessageText.isUnsafe(c)) {
                throw new IllegalArgumentException(
                        "the cache name " + MessageText.quote(name) + " contains the character "
                                + MessageText.escape(c) + " at position " + i
                                + " (from 0); control characters, line separators and"
                                + " unpaired surrogates are not allowed in names");
            }
        }
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException("the cache name " + MessageText.quote(name) + " takes " + bytes
                    + " bytes of UTF-8; at most " + MAX_BYTES + " are allowed");
        }
        return name;
    }
}
