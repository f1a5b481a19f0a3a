package io.concordcache.hibernate.query;

import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** A member reads what a client writes. */
@Tag("slow")
class MemberKeyedLoadsTest extends ClientKeyedLoadsTest {
    @Override
    List<CacheStore> openStores() throws IOException {
        return super.openStores().reversed();
    }
}
