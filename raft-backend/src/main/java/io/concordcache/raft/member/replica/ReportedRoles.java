package io.concordcache.raft.member.replica;

import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Sums what clients report about Hibernate roles, in bounded memory. Counts beyond a bound are kept under a common name, so that no wrong
 * hit is lost. Thread-safe.
 */
final class ReportedRoles {
    static final int MAX_ROLES = 4096;
    static final int MAX_ROLES_PER_CACHE = 1024;
    private static final int MAX_NAME_LENGTH = 256;
    private static final String OTHER_ROLE = "(other)";
    private static final String OTHER_REASON = "other";
    private static final Set<String> REASONS =
            Set.copyOf(Stream.of(MissReason.values()).map(MissReason::label).toList());

    private final Map<Long, Map<String, RoleUse>> byCache = new HashMap<>();
    private int size;

    synchronized void add(long cacheId, RoleUse use) {
        Map<String, RoleUse> roles = byCache.computeIfAbsent(cacheId, id -> new HashMap<>());
        boolean fits = size < MAX_ROLES
                && roles.size() < MAX_ROLES_PER_CACHE
                && use.role().length() <= MAX_NAME_LENGTH;
        String role = fits || roles.containsKey(use.role()) ? use.role() : OTHER_ROLE;
        Map<String, Long> misses = new HashMap<>();
        use.misses()
                .forEach((reason, count) -> misses.merge(
                        REASONS.contains(reason) ? reason : OTHER_REASON,
                        count,
                        (a, b) -> a + Math.min(b, Long.MAX_VALUE - a)));
        if (!roles.containsKey(role)) {
            size++;
        }
        roles.merge(
                role,
                new RoleUse(use.cacheName(), role, use.hits(), misses, use.verifiedHits(), use.wrongHits()),
                RoleUse::plus);
    }

    /** Forgets the caches whose ids fail the test. */
    synchronized void retain(LongPredicate exists) {
        byCache.keySet().removeIf(cacheId -> !exists.test(cacheId));
        size = byCache.values().stream().mapToInt(Map::size).sum();
    }

    synchronized List<RoleUse> totals(LongPredicate exists) {
        return byCache.entrySet().stream()
                .filter(cache -> exists.test(cache.getKey()))
                .flatMap(cache -> cache.getValue().values().stream())
                .toList();
    }
}
