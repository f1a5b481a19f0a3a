package io.concordcache.spring.session;

import io.concordcache.raft.member.StoreRole;

class MemberSessionsTest extends ClusterSessionsContract {
    MemberSessionsTest() {
        super(StoreRole.MEMBER);
    }
}
