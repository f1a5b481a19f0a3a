package io.concordcache.raft.settings;

/** Which failures the data of a single node survives. */
public enum Durability {
    /** None. A single node writes no entry to a file; a member of a cluster has temporary files until it stops. */
    MEMORY,
    /** All acknowledged writes survive a process crash, but not always a power loss. */
    DISK,
    /** All acknowledged writes survive a power loss: each log entry is fsynced before it is acknowledged. */
    FSYNC,
    /**
     * As {@link #FSYNC} while the member is the only voter, because an acknowledged write then has no other copy, and otherwise as
     * {@link #DISK}. The default of a server with a directory; no value of the setting selects it.
     */
    BY_VOTERS;

    /** Returns what this durability amounts to with this number of voters. */
    public Durability withVoters(int voters) {
        if (this != BY_VOTERS) {
            return this;
        }
        return voters == 1 ? FSYNC : DISK;
    }
}
