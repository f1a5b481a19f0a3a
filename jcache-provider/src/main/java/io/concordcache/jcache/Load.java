package io.concordcache.jcache;

import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A load of one key that the caller performs itself, for example asynchronously: begin it, read the source, and
 * {@link #store} the value. It holds no lock or other resource, and may be abandoned. Thread-safe; its methods block
 * and fail like those of its cache.
 *
 * @see ConcordCache#beginLoad(Object)
 */
public final class Load<V> {
    private final Function<V, BooleanSupplier> prepare;
    private final BooleanSupplier isCurrent;

    Load(Function<V, BooleanSupplier> prepare, BooleanSupplier isCurrent) {
        this.prepare = prepare;
        this.isCurrent = isCurrent;
    }

    /**
     * Stores the value, unless the key was written, removed or cleared on any node since the load began. A refused
     * value may be stale: return it only to the caller that started the load.
     *
     * @param value not null
     * @return whether it was stored; also false if the store is full, in which case a reload has removed the old entry
     */
    public boolean store(V value) {
        return prepare(value).getAsBoolean();
    }

    /**
     * Serializes the value now, and returns an action that completes {@link #store} later, for example after a commit.
     * Does not block.
     *
     * @throws CacheRejectedException if the value cannot be serialized
     */
    public BooleanSupplier prepare(V value) {
        return prepare.apply(value);
    }

    /**
     * Returns whether the key is absent and has not been written since the load began, so that a result of "no value"
     * still holds.
     */
    public boolean isCurrent() {
        return isCurrent.getAsBoolean();
    }
}
