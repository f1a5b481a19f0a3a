package io.concordcache.raft.marshal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a key or value cannot be serialized or deserialized. Nothing was stored or changed; a retry fails again
 * unless the class, the bytes or a setting changes.
 */
public final class MarshalException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_NAME_LENGTH = 200;

    private enum Kind {
        OTHER,
        /** The class filter rejected a class. */
        REFUSAL,
        OF_OTHER_VERSION,
        UNREPRESENTABLE,
        TOO_LARGE
    }

    private final Kind kind;

    /** The classes that the filter has rejected; null for another kind of failure. */
    transient volatile @Nullable List<Class<?>> refusedClasses;

    /** Whether the cache has logged this rejection. */
    volatile boolean isLogged;

    /** Whether a cache was writing a value, rather than writing a key or reading. */
    volatile boolean isOfValueWrite;

    /** Whether a value of another version may be a current one, whose type this instance has not declared yet. */
    volatile boolean isOfUndeclaredType;

    public MarshalException(String message) {
        this(message, null);
    }

    public MarshalException(String message, @Nullable Throwable cause) {
        this(message, cause, Kind.OTHER);
    }

    private MarshalException(String message, @Nullable Throwable cause, Kind kind) {
        super(message, cause);
        this.kind = kind;
    }

    /** Returns an exception for a class that the filter rejects. */
    static MarshalException refusal(String message, List<Class<?>> classes) {
        MarshalException refusal = new MarshalException(message, null, Kind.REFUSAL);
        refusal.refusedClasses = classes;
        return refusal;
    }

    /** Returns whether the class filter caused this exception. */
    public boolean isRefusal() {
        return kind == Kind.REFUSAL;
    }

    /**
     * Returns an exception for bytes that were probably written by another version of the class. Caches treat such a
     * value as absent.
     *
     * @param cause may be null
     */
    public static MarshalException ofOtherVersion(String message, @Nullable Throwable cause) {
        return new MarshalException(message, cause, Kind.OF_OTHER_VERSION);
    }

    /** Returns whether this exception was created by {@link #ofOtherVersion(String, Throwable)}. */
    public boolean isOfOtherVersion() {
        return kind == Kind.OF_OTHER_VERSION;
    }

    /** Returns an exception for a value that cannot be written as JSON, or would not be read back equal. */
    public static MarshalException unrepresentable(String message, @Nullable Throwable cause) {
        return new MarshalException(message, cause, Kind.UNREPRESENTABLE);
    }

    /** Returns whether this exception was created by {@link #unrepresentable(String, Throwable)}. */
    public boolean isUnrepresentable() {
        return kind == Kind.UNREPRESENTABLE;
    }

    static MarshalException tooLarge(String message) {
        return new MarshalException(message, null, Kind.TOO_LARGE);
    }

    /** Returns whether the object graph has more references or elements than one key or value may have. */
    public boolean isTooLarge() {
        return kind == Kind.TOO_LARGE;
    }

    /** Makes a name from untrusted bytes safe for a message by truncating it and replacing control characters. */
    static String printable(String name) {
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < Math.min(name.length(), MAX_NAME_LENGTH); i++) {
            char c = name.charAt(i);
            shown.append(Character.isISOControl(c) || Character.isSurrogate(c) ? '?' : c);
        }
        return name.length() > MAX_NAME_LENGTH ? shown + "..." : shown.toString();
    }
}
