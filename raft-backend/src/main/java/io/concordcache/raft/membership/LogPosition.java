package io.concordcache.raft.membership;

import io.concordcache.raft.wire.Response.Here;

/** The term and index of the last entry of a log. */
public record LogPosition(long term, long index) {
    static LogPosition of(Here member) {
        return new LogPosition(member.lastTerm(), member.status().lastIndex());
    }

    /** Compares by term first (Raft, 5.4.1). */
    public boolean isBefore(LogPosition other) {
        return term != other.term ? term < other.term : index < other.index;
    }
}
