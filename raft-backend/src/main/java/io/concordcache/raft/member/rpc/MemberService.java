package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.admin.AuditFormatter;
import io.concordcache.raft.member.admin.MemberAdmin;
import io.concordcache.raft.member.identity.ClusterIdGuard;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.Replies;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches requests from other members, clients and administrators. Ratis' server gives each request a thread, which
 * may block.
 */
public final class MemberService implements RpcService.Handler {
    /** Handles some kinds of request. */
    public interface Answers {
        /**
         * Returns the response, or null for a kind of request that it does not handle.
         *
         * @throws StoreException if the request fails; it is sent to the caller
         */
        @Nullable
        Response answer(Request request, Caller caller);

        /** As {@link #answer}, but returns null if that would block. */
        default @Nullable Response answerAtOnce(Request request) {
            return null;
        }
    }

    private final Traces traces;
    private final ClusterIdGuard guard;
    private final RequestAuthorizer authorizer;
    private final AppendHandler appends;
    private final StreamHandler streams;
    private final List<Answers> answers;
    private final MemberAdmin admin;
    private final ReplyBuffers replyBuffers;

    public MemberService(
            Traces traces,
            ClusterIdGuard guard,
            RequestAuthorizer authorizer,
            AppendHandler appends,
            StreamHandler streams,
            List<Answers> answers,
            MemberAdmin admin,
            ReplyBuffers replyBuffers) {
        this.replyBuffers = replyBuffers;
        this.traces = traces;
        this.guard = guard;
        this.authorizer = authorizer;
        this.appends = appends;
        this.streams = streams;
        this.answers = answers;
        this.admin = admin;
    }

    @Override
    public @Nullable String refusal(Request request, @Nullable Envelope envelope, Caller caller) {
        Request.Starting from = request instanceof Request.Probe probe ? probe.from() : null;
        if (from != null && authorizer.mayJoin(caller, from.self())) { // its responses will be trusted
            guard.introduced(from, envelope);
        }
        return guard.refusal(request, envelope);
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
            return appends.answer(append, caller);
        }
        if (request instanceof Request.Forward forward) {
            return appends.forward(forward, caller);
        }
        Response response;
        try {
            authorizer.pass(request, caller);
            response = answered(request, caller);
        } catch (StoreException e) {
            response = Replies.response(e);
        }
        return CompletableFuture.completedFuture(response);
    }

    @Override
    public @Nullable Response answerAtOnce(Request request, Caller caller) {
        try {
            authorizer.require(caller, request);
            for (Answers some : answers) {
                Response response = some.answerAtOnce(request);
                if (response != null) {
                    return response;
                }
            }
            return null;
        } catch (StoreException e) {
            return null; // the blocking path reports the failure
        }
    }

    private Response answered(Request request, Caller caller) {
        for (Answers some : answers) {
            Response response = some.answer(request, caller);
            if (response != null) {
                return response;
            }
        }
        if (request instanceof Request.Status asked) {
            ClusterStatus status = admin.status();
            return new Response.Status(asked.wantsClients() ? status : status.withoutClients());
        }
        String what = AuditFormatter.what(request);
        if (what == null) {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "unsupported request: " + request);
        }
        AuditFormatter.telling(authorizer.name(caller), caller.address(), what, () -> admin.administer(request));
        return new Response.Done();
    }

    @Override
    public void stream(Request request, Caller caller, RpcService.Sink sink) {
        try {
            authorizer.pass(request, caller);
            streams.answer(request, caller, sink);
        } catch (StoreException e) {
            sink.send(Replies.response(e));
            sink.complete();
        }
    }
}
