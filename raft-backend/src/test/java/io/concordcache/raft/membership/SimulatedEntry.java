package io.concordcache.raft.membership;

/**
 * A log entry, and through its predecessors a whole log.
 *
 * @param lineage shared by all entries between two bootstraps or recoveries
 */
record SimulatedEntry(
        SimulatedEntry previous, long index, long term, Membership membership, long membershipIndex, Object lineage) {
    /** @param changed null to keep the configuration */
    SimulatedEntry next(long term, Membership changed, Object lineage) {
        return changed == null
                ? new SimulatedEntry(this, index + 1, term, membership, membershipIndex, lineage)
                : new SimulatedEntry(this, index + 1, term, changed, index + 1, lineage);
    }

    static boolean contains(SimulatedEntry log, SimulatedEntry entry) {
        SimulatedEntry at = log;
        while (at != null && entry != null && at.index > entry.index) {
            at = at.previous;
        }
        return entry == null || at == entry;
    }

    static boolean isAsNew(SimulatedEntry log, SimulatedEntry other) {
        return other == null
                || (log != null && (log.term > other.term || (log.term == other.term && log.index >= other.index)));
    }

    @Override
    public String toString() {
        return "entry " + index + " of term " + term;
    }
}
