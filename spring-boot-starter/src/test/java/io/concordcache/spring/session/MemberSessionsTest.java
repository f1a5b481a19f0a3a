package io.concordcache.spring.session;

import io.concordcache.raft.member.SmallStores;

class MemberSessionsTest extends ClusterSessionsContract {
    MemberSessionsTest() {
        super(SmallStores.Role.MEMBER);
    }
}
