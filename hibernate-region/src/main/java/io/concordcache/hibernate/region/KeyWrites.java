package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link KeyHistory} that only the miss log needs: this node's last write of each key. It blames another instance only for a time in which
 * it has seen all writes of this node. Not thread-safe.
 */
final class KeyWrites {
    static final int MAX_KEYS = 1 << 14;

    /**
     * @param cachedAt when the key was cached after that write, or {@link Stamp#ZERO}
     * @param isContended whether the write has overlapped with another, so that the store caches the state of neither
     */
    private record Last(@Nullable TracedWrite write, long cachedAt, boolean isContended) {}

    private final SequencedMap<Bytes, Last> keys = new LinkedHashMap<>();

    /** Of the writes whose keys are forgotten or unknown, the one that ends last. */
    private @Nullable TracedWrite unlisted;

    void onWrite(Bytes key, TracedWrite write) {
        boolean isContended = lastWrite(key) instanceof TracedWrite other
                && other.isInProgress()
                && !other.end().equals(write.end());
        put(key, new Last(write, Stamp.ZERO, isContended));
    }

    void onUnlistedWrite(TracedWrite write) {
        if (unlisted == null || write.end().get() >= unlisted.end().get()) {
            unlisted = write;
        }
    }

    void onCached(Bytes key, long now) {
        Last last = keys.get(key);
        if (last == null || last.write == null || !last.isContended || !last.write.isInProgress()) {
            put(key, new Last(lastWrite(key), now, false));
        }
    }

    /** Follows {@link #onCached} if the store has refused a load with this timestamp. */
    void onRefused(Bytes key, long loaded) {
        if (lastWrite(key) instanceof TracedWrite write && write.endsAfter(loaded)) {
            put(key, new Last(write, Stamp.ZERO, false));
        } else {
            keys.remove(key);
        }
    }

    /** Frees the memory while the log is off. */
    void forgetAll() {
        if (!keys.isEmpty()) {
            keys.values().forEach(this::onForgotten);
            keys.clear();
        }
    }

    /** Returns the write that has removed an entry, or null if that is unknown. See {@link MissReporter#tracedSince}. */
    @Nullable
    TracedWrite causeOfAbsence(Bytes key, long tracedSince) {
        Last last = keys.get(key);
        if (last == null) {
            return null;
        }
        return last.cachedAt == Stamp.ZERO ? last.write : foreignSince(last.cachedAt, tracedSince);
    }

    /** Returns a write of a query space or guard that has outdated a result, or null if that is unknown. */
    @Nullable
    TracedWrite causeSince(Bytes key, long loaded, long tracedSince) {
        return lastWrite(key) instanceof TracedWrite write && write.endsAfter(loaded)
                ? write
                : foreignSince(loaded, tracedSince);
    }

    private @Nullable TracedWrite foreignSince(long timestamp, long tracedSince) {
        return timestamp < tracedSince || (unlisted != null && unlisted.endsAfter(timestamp))
                ? null
                : TracedWrite.FOREIGN;
    }

    private @Nullable TracedWrite lastWrite(Bytes key) {
        return keys.get(key) instanceof Last last ? last.write : null;
    }

    private void put(Bytes key, Last last) {
        keys.putLast(key, last);
        if (keys.size() > MAX_KEYS) {
            onForgotten(keys.pollFirstEntry().getValue());
        }
    }

    private void onForgotten(Last last) {
        if (last.write != null) {
            onUnlistedWrite(last.write);
        }
    }
}
