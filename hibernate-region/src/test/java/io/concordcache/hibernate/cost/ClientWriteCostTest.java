package io.concordcache.hibernate.cost;

import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("sampled")
@WithoutReadTimeout
class ClientWriteCostTest extends WriteCostContract {
    private LocalCluster cluster;

    @Override
    CacheStore openStore() throws IOException {
        cluster = LocalCluster.start(1);
        return ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    @Override
    List<Write> writes() {
        return SampleSize.select(Write.values());
    }

    @Override
    @AfterAll
    void stop() {
        super.stop();
        cluster.close();
    }
}
