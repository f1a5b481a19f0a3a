package io.concordcache.raft.core.value;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The part of a {@link io.concordcache.raft.core.SoftLockCommand.SoftLock} that holds all keys with a prefix. It removes only the entries that
 * {@code since} or {@code suffixes} select, also if the lock already holds the prefix. The others stay readable.
 *
 * @param since selects the entries with this version or a later one: 0 for all, {@link Long#MAX_VALUE} for none
 * @param suffixes selects the entries whose key ends with one of these
 */
public record PrefixLock(long cacheId, Bytes prefix, long since, List<Bytes> suffixes) {
    public PrefixLock {
        suffixes = List.copyOf(suffixes);
    }

    /** Returns whether it can remove anything from a cache that has no later version than this. */
    public boolean mayRemove(long newestVersion) {
        return since <= newestVersion || !suffixes.isEmpty();
    }

    /** Returns a test for the entries to remove. It takes one hash lookup for each distinct suffix length. */
    public BiPredicate<Bytes, Entry> selector() {
        Set<Bytes> wanted = new HashSet<>(suffixes);
        int[] lengths = suffixes.stream().mapToInt(Bytes::length).distinct().toArray();
        return (key, entry) -> key.startsWith(prefix) && (entry.version() >= since || hasSuffix(key, wanted, lengths));
    }

    private static boolean hasSuffix(Bytes key, Set<Bytes> wanted, int[] lengths) {
        for (int length : lengths) {
            int start = key.length() - length;
            if (start >= 0 && wanted.contains(Bytes.wrap(Arrays.copyOfRange(key.unwrap(), start, key.length())))) {
                return true;
            }
        }
        return false;
    }
}
