package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A value with its bytes. A plain put or a load of the codec's cache accepts it in place of the value, which is then not serialized again.
 *
 * @param loss what a reader would miss; null if nothing, or if that was not checked
 */
public record EncodedValue(
        Object codec, Object value, Bytes bytes, @Nullable String loss) {
    /** Returns the application's object, given that or its encoded value. */
    @SuppressWarnings("unchecked") // it stands for a value of this type
    public static <V> V unwrap(V value) {
        return value instanceof EncodedValue encoded ? (V) encoded.value : value;
    }
}
