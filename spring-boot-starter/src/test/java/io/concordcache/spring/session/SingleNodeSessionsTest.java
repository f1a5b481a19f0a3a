package io.concordcache.spring.session;

import io.concordcache.raft.member.StoreRole;
import org.junit.jupiter.api.Tag;

@Tag("each-version")
class SingleNodeSessionsTest extends ClusterSessionsContract {
    SingleNodeSessionsTest() {
        super(StoreRole.SINGLE_NODE);
    }
}
