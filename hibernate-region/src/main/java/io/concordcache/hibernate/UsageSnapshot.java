package io.concordcache.hibernate;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The counts of one session factory's roles at one time. Immutable. */
final class UsageSnapshot {
    private final List<RoleUse> roles;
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
