package io.concordcache.raft.marshal.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a value. Internal to Concord.
 *
 * @param loss what a reader would miss; null if that is only what the value's classes exclude
 * @param parts the objects that Java serialization or a compact encoding has written; null if they are not known, as for JSON
 * @param copy what the check has read back from the bytes, for the caller to use up; null if it has kept nothing
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CheckedEncoding(
        byte[] bytes,
        @Nullable String loss,
        @Nullable List<Object> parts,
        @Nullable Object copy) {
    public CheckedEncoding(byte[] bytes, @Nullable String loss) {
        this(bytes, loss, null, null);
    }
}
