package io.concordcache.raft.member.admin;

import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.Response;
import org.jspecify.annotations.Nullable;

/** The reason codes that tell a joining member whether it only has to wait for its turn. */
public final class AdmissionFailure {
    private static final String CHANGE_IN_PROGRESS = "CHANGE_IN_PROGRESS";
    private static final String CHANGE_FAILED = "CHANGE_FAILED";

    private AdmissionFailure() {}

    /** Returns the response to a failed {@link AdminRequest.AddMember}. */
    public static Response toResponse(StoreException failure) {
        Response response = ResponseMapper.toResponse(failure);
        if (response instanceof Response.Failed failed && failed.kind() == Response.Failed.Kind.UNAVAILABLE) {
            return new Response.Failed(
                    failed.kind(), isChangeInProgress(failure) ? CHANGE_IN_PROGRESS : CHANGE_FAILED, failed.message());
        }
        return response;
    }

    private static boolean isChangeInProgress(@Nullable Throwable failure) {
        return failure != null && (RatisMember.isChangeInProgress(failure) || isChangeInProgress(failure.getCause()));
    }

    /** Returns whether another change may be ahead. That is assumed without a code, which an overloaded leader omits. */
    static boolean isQueued(Response response) {
        return response instanceof Response.Failed failed
                && failed.kind() == Response.Failed.Kind.UNAVAILABLE
                && (failed.reason().isEmpty() || failed.reason().equals(CHANGE_IN_PROGRESS));
    }
}
