package io.concordcache.raft.link;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Converts between the responses of members and exceptions. */
public final class ResponseMapper {
    private ResponseMapper() {}

    /** Converts the response to a {@link Request.Append} for {@link GroupCommit}; throws if it is a failure. */
    public static AppendResult toAppendResult(@Nullable Response response, @Nullable Throwable failure) {
        if (failure != null && Causes.of(failure) instanceof NotSentException notSent) {
            throw new GroupCommit.NotAppendedException(String.valueOf(notSent.getMessage()), notSent);
        }
        if (failure != null) {
            throw new CompletionException(Causes.of(failure));
        }
        if (response instanceof Response.Appended appended) {
            return new AppendResult(appended.applied(), appended.index(), appended.term());
        }
        if (response instanceof Response.NotLeader) {
            throw new GroupCommit.NotAppendedException("the contacted member is not the leader", null);
        }
        StoreException reported = response == null ? null : toException(response);
        if (reported instanceof RequestRejectedException) {
            throw reported;
        }
        if (reported instanceof StoreUnavailableException) {
            throw new GroupCommit.NotAppendedException(String.valueOf(reported.getMessage()), null);
        }
        throw new IllegalStateException("unexpected response from the leader: " + response);
    }

    /** Returns the exception for a response, or null if it is not a failure. */
    public static @Nullable StoreException toException(Response response) {
        if (!(response instanceof Response.Failed failed)) {
            return null;
        }
        return switch (failed.kind()) {
            case UNAVAILABLE -> new StoreUnavailableException(failed.message());
            case OUTCOME_UNKNOWN -> new OutcomeUnknownException(failed.message());
            case REJECTED -> new RequestRejectedException(reason(failed.reason()), failed.message());
        };
    }

    private static RequestRejectedException.Reason reason(String name) {
        try {
            return RequestRejectedException.Reason.valueOf(name);
        } catch (IllegalArgumentException e) {
            return RequestRejectedException.Reason.NO_CLUSTER; // a reason from a newer server
        }
    }

    /** Returns the response for an exception; a closed store is reported as unavailable. */
    public static Response toResponse(StoreException failure) {
        if (failure instanceof RequestRejectedException rejected
                && rejected.reason() != RequestRejectedException.Reason.STORE_CLOSED) {
            return new Response.Failed(
                    Response.Failed.Kind.REJECTED, rejected.reason().name(), String.valueOf(failure.getMessage()));
        }
        return new Response.Failed(
                failure instanceof OutcomeUnknownException
                        ? Response.Failed.Kind.OUTCOME_UNKNOWN
                        : Response.Failed.Kind.UNAVAILABLE,
                "",
                String.valueOf(failure.getMessage()));
    }

    /** Whether the peer has rejected the caller's credentials or roles, which may change at any time. */
    public static boolean isAccessDenied(Response response) {
        return toException(response) instanceof RequestRejectedException rejected
                && (rejected.reason() == RequestRejectedException.Reason.FORBIDDEN
                        || rejected.reason() == RequestRejectedException.Reason.UNAUTHENTICATED);
    }
}
