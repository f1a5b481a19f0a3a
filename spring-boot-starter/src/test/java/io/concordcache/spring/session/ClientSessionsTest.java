package io.concordcache.spring.session;

import io.concordcache.raft.member.SmallStores;

class ClientSessionsTest extends ClusterSessionsContract {
    ClientSessionsTest() {
        super(SmallStores.Role.CLIENT);
    }
}
