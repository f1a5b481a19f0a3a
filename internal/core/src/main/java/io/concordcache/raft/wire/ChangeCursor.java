package io.concordcache.raft.wire;

/**
 * A position in the changes of one cache. It has the same meaning on every member.
 *
 * @param index all changes up to this log index precede the position
 * @param stamp the replicated clock after that log entry, which distinguishes it from an entry of a rolled-back log
 * @param offset how many of the cache's changes in the next log entry precede it too
 */
public record ChangeCursor(ClusterId cluster, long index, long stamp, int offset) {
    /** Returns whether this position is of the same bootstrap and recovery epoch, as far as both are known. */
    public boolean belongsTo(ClusterId other) {
        return !cluster.isKnown() || !other.isKnown() || cluster.equals(other);
    }

    /** Returns whether one log can contain this position and an entry with this index and timestamp. */
    public boolean agreesWith(long otherIndex, long otherStamp) {
        return (otherIndex > index || otherStamp <= stamp) && (otherIndex < index || otherStamp >= stamp);
    }

    /** Compares two positions of one log. */
    public boolean isAfter(ChangeCursor other) {
        return index > other.index || (index == other.index && offset > other.offset);
    }
}
