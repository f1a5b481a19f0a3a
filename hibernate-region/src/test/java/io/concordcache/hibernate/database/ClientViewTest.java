package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientViewTest extends ViewContract {
    private LocalCluster cluster;

    @Override
    Database database() {
        return null;
    }

    @Override
    CacheStore openStore() throws IOException, InterruptedException {
        cluster = LocalCluster.start(LocalCluster.freeMembers("m1"), settings -> settings);
        return ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    @AfterAll
    @Override
    void closeStore() throws IOException {
        super.closeStore();
        cluster.close();
    }
}
