package io.concordcache.raft.shard;

import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.route.ShardConnector;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.wire.ClusterId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects a server to the other shards, as a client with its own certificate. */
record ServerConnector(MemberSettings member) implements ShardConnector {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public CacheStore connect(Topology.Shard shard) {
        return ClientStore.connectShard(shard.name(), settings(shard.servers(), member.operationTimeout()));
    }

    @Override
    public @Nullable Member survivor(Topology.Shard shard, ShardGroup group) {
        List<String> servers = Stream.concat(shard.servers().stream(), group.voters().stream())
                .distinct()
                .toList();
        try (AdminClient client = AdminClient.connect(settings(servers, PROBE_TIMEOUT))) {
            String id = new ClusterId(group.id(), 0).text();
            return id == null
                            || id.equals(client.admin()
                                    .status(member.operationTimeout())
                                    .id())
                    ? client.member()
                    : null;
        } catch (StartException e) {
            return null;
        }
    }

    private ClientSettings settings(List<String> servers, Duration timeout) {
        return new ClientSettings(
                member.clusterName(),
                servers.stream().map(Member::parse).toList(),
                member.security().tls(),
                null,
                timeout,
                member.limits(),
                Duration.ZERO);
    }
}
