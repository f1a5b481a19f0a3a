package io.concordcache.annotations.cdi;

import io.concordcache.raft.shard.ShardedCluster;
import java.io.IOException;
import java.net.URI;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** The contract on a client of three shards, with all caches partitioned. */
@Tag("long")
class PartitionedAnnotationsTest extends ConcordAnnotationsContract {
    private ShardedCluster cluster;

    @Override
    CacheManager connect(CachingProvider provider) throws IOException {
        cluster = ShardedCluster.start("b", "c");
        String home = cluster.group("home").members().get(0).address();
        return provider.getCacheManager(URI.create("concord://" + home + "?caches.default.partitioned=true"), null);
    }

    /** Keeps the unused caches, because each new one is spread over the shards. */
    @Override
    void release(CacheManager used) {
        for (String name : used.getCacheNames()) {
            if (!RARELY_USED_CACHES.contains(name)
                    || used.getCache(name).iterator().hasNext()) {
                used.destroyCache(name);
            }
        }
    }

    @AfterAll
    void stopCluster() {
        cluster.close();
    }
}
