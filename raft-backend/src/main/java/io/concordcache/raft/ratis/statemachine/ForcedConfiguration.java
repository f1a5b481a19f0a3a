package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/** Writes a configuration to the log without a quorum, to recover from the permanent loss of one. */
final class ForcedConfiguration {
    /** Keeps a recovery's term clear of the terms of elections that other members may hold meanwhile. */
    static final long RECOVERY_TERMS = 100;

    private ForcedConfiguration() {}

    /** Appends a configuration, as the leader of a new term would. */
    static void append(RatisInternals internals, MemberLog log, Membership membership, RaftPeerId self)
            throws IOException {
        long term = log.loadMetadata().getTerm() + RECOVERY_TERMS;
        log.persistMetadata(RaftStorageMetadata.valueOf(term, self));
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(log.getNextIndex())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(protos(membership.voters()))
                        .addAllListeners(protos(membership.replicas())))
                .build();
        var _ = log.appendEntry(entry).join();
        internals.configured(entry);
    }

    private static List<RaftPeerProto> protos(List<Member> members) {
        return members.stream()
                .map(member -> RaftPeers.peer(member).getRaftPeerProto())
                .toList();
    }
}
