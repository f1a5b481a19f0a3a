package io.concordcache.raft.settings;

/** What survives the end of a member that stands alone. */
public enum Durability {
    /** Nothing. A single node writes no entry to a file; a member of a cluster has temporary files until it stops. */
    MEMORY,
    /** All acknowledged writes survive the end of the process, not always a loss of power. */
    DISK,
    /** All acknowledged writes survive a loss of power: each log entry is forced to disk before the acknowledgement. */
    FSYNC
}
