package io.concordcache.admin;

import com.google.gson.JsonElement;
import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.admin.write.DeclaredValueType;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The routes that read, write and scan entries. */
final class EntryRoutes {
    private static final int PAGE = 100;
    private static final int LONGEST_PAGE = 1000;
    /** Values in a page are truncated to this length. */
    private static final int SHOWN_CHARS = 1000;

    private static final String KEY_TYPE = "key-type";
    private static final String KEY_CONTAINS = "key-contains";
    private static final String VALUE_TYPE = "value-type";
    private static final String TTL = "ttl";
    private static final String TTL_HEADER = "Concord-TTL";
    private static final String LEVEL = "level";
    private static final Pattern ETAG = Pattern.compile("\"?(\\d{1,19})\"?");
    /** One entity tag of a list (RFC 9110, 8.8.3). Reads use weak comparison. */
    private static final Pattern ENTITY_TAG = Pattern.compile("(?:W/)?(\"[^\"]*\")");

    private final CacheStore store;

    EntryRoutes(CacheStore store) {
        this.store = store;
    }

    List<Route> routes() {
        String one = "/v1/caches/{cache}/entries/{key}";
        return List.of(
                Route.read("GET", "/v1/caches/{cache}/entries", this::scan, "limit", "after", KEY_CONTAINS, LEVEL),
                Route.read("GET", one, this::get, KEY_TYPE, LEVEL),
                Route.write("PUT", one, this::put, KEY_TYPE, VALUE_TYPE, TTL),
                Route.write("DELETE", one, this::delete, KEY_TYPE),
                Route.read("GET", one + "/ttl", this::timeToLive, KEY_TYPE, LEVEL),
                Route.write("PUT", one + "/ttl", this::touch, KEY_TYPE, TTL));
    }

    /** Parses a key type. Returns null if none is given, so that the cache's key type applies. */
    static EntryText.@Nullable KeyType keyType(@Nullable String text) {
        if (text == null) {
            return null;
        }
        for (EntryText.KeyType type : EntryText.KeyType.values()) {
            if (type.name().toLowerCase(Locale.ROOT).equals(text)) {
                return type;
            }
        }
        throw ProblemException.badRequest("the key type must be string, long, int, uuid or hex, not '" + text + "'");
    }

    static ReadLevel level(@Nullable String text) {
        if (text == null) {
            return ReadLevel.LINEARIZABLE;
        }
        for (ReadLevel level : ReadLevel.values()) {
            if (level.name().toLowerCase(Locale.ROOT).equals(text)) {
                return level;
            }
        }
        throw ProblemException.badRequest(
                "the read level must be linearizable, session or eventual, not '" + text + "'");
    }

    /** Parses {@code never} or a duration; null means the cache's expiry rule. */
    static Expiry expiry(@Nullable String ttl) {
        if (ttl == null) {
            return Expiry.BY_RULE;
        }
        return ttl.equals("never")
                ? Expiry.ETERNAL
                : Expiry.after(CacheText.duration(ttl).toMillis());
    }

    private static Bytes key(HttpRequest request, CacheInfo cache) {
        return EntryText.key(cache.definition(), keyType(request.query(KEY_TYPE)), request.path("key"));
    }

    private static ProblemException noEntry(HttpRequest request, Bytes key) {
        return ProblemException.of(
                404,
                "no-such-entry",
                "there is no entry for key '" + EntryText.shown(key) + "' in cache '" + request.path("cache") + "'");
    }

    private static @Nullable Object millisLeft(CacheStore store, Entry entry) {
        return entry.expiresAtMillis() == Expiry.NEVER
                ? null
                : Math.max(0, entry.expiresAtMillis() - store.nowMillis());
    }

    /** Returns an entry as a JSON object. A value without a JSON counterpart is rendered as text. */
    static Map<String, @Nullable Object> toJson(CacheStore store, Bytes key, Entry entry, int maxChars) {
        Object value = EntryText.read(entry.value());
        boolean plain = value instanceof String
                || value instanceof Boolean
                || value instanceof Long
                || value instanceof Integer
                || value instanceof Short
                || value instanceof Byte
                || value instanceof BigInteger
                || value instanceof BigDecimal
                || (value instanceof Double real && !real.isNaN() && !real.isInfinite());
        Object shown = plain ? value : EntryText.shown(entry.value());
        boolean cut = false;
        if (shown instanceof String text && text.length() > maxChars) {
            shown = text.substring(0, maxChars);
            cut = true;
        }
        return Json.object(
                "key",
                EntryText.shown(key),
                "keyHex",
                HexFormat.of().formatHex(key.unwrap()),
                "value",
                shown,
                "type",
                value == null ? "bytes" : value.getClass().getName(),
                "complete",
                plain && !cut && !(shown instanceof String text && hasUnpairedSurrogate(text)),
                "size",
                entry.value().length(),
                "version",
                String.valueOf(entry.version()), // too large for a JavaScript number
                "ttlMillis",
                millisLeft(store, entry));
    }

