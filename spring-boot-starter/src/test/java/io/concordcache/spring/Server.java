package io.concordcache.spring;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;

/** A member in this JVM that clients reach. */
final class Server implements AutoCloseable {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final String address;
    private final CacheStore store;

    Server(Path directory) throws IOException {
        address = FreePorts.address();
        store = provider.getCacheManager(
                        URI.create("concord:local?members=" + address + "&durability=disk&directory=" + directory),
                        null)
                .unwrap(StoreHolder.class)
                .store();
    }

    CacheStore store() {
        return store;
    }

    String address() {
        return address;
    }

    @Override
    public void close() {
        provider.close();
    }
}
