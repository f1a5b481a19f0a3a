package io.concordcache.jcache;

import io.concordcache.jcache.event.EventDispatcher;
import io.concordcache.jcache.management.CacheStatistics;
import io.concordcache.jcache.operation.CacheClient;
import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.jcache.operation.LoadCounters;
import io.concordcache.jcache.operation.ProcessorPath;
import io.concordcache.jcache.operation.ReadPath;
import io.concordcache.jcache.operation.WritePath;
import io.concordcache.jcache.operation.WritePath.WriteResult;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Tracing;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * A JSR-107 {@link Cache} backed by the replicated store. Every operation is linearizable; {@code putAll},
 * {@code removeAll(keys)} and {@code clear} take effect as a whole. Thread-safe; calls wait for the store up to the
 * operation timeout.
 *
 * <p>{@code cache.unwrap(ConcordCache.class)} gives access to the extensions: per-entry TTL, versions and asynchronous
 * calls.
 *
 * <p>This example loads a missing price, and removes it from the cache when it changes in the database:
 *
 * <pre>{@code
 * ConcordCache<String, Integer> prices = cache.unwrap(ConcordCache.class);
 * Integer price = prices.get("tea", item -> database.get(item));
 *
 * database.put("tea", 4);
 * prices.remove("tea"); // after the database commit
 * }</pre>
 *
 * <p>With read-through, only one thread in this JVM loads a key; other threads that miss it wait for that load and
 * share its result. A loaded value is neither stored nor shared if its key was written, removed or cleared, on any
 * node, after the load began.
 *
 * <p>While the store is full, reads return loaded values without storing them, and a change that the cache writer has
 * accepted removes the entry. Other writes that add data are rejected and leave the entry unchanged.
 *
 * <p>Operations throw {@link CacheUnavailableException} (not applied), {@link CacheOutcomeUnknownException} (possibly
 * applied) or {@link CacheRejectedException} (not applied; do not retry), and {@code IllegalStateException} once the
 * cache is closed or destroyed. A null key or value causes a {@code NullPointerException}.
 *
 * <p>The subclass {@link TracedCache} is not loaded unless tracing is enabled, so tracing costs nothing
 * otherwise.
 */
public sealed class ConcordCache<K, V> implements Cache<K, V> permits ForwardingCache, TracedCache {
    /** The TTL of an entry that never expires. */
    public static final Duration ETERNAL = Duration.ofSeconds(Long.MAX_VALUE);

    private final ConcordCacheManager manager;
    private final DeferredInvalidations deferred;
    private final String name;

    private final CacheComponents<K, V> components;
    private final EntryCodec<K, V> codec;
    private final ReadPath<K, V> reads;
    private final WritePath<K, V> writes;
    private final EventDispatcher<K, V> events;
    private final CacheStatistics statistics;

    /** The hit listener for the lookups of annotated methods. */
    final ResultFilter<K> results;

    /** Null unless an annotation has used this cache through Spring's own adapter. Each such call sets it on its thread. */
    @Nullable
    Redirection redirection;

    ConcordCache(
            ConcordCacheManager manager,
            CacheInfo info,
            ConcordConfiguration<K, V> configuration,
            CacheCallbacks<K, V> objects) {
        this.manager = manager;
        this.deferred = manager.deferred();
        this.name = info.definition().name();
        components = new CacheComponents<>(this, manager, info, configuration, objects);
        codec = components.codec;
        reads = components.reads;
        writes = components.writes;
        events = components.events;
        statistics = components.statistics;
        results = new ResultFilter<>(
                manager.node().store(),
                DefinitionPoller.of(manager.node()).resultFloors(),
                reads.results(),
                info,
                components.refreshByLoader);
    }

    /** Creates a cache without components, for {@link ForwardingCache}. */
    @SuppressWarnings("NullAway") // that class overrides every public method that uses them
    ConcordCache(ConcordCacheManager manager, String name) {
        this.manager = manager;
        this.deferred = manager.deferred();
        this.name = name;
        components = null;
        codec = null;
        reads = null;
        writes = null;
        events = null;
        statistics = null;
        results = null;
    }

