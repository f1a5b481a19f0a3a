package io.concordcache.hibernate.cost;

import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class SingleNodeWriteCostTest extends WriteCostContract {
    @Override
    CacheStore openStore() {
        return new LocalStore(System::currentTimeMillis);
    }
}
