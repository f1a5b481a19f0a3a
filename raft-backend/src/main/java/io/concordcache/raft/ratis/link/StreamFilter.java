package io.concordcache.raft.ratis.link;

import io.concordcache.raft.core.Change;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Limits a change stream to the log entries that have changes of some kinds. A stream without a filter reports every log entry, which
 * clients of 0.3.0 wait for.
 *
 * @param streamId a random number that names the stream in a {@link Request.Progress}
 * @param countsEvictions whether evictions are sent as a {@link Response.Evicted}
 */
public record StreamFilter(long streamId, Set<Change.Kind> kinds, boolean countsEvictions) {
    private static final String COUNT = "count-evictions";

    public StreamFilter {
        kinds = kinds.stream()
                .filter(kind -> !countsEvictions || kind != Change.Kind.EVICTED)
                .collect(Collectors.toUnmodifiableSet());
    }

    String toHeader() {
        return HexFormat.of().toHexDigits(streamId)
                + (countsEvictions ? "," + COUNT : "")
                + kinds.stream().sorted().map(kind -> "," + kind.name()).collect(Collectors.joining());
    }

    /** Returns null if the header is absent or malformed. Ignores the kinds of later releases. */
    static @Nullable StreamFilter ofHeader(@Nullable String header) {
        if (header == null || !header.matches("\\p{XDigit}{16}(,.*)?")) {
            return null;
        }
        List<String> parts = List.of(header.split(",", -1));
        return new StreamFilter(
                HexFormat.fromHexDigitsToLong(parts.get(0)),
                Arrays.stream(Change.Kind.values())
                        .filter(kind -> parts.contains(kind.name()))
                        .collect(Collectors.toSet()),
                parts.contains(COUNT));
    }
}
