package io.concordcache.raft.ratis;

import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.statemachine.VoterConfiguration;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/** Reads and changes the configuration and the leader of a Ratis server's group. Thread-safe. */
final class GroupMembership {
    private static final long OUTDATED_MILLIS = 1_000;

    private final RaftServer server;
    private final RaftPeerId id;
    private final RaftGroupId groupId;
    private final RatisStateMachine stateMachine;
    /** Supplies null until the server has a group. */
    private final Supplier<RaftServer.@Nullable Division> division;

    private final ClientId clientId;
    private final LongSupplier callIds;

    /** When Ratis was first seen using an outdated configuration; null if it was current at the last check. */
    private @Nullable Timestamp outdatedSince;

    /** Cached, because each write on a follower needs it. */
    private volatile @Nullable KnownLeader knownLeader;

    private record KnownLeader(RaftPeerId id, long configurationIndex, Member member) {}

    GroupMembership(
            RaftServer server,
            RaftGroupId groupId,
            RatisStateMachine stateMachine,
            Supplier<RaftServer.@Nullable Division> division,
            ClientId clientId,
            LongSupplier callIds) {
        this.server = server;
        this.id = server.getId();
        this.groupId = groupId;
        this.stateMachine = stateMachine;
        this.division = division;
        this.clientId = clientId;
        this.callIds = callIds;
    }

    @Nullable
    Member leader() {
        RaftServer.Division in = division.get();
        if (in == null) {
            return null;
        }
        RaftPeerId leader = in.getInfo().getLeaderId();
        VoterConfiguration configuration = configuration(in);
        KnownLeader known = knownLeader;
        if (known == null || !known.id.equals(leader) || known.configurationIndex != configuration.index()) {
            known = configuration
                    .all()
                    .filter(peer -> peer.getId().equals(leader))
                    .findFirst()
                    .map(peer -> new KnownLeader(peer.getId(), configuration.index(), RaftPeers.member(peer)))
                    .orElse(null);
            knownLeader = known;
        }
        return known == null ? null : known.member;
    }

    List<Member> members() {
        RaftServer.Division in = division.get();
        return in == null ? List.of() : members(configuration(in).all());
    }

    /** Returns whether the group consists of this server alone. A leader that removes itself also sees a group of one, but is not in it. */
    boolean isSoleMember() {
        RaftServer.Division in = division.get();
        if (in == null) {
            return false;
        }
        List<RaftPeer> all = configuration(in).all().toList();
        return all.size() == 1 && all.get(0).getId().equals(id);
    }

    private static List<Member> members(Stream<RaftPeer> peers) {
        return peers.map(RaftPeers::member).toList();
    }

    Membership current() {
        RaftServer.Division in = division.get();
        if (in == null) {
            return Membership.NONE;
        }
        VoterConfiguration configuration = configuration(in);
        List<Member> voters = members(configuration.voting());
        List<Member> replicas = new ArrayList<>(members(configuration.all()));
        replicas.removeAll(voters);
        return new Membership(voters, replicas);
    }

    /**
     * Returns the newest configuration. Ratis may be using an older one: a follower that truncates its log forgets a
     * configuration among the replacing entries (Ratis 3.3.0, {@code ServerState.truncate} after
     * {@code updateConfiguration}).
     */
    VoterConfiguration configuration(RaftServer.Division in) {
        VoterConfiguration used = VoterConfiguration.of(in.getRaftConf());
        VoterConfiguration committed = stateMachine.configuration();
        return committed == null || committed.index() <= used.index() ? used : committed;
    }

    synchronized boolean votesByOldConfiguration() {
        if (!usesOldConfiguration()) {
            outdatedSince = null;
            return false;
        }
        if (outdatedSince == null) {
            outdatedSince = Timestamp.currentTime();
        }
        return outdatedSince.elapsedTimeMs() >= OUTDATED_MILLIS;
    }

    private boolean usesOldConfiguration() {
        RaftServer.Division in = division.get();
        if (in == null) {
            return false;
        }
        VoterConfiguration used = VoterConfiguration.of(in.getRaftConf());
        VoterConfiguration newest = configuration(in);
        return used.index() < newest.index()
                && !(ids(used.current()).equals(ids(newest.current()))
                        && ids(used.previous()).equals(ids(newest.previous())));
    }

    @Nullable
    Voters voters() {
        RaftServer.Division in = division.get();
        if (in == null || !in.getInfo().isAlive()) {
            return null;
        }
        VoterConfiguration configuration = configuration(in);
        if (configuration.all().noneMatch(peer -> peer.getId().equals(id))) {
            return null;
        }
        return new Voters(
                configuration.index(),
                ids(configuration.current()),
                ids(configuration.previous()),
                configuration
                        .voting()
                        .filter(peer -> !peer.getId().equals(id))
                        .map(RaftPeers::member)
                        .toList());
    }

    private static Set<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> RaftPeers.memberId(peer.getId())).collect(Collectors.toSet());
    }

    CompletableFuture<?> change(Membership now, Membership next) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(now.voters()))
                .setListenersInCurrentConf(peers(now.replicas()))
                .setServersInNewConf(peers(next.voters()))
                .setListenersInNewConf(peers(next.replicas()))
                .build();
        return done(() -> server.setConfigurationAsync(
                new SetConfigurationRequest(clientId, id, groupId, callIds.getAsLong(), arguments)));
    }

    private static List<RaftPeer> peers(List<Member> members) {
        return members.stream().map(RaftPeers::peer).toList();
    }

    CompletableFuture<?> transferLeadership(String to, long timeoutMillis) {
        stateMachine.commits().setTransferringLeadership(true);
        return done(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                        clientId, id, groupId, callIds.getAsLong(), RaftPeers.raftId(to), timeoutMillis)))
                .whenComplete((done, failure) -> stateMachine.commits().setTransferringLeadership(false));
    }

    private interface Call {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    private static CompletableFuture<?> done(Call call) {
        try {
            return call.send().thenCompose(GroupMembership::succeeded);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<?> succeeded(RaftClientReply reply) {
        return reply.getException() == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(reply.getException());
    }
}
