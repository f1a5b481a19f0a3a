package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.util.HashMap;
import java.util.Map;

/** The stored data of one incarnation of a member. */
final class SimulatedDirectory {
    final long number;
    final Map<String, Long> initialDirectories = new HashMap<>();

    /** At the address of its latest start. */
    Member member;

    ClusterId clusterId = ClusterId.NONE;
    boolean hasGroup;
    Membership initial;
    SimulatedEntry log;
    long term;
    SimulatedDirectory retired;

    SimulatedDirectory(Member member, long number, SimulatedDirectory retired) {
        this.member = member;
        this.number = number;
        this.retired = retired;
    }

    Membership membership() {
        return log != null ? log.membership() : initial != null ? initial : Membership.NONE;
    }

    long lastIndex() {
        return log == null ? -1 : log.index();
    }

    long membershipIndex() {
        return log == null ? -1 : log.membershipIndex();
    }
}
