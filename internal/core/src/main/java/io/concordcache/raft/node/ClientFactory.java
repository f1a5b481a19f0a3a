package io.concordcache.raft.node;

import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;

/** Connects clients. The module client provides it to {@link java.util.ServiceLoader}. */
public interface ClientFactory {
    /** As {@link NodeRegistry#openPrivateStore}. */
    CacheStore connect(ClientSettings settings);
}
