package io.concordcache.raft.client;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.NotSentException;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Forwards a client's administrative requests to a member. */
final class ClientAdmin implements ClusterAdmin, ConcordRelease.Source, MemberDiagnostics.Source {
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(80);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ServerPool servers;
    private final MemberChannels channels;
    private final Duration operationTimeout;

    ClientAdmin(ServerPool servers, MemberChannels channels, Duration operationTimeout) {
        this.servers = servers;
        this.channels = channels;
        this.operationTimeout = operationTimeout;
    }

    @Override
    public ClusterStatus status() {
        return status(operationTimeout);
    }

    @Override
    public ClusterStatus status(Duration timeout) {
        if (servers.send(new StatusRequest.Status(), timeout) instanceof Response.Status status) {
            return status.status();
        }
        throw new StoreUnavailableException("a member sent an unexpected response");
    }

    @Override
    public Map<String, String> releases(List<String> ids) {
        try {
            return servers.send(new StatusRequest.Releases(ids), operationTimeout) instanceof Response.Releases known
                    ? known.versions()
                    : Map.of();
        } catch (StoreException e) {
            return Map.of(); // the member has just failed
        }
    }

    @Override
    public Map<String, MemberDiagnostics> diagnostics(List<String> ids) {
        try {
            return servers.send(new StatusRequest.Diagnostics(ids), operationTimeout)
                            instanceof Response.Diagnostics known
                    ? known.members()
                    : Map.of();
        } catch (StoreException e) {
            return Map.of(); // the member has just failed
        }
    }

    @Override
    public void addMember(Member member) {
        change(new AdminRequest.AddMember(member));
        servers.refresh(operationTimeout);
    }

    @Override
    public void removeMember(String id) {
        change(new AdminRequest.RemoveMember(id));
        servers.refresh(operationTimeout);
    }

    /** Recovery restarts the member's Raft server, which can close the connection before the response is sent. */
    @Override
    public void recover() {
        try {
            change(new AdminRequest.Recover());
        } catch (OutcomeUnknownException e) {
            awaitLeader(e);
        }
        servers.refresh(operationTimeout);
    }

    /** @throws OutcomeUnknownException the given one, if no leader is elected within the timeout */
    private void awaitLeader(OutcomeUnknownException unanswered) {
        long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted()) {
            try {
                if (status().leader() != null) {
                    return;
                }
            } catch (StoreUnavailableException e) {
                // the member is still restarting
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw unanswered;
    }

    @Override
    public void finalizeUpgrade() {
        // Below the minimum, the members still run the previous release, whose upgrade was never finalized.
        ClusterStatus status = status();
        boolean isOlder = status.leader() != null && status.featureLevel() < FeatureLevel.MINIMUM;
        change(new AdminRequest.RaiseLevel(isOlder ? FeatureLevel.MINIMUM : FeatureLevel.LATEST));
        servers.refresh(operationTimeout);
    }

    @Override
    public void transferLeadership(@Nullable String id) {
        change(new AdminRequest.Transfer(id == null ? "" : id));
    }

    @Override
    public void snapshot(@Nullable String id) {
        change(new AdminRequest.Snapshot(id == null ? "" : id));
    }

    List<String> changeShards(ShardChange change) {
        return change(new AdminRequest.ChangeShards(change)) instanceof Response.ShardEffects checked
                ? checked.effects()
                : List.of();
    }

    /** Returns the effect that a member predicts. */
    String preview(Request request) {
        try {
            if (change(request) instanceof Response.Preview preview) {
                return preview.effect();
            }
            throw new StoreUnavailableException("a member sent an unexpected response");
        } catch (OutcomeUnknownException e) {
            throw new StoreUnavailableException("not done: " + e.getMessage(), e);
        }
    }

    /** Sends the request only once: without a response, the operator must check whether the change took effect. */
    private Response change(Request request) {
        Member asked = servers.current();
        try {
            Response response = channels.call(asked, request, ADMIN_TIMEOUT)
                    .get(ADMIN_TIMEOUT.toMillis() + ServerPool.ATTEMPT_MILLIS, TimeUnit.MILLISECONDS);
            StoreException failure = ResponseMapper.toException(response);
            if (failure != null) {
                throw failure;
            }
            return response;
        } catch (ExecutionException | TimeoutException e) {
            servers.failOver(asked);
            throw e.getCause() instanceof NotSentException
                    ? new StoreUnavailableException("not done: " + asked + " cannot be reached; retry", e)
                    : new OutcomeUnknownException("no response from " + asked + "; check the cluster status", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted; check the cluster status", e);
        }
    }
}
