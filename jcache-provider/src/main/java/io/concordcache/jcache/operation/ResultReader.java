package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.marshal.ExactReading;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.marshal.result.ResultEnvelope;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the entries of one cache for callers that can compute the value, and rejects those that could differ from it. A rejected entry may be
 * a direct put, so it stays until a result is about to replace it. Thread-safe.
 */
public final class ResultReader<V> {
    private static final Logger LOG = LoggerFactory.getLogger(ResultReader.class);
    private static final int MAX_REJECTED = 10_000;

    private final CacheClient client;
    private final EntryCodec<?, V> codec;
    private final AtomicBoolean hasLogged = new AtomicBoolean();

    /** The version of each rejected entry that has not been replaced yet. */
    private final Map<Bytes, Long> rejected = new ConcurrentHashMap<>();

    ResultReader(CacheClient client, EntryCodec<?, V> codec) {
        this.client = client;
        this.codec = codec;
    }

    /** Returns the value of a key's entry, or null if it is rejected. With a null type, this is {@link EntryCodec#readValue}. */
    public @Nullable V read(Bytes key, Entry entry, @Nullable ValueType expected) {
        V value = read(entry.value(), expected);
        if (value == null && expected != null) {
            markRejected(key, entry.version());
        }
        return value;
    }

    /** Lets the next result of the key replace this version. */
    public void markRejected(Bytes key, long version) {
        if (rejected.size() >= MAX_REJECTED) {
            rejected.clear(); // the next miss records its key again
        }
        rejected.put(key, version);
    }

    /** Like {@link #read(Bytes, Entry, ValueType)}, for bytes that no result is to replace. */
    @Nullable
    V read(Bytes bytes, @Nullable ValueType expected) {
        if (expected == null) {
            return codec.readValue(bytes);
        }
        boolean isChecked = ResultEnvelope.isIn(bytes.unwrap());
        try {
            V value = isChecked || !codec.hasOwnValueFormat()
                    ? codec.requireValue(bytes)
                    : ExactReading.of(() -> codec.requireValue(bytes));
            return expected.admits(value, isChecked)
                    ? value
                    : reject("an object of " + value.getClass() + " does not fit the type " + expected);
        } catch (CacheRejectedException e) {
            return reject((e.getCause() instanceof MarshalException cause ? cause : e).getMessage());
        } catch (MarshalException | ClassCastException | TypeNotPresentException e) {
            return reject(e.getMessage());
        }
    }

    private @Nullable V reject(@Nullable String reason) {
        if (!hasLogged.getAndSet(true)) {
            LOG.warn(
                    "Methods run although the cache '{}' has an entry, which their result then replaces. That is expected after a"
                            + " deployment. The first cause: {}",
                    client.cacheName(),
                    reason);
        }
        return null;
    }

    void forget(Bytes key) {
        rejected.remove(key);
    }

    public boolean hasRejected() {
        return !rejected.isEmpty();
    }

    /** Returns what evicts the key's entry if it is a rejected one. Unlike a removal, that refuses no load that began after the entry was written. */
    public Runnable evictionOf(Bytes key) {
        return () -> {
            Long version = rejected.remove(key);
            if (version != null) {
                client.evict(key, version);
            }
        };
    }
}
