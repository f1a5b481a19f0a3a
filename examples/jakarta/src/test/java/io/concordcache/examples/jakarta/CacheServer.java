package io.concordcache.examples.jakarta;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.StoreMetrics.CacheMetrics;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/**
 * The Concord member whose clients the instances are. It runs in the test's JVM, and keeps its entries across a restart.
 * Methods select a cache by the end of its name, because region prefixes differ between application servers.
 */
final class CacheServer {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final String address;
    private final URI uri;
    private CacheStore store;

    CacheServer(Path directory) throws IOException {
        address = FreePorts.address();
        uri = URI.create("concord:local?members=" + address + "&durability=disk&directory="
                + directory.toUri().getRawPath());
        start();
    }

    void start() {
        // This class loader does not see the properties of the application.
        store = provider.getCacheManager(uri, ClassLoader.getPlatformClassLoader())
                .unwrap(StoreHolder.class)
                .store();
    }

    void stop() {
        provider.close();
    }

    String address() {
        return address;
    }

    /** Returns the number of client reads that this server answered with an entry. */
    long servedHits(String suffix) {
        return metrics(suffix).stored().hits();
    }

    /** Returns the hits in a Hibernate region that clients have reported, including those of their near caches. */
    long regionHits(String suffix) {
        RegionUse use = metrics(suffix).clientUse();
        return use.localHits() + use.remoteHits();
    }

    CacheInfo cache(String suffix) {
        return store.cache(metrics(suffix).name());
    }

    /** Clears a cache, bypassing the application. */
    void clear(String suffix) {
        store.execute(new Command.Clear(cache(suffix).id()));
    }

    private CacheMetrics metrics(String suffix) {
        List<CacheMetrics> caches = store.metrics().caches();
        return caches.stream()
                .filter(cache -> cache.name().endsWith(suffix))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no cache '" + suffix + "' among "
                        + caches.stream().map(CacheMetrics::name).toList()));
    }
}
