package io.concordcache.raft.wire;

/**
 * Precedes a request since release 0.3.0 and says whom it is for. It also tells the member that the caller reads the newer
 * responses.
 *
 * @param clusterId the caller's
 * @param addressee id of the only member that may answer; empty for any member of the cluster
 */
public record Envelope(ClusterId clusterId, String addressee) {}
