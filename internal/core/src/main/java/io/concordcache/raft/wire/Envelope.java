package io.concordcache.raft.wire;

/**
 * A request header that identifies the intended recipient.
 *
 * @param clusterId the caller's cluster id
 * @param addressee the id of the only member that may respond; empty for any member of the cluster
 */
public record Envelope(ClusterId clusterId, String addressee) {
    /** Addresses any member of any cluster. */
    public static final Envelope ANY = new Envelope(ClusterId.NONE, "");
}
