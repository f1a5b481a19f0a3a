package io.concordcache.raft.link;

import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.wire.Response;

/** How a member reads requests, and rejects those that it cannot read. Members do not announce their release, so probes determine it. */
enum PeerDialect {
    /** Release 0.3.0 or newer. */
    READS_ENVELOPES,
    /** Release 0.2.0. Also any member of a cluster with another name, which rejects all forms alike. */
    NO_ENVELOPES,
    /** Release 0.1.0, which also reports an unknown request as {@code NO_CLUSTER}. */
    FIRST_RELEASE;

    /** Whether some release responds like this to a request that it cannot read. */
    static boolean mayBeMisread(Response response) {
        return ResponseMapper.isNotUnderstood(response) || isNoCluster(response);
    }

    private static boolean isNoCluster(Response response) {
        return response instanceof Response.Failed failed && failed.reason().equals(Reason.NO_CLUSTER.name());
    }

    /** Takes the responses to a request that all releases know, sent with and without an envelope. */
    static PeerDialect of(Response toEnveloped, Response toPlain) {
        if (!mayBeMisread(toEnveloped)) {
            return READS_ENVELOPES;
        }
        return isNoCluster(toEnveloped) && !isNoCluster(toPlain) ? FIRST_RELEASE : NO_ENVELOPES;
    }

    /** Returns the response with the reason that the current release would give. */
    Response translate(Response response) {
        return this == FIRST_RELEASE && isNoCluster(response) && response instanceof Response.Failed failed
                ? new Response.Failed(failed.kind(), Reason.NOT_UNDERSTOOD.name(), failed.message())
                : response;
    }
}
