package io.concordcache.transactions;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.util.Deque;
import java.util.List;

/** Starts the store for a test of the transaction rules. Only the application gets the settings, and a client has one server per shard. */
public final class StoreFixture {
    private StoreFixture() {}

    /** Starts a store, and adds what stops it to the front of {@code opened}. The settings are a URI query. */
    public static ConcordCacheManager start(StoreRole role, String settings, Deque<AutoCloseable> opened)
            throws IOException {
        ConcordCachingProvider provider = new ConcordCachingProvider();
        String uri = switch (role) {
            case SINGLE_NODE -> "concord:local?durability=memory";

            case MEMBER -> startTwoMembers(provider);
            case CLIENT, PARTITIONED -> {
                ShardedCluster cluster =
                        role == StoreRole.CLIENT ? ShardedCluster.start() : ShardedCluster.start("b", "c");
                opened.push(cluster);
                yield "concord://" + cluster.group("home").members().get(0).address() + "?caches.default.partitioned="
                        + (role == StoreRole.PARTITIONED);
            }
        };
        opened.push(provider);
        return provider.getCacheManager(URI.create(uri + "&" + settings), null).unwrap(ConcordCacheManager.class);
    }

    /** Returns the URI of the third. */
    private static String startTwoMembers(ConcordCachingProvider provider) {
        List<Member> members = LocalCluster.freeMembers(3);
        for (Member member : members.subList(0, 2)) {
            new Thread(() -> provider.getCacheManager(LocalCluster.memberUri(members, member, ""), null)).start();
        }
        return LocalCluster.memberUri(members, members.get(2), "").toString();
    }
}
