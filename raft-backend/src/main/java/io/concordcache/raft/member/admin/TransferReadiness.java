package io.concordcache.raft.member.admin;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.NotSentException;
import io.concordcache.raft.member.admin.SuccessorChooser.State;
import io.concordcache.raft.member.read.PeerReconnector;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks and answers whether a voter is ready for a new term: Ratis' updater keeps up with the leader's log, and the connections
 * for the election and for replication are open. Thread-safe.
 */
public final class TransferReadiness {
    /** A time rather than a number of entries, because under load the updater is always some entries behind. */
    private static final Duration TOLERATED_LAG = Duration.ofMillis(200);

    private static final long QUERY_MILLIS = 1_000;
    private static final long HANDSHAKE_WAIT_MILLIS = 200;

    /** Longer than a query waits, because a call that times out closes the connection. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final Replica replica;
    private final MemberChannels channels;
    private final PeerReconnector reconnector;

    public TransferReadiness(Replica replica, MemberChannels channels, PeerReconnector reconnector) {
        this.replica = replica;
        this.channels = channels;
        this.reconnector = reconnector;
    }

    /** On a follower: responds to the leader. Blocks briefly. */
    public Response.Readiness respond(PeerRequest.Readiness request) {
        Voters voters = replica.member().voters();
        if (voters == null) {
            throw new StoreUnavailableException("this member has stopped, or is in no configuration");
        }
        boolean isConnected = reconnector.openMissing(voters.others()).join() && openReplicationLinks(voters.others());
        return new Response.Readiness(
                isConnected && replica.stateMachine().awaitFollowed(request.index(), TOLERATED_LAG));
    }

    /** Returns whether the links to all members that respond are open; a slow handshake continues for the next query. */
    private boolean openReplicationLinks(List<Member> others) {
        List<CompletableFuture<Boolean>> links = others.stream()
                .filter(other -> !reconnector.isSilent(other))
                .map(other -> replica.member()
                        .prepareReplication(other)
                        .copy()
                        .completeOnTimeout(false, HANDSHAKE_WAIT_MILLIS, TimeUnit.MILLISECONDS))
                .toList();
        return links.stream().allMatch(CompletableFuture::join);
    }

    /** On the leader: asks a voter. Completes normally within a second. */
    CompletableFuture<State> query(Member voter) {
        Request request =
                new PeerRequest.Readiness(replica.stateMachine().leases().stable());
        return channels.call(voter, request, CALL_TIMEOUT)
                .handle(TransferReadiness::stateOf)
                .thenCombine(
                        reconnector.openMissing(List.of(voter)),
                        (state, isConnected) -> isConnected ? state : Collections.max(List.of(state, State.LAGGING)))
                .completeOnTimeout(State.SILENT, QUERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    static State stateOf(@Nullable Response response, @Nullable Throwable failure) {
        if (response instanceof Response.Readiness readiness) {
            return readiness.isReady() ? State.READY : State.LAGGING;
        }
        if (response instanceof Response.Failed failed) {
            return failed.kind() == Response.Failed.Kind.REJECTED ? State.UNKNOWN : State.STOPPED;
        }
        return failure instanceof NotSentException ? State.STOPPED : State.SILENT;
    }
}
