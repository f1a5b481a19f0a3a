package io.concordcache.hibernate;

import java.util.Map;
import java.util.Optional;

/**
 * How the executions of one select were served, for all its parameter values.
 *
 * @param sql without literals and comments, and shortened if it is very long
 * @param misses the executions that the database has answered, by reason and without zeros; {@code docs/hibernate-reference.md} lists the reasons
 * @param cause the most common reason, with the table and column that it concerns; empty without misses. The wording may change
 * @param remedy empty unless a reason with a known remedy makes up a substantial share. The wording and the thresholds may change
 */
public record QueryUse(
        String sql, long hits, Map<String, Long> misses, Optional<String> cause, Optional<String> remedy) {
    public QueryUse {
        misses = Map.copyOf(misses);
    }

    /** Returns the number of misses for all reasons. */
    public long totalMisses() {
        return misses.values().stream().mapToLong(Long::longValue).sum();
    }
}
