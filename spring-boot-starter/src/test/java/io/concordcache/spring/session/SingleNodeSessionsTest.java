package io.concordcache.spring.session;

import io.concordcache.raft.member.SmallStores;
import org.junit.jupiter.api.Tag;

@Tag("each-version")
class SingleNodeSessionsTest extends ClusterSessionsContract {
    SingleNodeSessionsTest() {
        super(SmallStores.Role.SINGLE);
    }
}
