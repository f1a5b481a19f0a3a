package io.concordcache.raft.wire;

import io.concordcache.raft.core.value.Change;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Limits a change stream to the log entries that have changes of some kinds.
 *
 * @param streamId a random number that names the stream in a {@link StreamRequest.Progress}
 * @param countsEvictions whether evictions are sent as a {@link Response.Evicted}
 */
public record StreamFilter(long streamId, Set<Change.Kind> kinds, boolean countsEvictions) {

    public StreamFilter {
        kinds = kinds.stream()
                .filter(kind -> !countsEvictions || kind != Change.Kind.EVICTED)
                .collect(Collectors.toUnmodifiableSet());
    }
}
