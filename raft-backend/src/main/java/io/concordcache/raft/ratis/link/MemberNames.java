package io.concordcache.raft.ratis.link;

import io.concordcache.raft.store.Member;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts members and their ids to and from Ratis peers. */
public final class MemberNames {
    /** The id of a single node. */
    public static final RaftPeerId ALONE = RaftPeerId.valueOf("member");

    private MemberNames() {}

    /** Replaces colons, which JMX does not allow in the names under which Ratis registers its servers. */
    public static RaftPeerId raftId(String id) {
        return RaftPeerId.valueOf(id.replace(':', '~'));
    }

    /** Returns the member id for a Ratis peer id. */
    public static String memberId(RaftPeerId id) {
        return id.toString().replace('~', ':');
    }

    /** Returns the Ratis peer for a member. */
    public static RaftPeer peer(Member member) {
        return RaftPeer.newBuilder()
                .setId(raftId(member.id()))
                .setAddress(member.address())
                .build();
    }

    /** Returns the member for a Ratis peer. */
    public static Member member(RaftPeer peer) {
        Member address = Member.parse(peer.getAddress());
        return new Member(memberId(peer.getId()), address.host(), address.port());
    }
}
