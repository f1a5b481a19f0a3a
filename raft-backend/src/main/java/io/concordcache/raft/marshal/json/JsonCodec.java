package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * One major version of Jackson. All versions write the same: fields of any visibility and getters, dates in ISO 8601 with their zones.
 * They ignore unknown properties, and keep the order of sets. A class for which Jackson finds no constructor is created without one. Thread-safe.
 */
interface JsonCodec {
    /** UTF-8. */
    byte[] write(Object value, Type type) throws IOException;

    /** Reads the bytes from this index to the end. */
    @Nullable
    Object read(byte[] bytes, int from, Type type) throws IOException;

    /** For a class whose fields can all be set; else null. */
    static @Nullable Constructor<?> blankConstructor(Class<?> type) {
        Constructor<?> blank = FieldCopier.blankConstructor(type);
        return blank == null || FieldLayout.of(type).isOpaque() ? null : blank;
    }
}
