package io.concordcache.jcache;

import io.concordcache.jcache.operation.CacheUpdate;
import io.concordcache.jcache.operation.ConvertingKeys;
import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.jcache.operation.LoadObserver;
import io.concordcache.jcache.operation.Refresher;
import io.concordcache.jcache.operation.ResultReader;
import io.concordcache.jcache.operation.WritePath;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.config.SingleNodeFilterMode;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.marshal.result.ResultEnvelope;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.settings.MemberSettings;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Internal to Concord: what annotated methods need from a cache beyond its API. Thread-safe; methods that use the store block, fail, count and
 * notify listeners like those of the cache.
 */
public final class AnnotationSupport {
    private static final int SAMPLE_SIZE = 32;

    /** Declared as a value type of each cache in which annotated methods store their results. */
    public static final Type METHOD_RESULTS = MethodResults.class;

    private enum MethodResults {}

    private final ConcordCache<Object, Object> cache;
    private final CacheComponents<Object, Object> components;

    @SuppressWarnings("unchecked") // the cache checks its keys and values
    public AnnotationSupport(ConcordCache<?, ?> cache) {
        this.cache = cache.unwrap(ConcordCache.class);
        this.components = this.cache.components();
    }

    EntryCodec<Object, Object> codec() {
        return components.codec;
    }

    /** Like {@link EntryCodec#copyKey}; returns the key itself unless the cache is open. */
    public static Object copyKey(ConcordCacheManager manager, String cacheName, Object key) {
        CacheComponents<?, ?> cache = manager.openCache(cacheName);
        return cache == null ? key : cache.codec.copyKey(key);
    }

    /** Makes the annotated methods of all instances ignore the present entries of the manager's application. During an outage, that is deferred. */
    public static void discardResults(ConcordCacheManager manager) {
        DefinitionPoller poller = DefinitionPoller.of(manager.node());
        poller.add(manager);
        NodeRegistry.databaseChanges(manager.store()).report();
        poller.raiseFloors();
    }

    /**
     * Calls {@link #discardResults} unless the store shows that an instance of the application has done that for the present state of these tables.
     * Returns whether it has called it, which it does not if the application may not read the store's records.
     *
     * @param histories the state of each table in which a migration tool keeps its history; null if that is unknown
     */
    public static boolean discardResultsIfMigrated(
            ConcordCacheManager manager, @Nullable Map<String, String> histories) {
        BooleanSupplier discard = () -> {
            discardResults(manager);
            return DefinitionPoller.of(manager.node()).resultFloors().areRecorded();
        };
        return (histories == null || !histories.isEmpty())
                && new MigrationRecords(manager.store(), manager.settings().application(), discard)
                        .discardIfMigrated(histories);
    }

    /** Returns whether {@link #discardResultsIfMigrated} is known to have followed the present state of these tables. */
    public static boolean hasRecordedMigrations(ConcordCacheManager manager, @Nullable Map<String, String> histories) {
        return histories != null
                && !histories.isEmpty()
                && new MigrationRecords(manager.store(), manager.settings().application(), () -> false)
                        .areCurrent(histories);
    }

    private ConcordCacheManager manager() {
        return cache.getCacheManager().unwrap(ConcordCacheManager.class);
    }

    /** Returns whether other instances, now or after a restart, may have the manager's entries. */
    public static boolean outlivesInstance(ConcordCacheManager manager) {
        return !(manager.settings().node() instanceof MemberSettings member)
                || member.cluster() != null
                || member.directory() != null;
    }

    boolean outlivesInstance() {
        return outlivesInstance(manager());
    }

    boolean holdsMethodResults() {
        return manager().declaredTypes(cache.getName()).contains(METHOD_RESULTS);
    }

    /** See {@link io.concordcache.spi.CacheAccess#mayPassForResult}. */
    boolean mayPassForResult(Object value) {
        Class<?> type = value.getClass();
        return !codec().hasOwnValueFormat()
                && manager().declaredTypes(cache.getName()).stream()
                        .map(declared ->
                                declared instanceof ParameterizedType generic ? generic.getRawType() : declared)
                        .anyMatch(raw -> !(raw instanceof Class<?> plain)
                                || MethodType.methodType(plain)
                                        .wrap()
                                        .returnType()
                                        .isAssignableFrom(type));
    }