    /** UTF-8 cannot represent such a character, so the response has a question mark instead. */
    private static boolean hasUnpairedSurrogate(String text) {
        return text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE);
    }

    private AdminResponse get(HttpRequest request) {
        ReadLevel level = level(request.query(LEVEL));
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"), level);
        Bytes key = key(request, cache);
        // Unlike get, this keeps the read lease alive.
        Entry entry =
                Suspension.hide(store.getAll(cache.id(), List.of(key), level).get(0));
        if (entry == null) {
            throw noEntry(request, key);
        }
        String tag = "\"" + entry.version() + "\"";
        AdminResponse answer = matchesIfNoneMatch(request.headers("If-None-Match"), tag)
                ? new AdminResponse(304, "", new byte[0], Map.of())
                : body(request, key, entry);
        Object left = millisLeft(store, entry);
        return (left == null ? answer : answer.withHeader(TTL_HEADER, left + "ms")).withHeader("ETag", tag);
    }

    /** Returns whether an {@code If-None-Match} header matches this tag. */
    private static boolean matchesIfNoneMatch(String known, String tag) {
        return known.strip().equals("*")
                || ENTITY_TAG
                        .matcher(known)
                        .results()
                        .anyMatch(each -> each.group(1).equals(tag));
    }

    private AdminResponse body(HttpRequest request, Bytes key, Entry entry) {
        String accept = String.valueOf(request.header("Accept")).toLowerCase(Locale.ROOT);
        if (accept.startsWith(AdminResponse.BINARY)) {
            return new AdminResponse(200, AdminResponse.BINARY, entry.value().unwrap(), Map.of());
        }
        request.reserveResponseMemory(entry.value().length());
        if (accept.startsWith("text/plain")) {
            return AdminResponse.text(AdminResponse.TEXT, EntryText.shown(entry.value()));
        }
        return AdminResponse.json(toJson(store, key, entry, Integer.MAX_VALUE));
    }

    private static Bytes value(HttpRequest request, byte[] body, CacheInfo cache) {
        String type = request.query(VALUE_TYPE);
        return switch (request.mediaType()) {
            case AdminResponse.BINARY -> {
                if (type != null) {
                    throw ProblemException.badRequest("raw bytes are stored unchanged; omit the parameter value-type");
                }
                yield Bytes.wrap(body);
            }
            case "text/plain" -> {
                String text = JsonBody.utf8(body);
                yield EntryText.value(
                        type == null
                                ? DeclaredValueType.parse(cache.definition(), text, text)
                                : DeclaredValueType.parseAs(cache.definition(), type, text));
            }
            case AdminResponse.JSON ->
                type == null
                        ? value(JsonBody.parse(body), cache)
                        : EntryText.value(
                                DeclaredValueType.parseAs(cache.definition(), type, textOf(JsonBody.parse(body))));
            default ->
                throw ProblemException.of(
                        415,
                        "wrong-media-type",
                        "the content type must be application/json, text/plain (UTF-8), or application/octet-stream for raw bytes");
        };
    }

    /**
     * Converts JSON to the cache's value type. Without one, strings, numbers and booleans become their Java
     * counterparts, and objects and arrays their JSON text.
     */
    static Bytes value(JsonElement json, CacheInfo cache) {
        String text = textOf(json);
        Object untyped = json.isJsonPrimitive() ? JsonBody.toJavaValue(json.getAsJsonPrimitive()) : text;
        return EntryText.value(DeclaredValueType.parse(cache.definition(), text, untyped));
    }

    private static String textOf(JsonElement json) {
        if (json.isJsonNull()) {
            throw ProblemException.badRequest("a value cannot be null");
        }
        return json.isJsonPrimitive() ? json.getAsString() : json.toString();
    }

    private static Expiry expiryOfPut(@Nullable String ttl, Condition when) {
        if (!"keep".equals(ttl)) {
            return expiry(ttl);
        }
        if (when.holds(null)) { // a new entry would never expire
            throw ProblemException.badRequest(
                    "the TTL keep needs an existing entry; send If-Match with its version, or with *");
        }
        return Expiry.UNCHANGED;
    }

    private static @Nullable String timeToLiveOf(HttpRequest request) {
        String parameter = request.query(TTL);
        String header = request.header(TTL_HEADER);
        if (parameter != null && header != null && !parameter.equals(header)) {
            throw ProblemException.badRequest("the parameter ttl and the header " + TTL_HEADER + " differ");
        }
        return parameter == null ? header : parameter;
    }

    private static Condition condition(HttpRequest request) {
        String match = request.header("If-Match");
        String none = request.header("If-None-Match");
        if (match != null && none != null) {
            throw ProblemException.badRequest("If-Match and If-None-Match cannot be combined");
        }
        if (none != null) {
            if (!none.strip().equals("*")) {
                throw ProblemException.badRequest("If-None-Match must be * here: store only if there is no entry");
            }
            return Condition.ABSENT;
        }
        if (match == null) {
            return Condition.ANY;
        }
        if (match.strip().equals("*")) {
            return Condition.PRESENT;
        }
        Matcher version = ETAG.matcher(match.strip());
        if (!version.matches()) {
            throw ProblemException.badRequest("If-Match must be * or the entry's version, as in its ETag");
        }
        try {
            return new Condition.VersionIs(Long.parseLong(version.group(1)));
        } catch (NumberFormatException e) {
            throw ProblemException.badRequest("If-Match must be * or the entry's version, as in its ETag");
        }
    }

    /** Changes an entry if it exists and meets the request's condition. */
    private void changeExisting(HttpRequest request, CacheInfo cache, Bytes key, Mutation then) {
        Condition when = condition(request);
        Outcome outcome =
                new CacheUpdater(store, cache).write(key, when.equals(Condition.ANY) ? Condition.PRESENT : when, then);
        if (!outcome.held()) {
            throw outcome.existed() || request.header("If-Match") != null
                    ? preconditionFailed(outcome)
                    : noEntry(request, key);
        }
    }

    private static ProblemException preconditionFailed(Outcome outcome) {
        return ProblemException.of(
                412,
                "version-differs",
                outcome.existed()
                        ? "the entry exists with version " + outcome.beforeVersion()
                        : "there is no entry for this key");
    }

    private AdminResponse put(HttpRequest request) throws IOException {
        Condition when = condition(request);
        byte[] body = request.body();
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"));
        Mutation put = new Mutation.Put(value(request, body, cache), expiryOfPut(timeToLiveOf(request), when));
        Outcome outcome = new CacheUpdater(store, cache).write(key(request, cache), when, put);
        if (!outcome.held()) {
            throw preconditionFailed(outcome);
        }
        boolean created = !outcome.existed();
        AdminResponse answer = AdminResponse.json(
                created ? 201 : 200,
                Json.object("created", created, "version", String.valueOf(outcome.afterVersion())));
        return outcome.afterVersion() == 0 ? answer : answer.withHeader("ETag", "\"" + outcome.afterVersion() + "\"");
    }

    private AdminResponse delete(HttpRequest request) {
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"));
        changeExisting(request, cache, key(request, cache), Mutation.REMOVE);
        return AdminResponse.noContent();
    }

    private AdminResponse touch(HttpRequest request) {
        String ttl = timeToLiveOf(request);
        if (ttl == null) {
            throw ProblemException.badRequest("the parameter ttl is missing: a duration, for example 10m, or never");
        }
        Mutation touch = new Mutation.Touch(expiry(ttl));
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"));
        changeExisting(request, cache, key(request, cache), touch);
        return timeToLive(request);
    }

    private AdminResponse timeToLive(HttpRequest request) {
        ReadLevel level = level(request.query(LEVEL));
        CacheInfo cache = CacheRoutes.existing(store, request.path("cache"), level);
        Bytes key = key(request, cache);
        Entry entry = Suspension.hide(store.get(cache.id(), key, level));
        if (entry == null) {
            throw noEntry(request, key);
        }
        return AdminResponse.json(Json.object("ttlMillis", millisLeft(store, entry)));
    }

    /** Returns a page in key byte order, so that the next page can continue after the last key. */
    private AdminResponse scan(HttpRequest request) {
        int limit = limit(request.query("limit"));
        String after = request.query("after");
        Bytes from = after == null ? null : EntryText.key(EntryText.KeyType.HEX, after);
        ReadLevel level = level(request.query(LEVEL));
        long cache = CacheRoutes.existing(store, request.path("cache"), level).id();
        String part = request.query(KEY_CONTAINS);
        PriorityQueue<Bytes> first = new PriorityQueue<>(Comparator.reverseOrder());
        for (Iterator<Bytes> all = store.keys(cache, level); all.hasNext(); ) {
            Bytes key = all.next();
            boolean isInRange = (from == null || key.compareTo(from) > 0)
                    && (first.size() <= limit || key.compareTo(first.element()) < 0);
            if (isInRange && (part == null || contains(key, part))) {
                first.add(key);
                if (first.size() > limit + 1) {
                    first.remove();
                }
            }
        }
        List<Bytes> keys = new ArrayList<>(first);
        keys.sort(Comparator.naturalOrder());
        boolean more = keys.size() > limit;
        List<Bytes> page = more ? keys.subList(0, limit) : keys;
        List<@Nullable Entry> entries = Suspension.hideAll(store.getAll(cache, page, level));
        List<Map<String, @Nullable Object>> shown = new ArrayList<>();
        for (int i = 0; i < page.size(); i++) {
            Entry entry = entries.get(i);
            if (entry != null) {
                shown.add(toJson(store, page.get(i), entry, SHOWN_CHARS));
            }
        }
        return AdminResponse.json(Json.object(
                "entries",
                shown,
                "next",
                more ? HexFormat.of().formatHex(page.get(limit - 1).unwrap()) : null));
    }

    private static boolean contains(Bytes key, String part) {
        return EntryText.shown(key).toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }

    private static int limit(@Nullable String text) {
        if (text == null) {
            return PAGE;
        }
        try {
            int limit = Integer.parseInt(text);
            if (limit >= 1 && limit <= LONGEST_PAGE) {
                return limit;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw ProblemException.badRequest("limit must be from 1 to " + LONGEST_PAGE);
    }
}
