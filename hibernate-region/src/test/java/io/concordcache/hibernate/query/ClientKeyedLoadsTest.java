package io.concordcache.hibernate.query;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** A client reads what a member writes. */
@Tag("slow")
class ClientKeyedLoadsTest extends KeyedLoadsContract {
    @Override
    List<CacheStore> openStores() throws IOException {
        LocalCluster cluster = LocalCluster.start(1);
        resources.add(cluster);
        CacheStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
        resources.add(client);
        return List.of(client, cluster.store(cluster.leader()));
    }
}
