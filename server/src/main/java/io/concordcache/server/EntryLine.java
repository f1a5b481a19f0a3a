package io.concordcache.server;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.concordcache.admin.EntryText;
import io.concordcache.admin.write.DeclaredValueType;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An entry as a JSON object: {@code {"key":"order-17","value":{"long":42},"ttl-ms":60000}}. Strings are written as they
 * are, numbers as {@code {"long":1}} or {@code {"int":1}}, and everything else as {@code {"base64":"…"}} with the
 * stored bytes, so a round trip preserves every byte.
 *
 * @param millisLeft the TTL, or null if the line has none
 */
record EntryLine(Bytes key, Bytes value, @Nullable Long millisLeft) {
    static String write(Bytes key, Bytes value, @Nullable Long millisLeft) {
        StringWriter line = new StringWriter();
        try (JsonWriter out = new JsonWriter(line)) {
            out.beginObject();
            write(out.name("key"), key);
            write(out.name("value"), value);
            if (millisLeft != null) {
                out.name("ttl-ms").value(millisLeft);
            }
            out.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.toString();
    }

    private static void write(JsonWriter out, Bytes bytes) throws IOException {
        Object known = asSimpleValue(bytes);
        if (known instanceof String text) {
            out.value(text);
            return;
        }
        out.beginObject();
        if (known instanceof Long number) {
            out.name("long").value(number);
        } else if (known instanceof Integer number) {
            out.name("int").value(number);
        } else {
            out.name("base64").value(Base64.getEncoder().encodeToString(bytes.unwrap()));
        }
        out.endObject();
    }

    /** Returns the String, Long or Integer that marshals to exactly these bytes, or null. */
    private static @Nullable Object asSimpleValue(Bytes bytes) {
        Object value = EntryText.read(bytes);
        if (value instanceof String || value instanceof Long || value instanceof Integer) {
            return EntryText.value(value).equals(bytes) ? value : null;
        }
        return null;
    }

    /**
     * Reads one JSON object. Converts the key and the value to the types that the cache declares, except base64, which
     * is raw bytes.
     *
     * @param keyType the type of a key that is a plain string or number; null for the cache's key type
     * @param unknownField receives the name of each field that is skipped
     * @throws IllegalArgumentException if it is not a valid entry of this cache; the message says what is wrong
     */
    static EntryLine read(
            JsonReader in, CacheDefinition cache, EntryText.@Nullable KeyType keyType, Consumer<String> unknownField)
            throws IOException {
        Bytes key = null;
        Bytes value = null;
        Long millisLeft = null;
        require(in.peek() == JsonToken.BEGIN_OBJECT, "invalid JSON object: found " + kind(in));
        in.beginObject();
        while (in.hasNext()) {
            String name = in.nextName();
            switch (name) {
                case "key" -> key = key(in, cache, keyType);
                case "value" -> value = value(in, cache);
                case "ttl-ms" -> millisLeft = millis(in);
                default -> {
                    in.skipValue();
                    unknownField.accept(name);
                }
            }
        }
        in.endObject();
        if (key == null || value == null) {
            throw new IllegalArgumentException("an entry needs a key and a value");
        }
        require(millisLeft == null || millisLeft > 0, "ttl-ms must be positive");
        return new EntryLine(key, value, millisLeft);
    }

    /** Describes the next token for an error message. */
    private static String kind(JsonReader in) throws IOException {
        return switch (in.peek()) {
            case BEGIN_ARRAY -> "an array";
            case STRING -> "a string";
            case NUMBER -> "a number";
            case BOOLEAN -> "true or false";
            case NULL -> "null";
            case BEGIN_OBJECT -> "an object";
            case END_ARRAY, END_OBJECT, NAME, END_DOCUMENT -> "nothing";
        };
    }

    private static @Nullable Long millis(JsonReader in) throws IOException {
        if (in.peek() == JsonToken.NULL) {
            in.nextNull();
            return null;
        }
        return number(in, "ttl-ms");
    }

    private static long number(JsonReader in, String name) throws IOException {
        String what = name + " must be a whole number";
        require(in.peek() == JsonToken.NUMBER || in.peek() == JsonToken.STRING, what + ", not " + kind(in));
        try {
            return in.nextLong();
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(what + " of at most 64 bits, not " + in.nextString(), e);
        }
    }

    private static Bytes key(JsonReader in, CacheDefinition cache, EntryText.@Nullable KeyType type)
            throws IOException {
        boolean isDeclared = EntryText.declaredKeyType(cache) != null;
        JsonToken next = in.peek();
        if (next == JsonToken.STRING || next == JsonToken.NUMBER) {
            require(
                    next == JsonToken.STRING || type != null || isDeclared,
                    "the key is a number, but the cache's key type is not Long, Integer or String;"
                            + " add --key-type long, int or string");
            return EntryText.key(cache, type, in.nextString());
        }
        Object key = tagged(in, "key");
        if (key instanceof Bytes raw) {
            return raw;
        }
        return isDeclared && type == null ? EntryText.key(cache, null, key.toString()) : EntryText.value(key);
    }

    private static Bytes value(JsonReader in, CacheDefinition cache) throws IOException {
        JsonToken next = in.peek();
        boolean isDeclared = DeclaredValueType.isParsable(cache);
        Object value;
        if (next == JsonToken.STRING || (isDeclared && next == JsonToken.NUMBER)) {
            value = in.nextString();
        } else if (isDeclared && next == JsonToken.BOOLEAN) {
            value = in.nextBoolean();
        } else {
            value = tagged(in, "value");
        }
        return value instanceof Bytes raw
                ? raw
                : EntryText.value(DeclaredValueType.parse(cache, value.toString(), value));
    }

    /** Reads an object such as {@code {"long":1}}, and returns a Long, an Integer or raw {@link Bytes}. */
    private static Object tagged(JsonReader in, String name) throws IOException {
        require(
                in.peek() == JsonToken.BEGIN_OBJECT,
                "the " + name + " must be a string, or an object with long, int or base64, not " + kind(in));
        in.beginObject();
        require(in.hasNext(), "the " + name + " is an empty object; it must have long, int or base64");
        String type = in.nextName();
        Object value = switch (type) {
            case "long" -> Long.valueOf(number(in, type));
            case "int" -> Integer.valueOf(narrow(number(in, type)));
            case "base64" -> {
                require(in.peek() == JsonToken.STRING, "base64 must be a string, not " + kind(in));
                yield base64(in.nextString());
            }
            default ->
                throw new IllegalArgumentException("unknown type '" + type + "'; expected one of long, int, base64");
        };
        require(!in.hasNext(), "the " + name + " has more than one type; keep one");
        in.endObject();
        return value;
    }

    private static int narrow(long number) {
        require(number == (int) number, "int must be a whole number of at most 32 bits, not " + number);
        return (int) number;
    }

    private static Bytes base64(String text) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid base64: " + e.getMessage(), e);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
