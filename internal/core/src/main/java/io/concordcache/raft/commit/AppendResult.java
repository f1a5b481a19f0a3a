package io.concordcache.raft.commit;

import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.store.Tracing;
import org.jspecify.annotations.Nullable;

/**
 * The result of a log entry, and its position in the log.
 *
 * @param term the entry's term, or 0 if unknown
 */
public record AppendResult(Applied applied, long index, long term) {
    /** Returns the result, after recording the log index in the commit span, if there is one. */
    public Applied applied(Tracing.@Nullable Place commit) {
        if (commit != null) {
            commit.logged(index);
        }
        return applied;
    }
}
