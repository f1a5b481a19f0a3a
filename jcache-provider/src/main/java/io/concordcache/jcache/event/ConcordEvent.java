package io.concordcache.jcache.event;

import javax.cache.Cache;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** One change of one entry. A removed or expired entry's value is its last one. */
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

    /** The position of the change in the log, comparable with the versions of entries. */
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
    @SuppressWarnings("NullAway") // null is what the interface promises for no old value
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
        throw new IllegalArgumentException("an event is no " + type.getName());
    }
}
