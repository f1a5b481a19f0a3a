package io.concordcache.raft.settings;

/** Which failures the data of a single node survives. */
public enum Durability {
    /** None. A single node writes no entry to a file; a member of a cluster has temporary files until it stops. */
    MEMORY,
    /** All acknowledged writes survive a process crash, but not always a power loss. */
    DISK,
    /** All acknowledged writes survive a power loss: each log entry is fsynced before it is acknowledged. */
    FSYNC
}
