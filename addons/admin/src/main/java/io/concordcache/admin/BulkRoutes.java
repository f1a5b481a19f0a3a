package io.concordcache.admin;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.JvmHeap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The routes that read or write several entries of one cache, atomically on each shard. */
final class BulkRoutes {
    private static final int MAX_KEYS = 10_000;
    /** Limits a response, with its in-memory copies, to a quarter of the heap. */
    private static final long MAX_RESPONSE_BYTES = JvmHeap.maxBytes() / 4 / PayloadLimiter.COPIES;

    private static final String KEYS = "keys";
    private static final String ENTRIES = "entries";
    private static final String KEY_TYPE = "keyType";

    private final CacheStore store;

    BulkRoutes(CacheStore store) {
        this.store = store;
    }

    List<Route> routes() {
        String bulk = "/v1/caches/{cache}/bulk/";
        return List.of(
                Route.read("POST", bulk + "get", this::get, "level"),
                Route.write("POST", bulk + "put", this::put),
                Route.write("POST", bulk + "delete", this::delete));
    }

    private static List<Bytes> keys(JsonObject body, CacheInfo cache) {
        EntryText.KeyType type = EntryRoutes.keyType(JsonBody.optionalString(body, KEY_TYPE));
        List<Bytes> keys = new ArrayList<>();
        for (JsonElement each : JsonBody.list(body, KEYS, MAX_KEYS)) {
            if (!each.isJsonPrimitive() || !each.getAsJsonPrimitive().isString()) {
                throw ProblemException.badRequest("a key must be a string");
            }
            keys.add(EntryText.key(cache.definition(), type, each.getAsString()));
        }
        return keys;
    }

    private AdminResponse get(HttpRequest request) throws IOException {
        JsonObject body = JsonBody.parseObject(request.jsonBody(), Set.of(KEYS, KEY_TYPE));
        ReadLevel level = EntryRoutes.level(request.query("level"));
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"), level);
        List<Bytes> keys = keys(body, cache);
        List<@Nullable Entry> entries = Suspension.hideAll(store.getAll(cache.id(), keys, level));
        long bytes = entries.stream()
                .mapToLong(entry -> entry == null ? 0 : entry.value().length())
                .sum();
        if (bytes > MAX_RESPONSE_BYTES && keys.size() > 1) {
            throw ProblemException.of(
                    413,
                    "body-too-large",
                    "these values have " + bytes + " bytes, and this server's heap allows " + MAX_RESPONSE_BYTES
                            + " in one response; request fewer keys at a time");
        }
        request.reserveResponseMemory(bytes);
        List<@Nullable Map<String, @Nullable Object>> shown = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Entry entry = entries.get(i);
            shown.add(entry == null ? null : EntryRoutes.toJson(store, keys.get(i), entry, Integer.MAX_VALUE));
        }
        return AdminResponse.json(Json.object(ENTRIES, shown));
    }

    private AdminResponse put(HttpRequest request) throws IOException {
        JsonObject body = JsonBody.parseObject(request.jsonBody(), Set.of(ENTRIES, KEY_TYPE));
        EntryText.KeyType type = EntryRoutes.keyType(JsonBody.optionalString(body, KEY_TYPE));
        CacheInfo info = CacheRoutes.existing(store, request.path("cache"));
        long cache = info.id();
        List<Command.Write> writes = new ArrayList<>();
        for (JsonElement each : JsonBody.list(body, ENTRIES, MAX_KEYS)) {
            if (!each.isJsonObject()) {
                throw ProblemException.badRequest("an entry must be an object with key and value");
            }
            JsonObject entry = JsonBody.requireKnownFields(each.getAsJsonObject(), Set.of("key", "value", "ttl"));
            JsonElement value = entry.get("value");
            if (value == null) {
                throw ProblemException.badRequest("the field 'value' is missing");
            }
            writes.add(new Command.Write(
                    cache,
                    EntryText.key(info.definition(), type, JsonBody.string(entry, "key")),
                    Condition.ANY,
                    new Mutation.Put(
                            EntryRoutes.value(value, info),
                            EntryRoutes.expiry(JsonBody.optionalString(entry, "ttl")))));
        }
        List<String> versions = execute(info, writes).stream()
                .map(outcome -> String.valueOf(outcome.afterVersion()))
                .toList();
        return AdminResponse.json(Json.object("versions", versions));
    }

    private AdminResponse delete(HttpRequest request) throws IOException {
        JsonObject body = JsonBody.parseObject(request.jsonBody(), Set.of(KEYS, KEY_TYPE));
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"));
        List<Command.Write> writes = keys(body, cache).stream()
                .map(key -> new Command.Write(cache.id(), key, Condition.PRESENT, Mutation.REMOVE))
                .toList();
        long removed = execute(cache, writes).stream().filter(Outcome::held).count();
        return AdminResponse.json(Json.object("removed", removed));
    }

    private List<Outcome> execute(CacheInfo cache, List<Command.Write> writes) {
        Command.Batch batch;
        try {
            batch = new Command.Batch(cache.id(), writes);
        } catch (IllegalArgumentException e) {
            throw ProblemException.badRequest("the list contains a duplicate key");
        }
        return new CacheUpdater(store, cache).writeAll(batch);
    }
}