    /** Returns the keys whose values match, and are not marked as results. Does not count as an access. */
    List<Bytes> keysWithUnmarkedValue(List<Bytes> keys, Predicate<Object> matches) {
        List<@Nullable Entry> entries = components.client.getAll(keys);
        List<Bytes> found = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Entry entry = entries.get(i);
            Object value = entry == null || ResultEnvelope.isIn(entry.value().unwrap())
                    ? null
                    : components.codec.readValue(entry.value());
            if (value != null && matches.test(value)) {
                found.add(keys.get(i));
            }
        }
        return found;
    }

    /** See {@link io.concordcache.spi.CacheAccess#holdsOnlyDirectPuts}. */
    boolean holdsOnlyDirectPuts(@Nullable Object key) {
        List<Bytes> keys = new ArrayList<>();
        Iterator<Bytes> candidates = key == null
                ? components.client.keys()
                : List.of(codec().key(key)).iterator();
        while (keys.size() < SAMPLE_SIZE && candidates.hasNext()) {
            keys.add(candidates.next());
        }
        List<Entry> entries =
                components.client.getAll(keys).stream().filter(Objects::nonNull).toList();
        return !entries.isEmpty()
                && entries.stream()
                        .noneMatch(entry -> ResultEnvelope.isIn(entry.value().unwrap()));
    }

    /** Returns whether the application has asked for the failures of the class filter, as tests do. */
    boolean reportsRejectedClasses() {
        return manager().settings().singleNodeFilter() == SingleNodeFilterMode.REJECT;
    }

    /** Returns whether the value can be serialized, and is not too large. Does not block. */
    boolean accepts(Object value) {
        try {
            return components.codec.value(value).length()
                    <= manager().settings().maxValueBytes();
        } catch (CacheRejectedException e) {
            return false;
        }
    }

    /** Returns the load timestamp of a source that is as old as the mark, or current if that is null, and at least as old as the age. */
    long stampAt(@Nullable LoadMark mark, Duration age) {
        return components.client.backdated(
                mark == null ? components.client.loadStamp() : components.explicitLoads.stampAt(mark), age);
    }

    /** Returns the mark of an earlier {@link System#nanoTime}. */
    static LoadMark markAt(long nanos) {
        return new LoadMark(null, nanos);
    }

    Load<Object> beginLoadAt(Object key, long stamp) {
        return components.explicitLoads.beginLoadAt(key, stamp);
    }

    /** Like {@link #beginLoadAt}, but the load does not call the cache writer. */
    Load<Object> beginReadThroughAt(Object key, long stamp) {
        components.checkOpen();
        Bytes keyBytes = components.codec.key(key);
        return new Load<>(
                value -> {
                    Bytes valueBytes = components.codec.value(value);
                    return () -> cache.storeLoaded(key, () -> components.loads.store(keyBytes, valueBytes, stamp));
                },
                () -> components.client.isAbsentSince(keyBytes, stamp));
    }

    /** Like {@link ConcordCache#get(Object, Function)} with the lookup of {@link #get}, but never runs this loader in the background. */
    public @Nullable Object getOrLoad(
            Object key, ValueType type, @Nullable Duration readTimeout, Supplier<@Nullable Object> loader) {
        ReadDeadline deadline = manager().readDeadline(readTimeout);
        return cache.<@Nullable Object>traced(
                "get", () -> cache.getOrLoad(key, cache.results.expecting(type), deadline, missed -> loader.get()));
    }

    /**
     * Like {@link ConcordCache#get(Object)}, but misses an entry that may have returned with a restore or a rollback, or that could differ from a result of this type.
     *
     * @param readTimeout makes the read fail as in an outage if a cluster is slower; zero adapts it to the usual response time
     */
    public @Nullable Object get(Object key, ValueType type, @Nullable Duration readTimeout) {
        return cache.read(
                key,
                null,
                cache.results.expecting(type),
                readTimeout == null ? null : manager().readDeadline(readTimeout));
    }

    /** Like {@link #get}, but counts as no access, and calls no loader. */
    public @Nullable Object peek(Object key, ValueType type) {
        cache.checkOpen(key);
        Entry entry = components.reads.peek(key);
        if (entry == null) {
            return null;
        }
        Bytes bytes = components.codec.key(key);
        return cache.results.accepts(bytes, entry.version())
                ? components.reads.results().read(bytes, entry, type)
                : null;
    }

    /** Returns the actions of a load, which first make room if a lookup has rejected the key's entry. */
    Function<Object, BooleanSupplier> replacingRejected(Object key, Load<Object> load) {
        ResultReader<Object> results = components.reads.results();
        Runnable evict = results.hasRejected() ? results.evictionOf(components.codec.key(key)) : () -> {};
        return value -> {
            BooleanSupplier store = load.prepare(value);
            return () -> {
                evict.run();
                return store.getAsBoolean();
            };
        };
    }

    /** Returns whether a read timeout has caused this failure, which is then already logged. */
    public static boolean isReadTimeout(Throwable failure) {
        return ReadDeadline.isCauseOf(failure);
    }

    /** Returns whether the cache has refresh-ahead, but no loader for it. */
    boolean needsRefreshes() {
        return components.refresher != null && components.refreshByLoader == null;
    }

    /** See {@link Refresher#claim}. */
    Refresher<Object, Object>.@Nullable Claim claimRefresh(Object key) {
        try {
            Entry entry = needsRefreshes() ? components.reads.peek(key) : null;
            return entry == null || components.refresher == null || !components.refresher.isDue(entry.version())
                    ? null
                    : components.refresher.claim(components.codec.key(key), entry.version());
        } catch (CacheException | IllegalStateException e) {
            return null; // the hit is valid without a refresh
        }
    }

    boolean hasDeferredInvalidations() {
        return cache.getCacheManager().unwrap(DeferredInvalidations.class).hasPending();
    }

    LoadObserver loadObserver() {
        return components.client.loadObserver();
    }

    public long refusedLoads() {
        return components.client.loads().refused();
    }

    long ttlMillis() {
        return components.expiry.ttlMillis();
    }

    boolean writesThrough() {
        return components.writes.writesThrough();
    }

    void callWriter(Object key, Object value) {
        components.writes.writeThrough(key, value);
    }

    /** Counts a hit on a value that only its transaction has. */
    void recordHit() {
        components.statistics.read(1, 0, components.statistics.start());
    }

    CacheUpdate beginUpdate() {
        components.checkOpen();
        return new CacheUpdate(components.client, components.expiry, System::nanoTime, writesThrough());
    }

    void deleteSwept(CacheUpdate update) {
        components.writes.forChunksOf(update.takeSwept().iterator(), cache::removeAll);
    }

    /** Makes a write that concerns no key of the application. */
    void requireStore() {
        components.checkOpen();
        var _ = components.client.fenceLoads(List.of(Bytes.EMPTY));
    }

    /** Returns whether the age of an entry matters beyond its expiry. */
    boolean refreshesAhead() {
        return components.refresher != null;
    }

    /** See {@link CacheUpdate#remove}. */
    int remove(CacheUpdate update, @Nullable Object key) {
        if (key == null) {
            cache.checkOpen();
        } else {
            cache.checkOpen(key);
        }
        long started = components.statistics.start();
        int removed = cache.traced(
                key == null ? "removeAll" : "remove",
                () -> components.events.awaitingListeners(
                        key, () -> key == null ? update.remove(null) : removeEqual(update, key)));
        components.statistics.removed(removed, started);
        if (key == null) {
            notifyOfClear();
        }
        return removed;
    }

    /** See {@link CacheUpdate#restoration}. A new version must not revive an entry that lookups reject for its old one. */
    CacheUpdate.@Nullable Fill restoration(CacheUpdate update, Bytes key) {
        try {
            return update.restoration(key, version -> cache.results.accepts(key, version));
        } catch (CacheException e) {
            return null;
        }
    }

    /** Once an entry with a legacy encoding is gone, a load uses the canonical one, so that must be locked too. */
    private int removeEqual(CacheUpdate update, Object key) {
        int removed = 0;
        for (Bytes name : components.codec.presentAndNextKey(key)) {
            removed += update.remove(name);
        }
        Predicate<Bytes> others = components.writes.convertingKeys().otherSpellings(List.of(key));
        return others == null ? removed : removed + update.removeAlso(others);
    }

    /** See {@link WritePath#unlessEqualKeyIsPresent}. */
    public @Nullable Object unlessEqualKeyIsPresent(Object key, Supplier<@Nullable Object> putIfAbsent) {
        cache.checkOpen(key);
        return components.writes.unlessEqualKeyIsPresent(key, putIfAbsent);
    }

    /** See {@link ConvertingKeys#accept}. */
    void acceptConvertingKeys(boolean areNormalized) {
        components.writes.convertingKeys().accept(areNormalized);
    }

    /** See {@link CacheUpdate#removeSelected}. */
    void removeSelected(CacheUpdate update, UnaryOperator<List<Bytes>> selection) {
        cache.checkOpen();
        long started = components.statistics.start();
        int removed = cache.traced(
                "removeAll", () -> components.events.awaitingListeners(null, () -> update.removeSelected(selection)));
        components.statistics.removed(removed, started);
    }

    /** See {@link ClearListeners}. No soft lock covers what they clear, so a transaction repeats this at its end. */
    void notifyOfClear() {
        manager().unwrap(ClearListeners.class).cleared(cache.getName());
    }

    /** See {@link CacheUpdate#end}. */
    void end(CacheUpdate update, Map<Bytes, CacheUpdate.Fill> fills, Consumer<CacheRejectedException> onRejection) {
        long started = components.statistics.start();
        int stored = cache.traced(
                fills.isEmpty() ? "remove" : "put",
                () -> components.events.awaitingListeners(null, () -> update.end(fills, onRejection)));
        components.statistics.put(stored, started);
    }
}
