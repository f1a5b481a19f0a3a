package io.concordcache.raft.store;

/** What a router needs, beyond {@link CacheStore}, from the client of one Raft group. No method blocks. */
public interface RemoteGroup {
    /**
     * Keeps this client from switching to another group that takes over its addresses.
     *
     * @param onReplaced runs instead, possibly several times; must not block
     */
    void pin(Runnable onReplaced);

    /** Returns whether calls go through a server of the home shard. */
    boolean isRelayed();

    /** Returns whether the group has ended a subscription of this client, as it does if a rollback has removed the cache. */
    boolean hasEnded(CacheStore.Subscription subscription);
}
