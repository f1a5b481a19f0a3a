package io.concordcache.hibernate.codec;

import io.concordcache.raft.core.Bytes;

/**
 * The cache key object given to Hibernate: the encoded key, and the identifier or natural id that it encodes. Keys are
 * equal if their bytes are.
 */
public final class RegionKey {
    private final Bytes bytes;
    private final Object origin;

    RegionKey(Bytes bytes, Object origin) {
        this.bytes = bytes;
        this.origin = origin;
    }

    public Bytes bytes() {
        return bytes;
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
