package io.concordcache.raft.near;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A value decoded from an entry, reusable while the store still holds that entry; checking this does not read the
 * entry. Subclasses add their holder's lookup key, so that a hit follows no further reference.
 */
public abstract class DecodedValue<V> {
    private final long revision;
    private final long version;
    private final long expiresAtMillis;

    // A store that was rolled back may reuse a version. The identity of the bytes usually saves computing their
    // checksum.
    private final int checksum;
    private final int bytesIdentity;

    private final @Nullable V value;

    /**
     * Creates the decoded value of an entry.
     *
     * @param revision the key's revision from before the entry was read, or {@link EntryReader#NO_REVISION}
     * @param value null if it must not be shared
     */
    protected DecodedValue(long revision, Entry entry, @Nullable V value) {
        this(revision, entry, value, checksum(entry));
    }

    /** Renews a value that {@link #isDecodedFrom} this entry. */
    protected DecodedValue(DecodedValue<V> before, long revision, Entry entry) {
        this(revision, entry, before.value, before.checksum);
    }

    private DecodedValue(long revision, Entry entry, @Nullable V value, int checksum) {
        this.checksum = checksum;
        this.bytesIdentity = bytesIdentity(entry);
        this.revision = revision;
        this.version = entry.version();
        this.expiresAtMillis = entry.expiresAtMillis();
        this.value = value;
    }

    /** Returns the value, or null if it must not be shared. */
    public final @Nullable V value() {
        return value;
    }

    public final long version() {
        return version;
    }

    public final long expiresAtMillis() {
        return expiresAtMillis;
    }

    /** Returns whether this value was decoded from the entry. */
    public final boolean isDecodedFrom(Entry entry) {
        return version == entry.version() && (bytesIdentity == bytesIdentity(entry) || checksum == checksum(entry));
    }

    private static int bytesIdentity(Entry entry) {
        return System.identityHashCode(entry.value().unwrap());
    }

    private static int checksum(Entry entry) {
        CRC32C crc = new CRC32C();
        crc.update(entry.value().unwrap());
        return (int) crc.getValue();
    }

    /** Compares with {@link EntryReader#revision}. Only a hint, because it checks neither lease nor expiry. */
    public final boolean hasRevision(long current) {
        return revision != EntryReader.NO_REVISION && revision == current;
    }

    /** Returns whether the store still holds the entry. Blocks like a read at this level. */
    public final boolean isCurrent(EntryReader reader, Bytes key, ReadLevel level) {
        return revision != EntryReader.NO_REVISION && reader.isAt(key, revision, expiresAtMillis, level);
    }
}
