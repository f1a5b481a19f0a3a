package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.BuiltInCodec;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.StringCodec;
import io.concordcache.raft.marshal.format.Tag;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Renders stored records, enums and JSON as text without loading their classes, for operators who inspect a store. A
 * record is shown as {@code Name(component=value, ...)}.
 */
public final class StoredValueFormatter {
    private static final int DEPTH = 20;

    private StoredValueFormatter() {}

    /** Returns the text, or null if the bytes are corrupt or hold another kind of object. */
    public static @Nullable String of(byte[] bytes) {
        if (bytes.length == 0 || (bytes[0] != Tag.RECORD && bytes[0] != Tag.ENUM && bytes[0] != Tag.JSON)) {
            return null;
        }
        try {
            return text(bytes, 0, bytes.length, 0);
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static String text(byte[] bytes, int from, int end, int depth) {
        if (depth > DEPTH) {
            return "...";
        }
        byte tag = bytes[from];
        EncodingReader body = new EncodingReader(bytes, from + 1, end);
        return switch (tag) {
            case Tag.STRING_LATIN1, Tag.STRING_UTF8, Tag.STRING_UTF16 -> StringCodec.decode(bytes, from, end);
            case Tag.FALSE -> "false";
            case Tag.TRUE -> "true";
            case Tag.ENUM -> simple(string(bytes, body)) + "." + string(bytes, body);
            case Tag.RECORD -> record(bytes, body, depth);
            case Tag.JSON -> {
                if (string(bytes, body).equals(JsonPatch.NAME)) {
                    body.skip(body.readCount());
                    body.skip(body.readCount());
                }
                yield new String(body.readRest(), StandardCharsets.UTF_8);
            }
            default -> {
                BuiltInCodec<?> builtIn = BuiltInCodec.of(tag);
                yield builtIn == null || builtIn.isArray()
                        ? (end - from) + " bytes"
                        : builtIn.decode(body).toString();
            }
        };
    }

    private static String record(byte[] bytes, EncodingReader body, int depth) {
        String name = simple(string(bytes, body));
        long count = body.readVarLong();
        List<String> names = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            names.add(string(bytes, body));
        }
        List<String> components = new ArrayList<>();
        for (String component : names) {
            int length = body.readCount();
            int from = body.skip(length);
            components.add(component + "=" + (length == 0 ? "null" : text(bytes, from, from + length, depth + 1)));
        }
        body.expectEnd();
        return name + "(" + String.join(", ", components) + ")";
    }

    private static String simple(String className) {
        return className.substring(Math.max(className.lastIndexOf('.'), className.lastIndexOf('$')) + 1);
    }

    private static String string(byte[] bytes, EncodingReader body) {
        int length = body.readCount();
        int from = body.skip(length);
        return StringCodec.decode(bytes, from, from + length);
    }
}
