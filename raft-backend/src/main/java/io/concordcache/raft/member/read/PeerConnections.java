package io.concordcache.raft.member.read;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.MemberPosition;
import io.concordcache.raft.ratis.PeerClient;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.ratis.transport.VoteConnections;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives the read barrier and the reconnector access to the other members. Log positions are requested over Concord's
 * connections, which time out quickly; {@link #connect} opens Ratis' connections.
 */
public final class PeerConnections implements ReadBarrier.Group, PeerReconnector.Links {
    private final @Nullable ClusterSettings cluster;
    private final Replica replica;
    private final PeerClient forwarding;

    public PeerConnections(@Nullable ClusterSettings cluster, Replica replica, PeerClient forwarding) {
        this.cluster = cluster;
        this.replica = replica;
        this.forwarding = forwarding;
    }

    @Override
    public String self() {
        return Objects.requireNonNull(cluster).self().id();
    }

    @Override
    public @Nullable Voters voters() {
        RatisMember started = replica.memberOrNull();
        return started == null ? null : started.voters();
    }

    @Override
    public MemberPosition localPosition() {
        return replica.member().position();
    }

    @Override
    public CompletableFuture<MemberPosition> ask(Member other) {
        return forwarding.position(other, self());
    }

    @Override
    public CompletableFuture<?> applied(long index) {
        return replica.stateMachine().applied().await(index);
    }

    @Override
    public CompletableFuture<?> connect(Member other, boolean reconnect) {
        RatisMember started = replica.memberOrNull();
        if (started == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("this member is starting"));
        }
        VoteConnections connections = started.voteConnections();
        CompletableFuture<Void> connected = new CompletableFuture<>();
        Runnable open = () -> {
            try {
                connections.open(other);
                connected.complete(null);
            } catch (IOException | RuntimeException e) {
                connected.completeExceptionally(e);
            }
        };
        Thread opens = StoreThreads.daemon("concord-connect").newThread(open);
        if (reconnect) { // on a separate thread, because the disconnect leaves it interrupted
            StoreThreads.daemon("concord-disconnect")
                    .newThread(() -> {
                        connections.reset(other);
                        opens.start();
                    })
                    .start();
        } else {
            opens.start();
        }
        return connected;
    }
}
