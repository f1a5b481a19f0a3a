package io.concordcache.raft.shard;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.client.RoutingClientFactory;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnector;
import io.concordcache.raft.store.StartException;

/** Opens the stores of a cluster that may have several shards. */
public final class ShardClients {
    private ShardClients() {}

    /**
     * Connects an operator's client, at any feature level. Blocks as {@link ClientStore#connect} does.
     *
     * @throws StartException if no server of the home shard responds, or they reject this client
     */
    public static RoutingStore connect(ClientSettings settings) {
        return RoutingClientFactory.connectForOperator(settings);
    }

    /** Returns a connector with which a server reaches the other shards, as a client with its own certificate. */
    public static ShardConnector connectorOf(MemberSettings member) {
        return new ServerConnector(member);
    }
}
