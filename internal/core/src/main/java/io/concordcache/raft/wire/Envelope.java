package io.concordcache.raft.wire;

/**
 * A request header, since release 0.3.0, that identifies the intended recipient. Its presence also signals that the
 * caller can decode the newer responses.
 *
 * @param clusterId the caller's cluster id
 * @param addressee the id of the only member that may respond; empty for any member of the cluster
 */
public record Envelope(ClusterId clusterId, String addressee) {}
