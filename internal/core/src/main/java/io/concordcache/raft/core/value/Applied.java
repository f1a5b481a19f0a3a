package io.concordcache.raft.core.value;

import java.util.List;

/**
 * The result of applying a {@link io.concordcache.raft.core.LogEntry}.
 *
 * @param outcomes the outcomes of each command, in order; empty unless the result is {@link Result#APPLIED} or
 *     {@link Result#REPEATED}
 * @param changes in the order in which they happened; only expirations unless the result is {@link Result#APPLIED}
 */
public record Applied(Result result, List<List<Outcome>> outcomes, List<Change> changes) {

    /** The result of deduplicating the entry by its client's sequence number. */
    public enum Result {
        /** Applied now. */
        APPLIED,
        /** A duplicate; the outcomes are those of the first application. */
        REPEATED,
        /** A duplicate whose outcomes were discarded because the client has acknowledged them. */
        FORGOTTEN,
        /** The session has expired or never existed. The entry was not applied now; the client must register again. */
        CLIENT_UNKNOWN
    }
}
