package io.concordcache.admin;

import com.google.gson.JsonObject;
import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.PartitioningResolver;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreMetrics.CacheMetrics;
import io.concordcache.raft.store.StoreMetrics.Stored;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routes that list, create, describe, clear and destroy caches. */
final class CacheRoutes {
    private final CacheStore store;

    CacheRoutes(CacheStore store) {
        this.store = store;
    }

    List<Route> routes() {
        return List.of(
                Route.any("/v1/caches", this::list),
                Route.admin("POST", "/v1/caches", this::create),
                Route.read("GET", "/v1/caches/{cache}", this::describe),
                Route.admin("DELETE", "/v1/caches/{cache}", this::delete),
                Route.write("DELETE", "/v1/caches/{cache}/entries", this::clear).withAudit());
    }

    /** Returns the named cache, or fails with 404. */
    static CacheInfo existing(CacheStore store, String name) {
        return existing(store, name, ReadLevel.LINEARIZABLE);
    }

    /** Returns the named cache as of this read level, or fails with 404. */
    static CacheInfo existing(CacheStore store, String name, ReadLevel level) {
        CacheInfo info = store.cache(name, level);
        if (info == null) {
            ShardOverview.requireHome(store); // a 404 would read as a miss
            throw noCache(name);
        }
        return info;
    }

    private static ProblemException noCache(String name) {
        return ProblemException.of(404, "no-such-cache", "there is no cache '" + name + "'");
    }

    /** Lists the caches on which the caller has an access role. */
    private AdminResponse list(HttpRequest request) {
        Map<String, CacheMetrics> counted = metricsByCache();
        List<Map<String, @Nullable Object>> caches = new ArrayList<>();
        List<CacheInfo> visible = store.caches().stream()
                .filter(info ->
                        !request.caller().roles(info.definition().name()).isEmpty())
                .toList();
        ShardOverview shards = shardsOf(visible);
        for (CacheInfo info : visible) {
            caches.add(toJson(request, info, counted.get(info.definition().name()), shards));
        }
        return AdminResponse.json(Json.object("caches", caches));
    }

    private AdminResponse describe(HttpRequest request) {
        String name = request.path("cache");
        CacheInfo info = existing(store, name);
        return AdminResponse.json(toJson(request, info, metricsByCache().get(name), shardsOf(List.of(info))));
    }

    /** Returns null, and contacts no shard, unless one of the caches is partitioned. */
    private @Nullable ShardOverview shardsOf(List<CacheInfo> caches) {
        return caches.stream().anyMatch(info -> info.definition().isPartitioned()) ? ShardOverview.read(store) : null;
    }

    private Map<String, CacheMetrics> metricsByCache() {
        return store.metrics().caches().stream().collect(Collectors.toMap(CacheMetrics::name, Function.identity()));
    }

    private static @Nullable Object bound(long limit) {
        return limit == CacheDefinition.UNBOUNDED ? null : limit;
    }

    private Map<String, @Nullable Object> toJson(
            HttpRequest request, CacheInfo info, @Nullable CacheMetrics counted, @Nullable ShardOverview shards) {
        CacheDefinition definition = info.definition();
        ExpiryRule expiry = definition.expiry();
        Map<String, @Nullable Object> shown = Json.object(
                "name", definition.name(),
                "id", String.valueOf(info.id()), // too large for a JavaScript number
                "created", Instant.ofEpochMilli(Stamp.millis(info.id())).toString(),
                "partitioned", false,
                "entries", null,
                "maxEntries", bound(definition.maxEntries()),
                "maxBytes", bound(definition.maxBytes()),
                "expiry",
                        Json.object(
                                "creation", CacheText.shown(expiry.onCreation()),
                                "access", CacheText.shown(expiry.onAccess()),
                                "update", CacheText.shown(expiry.onUpdate())),
                "ttl", CacheText.timeToLive(definition),
                "attributes", Amendment.plain(definition).attributes(),
                "roles", ClusterRoutes.roles(request.caller().roles(definition.name())));
        Stored stored = counted == null ? null : counted.stored();
        if (stored != null) {
            shown.put("bytes", stored.bytes());
            shown.put("hits", stored.hits());
            shown.put("misses", stored.misses());
            shown.put("puts", stored.puts());
            shown.put("removals", stored.removals());
            shown.put("evictions", stored.evictions());
            shown.put("expirations", stored.expirations());
        }
        if (shards != null && shards.isPartitioned(info.id())) {
            shown.put("partitioned", true);
            shown.put("entries", shards.total(info.id(), ShardState.PartitionState::entries));
            shown.put("bytes", shards.total(info.id(), ShardState.PartitionState::bytes));
        } else {
            shown.put("entries", store.size(info.id()));
        }
        return shown;
    }

    private AdminResponse create(HttpRequest request) throws IOException {
        JsonObject body = JsonBody.parseObject(
                request.jsonBody(), Set.of("name", "maxEntries", "maxBytes", "ttl", "partitioned"));
        Boolean partitioned = JsonBody.bool(body, "partitioned");
        String ttl = JsonBody.optionalString(body, "ttl");
        CacheDefinition given = CacheText.definition(
                JsonBody.string(body, "name"),
                JsonBody.number(body, "maxEntries"),
                JsonBody.number(body, "maxBytes"),
                ttl == null ? null : CacheText.duration(ttl));
        request.note(given.name());
        request.caller().require(needs -> needs.role(Role.ADMIN, given.name()));
        CacheDefinition merged = CacheResolver.merge(given, store.serverDefinition(given.name()));
        CacheDefinition definition =
                partitioned == null ? merged : PartitioningResolver.setByCommand(merged, partitioned);
        Outcome created = store.execute(new ControlCommand.CreateCache(definition));
        if (!created.held()) {
            throw ProblemException.of(409, "cache-exists", "cache '" + definition.name() + "' already exists");
        }
        CacheInfo info = new CacheInfo(created.afterVersion(), definition);
        return AdminResponse.json(201, toJson(request, info, null, shardsOf(List.of(info))));
    }

    private AdminResponse delete(HttpRequest request) {
        new CacheUpdater(store, existing(store, request.path("cache"))).destroy();
        return AdminResponse.noContent();
    }

    private AdminResponse clear(HttpRequest request) {
        CacheInfo cache = existing(store, request.path("cache"));
        String match = request.header("If-Match");
        if (match != null
                && !List.of("*", String.valueOf(cache.id()))
                        .contains(match.strip().replace("\"", ""))) {
            throw ProblemException.of(
                    412,
                    "version-differs",
                    "cache '" + cache.definition().name()
                            + "' was not cleared, because it has another id: it has been destroyed and created again; look at it first");
        }
        new CacheUpdater(store, cache).clear();
        return AdminResponse.noContent();
    }
}
