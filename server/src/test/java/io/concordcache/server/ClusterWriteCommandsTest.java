package io.concordcache.server;

import io.concordcache.raft.member.StoreRole;
import org.junit.jupiter.api.Tag;

/** Commands that write report what happened, against three servers. */
@Tag("slow")
@Tag("long")
class ClusterWriteCommandsTest extends WriteCommandsTest {
    @Override
    StoreRole role() {
        return StoreRole.MEMBER;
    }
}
