package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The result of an update.
 *
 * @param outcome null if the entry was left unchanged
 * @param version the version of the unchanged entry; 0 if there is none or something was written
 */
record UpdateResult<R>(R result, @Nullable Outcome outcome, long version) {
    static <R> UpdateResult<R> unchanged(R result, @Nullable EntrySnapshot seen) {
        return new UpdateResult<>(result, null, seen == null ? 0 : seen.version());
    }

    static <R> UpdateResult<R> written(R result, Outcome outcome) {
        return new UpdateResult<>(result, outcome, 0);
    }

    boolean wrote() {
        return outcome != null && outcome.held();
    }

    /** Returns whether the write left an entry. */
    boolean stored() {
        return outcome != null && outcome.afterVersion() != 0;
    }
}
