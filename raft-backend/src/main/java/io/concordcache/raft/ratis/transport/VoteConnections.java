package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.ratis.link.MemberNames;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Ratis' own connections to the other members: on them members elect. */
public final class VoteConnections {
    private final RaftServer server;
    private final RaftGroupMemberId self;

    public VoteConnections(RaftServer server, RaftGroupMemberId self) {
        this.server = server;
        this.self = self;
    }

    /**
     * Opens the connection to a member and waits for an answer. Ratis would open it when it asks for the first vote, which takes
     * half a second in two processes that have just started: as long as the others wait before they stand for election, too.
     *
     * @throws IOException if nobody answers
     */
    public void open(Member other) throws IOException {
        RaftPeerId to = MemberNames.raftId(other.id());
        // A question before an election, with an empty log: whatever the answer is, it changes nothing.
        var unused = server.getServerRpc()
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(self, to))
                        .setPreVote(true)
                        .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
                        .build());
    }

    /** Gives up the connection to a member and lets Ratis open a new one. Leaves the thread interrupted. */
    public void drop(Member other) {
        // Else Ratis waits 3 s for the old connection to end in peace, and sends on it meanwhile.
        Thread.currentThread().interrupt();
        server.getServerRpc().handleException(MemberNames.raftId(other.id()), new IOException("it was away"), true);
    }
}
