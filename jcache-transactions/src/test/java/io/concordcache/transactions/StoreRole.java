package io.concordcache.transactions;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.ShardedCluster;
import java.io.IOException;
import java.net.URI;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;

/** The relation of an application to its store. */
public enum StoreRole {
    SINGLE_NODE,
    MEMBER,
    CLIENT,
    PARTITIONED,
    LEVEL_2;

    /** Starts a store, and adds what stops it to the front of {@code opened}. The settings are a URI query. */
    public ConcordCacheManager start(String settings, Deque<AutoCloseable> opened) throws IOException {
        ConcordCachingProvider provider = new ConcordCachingProvider();
        String uri = switch (this) {
            case SINGLE_NODE -> "concord:local?durability=memory";
            case LEVEL_2 -> "concord:local?feature-level=2";
            case MEMBER -> startTwoMembers(provider);
            case CLIENT, PARTITIONED -> {
                ShardedCluster cluster = this == CLIENT ? ShardedCluster.start() : ShardedCluster.start("b", "c");
                opened.push(cluster);
                yield "concord://" + cluster.group("home").members().get(0).address() + "?caches.default.partitioned="
                        + (this == PARTITIONED);
            }
        };
        opened.push(provider);
        return provider.getCacheManager(URI.create(uri + "&" + settings), null).unwrap(ConcordCacheManager.class);
    }

    /** Returns the URI of the third. */
    private static String startTwoMembers(ConcordCachingProvider provider) throws IOException {
        String prefix = LocalCluster.freeMembers("a", "b", "c").stream()
                .map(Object::toString)
                .collect(Collectors.joining(",", "concord:local?members=", "&member="));
        for (String name : List.of("a", "b")) {
            new Thread(() -> provider.getCacheManager(URI.create(prefix + name), null)).start();
        }
        return prefix + "c";
    }
}
