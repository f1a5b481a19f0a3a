package io.concordcache.hibernate.cost;

import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("long")
@WithoutReadTimeout
class MemberWriteCostTest extends WriteCostContract {
    private LocalCluster cluster;

    @Override
    CacheStore openStore() throws IOException {
        cluster = LocalCluster.start(3);
        return cluster.follower();
    }

    @Override
    @AfterAll
    void stop() {
        super.stop();
        cluster.close();
    }
}
