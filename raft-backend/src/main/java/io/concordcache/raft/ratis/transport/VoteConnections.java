package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Controls Ratis' own gRPC connections to the other members, which carry elections. */
public final class VoteConnections {
    private final RaftServer server;
    private final RaftGroupMemberId self;

    public VoteConnections(RaftServer server, RaftGroupMemberId self) {
        this.server = server;
        this.self = self;
    }

    /**
     * Opens the connection to a member and waits for a response. Ratis would open it only for the first vote request.
     * Between two freshly started processes that takes half a second, long enough for other members to time out and
     * become candidates too.
     *
     * @throws IOException if the member does not respond
     */
    public void open(Member other) throws IOException {
        RaftPeerId to = RaftPeers.raftId(other.id());
        // A pre-vote with an empty log, which has no effect whatever the response.
        var _ = server.getServerRpc()
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(self, to))
                        .setPreVote(true)
                        .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
                        .build());
    }

    /** Closes the connection to a member, so that Ratis opens a new one. Leaves the thread interrupted. */
    public void reset(Member other) {
        // Otherwise Ratis waits 3 s for the old connection to close gracefully, and keeps sending on it meanwhile.
        Thread.currentThread().interrupt();
        server.getServerRpc()
                .handleException(RaftPeers.raftId(other.id()), new IOException("the member was unreachable"), true);
    }
}
