package io.concordcache.hibernate.write;

import io.concordcache.raft.store.CacheStore;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** A member writes, and a client reads. */
@Tag("long")
class ClientKeyedStatementsTest extends ClusterKeyedStatementsTest {
    @Override
    List<CacheStore> start() throws Exception {
        return super.start().reversed();
    }
}
