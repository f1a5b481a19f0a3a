package io.concordcache.admin;

import com.google.gson.JsonObject;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.admin.ClusterDiagnostics;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.LeasedClients;
import io.concordcache.raft.store.metrics.ShardMetrics;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The routes for status, membership, shards, leadership and health. */
final class ClusterRoutes {
    /** How long a health result is cached, since unauthenticated callers can request it. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final CacheStore store;
    private @Nullable Health known;
    private long knownAt;

    ClusterRoutes(CacheStore store) {
        this.store = store;
    }

    List<Route> routes() {
        return List.of(
                Route.open("/health/live", request -> live()),
                Route.open("/health/ready", request -> ready()),
                Route.any("/v1/me", ClusterRoutes::me),
                Route.any("/v1/status", this::status),
                Route.any("/v1/members", request -> members()),
                Route.any("/v1/shards", request -> shards()),
                Route.cluster("POST", "/v1/members", this::add),
                Route.cluster("DELETE", "/v1/members/{member}", this::remove),
                Route.cluster("POST", "/v1/leader", this::transfer),
                Route.cluster("POST", "/v1/recover", this::recover),
                Route.cluster("POST", "/v1/upgrade/finalize", this::finalizeUpgrade));
    }

    private synchronized Health health() {
        Health fresh = known;
        if (fresh == null || System.nanoTime() - knownAt >= FRESH_NANOS) {
            fresh = Health.of(store);
            known = fresh;
            knownAt = System.nanoTime();
        }
        return fresh;
    }

    private AdminResponse live() {
        String fatal = store.fatalError();
        return fatal == null
                ? AdminResponse.json(Json.object("live", true))
                : AdminResponse.json(503, Json.object("live", false, "problem", fatal));
    }

    private AdminResponse ready() {
        Health health = health();
        Map<String, @Nullable Object> body = Json.object(
                "healthy",
                health.healthy(),
                "role",
                health.role() == null ? null : lower(health.role()),
                "leader",
                health.leader(),
                "lag",
                health.lag(),
                "quorum",
                health.quorum(),
                "leaderUptimeMillis",
                health.leaderUptime() == null ? null : health.leaderUptime().toMillis(),
                "lastError",
                health.lastError());
        SqlChangeStatus changes = store.sqlChanges().status();
        if (changes != null) {
            body.put("sqlChanges", changes.details());
        }
        return AdminResponse.json(health.healthy() ? 200 : 503, body);
    }

    private static AdminResponse me(HttpRequest request) {
        return AdminResponse.json(Json.object(
                "name",
                request.caller().name(),
                "grants",
                request.caller().granted().stream()
                        .map(each -> Json.object("roles", roles(each.roles()), "caches", each.pattern()))
                        .toList()));
    }

    /** Returns the role names as {@code access.file} spells them. */
    static List<String> roles(Set<Role> roles) {
        return roles.stream().sorted().map(ClusterRoutes::lower).toList();
    }

    private AdminResponse status(HttpRequest request) {
        ClusterStatus status = store.admin().status();
        StoreMetrics metrics = store.metrics();
        StoreMetrics.MemberMetrics own = metrics.member();
        ShardMetrics.Kind shard = metrics.sharding().kind();
        Map<String, String> releases = ConcordRelease.ofMembers(store.admin(), status);
        ClusterDiagnostics all = ClusterDiagnostics.of(store.admin(), status);
        ClusterDiagnostics diagnostics = request.caller().isAdmin() ? all : all.withoutAddresses();
        List<Map<String, @Nullable Object>> members = new ArrayList<>();
        for (MemberStatus member : status.members()) {
            LeasedClients clients = member.clients();
            ClientActivity activity = member.activity();
            members.add(Json.object(
                    "id",
                    member.member().name(),
                    "address",
                    member.member().address(),
                    "role",
                    lower(member.role()),
                    "term",
                    member.term(),
                    "lastIndex",
                    indexOrNull(member.lastIndex()),
                    "appliedIndex",
                    indexOrNull(member.appliedIndex()),
                    "snapshotIndex",
                    indexOrNull(member.snapshotIndex()),
                    "caches",
                    member.caches(),
                    "entries",
                    member.entries(),
                    "clients",
                    clients == null ? null : clients.leases(),
                    "copies",
                    clients == null ? null : clients.copies(),
                    "drops",
                    clients == null ? null : clients.drops(),
                    "awaitedDrops",
                    clients == null ? null : clients.waiting(),
                    "connectedClients",
                    activity == null ? null : activity.connected(),
                    "localHits",
                    activity == null ? null : activity.localHits(),
                    "remoteReads",
                    activity == null ? null : activity.remoteReads(),
                    "lapsedLeases",
                    activity == null ? null : activity.lapsedLeases(),
                    "memory",
                    memory(member.memory()),
                    "warning",
                    member.warning(),
                    "problem",
                    member.problem(),
                    "release",
                    releases.get(member.member().id()),
                    "certificateExpires",
                    diagnostics.firstExpiry(member.member().name())));
        }
        boolean isLevelKnown = status.knowsFeatureLevel();
        return AdminResponse.json(Json.object(
                "cluster",
                status.cluster(),
                "clusterId",
                status.id(),
                "featureLevel",
                isLevelKnown ? status.featureLevel() : null,
                "featuresOff",
                isLevelKnown ? FeatureLevel.disabledAt(status.featureLevel()) : List.of(),
                "memoryWarning",
                status.memoryWarning(),
                "shard",
                shard == ShardMetrics.Kind.NONE ? null : lower(shard),
                "self",
                own == null ? null : own.id(),
                "leader",
                status.leaderName(),
                "term",
                status.term(),
                "recentElections",
                diagnostics.recentElections(),
                "warnings",
                diagnostics.warnings(),
                "clients",
                diagnostics.clients().stream().map(ClusterRoutes::client).toList(),
                "regions",
                regions(status, request),
                "members",
                members));
    }

