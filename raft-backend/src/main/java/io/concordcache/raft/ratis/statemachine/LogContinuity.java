package io.concordcache.raft.ratis.statemachine;

/**
 * Tracks whether a member has applied a command from a leader that it has seen running, since its start and since the last recovery. Until
 * then its log may be an old copy. A leader without that knowledge suspends its shard in its first command, so the knowledge passes from
 * member to member through failovers and rolling restarts. Thread-safe.
 */
public final class LogContinuity {
    /** The first term whose commands count. */
    private volatile long firstTerm = Long.MAX_VALUE;

    private volatile long commandTerm = -1;

    /** The term of the last applied entry of any kind. */
    private volatile long appliedTerm = -1;

    LogContinuity() {}

    public boolean isKnown() {
        return commandTerm >= firstTerm;
    }

    synchronized void leaderSeen(long term) {
        if (firstTerm == Long.MAX_VALUE) {
            firstTerm = term;
        }
    }

    /** Records one of Raft's own entries, with which each term begins. A recovery skips many terms. */
    synchronized void raftEntryApplied(long term) {
        if (term - appliedTerm >= ForcedConfiguration.RECOVERY_TERMS) {
            firstTerm = Math.max(firstTerm, term);
        }
        appliedTerm = term;
    }

    /** Records a command, or a snapshot, which ends with one. */
    void commandApplied(long term) {
        if (term != commandTerm) {
            appliedTerm = term;
            commandTerm = term;
        }
    }
}
