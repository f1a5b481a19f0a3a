package io.concordcache.hibernate.codec;

import io.concordcache.raft.core.value.Bytes;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * The cache key object given to Hibernate: the encoded key, and the identifier or natural id that it encodes. Keys are
 * equal if their bytes are.
 */
public final class RegionKey {
    /** Stands in for an identifier that Hibernate cannot disassemble. */
    static final Object NO_PARTS = new Object[0];

    /** Stands in for an identifier or natural id that would lose data, and so share its bytes with others. */
    static final Object LOST_PARTS = new Object[0];

    private final Bytes bytes;
    private final Object origin;

    private final Object parts;
    private final @Nullable EntityPersister entity;
    private final @Nullable CollectionPersister collection;

    RegionKey(
            Bytes bytes,
            Object origin,
            Object parts,
            @Nullable EntityPersister entity,
            @Nullable CollectionPersister collection) {
        this.parts = parts;
        this.entity = entity;
        this.collection = collection;
        this.bytes = bytes;
        this.origin = origin;
    }

    public Bytes bytes() {
        return bytes;
    }

    /** Returns the entity type that Hibernate asks for, which may be a subclass; null for other data. */
    public @Nullable EntityPersister entity() {
        return entity;
    }

    /** Returns null for other data than a collection. */
    public @Nullable CollectionPersister collection() {
        return collection;
    }

    /** Returns the disassembled identifier or natural id. */
    public Object parts() {
        return parts;
    }

    /** Returns false if the bytes do not identify a row, so that nothing may be stored under them. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public boolean isCacheable() {
        return parts != NO_PARTS && parts != LOST_PARTS;
    }

    /** Returns whether the key is not cacheable because of a lost field, which {@link RoundTripCheck} has reported. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public boolean losesData() {
        return parts == LOST_PARTS;
    }

    public Object id() {
        return origin;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RegionKey that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return String.valueOf(origin);
    }
}
