package io.concordcache.raft.member.rpc;

import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.admin.AdmissionFailure;
import io.concordcache.raft.member.admin.AuditFormatter;
import io.concordcache.raft.member.admin.MemberAdmin;
import io.concordcache.raft.member.identity.ClusterIdGuard;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches requests from other members, clients and administrators. Ratis' server gives each request a thread, which
 * may block.
 */
public final class MemberService implements RpcService.Handler {
    /** Handles some kinds of request. */
    public interface RequestHandler {
        /**
         * Returns the response, or null for a kind of request that it does not handle.
         *
         * @throws StoreException if the request fails; it is sent to the caller
         */
        @Nullable
        Response handle(Request request, Caller caller);

        /** As {@link #handle}, but returns null if that would block. */
        default @Nullable Response tryHandleInline(Request request) {
            return null;
        }
    }

    private final Traces traces;
    private final ClusterIdGuard guard;
    private final Replica replica;
    private final RequestAuthorizer authorizer;
    private final AppendHandler appends;
    private final StreamHandler streams;
    private final List<RequestHandler> answers;
    private final MemberAdmin admin;
    private final ReplyBuffers replyBuffers;

    public MemberService(
            Traces traces,
            ClusterIdGuard guard,
            Replica replica,
            RequestAuthorizer authorizer,
            AppendHandler appends,
            StreamHandler streams,
            List<RequestHandler> answers,
            MemberAdmin admin,
            ReplyBuffers replyBuffers) {
        this.replyBuffers = replyBuffers;
        this.traces = traces;
        this.guard = guard;
        this.replica = replica;
        this.authorizer = authorizer;
        this.appends = appends;
        this.streams = streams;
        this.answers = answers;
        this.admin = admin;
    }

    @Override
    public @Nullable String refusal(Request request, Envelope envelope, Caller caller) {
        PeerRequest.PeerIdentity from = request instanceof PeerRequest.Probe probe ? probe.from() : null;
        if (from != null && authorizer.mayJoin(caller, from.self())) { // its responses will be trusted
            guard.recordProbe(from, envelope);
        }
        return guard.refusal(request, envelope);
    }

    @Override
    public Response.History history() {
        return replica.stateMachine().history(guard.clusterId());
    }

    @Override
    public ReplyBuffers replyBuffers() {
        return replyBuffers;
    }

    @Override
    public Traces traces() {
        return traces;
    }

    @Override
    public CompletableFuture<Response> answer(Request request, Caller caller) {
        if (request instanceof Request.Append append) {
            return appends.append(append, caller);
        }
        if (request instanceof Request.AppendAndRead both) {
            return appends.append(both.append(), caller)
                    .thenApply(response -> response instanceof Response.Appended appended
                            ? withReads(appended, both.reads(), caller)
                            : response);
        }
        if (request instanceof Request.Forward forward) {
            return appends.forward(forward, caller);
        }
        if (request instanceof StreamRequest.WatchHistory) {
            return CompletableFuture.completedFuture(new Response.Done());
        }
        if (request instanceof StatusRequest.Introduction introduction) {
            caller.client().setRelease(introduction.release());
        }
        Response response;
        try {
            authorizer.authorize(request, caller);
            if (request instanceof Request.ResumableLease renewal) {
                var _ = answerAtOnce(
                        renewal.hits(), caller); // authorized separately: a destroyed cache must not cost the lease
            }
            response = dispatch(request, caller);
            authorizer.requireGuardsAfter(request, caller);
        } catch (StoreException e) {
            response = request instanceof AdminRequest.AddMember
                    ? AdmissionFailure.toResponse(e)
                    : ResponseMapper.toResponse(e);
        }
        return CompletableFuture.completedFuture(response);
    }

    @Override
    public @Nullable Response answerAtOnce(Request request, Caller caller) {
        try {
            authorizer.require(caller, request);
            for (RequestHandler some : answers) {
                Response response = some.tryHandleInline(request);
                if (response != null) {
                    authorizer.requireGuardsAfter(request, caller);
                    return response;
                }
            }
            return null;
        } catch (StoreException e) {
            return null; // the blocking path reports the failure
        }
    }

    private Response withReads(Response.Appended appended, List<Request.ConditionalRead> reads, Caller caller) {
        List<Response.ConditionalEntries> results = new ArrayList<>();
        for (Request.ConditionalRead read : reads) {
            // Values would need room in the reply buffers, for which a write's response cannot wait.
            if (read.wanted() > 0 || !(answerAtOnce(read, caller) instanceof Response.ConditionalEntries found)) {
                return appended;
            }
            results.add(found);
        }
        return new Response.AppendedAndRead(appended, results);
    }

    private Response dispatch(Request request, Caller caller) {
        for (RequestHandler some : answers) {
            Response response = some.handle(request, caller);
            if (response != null) {
                return response;
            }
        }
        if (request instanceof StreamRequest.Progress progress) {
            streams.reportProgress(progress);
            return new Response.Done();
        }
        if (request instanceof AdminRequest.PreviewRecovery) {
            return admin.previewRecovery();
        }
        if (request instanceof AdminRequest.PreviewRemoval removal) {
            return admin.previewRemoval(removal.id());
        }
        if (request instanceof StatusRequest.Releases asked) {
            return new Response.Releases(admin.releases(asked.ids()));
        }
        if (request instanceof StatusRequest.Status) {
            return new Response.Status(admin.status());
        }
        String what = AuditFormatter.describe(request);
        if (what == null) {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "unsupported request: " + request);
        }
        AuditFormatter.runAudited(authorizer.name(caller), caller.address(), what, () -> admin.administer(request));
        return new Response.Done();
    }

    @Override
    public void stream(Request request, Caller caller, StreamSink sink) {
        try {
            authorizer.authorize(request, caller);
            streams.handle(request, caller, sink);
        } catch (StoreException e) {
            sink.send(ResponseMapper.toResponse(e));
            sink.complete();
        }
    }
}
