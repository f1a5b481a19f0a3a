package io.concordcache.hibernate.write;

import io.concordcache.hibernate.Deployment;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("long")
class SingleNodeKeyedStatementsTest extends KeyedStatementsContract {
    private Deployment deployment;

    @Override
    List<CacheStore> start() throws Exception {
        deployment = new Deployment(Deployment.Layout.SINGLE_NODE);
        return List.of(deployment.store(0));
    }

    @Override
    void stop() throws Exception {
        deployment.close();
    }
}
