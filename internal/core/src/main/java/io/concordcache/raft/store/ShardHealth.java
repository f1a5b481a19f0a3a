package io.concordcache.raft.store;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Whether one shard serves its hash slots to this process.
 *
 * @param problem explains the status; null if that is {@link Status#UP}
 */
public record ShardHealth(
        String name, Status status, @Nullable String problem) {
    /** The problem of a suspended shard. */
    public static final String AWAITS_CONFIRMATION =
            "it was restarted or recovered, and waits for confirmation by the other shards; see: concord shards list";

    /** From best to worst. */
    public enum Status {
        UP,
        /** Served through the home shard. */
        RELAYED,
        /** Some slots of its share have no owner. */
        INCOMPLETE,
        /** Suspended. */
        UNCONFIRMED,
        UNREACHABLE;

        public boolean serves() {
            return this == UP || this == RELAYED;
        }

        /** Returns the name that operators see. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A store that routes to shards. */
    public interface Source {
        /** Checks all shards within the timeout; empty if this store has met none. Does not throw. */
        List<ShardHealth> shardHealth(Duration timeout);

        /** Returns whether the application uses a partitioned cache. */
        boolean dependsOnShards();
    }

    /** As {@link Source#shardHealth}, for any store. */
    public static List<ShardHealth> of(CacheStore store, Duration timeout) {
        return store instanceof Source source ? source.shardHealth(timeout) : List.of();
    }
}
