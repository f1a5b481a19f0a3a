package io.concordcache.hibernate.write;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** A client writes, and a member reads. */
@Tag("slow")
class ClusterKeyedStatementsTest extends KeyedStatementsContract {
    private LocalCluster cluster;
    private CacheStore client;

    @Override
    List<CacheStore> start() throws Exception {
        cluster = LocalCluster.start(1);
        client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
        List<CacheStore> stores = List.of(client, cluster.store(cluster.leader()));
        eventually()
                .until(() ->
                        stores.stream().allMatch(store -> store.shardState().level() == FeatureLevel.LATEST));
        return stores;
    }

    @Override
    void stop() {
        client.close();
        cluster.close();
    }
}
