package io.concordcache.raft.client;

import io.concordcache.raft.node.ClientFactory;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;

/** Connects clients to a cluster that may have several shards. */
public final class RoutingClientFactory implements ClientFactory {
    @Override
    public RoutingStore connect(ClientSettings settings) {
        return route(ClientStore.connect(settings));
    }

    /** As {@link #connect}, but at any feature level of the home shard. */
    public static RoutingStore connectForOperator(ClientSettings settings) {
        return route(ClientStore.connectForOperator(settings));
    }

    private static RoutingStore route(ClientStore home) {
        return new RoutingStore(
                home,
                shard -> home.connectShard(
                        shard.name(),
                        shard.servers().stream().map(Member::parse).toList()));
    }
}
