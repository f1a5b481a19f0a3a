package io.concordcache.spring.session;

import io.concordcache.raft.member.SmallStores;
import org.junit.jupiter.api.Tag;

@Tag("one-version")
class MemberSessionsTest extends ClusterSessionsContract {
    MemberSessionsTest() {
        super(SmallStores.Role.MEMBER);
    }
}
