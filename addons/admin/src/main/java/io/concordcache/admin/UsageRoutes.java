package io.concordcache.admin;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.admin.MemberUsage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The route for the reads of all members and their clients. Callers see the caches on which they have an access role. */
final class UsageRoutes {
    private final CacheStore store;

    UsageRoutes(CacheStore store) {
        this.store = store;
    }

    List<Route> routes() {
        return List.of(Route.any("/v1/usage", this::usage));
    }

    private AdminResponse usage(HttpRequest request) {
        List<Map<String, @Nullable Object>> members = new ArrayList<>();
        Map<String, ReadCounts> caches = new HashMap<>();
        Map<RoleUse, RoleUse> roles =
                new TreeMap<>(Comparator.comparing(RoleUse::cacheName).thenComparing(RoleUse::role));
        if (store.admin() instanceof MemberUsage.Source source) {
            source.usage().forEach((member, usage) -> {
                members.add(
                        Json.object("id", member, "caches", usage == null ? null : caches(usage.caches(), request)));
                if (usage != null) {
                    usage.caches().forEach((cache, reads) -> caches.merge(cache, reads, ReadCounts::plus));
                    usage.roles().forEach(use -> roles.merge(use, use, RoleUse::plus));
                }
            });
        }
        return AdminResponse.json(Json.object(
                "caches", caches(caches, request), "roles", roles(roles.values(), request), "members", members));
    }

    private static List<Map<String, @Nullable Object>> caches(Map<String, ReadCounts> caches, HttpRequest request) {
        List<Map<String, @Nullable Object>> visible = new ArrayList<>();
        new TreeMap<>(caches).forEach((cache, reads) -> {
            if (!request.caller().roles(cache).isEmpty()) {
                visible.add(Json.object("cache", cache, "hits", reads.hits(), "misses", reads.misses()));
            }
        });
        return visible;
    }

    private static List<Map<String, @Nullable Object>> roles(Collection<RoleUse> roles, HttpRequest request) {
        List<Map<String, @Nullable Object>> visible = new ArrayList<>();
        for (RoleUse use : roles.stream().sorted(RoleUses.BY_LOSS).toList()) {
            if (!request.caller().roles(use.cacheName()).isEmpty()) {
                visible.add(Json.object(
                        "cache", use.cacheName(),
                        "role", use.role(),
                        "hits", use.hits(),
                        "misses", use.misses(),
                        "verifiedHits", use.verifiedHits(),
                        "wrongHits", use.wrongHits(),
                        "remedy", use.remedy().orElse(null)));
            }
        }
        return visible;
    }
}
