package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * Adapts one major version of Jackson. All implementations write the same JSON: fields of any visibility, getters, and
 * ISO 8601 dates with their zones. They ignore unknown properties and preserve the order of sets. A class without a
 * usable constructor is instantiated without one. Thread-safe.
 */
interface JsonCodec {
    /** Returns the value as UTF-8 JSON. */
    byte[] write(Object value, Type type) throws IOException;

    /** Reads the bytes from this index to the end. */
    @Nullable
    Object read(byte[] bytes, int from, Type type) throws IOException;

    /** Returns a constructor that runs no code if all fields of the class can be set, otherwise null. */
    static @Nullable Constructor<?> blankConstructor(Class<?> type) {
        Constructor<?> blank = FieldCopier.blankConstructor(type);
        return blank == null || FieldLayout.of(type).isOpaque() ? null : blank;
    }
}
