package io.concordcache.jcache.event;

import javax.cache.Cache;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** A change of one entry. For a removed or expired entry, the value is its last value. */
public final class ConcordEvent<K, V> extends CacheEntryEvent<K, V> {
    private static final long serialVersionUID = 1;

    private final transient K key;
    private final transient V value;
    private final transient @Nullable V oldValue;
    private final long stamp;

    ConcordEvent(Cache<K, V> source, EventType type, K key, V value, @Nullable V oldValue, long stamp) {
        super(source, type);
        this.key = key;
        this.value = value;
        this.oldValue = oldValue;
        this.stamp = stamp;
    }

    /** Returns the timestamp of the change, which follows log order and is comparable with entry versions. */
    public long stamp() {
        return stamp;
    }

    @Override
    public K getKey() {
        return key;
    }

    @Override
    public V getValue() {
        return value;
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for no old value
    public V getOldValue() {
        return oldValue;
    }

    @Override
    public boolean isOldValueAvailable() {
        return oldValue != null;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new IllegalArgumentException("cannot unwrap a cache entry event to " + type.getName());
    }
}
