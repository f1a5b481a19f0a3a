package io.concordcache.raft.member.rpc;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.member.admin.AuditFormatter;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.LogWriter;
import io.concordcache.raft.ratis.PeerClient;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.replication.CommitNotifier;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Appends entries from other members and clients if this member is the leader, or forwards them on request. */
public final class AppendHandler {
    private final MemberSettings settings;
    private final Replica replica;
    private final LogWriter log;
    private final CommitNotifier notifier;
    private final RequestAuthorizer authorizer;
    private final PeerClient forwarding;

    /** Whether this member's start is complete, which raises the feature level of a new store. */
    private final BooleanSupplier hasServed;

    public AppendHandler(
            MemberSettings settings,
            Replica replica,
            LogWriter log,
            CommitNotifier notifier,
            RequestAuthorizer authorizer,
            PeerClient forwarding,
            BooleanSupplier hasServed) {
        this.settings = settings;
        this.replica = replica;
        this.log = log;
        this.notifier = notifier;
        this.authorizer = authorizer;
        this.forwarding = forwarding;
        this.hasServed = hasServed;
    }

    /** The leader trusts members, so the caller's roles are checked here. May wait for a cache that this replica lacks. */
    CompletableFuture<Response> forward(Request.Forward request, Caller caller) {
        RatisMember member;
        try {
            member = replica.member();
            if (member.isLeader()) {
                return append(request.append(), caller);
            }
        } catch (StoreException e) {
            return CompletableFuture.completedFuture(ResponseMapper.toResponse(e));
        }
        List<AuditFormatter.Action> actions =
                AuditFormatter.actions(request.entry().commands(), replica.state());
        CompletableFuture<AppendResult> relayed;
        try {
            authorizer.authorize(request, caller);
            Member self = Objects.requireNonNull(settings.cluster()).self();
            relayed = forwarding.relay(member.leader(), self, request);
        } catch (StoreException e) {
            actions.forEach(action -> authorizer.audit(caller, action.description(), AuditFormatter.failed(e)));
            return CompletableFuture.completedFuture(ResponseMapper.toResponse(e));
        }
        return relayed.handle((logged, failure) -> {
            boolean isRetried = failure != null && Causes.of(failure) instanceof GroupCommit.NotAppendedException;
            return response(request.append(), caller, isRetried ? List.of() : actions, logged, failure);
        });
    }

    /** Must not block. */
    CompletableFuture<Response> append(Request.Append append, Caller caller) {
        RatisMember member;
        try {
            member = replica.member();
            if (!member.isLeader()) {
                return CompletableFuture.completedFuture(new Response.NotLeader(member.leader()));
            }
        } catch (StoreException e) {
            return CompletableFuture.completedFuture(ResponseMapper.toResponse(e));
        }
        boolean isLevelProvisional = !hasServed.getAsBoolean(); // read before the level, which may be raised meanwhile
        List<AuditFormatter.Action> actions =
                AuditFormatter.actions(append.entry().commands(), replica.state());
        try {
            authorizer.require(caller, append);
            LogEntryValidator.check(append.entry(), replica.stateMachine(), settings);
            checkCacheLimit(append.entry().commands());
            checkLeaseHolders(append.entry().commands());
        } catch (RequestRejectedException e) {
            // A newly elected leader may not know all caches or the feature level yet.
            boolean mayPassLater = e.reason() == Reason.NOT_UNDERSTOOD
                    ? isLevelProvisional || !member.isReady()
                    : e.reason() == Reason.NO_SUCH_CACHE && !member.isReady();
            StoreException reported =
                    mayPassLater ? new StoreUnavailableException("this member has just become leader") : e;
            actions.forEach(action -> authorizer.audit(caller, action.description(), AuditFormatter.failed(reported)));
            return CompletableFuture.completedFuture(ResponseMapper.toResponse(reported));
        } catch (StoreException e) {
            return CompletableFuture.completedFuture(ResponseMapper.toResponse(e));
        }
        return notifier.appendFor(append.from(), () -> log.append(member, append.entry()))
                .handle((logged, failure) -> {
                    if (logged != null
                            && (!append.wantsTerm() || !notifier.hasReplicated(append.from(), logged.index()))) {
                        notifier.notifyNow(append.from());
                    }
                    return response(append, caller, actions, logged, failure);
                });
    }

    private Response response(
            Request.Append append,
            Caller caller,
            List<AuditFormatter.Action> actions,
            @Nullable AppendResult logged,
            @Nullable Throwable failure) {
        if (logged != null) {
            actions.forEach(action ->
                    authorizer.audit(caller, action.description(), AuditFormatter.result(logged.applied(), action)));
            return new Response.Appended(logged.applied(), logged.index(), append.wantsTerm() ? logged.term() : 0);
        }
        Throwable cause = Causes.of(Objects.requireNonNull(failure));
        StoreException reported = cause instanceof RequestRejectedException rejected
                ? rejected
                : cause instanceof GroupCommit.NotAppendedException
                        ? new StoreUnavailableException(String.valueOf(cause.getMessage()))
                        : new OutcomeUnknownException(String.valueOf(cause.getMessage()));
        actions.forEach(action -> authorizer.audit(caller, action.description(), AuditFormatter.failed(reported)));
        return ResponseMapper.toResponse(reported);
    }

    /** Every write would wait for a slow lease holder. The member backs off, and uses quorum reads meanwhile. */
    private void checkLeaseHolders(List<Command> commands) {
        for (Command command : commands) {
            if (command instanceof ControlCommand.RenewLease lease
                    && lease.millis() > 0
                    && replica.stateMachine().followers().slowFollowers().containsKey(lease.holder())) {
                throw new RequestRejectedException(
                        Reason.NO_CLUSTER, "no read lease for " + lease.holder() + ": it is slower than the quorum");
            }
        }
    }

    private void checkCacheLimit(List<Command> commands) {
        for (Command command : commands) {
            if (command instanceof ControlCommand.CreateCache create) {
                LogEntryValidator.checkCacheLimit(create, replica.state(), settings);
            }
        }
    }
}
