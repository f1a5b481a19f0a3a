package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import org.jspecify.annotations.Nullable;

/**
 * A value as it was decoded from an entry. It may be used again as long as the store has that entry, which takes no look at the
 * entry itself. Subclasses add what their holder finds it by, so that a hit follows no further reference.
 */
public abstract class DecodedValue<V> {
    private final long revision;
    private final long version;
    private final long expiresAtMillis;
    private final @Nullable V value;

    /**
     * Keeps the value of an entry.
     *
     * @param revision of the key, from before the entry was read; {@link EntryReader#NO_REVISION} if there is none
     * @param value null if it must not be shared
     */
    protected DecodedValue(long revision, Entry entry, @Nullable V value) {
        this.revision = revision;
        this.version = entry.version();
        this.expiresAtMillis = entry.expiresAtMillis();
        this.value = value;
    }

    /** Null if it must not be shared. */
    public final @Nullable V value() {
        return value;
    }

    public final long version() {
        return version;
    }

    public final long expiresAtMillis() {
        return expiresAtMillis;
    }

    /** Whether this entry is the one that was decoded. */
    public final boolean isOf(Entry entry) {
        return version == entry.version();
    }

    /** Whether the store still has the entry. Waits as a read of this level does. */
    public final boolean isCurrent(EntryReader reader, Bytes key, ReadLevel level) {
        return revision != EntryReader.NO_REVISION && reader.isAt(key, revision, expiresAtMillis, level);
    }
}
