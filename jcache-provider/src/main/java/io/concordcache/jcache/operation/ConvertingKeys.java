package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a write does if the {@code equals} of its key converts a field, so that equal keys have different encodings ("spellings"). The
 * JCache API stores no such key. Loads and the annotations do, so each change also removes the other spellings. Thread-safe.
 */
public final class ConvertingKeys {
    private final EntryCodec<?, ?> codec;
    private final String cacheName;
    private volatile boolean areAccepted;
    private volatile boolean areNormalized;

    ConvertingKeys(EntryCodec<?, ?> codec, String cacheName) {
        this.codec = codec;
        this.cacheName = cacheName;
    }

    /**
     * Lets puts store such keys, for an adapter whose callers tolerate a miss of another spelling.
     *
     * @param normalized whether the application has declared that it uses only one spelling of each key
     */
    public void accept(boolean normalized) {
        areNormalized = normalized;
        areAccepted = true;
    }

    private @Nullable KeyConversion conversionOf(@Nullable Object key) {
        return key == null || areNormalized || !codec.hasOwnKeyFormat()
                ? null
                : KeyMarshaller.findStoredConversion(key);
    }

    /** Throws {@link CacheRejectedException} if no value may be stored under the key. */
    public void requireStorable(@Nullable Object key) {
        KeyConversion conversion = areAccepted ? null : conversionOf(key);
        if (conversion != null) {
            String message = "equal keys would be different entries, because " + conversion.describe()
                    + ". Use a key with one form: a String, or a record that normalizes the value in its constructor";
            throw new CacheRejectedException(
                    "cache '" + cacheName + "', key: " + message, new MarshalException(message));
        }
    }

    /** Returns whether the key may equal one with another encoding. */
    public boolean hasSpellings(@Nullable Object key) {
        return conversionOf(key) != null;
    }

    /** Returns a test for the stored keys that equal one of these but have another encoding; null if there can be none. */
    public @Nullable Predicate<Bytes> otherSpellings(Collection<?> keys) {
        List<?> converting = keys.stream().filter(this::hasSpellings).toList();
        if (converting.isEmpty()) {
            return null;
        }
        Set<Bytes> own = new HashSet<>();
        converting.forEach(key -> own.add(codec.key(key)));
        List<?> copies = converting.stream().map(codec::copyKey).toList();
        Collection<?> equal = copies.size() == 1 ? copies : new HashSet<>(copies);
        return stored -> {
            Object key = own.contains(stored) ? null : decode(stored);
            return key != null && equal.contains(key);
        };
    }

    private @Nullable Object decode(Bytes stored) {
        try {
            return codec.findKey(stored);
        } catch (CacheRejectedException | ClassCastException e) {
            return null; // it belongs to another application
        }
    }
}
