package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.wire.Response;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks a member why one in {@value #INTERVAL} keys of a cache is absent. Each answer stands for the following keys with its prefix. Thread-safe. */
final class AbsenceSampler {
    /** A prime, so that the sample does not follow a loop over a round number of keys. */
    static final int INTERVAL = 17;

    private static final class Series {
        final AtomicLong keys = new AtomicLong();
        volatile Change.@Nullable Kind lastCause;
    }

    private final Function<Bytes, CompletableFuture<Response>> member;
    private final Map<Bytes, Series> byPrefix = new ConcurrentHashMap<>();

    AbsenceSampler(Function<Bytes, CompletableFuture<Response>> member) {
        this.member = member;
    }

    /** Returns null if no cause is known, also after a failure. */
    Change.@Nullable Kind causeOf(Bytes prefix, Bytes key) {
        Series series = byPrefix.computeIfAbsent(prefix, first -> new Series());
        if (series.keys.incrementAndGet() % INTERVAL == 0) {
            var _ = member.apply(key)
                    .whenComplete((response, failure) ->
                            series.lastCause = response instanceof Response.AbsenceCause known ? known.cause() : null);
        }
        return series.lastCause;
    }
}
