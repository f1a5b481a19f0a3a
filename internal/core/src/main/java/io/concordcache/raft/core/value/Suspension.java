package io.concordcache.raft.core.value;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mark of an entry whose row a cache writer may have changed. Readers must not return its value.
 *
 * <p>The mark is an expiry time in a reserved range, some 200 million years ahead, whose offset is the time at which the writer's lock ends.
 * So replicas need not know it, and the entry keeps its value and version for the event of the change. Part of the stored format.
 */
public final class Suspension {
    private static final int OFFSET_BITS = 48;
    private static final long RANGE = 0x5EED;

    private Suspension() {}

    /** Returns the TTL that suspends an entry, for a writer that holds its lock for at most this long. */
    public static Expiry ttl(long lockMillis) {
        return Expiry.after((RANGE << OFFSET_BITS) + lockMillis);
    }

    public static boolean isSuspended(Entry entry) {
        return entry.expiresAtMillis() >>> OFFSET_BITS == RANGE;
    }

    /** Returns when the lock of a suspended entry expires, on the replicated clock. */
    public static long lockEndMillis(Entry suspended) {
        return suspended.expiresAtMillis() - (RANGE << OFFSET_BITS);
    }

    /** Returns null for a suspended entry. */
    public static @Nullable Entry hide(@Nullable Entry entry) {
        return entry == null || isSuspended(entry) ? null : entry;
    }

    /** Replaces the suspended entries with null. */
    public static List<@Nullable Entry> hideAll(List<@Nullable Entry> entries) {
        return entries.stream().<@Nullable Entry>map(Suspension::hide).toList();
    }
}
