package io.concordcache.spring;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;

/** A member in this JVM that clients reach. */
final class Server implements AutoCloseable {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final String address;
    private final CacheStore store;

    Server(Path directory) throws IOException {
        address = freeAddress();
        store = provider.getCacheManager(
                        URI.create("concord:local?members=" + address + "&durability=disk&directory=" + directory),
                        null)
                .unwrap(StoreHolder.class)
                .store();
    }

    static String freeAddress() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + free.getLocalPort();
        }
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
