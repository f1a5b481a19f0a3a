package io.concordcache.raft.client;

import io.concordcache.raft.node.ClientFactory;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;

/** Connects clients to a cluster that may have several shards. */
public final class RoutingClientFactory implements ClientFactory {
    @Override
    public RoutingStore connect(ClientSettings settings) {
        ClientStore home = ClientStore.connect(settings);
        return new RoutingStore(
                home,
                shard -> home.connectShard(
                        shard.name(),
                        shard.servers().stream().map(Member::parse).toList()));
    }
}
