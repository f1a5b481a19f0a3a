package io.concordcache.admin;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.compress.CompressingMarshaller;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.json.StoredValueFormatter;
import io.concordcache.raft.marshal.result.ResultEnvelope;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts keys and values between text and the bytes that JCache stores. Unmarshals only short forms and harmless JDK
 * classes, and never loads an application class.
 */
public final class EntryText {
    /** The maximum of {@code limits.value}. */
    private static final int MAX_VALUE_BYTES = 128 << 20;

    private static final int SHOWN_BYTES = 32;
    private static final String KEY_TYPE = "key-type";

    private static final Marshaller MARSHALLER = new CompressingMarshaller(
            new StandardMarshaller(ClassFilter.forTypes(), EntryText.class.getClassLoader()),
            Compression.OFF,
            0,
            MAX_VALUE_BYTES);

    private EntryText() {}

    /** How the text of a key is interpreted. */
    public enum KeyType {
        STRING,
        LONG,
        INT,
        UUID,
        /** Raw bytes. */
        HEX
    }

    /**
     * Marshals a key.
     *
     * @throws IllegalArgumentException if the text is not a valid key of this type
     */
    public static Bytes key(KeyType type, String text) {
        try {
            return Bytes.wrap(
                    switch (type) {
                        case STRING -> MARSHALLER.marshal(text);
                        case LONG -> MARSHALLER.marshal(Long.valueOf(text));
                        case INT -> MARSHALLER.marshal(Integer.valueOf(text));
                        case UUID -> MARSHALLER.marshal(UUID.fromString(text));
                        case HEX -> HexFormat.of().parseHex(text);
                    });
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid key of type " + type.name().toLowerCase(java.util.Locale.ROOT)
                            + ": it must be a whole number within the type's range",
                    e);
        }
    }

    /**
     * Marshals a key of this cache.
     *
     * @param type null for the {@linkplain #declaredKeyType declared key type}, or a string if there is none
     * @throws IllegalArgumentException if the text is not a valid key of this type
     */
    public static Bytes key(CacheDefinition cache, @Nullable KeyType type, String text) {
        if (type != null) {
            return key(type, text);
        }
        try {
            return key(Objects.requireNonNullElse(declaredKeyType(cache), KeyType.STRING), text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid " + cache.attributes().get(KEY_TYPE) + ", the key type of cache '"
                            + cache.name()
                            + "'; to read or remove an old entry that was stored under a string key, specify the key type string",
                    e);
        }
    }

    /**
     * Returns the key type that a cache declares, or null if it takes keys of any type, or of a type that has no text
     * form.
     */
    public static @Nullable KeyType declaredKeyType(CacheDefinition cache) {
        return switch (cache.attributes().getOrDefault(KEY_TYPE, "")) {
            case "java.lang.String" -> KeyType.STRING;
            case "java.lang.Long" -> KeyType.LONG;
            case "java.lang.Integer" -> KeyType.INT;
            case "java.util.UUID" -> KeyType.UUID;
            default -> null;
        };
    }

    /** Marshals a value of a simple type. */
    public static Bytes value(Object value) {
        return Bytes.wrap(MARSHALLER.marshal(value));
    }

    /** Unmarshals a value, or returns null if that needs application classes. */
    public static @Nullable Object read(Bytes bytes) {
        try {
            return MARSHALLER.unmarshal(ResultEnvelope.payloadOf(bytes.unwrap()));
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static @Nullable String fieldsOf(Bytes bytes) {
        try {
            return StoredValueFormatter.of(ResultEnvelope.payloadOf(bytes.unwrap()));
        } catch (MarshalException e) {
            return null;
        }
    }

    /** Formats a key or value for display: its text, its fields, or its first bytes in hex. */
    public static String shown(Bytes bytes) {
        Object value = read(bytes);
        if (value != null && !value.getClass().isArray()) {
            return value.toString();
        }
        String text = value == null ? fieldsOf(bytes) : null;
        if (text != null) {
            return text;
        }
        String hex = HexFormat.of().formatHex(bytes.unwrap(), 0, Math.min(SHOWN_BYTES, bytes.length()));
        return bytes.length() + " bytes " + hex + (bytes.length() > SHOWN_BYTES ? "..." : "");
    }
}
