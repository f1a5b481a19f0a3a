package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.LogEscaper;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.PeerCertificate;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates peers that claim to be members: the certificate must name the host or the id of a known member with the
 * claimed id. A peer that merely has a trusted certificate is a client.
 */
public final class MemberAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAuthenticator.class);
    private static final int MAX_REMEMBERED = 1000;

    /** The members that this node knows. */
    public interface MemberDirectory {
        /** Returns the members from the settings, from the log, and reported by other members. */
        Collection<Member> members();

        /** Called when an unknown peer claims to be a member, which other members may know. Must not block. */
        void onUnknownPeer();
    }

    private final @Nullable MemberDirectory known;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    private MemberAuthenticator(@Nullable MemberDirectory known) {
        this.known = known;
    }

    /** Returns a check that accepts everyone: without TLS peers cannot authenticate. */
    public static MemberAuthenticator none() {
        return new MemberAuthenticator(null);
    }

    public static MemberAuthenticator of(MemberDirectory known) {
        return new MemberAuthenticator(known);
    }

    /**
     * Verifies that the caller is the member that it claims to be.
     *
     * @throws IOException if it is not
     */
    public void require(PeerCertificate caller, ByteString requestor) throws IOException {
        if (known == null) {
            return;
        }
        String id = RaftPeers.memberId(RaftPeerId.valueOf(requestor));
        Collection<Member> members = known.members();
        if (members.stream().anyMatch(member -> member.id().equals(id) && caller.identifies(member))) {
            return;
        }
        known.onUnknownPeer();
        String problem = "FORBIDDEN: the certificate of " + caller + " is not for the member " + id
                + "; a member's certificate must name its host as it appears in the member list";
        if (warned.size() < MAX_REMEMBERED && warned.add(caller + " " + id)) {
            LOG.warn("{}; known members: {}", LogEscaper.escape(problem), members);
        }
        throw new IOException(problem);
    }

    /** Whether this is the certificate of a known member. */
    boolean isMember(PeerCertificate caller) {
        if (known == null || caller.names().isEmpty()) {
            return false;
        }
        return known.members().stream().anyMatch(caller::identifies);
    }

    /** Reports a rejected peer, which may be a member that is not known here yet. */
    public void refused() {
        if (known != null) {
            known.onUnknownPeer();
        }
    }

    /** A cheap check before {@link #require}: whether the caller is a member, or without TLS could be one. */
    boolean mayBeMember(PeerCertificate caller) {
        boolean may = known == null || isMember(caller);
        if (!may) {
            refused();
        }
        return may;
    }

    /** Returns the sender and recipient of a Ratis request; null if it is not a request between members. */
    public static @Nullable RaftRpcRequestProto memberRequestHeader(@Nullable Object request) {
        if (request instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        } else if (request instanceof StartLeaderElectionRequestProto start) {
            return start.getServerRequest();
        } else if (request instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        } else if (request instanceof InstallSnapshotRequestProto install) {
            return install.getServerRequest();
        } else if (request instanceof ReadIndexRequestProto read) {
            return read.getServerRequest();
        }
        return null;
    }
}
