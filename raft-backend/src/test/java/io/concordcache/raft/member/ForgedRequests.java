package io.concordcache.raft.member;

import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.GrpcTls;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;

/**
 * Member-only requests from a caller that claims to be a member. Term 0 is older than any real term, so nothing
 * changes.
 */
final class ForgedRequests {
    private ForgedRequests() {}

    private static RaftRpcRequestProto speakingAs(String cluster, String requestor, Member to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(requestor))
                .setReplyId(ByteString.copyFromUtf8(to.id()))
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RatisMember.groupId(cluster).toByteString()))
                .build();
    }

    /** The body of a frame that appends nothing to the log. */
    static byte[] append(String cluster, String requestor, Member to, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(speakingAs(cluster, requestor, to))
                .setLeaderTerm(term)
                .build()
                .toByteArray();
    }

    /** Requests a vote; returns the outcome of the call. */
    static Status vote(TlsSettings as, String requestor, Member to, long term) {
        try (Tls tls = Tls.open(as)) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(to.host(), to.port())
                    .sslContext(GrpcTls.client(tls))
                    .build();
            try {
                var _ = RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .requestVote(RequestVoteRequestProto.newBuilder()
                                .setServerRequest(speakingAs("concord", requestor, to))
                                .setCandidateTerm(term)
                                .build());
                return Status.OK;
            } catch (StatusRuntimeException e) {
                return e.getStatus();
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
