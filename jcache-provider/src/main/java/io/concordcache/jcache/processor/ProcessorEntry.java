package io.concordcache.jcache.processor;

import java.util.Objects;
import java.util.function.Supplier;
import javax.cache.processor.MutableEntry;
import org.jspecify.annotations.Nullable;

/** The entry passed to an entry processor. Records the net effect of the processor's calls (JSR-107 chapter 7). */
public final class ProcessorEntry<K, V> implements MutableEntry<K, V> {

    /** The action to apply to the entry after the processor returns. */
    public enum Action {
        NONE,
        /** The value was read. */
        ACCESS,
        /** The value was loaded for a key without an entry. */
        LOAD,
        CREATE,
        UPDATE,
        REMOVE
    }

    private final K key;
    private final @Nullable V existing;
    private final Supplier<? extends @Nullable V> loader;
    private @Nullable V value;
    /** Whether {@code value} is valid, because it was read, set or removed. */
    private boolean known;
    /** Whether the writer's backing store may hold this key although the cache has no entry. */
    private boolean outside;

    private Action action = Action.NONE;
    private boolean read;

    /**
     * Creates an unmodified entry.
     *
     * @param existing the current value, or null if there is no entry
     * @param loader supplies the read-through value of an absent key, or null; called at most once
     */
    public ProcessorEntry(K key, @Nullable V existing, Supplier<? extends @Nullable V> loader) {
        this.key = key;
        this.existing = existing;
        this.loader = loader;
    }

    @Override
    public K getKey() {
        return key;
    }

    @Override
    public boolean exists() {
        return (known ? value : existing) != null;
    }

    @Override
    @SuppressWarnings("NullAway") // MutableEntry.getValue is null without an entry, but not annotated so
    public V getValue() {
        if (!known) {
            known = true;
            if (existing == null) {
                value = loader.get();
                outside = value != null;
                action = value == null ? Action.NONE : Action.LOAD;
            } else {
                value = existing;
                read = true;
                action = Action.ACCESS;
            }
        }
        return value;
    }

    @Override
    public void setValue(V newValue) {
        value = Objects.requireNonNull(newValue, "an entry processor set the value to null; use remove()");
        known = true;
        action = existing == null ? Action.CREATE : Action.UPDATE;
    }

    @Override
    public void remove() {
        value = null;
        known = true;
        // Removing an entry that this processor created has no net effect.
        action = action == Action.CREATE && !outside ? Action.NONE : Action.REMOVE;
        outside = action == Action.REMOVE;
    }

    public Action action() {
        return action;
    }

    /** Returns whether the existing value was read, regardless of later calls. */
    public boolean wasRead() {
        return read;
    }

    /** Returns the value to write for LOAD, CREATE and UPDATE. */
    public V newValue() {
        return Objects.requireNonNull(value);
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new IllegalArgumentException("cannot unwrap a cache entry to " + type.getName());
    }
}