    private static Map<String, @Nullable Object> client(ClusterDiagnostics.Client client) {
        return Json.object(
                "address", client.address(),
                "release", client.release(),
                "members", client.members(),
                "delaysWrites", client.delaysWrites(),
                "writeDelayMillis", client.writeDelayMillis(),
                "certificateExpires", ClusterDiagnostics.firstExpiry(client.certificates()));
    }

    /** Sums over the members, for the Hibernate regions on which the caller has an access role. */
    private static List<Map<String, @Nullable Object>> regions(ClusterStatus status, HttpRequest request) {
        Map<String, RegionUse> totals = new TreeMap<>();
        for (MemberStatus member : status.members()) {
            member.regions().forEach((cache, use) -> totals.merge(cache, use, RegionUse::plus));
        }
        totals.keySet().removeIf(cache -> request.caller().roles(cache).isEmpty());
        List<Map<String, @Nullable Object>> regions = new ArrayList<>();
        totals.forEach((cache, use) -> regions.add(Json.object(
                "cache", cache,
                "localHits", use.localHits(),
                "remoteHits", use.remoteHits(),
                "misses", use.misses(),
                "waits", use.waits(),
                "waitedMillis", TimeUnit.NANOSECONDS.toMicros(use.waitedNanos()) / 1000.0)));
        return regions;
    }

    private static @Nullable Map<String, @Nullable Object> memory(@Nullable MemoryUse use) {
        return use == null
                ? null
                : Json.object(
                        "maxBytes", use.maxBytes(),
                        "usedBytes", use.usedBytes(),
                        "dataLimitBytes", use.dataLimitBytes(),
                        "dataBytes", use.dataBytes(),
                        "evictableBytes", use.evictableBytes(),
                        "nearCacheBytes", use.nearCacheBytes(),
                        "bufferBytes", use.bufferBytes(),
                        "evictions", use.evictions(),
                        "refusedWrites", use.refusedWrites());
    }

    private static @Nullable Object indexOrNull(long index) {
        return index < 0 ? null : index;
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private AdminResponse members() {
        ClusterStatus status = store.admin().status();
        List<Map<String, @Nullable Object>> members = new ArrayList<>();
        for (MemberStatus member : status.members()) {
            members.add(Json.object(
                    "id", member.member().name(),
                    "address", member.member().address(),
                    "leads", member.member().id().equals(status.leader())));
        }
        return AdminResponse.json(Json.object("members", members));
    }

    private AdminResponse shards() {
        ShardOverview.requireHome(store);
        return AdminResponse.json(ShardOverview.read(store).toJson());
    }

    private AdminResponse add(HttpRequest request) throws IOException {
        Member member =
                Member.parse(JsonBody.string(JsonBody.parseObject(request.jsonBody(), Set.of("member")), "member"));
        request.note(member.toString());
        store.admin().addMember(member);
        return AdminResponse.json(201, Json.object("id", member.id(), "address", member.address()));
    }

    private AdminResponse remove(HttpRequest request) {
        store.admin().removeMember(member(request.path("member")));
        return AdminResponse.noContent();
    }

    private AdminResponse transfer(HttpRequest request) throws IOException {
        JsonObject body = JsonBody.parseObject(request.jsonBody(), Set.of("member"));
        String to = JsonBody.optionalString(body, "member");
        request.note(to);
        store.admin().transferLeadership(to == null ? null : member(to));
        return AdminResponse.json(Json.object("leader", store.admin().status().leaderName()));
    }

    private AdminResponse recover(HttpRequest request) throws IOException {
        var _ = JsonBody.parseObject(request.jsonBody(), Set.of());
        store.admin().recover();
        return AdminResponse.json(Json.object("leader", store.admin().status().leaderName()));
    }

    private AdminResponse finalizeUpgrade(HttpRequest request) throws IOException {
        var _ = JsonBody.parseObject(request.jsonBody(), Set.of());
        store.admin().finalizeUpgrade();
        return AdminResponse.json(Json.object("featureLevel", FeatureLevel.LATEST));
    }

    private String member(String id) {
        List<String> ids = store.admin().status().members().stream()
                .map(status -> status.member().name())
                .toList();
        if (!ids.contains(id)) {
            throw ProblemException.notFound("there is no member '" + id + "'; the members are " + ids);
        }
        return id;
    }
}
