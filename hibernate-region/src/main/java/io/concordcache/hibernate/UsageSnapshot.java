package io.concordcache.hibernate;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.QueryCounters;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The counts of one session factory's roles and queries at one time. Immutable. */
final class UsageSnapshot {
    private static final Comparator<QueryUse> BY_LOSS = Comparator.comparingLong(QueryUse::totalMisses)
            .thenComparingLong(QueryUse::hits)
            .reversed()
            .thenComparing(QueryUse::sql);

    private final List<RoleUse> roles;
    private final List<QueryUse> queries;
    private final Map<RoleClears.Key, Long> clears;
    private final Map<List<String>, Map<String, Long>> unverified = new HashMap<>();
    private final Map<List<String>, List<String>> unknownInputs = new HashMap<>();
    private final List<String> oversizedReads = new ArrayList<>();
    private final Set<String> neverAsked;
    private final boolean isTrial;

    UsageSnapshot(RegionContext context, List<BaseRegion> regions, Set<String> neverAsked) {
        this.neverAsked = neverAsked;
        isTrial = context.isTrial();
        clears = RoleClears.of(context.store().store()).counts();
        List<RoleUse> uses = new ArrayList<>();
        for (BaseRegion region : regions) {
            oversizedReads.addAll(region.oversizedReads());
            for (RoleUse use : region.roleUses()) {
                uses.add(use);
                unknownInputs.put(keyOf(use), region.counters().of(use.role()).unknownInputs());
                if (isTrial) {
                    unverified.put(keyOf(use), region.counters().of(use.role()).unverifiedHits(use));
                }
            }
        }
        roles = uses.stream().sorted(RoleUses.BY_LOSS).toList();
        queries = context.misses().queries().counts().stream()
                .map(UsageSnapshot::useOf)
                .sorted(BY_LOSS)
                .toList();
    }

    private UsageSnapshot(UsageSnapshot later, UsageSnapshot earlier) {
        neverAsked = later.neverAsked;
        isTrial = later.isTrial;
        queries = later.queries;
        unknownInputs.putAll(later.unknownInputs);
        oversizedReads.addAll(later.oversizedReads);
        clears = increases(later.clears, earlier.clears);
        later.unverified.forEach((key, counts) ->
                unverified.put(key, increases(counts, earlier.unverified.getOrDefault(key, Map.of()))));
        Map<List<String>, RoleUse> before = new HashMap<>();
        earlier.roles.forEach(role -> before.put(keyOf(role), role));
        roles = later.roles.stream()
                .map(role -> before.get(keyOf(role)) instanceof RoleUse known ? role.since(known) : role)
                .sorted(RoleUses.BY_LOSS)
                .toList();
    }

    /** Subtracts the counts of roles, which also feed meters and so are never reset. Those of queries are. */
    UsageSnapshot since(@Nullable UsageSnapshot earlier) {
        return earlier == null ? this : new UsageSnapshot(this, earlier);
    }

    private static <K> Map<K, Long> increases(Map<K, Long> later, Map<K, Long> earlier) {
        Map<K, Long> increases = new LinkedHashMap<>(later);
        increases.replaceAll((key, count) -> count - earlier.getOrDefault(key, 0L));
        increases.values().removeIf(count -> count <= 0);
        return Collections.unmodifiableMap(increases);
    }

    private static QueryUse useOf(QueryCounters.Counts counts) {
        Map<String, Long> misses = new HashMap<>();
        counts.misses().forEach((cause, count) -> misses.merge(cause.reason().label(), count, Long::sum));
        Comparator<QueryCounters.Cause> byFrequency = Comparator.<QueryCounters.Cause>comparingLong(
                        cause -> misses.getOrDefault(cause.reason().label(), 0L))
                .thenComparingLong(cause -> counts.misses().getOrDefault(cause, 0L))
                .thenComparing(QueryCounters.Cause::describe);
        return new QueryUse(
                counts.sql(),
                counts.hits(),
                misses,
                counts.misses().keySet().stream().max(byFrequency).map(QueryCounters.Cause::describe),
                new RoleUse("", counts.sql(), counts.hits(), misses, 0, 0).remedy());
    }

    List<QueryUse> queries() {
        return queries;
    }

    private static List<String> keyOf(RoleUse role) {
        return List.of(role.cacheName(), role.role());
    }

    List<RoleUse> roles() {
        return roles;
    }

    long total(ToLongFunction<RoleUse> count) {
        return roles.stream().mapToLong(count).sum();
    }

    Map<String, Long> clears(RoleUse role) {
        Map<String, Long> byCause = new TreeMap<>();
        clears.forEach((key, count) -> {
            if (key.cacheName().equals(role.cacheName()) && key.role().equals(role.role())) {
                byCause.put(key.cause(), count);
            }
        });
        return Collections.unmodifiableMap(byCause);
    }

    Map<String, Long> unverifiedHits(RoleUse role) {
        return unverified.getOrDefault(keyOf(role), Map.of());
    }

    /** Returns the inputs of the role's SQL that have prevented caching. */
    List<String> unknownInputs(RoleUse role) {
        return unknownInputs.getOrDefault(keyOf(role), List.of());
    }

    /** Returns a sentence for each bound that a read has exceeded. */
    List<String> oversizedReads() {
        return oversizedReads;
    }

    boolean isNeverAsked(RoleUse role) {
        return neverAsked.contains(role.role());
    }

    boolean isTrial() {
        return isTrial;
    }
}
