package io.concordcache.raft.settings;

/**
 * The policy for when a majority of the members restart without their data, so that it is no longer known which writes
 * were acknowledged.
 */
public enum LostMajorityPolicy {
    /** Waits until the lost directories return, or an operator recovers the cluster from the surviving members. */
    WAIT,
    /**
     * Starts an empty cluster; members that still have data discard it and join. The operator must guarantee that only
     * one instance of a name runs at a time, and that a lost directory never returns.
     */
    START_EMPTY
}
