package io.concordcache.spring.session;

import io.concordcache.raft.member.SmallStores;

class SingleNodeSessionsTest extends ClusterSessionsContract {
    SingleNodeSessionsTest() {
        super(SmallStores.Role.SINGLE);
    }
}