    /** Returns the components behind this facade. */
    final CacheComponents<K, V> components() {
        return components;
    }

    /** Also flushes deferred invalidations, so it may block. */
    final void checkOpen() {
        components.checkOpen();
        deferred.flush(name);
    }

    /** As {@link #checkOpen()}, but invalidations that wait for another shard than the key's do not fail the call. */
    final void checkOpen(@Nullable K key) {
        components.checkOpen();
        if (deferred.hasPending()) {
            deferred.flush(name, Collections.singleton(key));
        }
    }

    private void checkOpenForAll(@Nullable Set<? extends K> keys) {
        components.checkOpen();
        if (keys != null) {
            deferred.flush(name, keys);
        }
    }

    private Redirection.@Nullable Target redirected(boolean isWrite) {
        Redirection known = redirection;
        return known == null ? null : known.targetOf(this, isWrite);
    }

    @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"
    }) // Spring's adapter expects any object, or null
    private static <T> T cast(@Nullable Object value) {
        return (T) value;
    }

    // Reading

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for no value
    public V get(K key) {
        Redirection.Target other = redirected(false);
        if (other != null) {
            return ConcordCache.<V>cast(other.lookUp(key));
        }
        return read(key, null, components.refreshByLoader, null);
    }

    /** Like {@link #get(Object)}, but with the given consistency level instead of the cache's default. */
    @SuppressWarnings("NullAway") // null for no value, as above
    public V get(K key, ReadLevel level) {
        return read(key, level, components.refreshByLoader, null);
    }

    @Nullable
    V read(K key, @Nullable ReadLevel level, ReadPath.@Nullable HitListener<K> hits, @Nullable ReadDeadline deadline) {
        checkOpen(key);
        long started = statistics.start();
        V value = deadline == null ? reads.find(key, level, hits) : reads.findWithin(deadline, key, level, hits);
        recordReads(value == null ? 0 : 1, value == null ? 1 : 0, started);
        return value == null && reads.mayLoad()
                ? events.<@Nullable V>awaitingListeners(key, () -> components.loads.readThrough(key, hits))
                : value;
    }

    /** Returns the value from the near cache and counts a hit, or returns null without side effects. */
    @Nullable
    V readNear(K key, @Nullable ReadLevel level, ReadPath.@Nullable HitListener<K> hits) {
        checkOpen(key);
        long started = statistics.start();
        V value = reads.near(key, level, hits);
        if (value != null) {
            statistics.read(1, 0, started);
        }
        return value;
    }

    @Override
    public Map<K, V> getAll(Set<? extends K> keys) {
        checkOpenForAll(keys);
        Objects.requireNonNull(keys, "the set of keys is null");
        long started = statistics.start();
        ReadPath.FoundAll<K, V> found = reads.getAll(keys, components.refreshByLoader);
        recordReads(found.values().size(), found.missing().size(), started);
        if (reads.mayLoad() && !found.missing().isEmpty()) {
            found.values().putAll(events.awaitingListeners(null, () -> components.loads.loadMissing(found.missing())));
        }
        return found.values();
    }

    @Override
    public boolean containsKey(K key) {
        checkOpen(key);
        return reads.contains(key);
    }

    @Override
    public void loadAll(
            Set<? extends K> keys, boolean replaceExistingValues, @Nullable CompletionListener completionListener) {
        components.explicitLoads.loadAll(keys, replaceExistingValues, completionListener);
    }

    /** Runs a call, in a span if tracing is enabled. */
    <T extends @Nullable Object> T traced(String operation, Supplier<T> call) {
        return call.get();
    }

    /** Returns null if tracing is disabled. */
    @Nullable
    Tracing tracing() {
        return null;
    }

    // Writing

    @Override
    public void put(K key, V value) {
        Redirection.Target other = redirected(true);
        if (other != null) {
            other.store(key, value);
            return;
        }
        checkOpen(key);
        long started = statistics.start();
        count(events.awaitingListeners(key, () -> writes.put(key, value, Returning.NOTHING)), started);
    }

    void recordReads(int hits, int misses, long started) {
        statistics.read(hits, misses, started);
    }

    final void count(WriteResult written, long started) {
        statistics.put(written.isPut() ? 1 : 0, started);
    }

    private void countRead(WriteResult written, long started) {
        recordReads(written.existed() ? 1 : 0, written.existed() ? 0 : 1, started);
    }

    final void countFound(@Nullable V found, long started) {
        recordReads(found == null ? 0 : 1, found == null ? 1 : 0, started);
    }

    private @Nullable V previousValue(WriteResult written) {
        Bytes before = written.before();
        return before == null ? null : codec.readValue(before);
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for no value
    public V getAndPut(K key, V value) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.put(key, value, Returning.VALUE_BEFORE));
        V before = previousValue(written);
        countFound(before, started);
        count(written, started);
        return before;
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> map) {
        checkOpenForAll(map == null ? null : map.keySet());
        Objects.requireNonNull(map, "the map is null");
        long started = statistics.start();
        int stored = events.awaitingListeners(null, () -> writes.putAll(map));
        statistics.put(stored, started);
    }

    @Override
    public boolean putIfAbsent(K key, V value) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.putIfAbsent(key, value));
        countRead(written, started);
        count(written, started);
        return written.applied() && written.stored();
    }

    @Override
    public boolean remove(K key) {
        Redirection.Target other = redirected(true);
        if (other != null) {
            other.remove(key);
            return false; // an annotation ignores it
        }
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.remove(key, Returning.NOTHING));
        statistics.removed(written.existed() ? 1 : 0, started);
        return written.existed();
    }

    @Override
    public boolean remove(K key, V oldValue) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.remove(key, oldValue));
        countRead(written, started);
        statistics.removed(written.applied() ? 1 : 0, started);
        return written.applied();
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for no value
    public V getAndRemove(K key) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.remove(key, Returning.VALUE_BEFORE));
        V before = previousValue(written);
        countFound(before, started);
        statistics.removed(written.existed() ? 1 : 0, started);
        return before;
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.replace(key, oldValue, newValue));
        countRead(written, started);
        count(written, started);
        return written.applied();
    }

    @Override
    public boolean replace(K key, V value) {
        return replaced(key, value, Returning.NOTHING).applied();
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for no value
    public V getAndReplace(K key, V value) {
        return previousValue(replaced(key, value, Returning.VALUE_BEFORE));
    }

    private WriteResult replaced(K key, V value, Returning returning) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.replace(key, value, returning));
        countRead(written, started);
        count(written, started);
        return written;
    }

    @Override
    public void removeAll(Set<? extends K> keys) {
        checkOpenForAll(keys);
        Objects.requireNonNull(keys, "the set of keys is null");
        long started = statistics.start();
        int removed = events.awaitingListeners(null, () -> writes.removeAll(keys));
        statistics.removed(removed, started);
    }

    @Override
    public void removeAll() {
        Redirection.Target other = redirected(true);
        if (other != null) {
            other.remove(null);
            return;
        }
        checkOpen();
        writes.fenceLoads();
        writes.forChunksOfKeys(this::removeAll);
        manager.unwrap(ClearListeners.class).cleared(getName());
    }

    @Override
    public void clear() {
        checkOpen();
        writes.clear();
        manager.unwrap(ClearListeners.class).cleared(getName());
    }

    // Processing

    /**
     * Runs the processor in the calling thread and writes its changes if the entry has not changed meanwhile; otherwise
     * runs it again. The processor may therefore run more than once, but its changes are applied once and a cache
     * writer is called once. Within this JVM, processors for the same key run one at a time: a call waits for earlier
     * ones for at most twelve operation timeouts, and never for one that is waiting for this thread.
     */
    @Override
    @SuppressWarnings("NullAway") // the processor's result may be null
    public <T> T invoke(K key, EntryProcessor<K, V, T> entryProcessor, Object... arguments) {
        Redirection.Target other = redirected(false);
        if (other != null && arguments.length == 1 && arguments[0] instanceof Callable<?> loader) {
            return ConcordCache.<T>cast(other.load(key, loader));
        }
        checkOpen(key);
        Objects.requireNonNull(key, "the key is null");
        Objects.requireNonNull(entryProcessor, "the entry processor is null");
        long started = statistics.start();
        ProcessorPath.Processed<T> processed =
                events.awaitingListeners(key, () -> components.processors.invoke(key, entryProcessor, arguments));
        // Exclude the time spent in the processor and the loader.
        long own = started == 0 ? 0 : started + processed.nanos();
        recordReads(processed.existed() ? 1 : 0, processed.existed() ? 0 : 1, own);
        statistics.put(processed.stored() ? 1 : 0, own);
        statistics.removed(processed.removed() ? 1 : 0, own);
        return processed.result();
    }

    @Override
    public <T> Map<K, EntryProcessorResult<T>> invokeAll(
            Set<? extends K> keys, EntryProcessor<K, V, T> entryProcessor, Object... arguments) {
        checkOpenForAll(keys);
        Objects.requireNonNull(keys, "the set of keys is null");
        Objects.requireNonNull(entryProcessor, "the entry processor is null");
        for (K key : keys) {
            Objects.requireNonNull(key, "a key is null");
        }
        Map<K, EntryProcessorResult<T>> results = new HashMap<>();
        for (K key : keys) {
            try {
                T result = invoke(key, entryProcessor, arguments);
                if (result != null) {
                    results.put(key, () -> result);
                }
            } catch (RuntimeException e) {
                EntryProcessorException failure =
                        e instanceof EntryProcessorException known ? known : new EntryProcessorException(e);
                results.put(key, () -> {
                    throw failure;
                });
            }
        }
        return results;
    }

    // Listeners

    @Override
    public void registerCacheEntryListener(CacheEntryListenerConfiguration<K, V> listenerConfiguration) {
        checkOpen();
        Objects.requireNonNull(listenerConfiguration, "the listener configuration is null");
        events.register(listenerConfiguration);
    }

    @Override
    public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<K, V> listenerConfiguration) {
        components.checkOpen();
        Objects.requireNonNull(listenerConfiguration, "the listener configuration is null");
        components.closeAll(events.deregister(listenerConfiguration).iterator());
    }

    // Iterating

    /**
     * Returns a weakly consistent iterator: an entry that exists throughout the iteration is returned exactly once.
     * Values are prefetched in small batches; an entry that has expired since is skipped. The iterator is not
     * thread-safe.
     */
    @Override
    public Iterator<Entry<K, V>> iterator() {
        checkOpen();
        return new EntryIterator<>(components);
    }

    // Extensions

    /**
     * Returns the value of a key. On a miss, calls the loader and stores its result, as with read-through. The loader
     * runs in the calling thread, and its time does not count against the operation timeout. With refresh-ahead it also
     * runs in the background after a hit.
     *
     * @param loader returns null if there is no value; may use this cache
     * @return null if there is no value
     * @throws CacheLoaderException if the loader throws, with that exception as the cause; also in threads that waited
     *     for the same load
     */
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader) {
        return getOrLoad(key, components.refresher == null ? null : components.refresher.with(loader), null, loader);
    }

    final @Nullable V getOrLoad(
            K key,
            ReadPath.@Nullable HitListener<K> hits,
            @Nullable ReadDeadline deadline,
            Function<? super K, ? extends @Nullable V> loader) {
        checkOpen(key);
        Objects.requireNonNull(loader, "the loader is null");
        long started = statistics.start();
        V value = deadline == null ? reads.find(key, null, hits) : reads.findWithin(deadline, key, null, hits);
        recordReads(value == null ? 0 : 1, value == null ? 1 : 0, started);
        return value != null
                ? value
                : events.<@Nullable V>awaitingListeners(key, () -> components.loads.load(key, loader, hits));
    }

    /**
     * Begins a load that never replaces an existing entry. Call it after a miss and before reading the source. Does not
     * block.
     */
    public Load<V> beginLoad(K key) {
        return beginLoad(key, Duration.ZERO);
    }

    /**
     * Like {@link #beginLoad(Object)}, for a source that may be stale, such as a database snapshot or a replica.
     *
     * @param sourceAge the maximum staleness of the source; the value is also refused if the key was written within
     *     that time
     * @throws IllegalArgumentException if {@code sourceAge} is negative
     */
    public Load<V> beginLoad(K key, Duration sourceAge) {
        return components.explicitLoads.beginLoadAt(
                key, components.client.backdated(components.client.loadStamp(), sourceAge));
    }

    /**
     * Like {@link #beginLoad(Object)}, for a source whose data may be as old as the mark: the value is refused if the
     * key was written since. The mark may predate the cache.
     */
    public Load<V> beginLoadSince(K key, LoadMark mark) {
        return components.explicitLoads.beginLoadAt(key, components.explicitLoads.stampAt(mark));
    }

    /**
     * Begins a load that also replaces an existing entry. Call it before reading the source. Blocks for one write,
     * which invalidates the in-flight loads of the key.
     *
     * @param sourceAge as for {@link #beginLoad(Object, Duration)}; zero for an up-to-date source
     */
    public Load<V> beginReload(K key, Duration sourceAge) {
        checkOpen(key);
        return components.explicitLoads.beginReload(key, sourceAge);
    }

    /** Counts as a put. */
    boolean storeLoaded(K key, Supplier<Boolean> store) {
        checkOpen(key);
        long started = statistics.start();
        boolean isStored = events.awaitingListeners(key, () -> Objects.equals(CacheClient.unlessFull(store), true));
        statistics.put(isStored ? 1 : 0, started);
        return isStored;
    }

    /**
     * Like {@link #remove(Object)}, but does not call the cache writer. Use it when the source has been changed by
     * other means.
     */
    public boolean invalidate(K key) {
        checkOpen(key);
        long started = statistics.start();
        boolean existed = events.awaitingListeners(key, () -> writes.invalidate(key));
        statistics.removed(existed ? 1 : 0, started);
        return existed;
    }

    /**
     * Like {@link #invalidate} for all keys that match. Reads every key of the cache, but no value, and is not atomic: an entry written
     * meanwhile may remain, and after a failure only some may have been removed. Keys written by an incompatible version of their class
     * cannot be tested, and are removed.
     *
     * <p>All loads of this cache that are in flight on any node are refused, whether or not their keys match.
     *
     * @param keyPredicate runs in the calling thread; its exceptions are not wrapped
     * @return the number of entries removed
     */
    public long invalidateIf(Predicate<? super K> keyPredicate) {
        checkOpen();
        Objects.requireNonNull(keyPredicate, "the predicate is null");
        long started = statistics.start();
        int removed = events.awaitingListeners(null, () -> writes.invalidateIf(keyPredicate));
        statistics.removed(removed, started);
        return removed;
    }

    /**
     * Returns how often the listeners of this cache instance may have missed events. Does not block.
     *
     * @see CacheEventGapListener
     */
    public long eventGaps() {
        return events.gaps();
    }

    /** Returns the load statistics of this cache instance. Does not block. */
    public LoadStatistics loadStatistics() {
        LoadCounters loads = components.client.loads();
        return new LoadStatistics(loads.refused(), loads.refreshes(), loads.refreshFailures());
    }

    /**
     * Stores a value with the given TTL, overriding the expiry policy.
     *
     * @param timeToLive rounded down to milliseconds, but to at least one; zero expires the entry immediately,
     *     {@link #ETERNAL} never
     * @throws IllegalArgumentException if {@code timeToLive} is negative
     */
    public void put(K key, V value, Duration timeToLive) {
        checkOpen(key);
        long started = statistics.start();
        Expiry ttl = toExpiry(timeToLive);
        count(events.awaitingListeners(key, () -> writes.put(key, value, ttl)), started);
    }

    /**
     * Sets the TTL of an entry, counted from now, without changing its value.
     *
     * @param timeToLive as for {@link #put(Object, Object, Duration)}
     * @return false if there is no entry
     * @throws IllegalArgumentException if {@code timeToLive} is negative
     */
    public boolean touch(K key, Duration timeToLive) {
        checkOpen(key);
        Expiry ttl = toExpiry(timeToLive);
        return events.awaitingListeners(key, () -> writes.touch(key, ttl)).applied();
    }

    private static Expiry toExpiry(Duration timeToLive) {
        if (timeToLive.isNegative()) {
            throw new IllegalArgumentException("a time to live must not be negative: " + timeToLive);
        }
        if (timeToLive.compareTo(Duration.ofMillis(Long.MAX_VALUE)) >= 0) {
            return Expiry.ETERNAL;
        }
        return Expiry.after(timeToLive.isZero() ? 0 : Math.max(1, timeToLive.toMillis()));
    }

    /** Returns the remaining TTL of an entry: {@link #ETERNAL} if it never expires, empty if there is no entry. */
    public Optional<Duration> remainingTtl(K key) {
        checkOpen(key);
        io.concordcache.raft.core.value.Entry entry = reads.peekDeadline(key);
        if (entry == null) {
            return Optional.empty();
        }
        return Optional.of(
                entry.expiresAtMillis() == Expiry.NEVER
                        ? ETERNAL
                        : Duration.ofMillis(Math.max(0, entry.expiresAtMillis() - components.client.nowMillis())));
    }

    /**
     * Returns the value with its version, or empty if there is none. Does not call the loader or count as an access.
     */
    public Optional<Versioned<V>> getVersioned(K key) {
        checkOpen(key);
        io.concordcache.raft.core.value.Entry entry = reads.peek(key);
        V value = entry == null ? null : codec.readValue(entry.value());
        return entry == null || value == null ? Optional.empty() : Optional.of(new Versioned<>(value, entry.version()));
    }

    /**
     * Returns the near-cache statistics of this cache instance. Hits and misses are counted only while statistics are
     * enabled; {@code entries} is always available, and approximate under concurrent use.
     */
    public NearCacheStatistics nearCacheStatistics() {
        return components.nearCacheStatistics();
    }

    /**
     * Replaces the value if the entry still has the given version.
     *
     * @param version as returned by {@link #getVersioned}
     * @return false if the entry is absent or has another version
     */
    public boolean replace(K key, long version, V value) {
        checkOpen(key);
        long started = statistics.start();
        WriteResult written = events.awaitingListeners(key, () -> writes.replace(key, version, value));
        count(written, started);
        return written.applied();
    }

    /**
     * Like {@link #get(Object)}, but asynchronous as described for {@link #putAsync}. The stage completes with null if there is no value.
     */
    public CompletionStage<@Nullable V> getAsync(K key) {
        return components.async.get(key);
    }

    /**
     * Like {@link #put(Object, Object)}, but does not wait for the store. If serialization would lose some state of the key or the value,
     * such as a transient field, do not modify them until the stage completes.
     *
     * <p>The asynchronous calls of this cache instance apply in call order for each key; a failed call does not stop later ones. Synchronous
     * calls do not wait for them. The stage completes on a thread of the cache manager, where dependent actions may block.
     *
     * <p>While 8,192 calls or 16 MB of keys and values are pending, a call blocks for up to the operation timeout. If there is still no room,
     * its stage fails with {@link CacheUnavailableException}.
     *
     * @throws IllegalStateException if the cache is closed; the stage reports all other failures
     */
    public CompletionStage<Void> putAsync(K key, V value) {
        return components.async.put(key, value);
    }

    /** Like {@link #remove(Object)}, but asynchronous as described for {@link #putAsync}. */
    public CompletionStage<Boolean> removeAsync(K key) {
        return components.async.remove(key);
    }

    // Managing

    @Override
    public <C extends Configuration<K, V>> C getConfiguration(Class<C> type) {
        ConcordConfiguration<K, V> current = components.configuration();
        if (type.isInstance(current)) {
            return type.cast(current);
        }
        MutableConfiguration<K, V> mutable = current.toMutable();
        if (type.isInstance(mutable)) {
            return type.cast(mutable);
        }
        throw new IllegalArgumentException(
                "the configuration of a Concord cache is not an instance of " + type.getName());
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public CacheManager getCacheManager() {
        return manager;
    }

    /** Closes this cache instance; the entries remain in the store. */
    @Override
    public void close() {
        components.async.awaitWrites(System.nanoTime());
        components.close();
    }

    @Override
    public boolean isClosed() {
        return components.isClosed();
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new IllegalArgumentException("cannot unwrap a Concord cache to " + type.getName());
    }
}
