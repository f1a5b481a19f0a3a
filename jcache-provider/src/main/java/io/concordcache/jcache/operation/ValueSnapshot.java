package io.concordcache.jcache.operation;

import io.concordcache.raft.marshal.copy.EditDetector;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.result.ResultEnvelope;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The stored form of a value that the application still holds, and may edit. Serializes again only if it may have done so. Not thread-safe. */
public final class ValueSnapshot {
    private final EntryCodec<Object, Object> codec;
    private final EncodedValue encoded;

    /** Watches the state that {@link #isUnchanged} describes; null if each check must serialize. */
    private @Nullable SoftReference<EditDetector> edits;

    private boolean isUnchanged = true;

    /** Soft, like the detector, because a transaction's memory limit counts neither. */
    private @Nullable SoftReference<ValueTemplate> template;

    private boolean mayHaveTemplate = true;

    /** Takes a value or its {@link EncodedValue}. Throws if the cache cannot store it. */
    public ValueSnapshot(EntryCodec<Object, Object> codec, Object value) {
        this.codec = codec;
        this.encoded = new EncodedValue(codec, EncodedValue.unwrap(value), codec.value(value), null);
        this.edits = watch();
    }

    private @Nullable SoftReference<EditDetector> watch() {
        EditDetector detector = codec.editDetector(encoded);
        return detector == null ? null : new SoftReference<>(detector);
    }

    public EncodedValue encoded() {
        return encoded;
    }

    /** Returns whether the application's object is still serialized as it was. Throws if it can no longer be stored. */
    public boolean isUnchanged() {
        EditDetector detector = edits == null ? null : edits.get();
        if (detector == null || !detector.isUntouched()) {
            isUnchanged = Arrays.equals(
                    ResultEnvelope.payloadOf(encoded.bytes().unwrap()),
                    codec.value(encoded.value()).unwrap());
            edits = edits == null ? null : watch();
        }
        return isUnchanged;
    }

    /** Returns what a hit on the bytes would, shared or copied as by the near cache; null if they cannot be read. */
    public @Nullable Object read() {
        ValueTemplate known = template == null ? null : template.get();
        Object instance = known == null ? null : known.instance();
        if (instance != null) {
            return instance;
        }
        Object decoded = codec.readValue(encoded.bytes());
        if (decoded != null && known == null && mayHaveTemplate) {
            ValueTemplate compiled = codec.template(decoded);
            mayHaveTemplate = compiled != null;
            template = compiled == null ? null : new SoftReference<>(compiled);
        }
        return decoded;
    }
}
