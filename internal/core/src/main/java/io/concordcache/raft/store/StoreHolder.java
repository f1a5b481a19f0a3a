package io.concordcache.raft.store;

/** The owner of a store, such as a cache manager, that shares it with other components in this JVM. */
public interface StoreHolder {
    /**
     * Returns the running store. The holder closes it; callers must not. Does not block.
     *
     * @throws IllegalStateException if the holder is closed
     */
    CacheStore store();
}
