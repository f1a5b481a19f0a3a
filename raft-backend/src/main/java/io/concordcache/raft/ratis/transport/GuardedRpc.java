package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.ratis.replication.ClusterIdField;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;

/**
 * Wraps Ratis' gRPC transport to add the {@link ClusterIdField} to outgoing election requests. Replication uses links
 * instead.
 */
final class GuardedRpc implements GrpcServices {
    private final GrpcServices ratis;
    private final ClusterGuard guard;
    private volatile boolean wasStarted;

    GuardedRpc(GrpcServices ratis, ClusterGuard guard) {
        this.ratis = ratis;
        this.guard = guard;
    }

    private RaftRpcRequestProto.Builder stamped(RaftRpcRequestProto request) {
        return ClusterIdField.stamp(request.toBuilder(), guard.clusterId());
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        guard.awaitVoting();
        return ratis.requestVote(request.toBuilder()
                .setServerRequest(stamped(request.getServerRequest()))
                .build());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return ratis.startLeaderElection(request.toBuilder()
                .setServerRequest(stamped(request.getServerRequest()))
                .build());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return ratis.appendEntries(request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return ratis.installSnapshot(request);
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
        ratis.handleException(peer, failure, reconnect);
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        ratis.notifyNotLeader(group);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        ratis.addRaftPeers(peers);
    }

    @Override
    public RpcType getRpcType() {
        return ratis.getRpcType();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return ratis.getInetSocketAddress();
    }

    @Override
    public void start() throws IOException {
        wasStarted = true;
        ratis.start();
    }

    @Override
    public void close() throws IOException {
        ratis.close();
    }

    /**
     * Shuts down a transport that was never started, which Ratis does not do. gRPC would keep it in a static registry, and through it
     * the state machine with all its data.
     */
    void releaseIfUnstarted() {
        if (!wasStarted && ratis instanceof GrpcServicesImpl transport) {
            transport.closeImpl();
        }
    }
}
