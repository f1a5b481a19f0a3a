package io.concordcache.raft.store.metrics;

import org.jspecify.annotations.Nullable;

/**
 * A metric of the underlying Raft library, under the library's own name. The set of metrics may change with its
 * version.
 *
 * @param registry the component that reports it, such as {@code log_worker}
 * @param name such as {@code syncTime}; may contain the name of another member
 * @param quantile the quantile of recent timings, from 0 to 1; null unless the value is a time
 */
public record EngineMetric(
        String registry, String name, Kind kind, @Nullable Double quantile, double value) {
    /** The type of a metric. */
    public enum Kind {
        /** A counter; reset when the member restarts the component. */
        COUNT,
        /** A gauge, in a unit that depends on the metric. */
        VALUE,
        /** A time in seconds. */
        TIME
    }
}
