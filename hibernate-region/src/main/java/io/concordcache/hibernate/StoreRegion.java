package io.concordcache.hibernate;

import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.copy.DecodedValue;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearMap;
import io.concordcache.raft.store.CacheProperty;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Definitions;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.JvmHeap;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.ExtendedStatisticsSupport;
import org.hibernate.cache.spi.Region;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.stat.CacheRegionStatistics;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Base class of the regions. A region is one cache in the store, shared by all nodes. Reads are linearizable. */
class StoreRegion implements Region, RegionHandle, ExtendedStatisticsSupport {
    private static final Logger LOG = Log.of(StoreRegion.class);
    /** How long a read waits for this node's in-flight put of the same key. */
    private static final long ARRIVAL_MILLIS = 1_000;

    private static final CompletableFuture<List<Outcome>> DONE = CompletableFuture.completedFuture(List.of());

    /** A decoded value in the near cache. Hibernate does not modify cached values, so sessions can share it. */
    private static final class Decoded extends DecodedValue<Object> {
        private final long valueBytes;

        private Decoded(long revision, Entry entry, Object value, long valueBytes) {
            super(revision, entry, value);
            this.valueBytes = valueBytes;
        }

        private static long heapBytes(Bytes key, Decoded decoded) {
            return JvmHeap.layout().bytes(key.length()) + HeapEstimator.shallow(Decoded.class) + decoded.valueBytes;
        }
    }

    /**
     * The open cache with its reader and near caches, which are replaced together if the cache is recreated.
     *
     * @param sent null on a member, and without a near cache
     */
    private record Opened(
            long cacheId,
            EntryReader reader,
            @Nullable NearMap<Bytes, Decoded> near,
            @Nullable SentLoads sent,
            boolean isReplica) {
        void close() {
            reader.close();
            if (near != null) {
                near.close();
            }
            if (sent != null) {
                sent.close();
            }
        }
    }

    /** Required by {@link NearBounds} but without effect, because regions never accept stale near-cache entries. */
    private static final Duration UNUSED_MAX_AGE = Duration.ofSeconds(1);

    private final RegionContext context;
    private final String name;
    private final RegionSettings.Kind kind;
    private final String cacheName;
    /** This node's puts that are in flight, by key. */
    private final Map<Bytes, CompletableFuture<?>> arriving = new ConcurrentHashMap<>();

    private volatile @Nullable Opened opened;

    /** Null until the first attempt to open, because the store's settings are loaded in the background. Guarded by this. */
    private @Nullable RegionConfiguration configuration;

    StoreRegion(RegionContext context, String name, RegionSettings.Kind kind) {
        this.context = context;
        this.name = name;
        this.kind = kind;
        cacheName = CacheDefinition.nameOfRegion(context.qualify(name));
    }

    /**
     * Opens the region, in the background if the store is unavailable or full.
     *
     * @throws CacheException if the store rejects the region or its settings are invalid
     */
    final void open() {
        try {
            var unused = opened();
        } catch (RequestRejectedException e) {
            if (!RegionStore.isFull(e)) {
                throw new CacheException("region " + context.qualify(name) + " cannot be opened: " + e.getMessage(), e);
            }
            store().reopenLater(this);
        } catch (StoreException e) {
            store().reopenLater(this);
        }
    }

    @Override
    public final boolean isOpen() {
        return opened != null;
    }

    /** Returns whether the region may be read and filled now. */
    final boolean isUsable() {
        return store().isUsable(this);
    }

    private Opened opened() {
        Opened known = opened;
        return known == null ? openNow() : known;
    }

    private synchronized Opened openNow() {
        Opened known = opened;
        if (known == null) {
            known = findOrCreate();
            opened = known;
        }
        return known;
    }

    private Opened findOrCreate() {
        if (configuration == null) {
            configuration = store().configure(context.qualify(name), name, kind);
        }
        CacheStore store = store().store();
        CacheInfo existing = store.cache(cacheName);
        DefinitionRequest request = configuration.request().withServerSettings(store);
        if (existing == null) {
            existing = create(request.definition());
        }
        if (opened == null && !existing.definition().equals(request.definition())) {
            apply(request, existing);
        }
        NearBounds copies =
                configuration.nearEntries() == 0 ? null : new NearBounds(configuration.nearEntries(), UNUSED_MAX_AGE);
        boolean isReplica = store.metrics().member() != null;
        return new Opened(
                existing.id(),
                store.reader(existing.id(), copies),
                copies == null
                        ? null
                        : new NearMap<>(store.memory().nearCaches(), copies.maxEntries(), Decoded::heapBytes),
                copies == null || isReplica
                        ? null
                        : new SentLoads(store.memory().nearCaches(), copies.maxEntries()),
                isReplica);
    }

    /** Applies this node's changed settings to an existing region (ADR 16). */
    private void apply(DefinitionRequest request, CacheInfo existing) {
        CacheStore store = store().store();
        Definitions.Changed changed = request.applyTo(store, existing);
        if (changed == null) {
            return;
        }
        CacheDefinition now = changed.now().definition();
        if (!changed.what().isEmpty()) {
            boolean hasNewTtl = !now.expiry().equals(changed.before().expiry());
            LOG.info(
                    "Region {}: {}; changed by {}{}",
                    context.qualify(name),
                    changed.what(),
                    Amendment.by(now),
                    hasNewTtl ? ". Existing entries keep their expiry time; clear the region to drop them" : "");
        }
        if (context.settings().onUnavailable() == FailurePolicy.DEGRADE
                && kind != RegionSettings.Kind.TIMESTAMPS
                && now.expiry().equals(ExpiryRule.ETERNAL)) {
            LOG.warn(
                    "Region {} has no TTL in the store, so on-unavailable=degrade may leave stale entries there forever."
                            + " Set one with 'concord cache alter'",
                    context.qualify(name));
        }
        boolean mayHaveNewTtl =
                Amendment.isIn(now) && CacheResolver.specified(now).contains(CacheProperty.TIME_TO_LIVE);
        if (mayHaveNewTtl && isBelowRegionTtlLevel(store, existing.id())) {
            LOG.warn(
                    "Region {} uses the TTL that it was created with until the feature level is raised: run 'concord upgrade finalize', or"
                            + " set feature-level to {}",
                    context.qualify(name),
                    FeatureLevel.REGION_TTL);
        }
    }

    /** Load timestamps were introduced with the same feature level, and a client receives them with any read. */
    private static boolean isBelowRegionTtlLevel(CacheStore store, long cacheId) {
        try {
            var unused = store.get(cacheId, Bytes.EMPTY, ReadLevel.LINEARIZABLE);
        } catch (RequestRejectedException e) {
            return false; // destroyed concurrently, or this node lacks read permission
        }
        return store.loadStamp() == 0;
    }

    private CacheInfo create(CacheDefinition definition) {
        switch (context.settings().missingRegion()) {
            case CREATE -> {}
            case CREATE_WARN -> LOG.warn("Region {} is missing; creating it", context.qualify(name));
            case FAIL ->
                throw new CacheException("region " + context.qualify(name) + " is missing; create the cache "
                        + definition.name() + ", or set " + RegionSettings.PREFIX + "missing-region=create");
        }
        // If another node created the cache first, the command fails and its outcome carries that cache's id.
        long id = store().store().execute(new Command.CreateCache(definition)).afterVersion();
        CacheInfo created = store().store().cache(definition.name());
        return created != null && created.id() == id ? created : new CacheInfo(id, definition);
    }

    @Override
    public synchronized void reopen() {
        Opened before = opened;
        if (before == null) {
            opened = findOrCreate();
            return;
        }
        Opened now = findOrCreate();
        if (now.cacheId == before.cacheId) {
            now.close();
        } else {
            opened = now;
            before.close();
            LOG.warn("Region {} was destroyed and has been recreated", context.qualify(name));
        }
    }

    final RegionContext context() {
        return context;
    }

    final RegionStore store() {
        return context.store();
    }

    @Override
    public final boolean isTimestamps() {
        return kind == RegionSettings.Kind.TIMESTAMPS;
    }

    @Override
    public final long cacheId() {
        return opened().cacheId;
    }

    @Override
    public final String cacheName() {
        return cacheName;
    }

    @Override
    public final Slot slot(Bytes key) {
        return new Slot(opened().cacheId, key);
    }

    /** Returns the entry, or null if it is absent or the store is unavailable. */
    final @Nullable Entry entry(Bytes key) {
        return store().read(this, () -> opened().reader.get(key, ReadLevel.LINEARIZABLE));
    }

    /**
     * Sends a best-effort write without waiting; local reads of the key wait for it. Returns false if it was dropped.
     */
    final boolean offer(Bytes key, Command command) {
        return send(key, command, () -> DONE);
    }

    /** Like {@link #offer}, for state that a transaction has loaded. */
    final boolean offerLoad(Bytes key, Bytes value, long began) {
        return sendLoad(key, value, began, () -> DONE);
    }

    /** Like {@link #offerLoad}, but evicts the current entry if the load does not replace it. */
    final boolean refresh(Bytes key, Bytes value, long began) {
        boolean isSent = sendLoad(key, value, began, () -> evict(key));
        if (!isSent) {
            discard(key);
        }
        return isSent;
    }

    /** Evicts an entry that a refresh cannot replace. Waits only if too many loads are in flight. */
    final void discard(Bytes key) {
        forget(key);
        if (!offer(key, eviction(key))) {
            var unused = store().read(this, () -> store().store().execute(eviction(key)));
        }
    }

    private boolean sendLoad(Bytes key, Bytes value, long began, Supplier<CompletableFuture<List<Outcome>>> ifRefused) {
        SentLoads sent = opened().sent;
        if (sent != null) {
            sent.add(key, value);
        }
        boolean isSent = send(key, new Command.PutFromLoad(slot(key), began, value), () -> {
            forget(key);
            return ifRefused.get();
        });
        if (!isSent) {
            forget(key);
        }
        return isSent;
    }

    /**
     * Sends a command and tracks it while it is in flight.
     *
     * @param ifRefused runs on a store thread if the command fails or its condition does not hold; must not block
     */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose awaits the nested future
    private boolean send(Bytes key, Command command, Supplier<CompletableFuture<List<Outcome>>> ifRefused) {
        CompletableFuture<List<Outcome>> offered = store().offer(this, command);
        if (offered == null) {
            return false;
        }
        CompletableFuture<?> sent = offered.handle((outcomes, failure) -> {
                    if (failure == null && outcomes.get(0).status() == Outcome.Status.HELD) {
                        return DONE;
                    }
                    if (failure != null && RegionStore.isFull(failure)) {
                        forget(key);
                        return evict(key); // a query result may also have been meant to replace the entry
                    }
                    return ifRefused.get();
                })
                .thenCompose(next -> next);
        arriving.put(key, sent);
        var unused = sent.whenComplete((outcomes, failure) -> arriving.remove(key, sent));
        return true;
    }

    private CompletableFuture<List<Outcome>> evict(Bytes key) {
        return store().store().submit(eviction(key));
    }

    private Command eviction(Bytes key) {
        return new Command.Write(cacheId(), key, Condition.PRESENT, Mutation.EVICT);
    }

    /**
     * Returns whether this client has already stored the same value and the entry is probably still there. Another node
     * may have cleared the region since, so each transaction verifies the first such entry with a read. The region must
     * be open.
     */
    final boolean wasSent(Bytes key, Bytes value, TransactionSync transaction) {
        SentLoads sent = opened().sent;
        if (sent == null || !sent.contains(key, value)) {
            return false;
        }
        if (!arriving.containsKey(key) && transaction.isFirstCheckOf(this) && entry(key) == null) {
            sent.clear();
            return false;
        }
        return true;
    }

    private void forget(Bytes key) {
        Opened from = opened;
        if (from != null && from.sent != null) {
            from.sent.remove(key);
        }
    }

    /** Waits for an in-flight put to complete, fail or time out. */
    private static void await(CompletableFuture<?> sent) {
        try {
            var unused = sent.get(ARRIVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("A loaded value was not cached", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns whether a value is already cached, as far as this node knows without a network call. The region must be
     * open.
     */
    final boolean holds(Bytes key, int tag) {
        Opened from = opened();
        Entry entry = store().read(
                        this,
                        () -> from.isReplica
                                ? from.reader.get(key, ReadLevel.EVENTUAL)
                                : from.reader.copy(key, ReadLevel.LINEARIZABLE));
        return entry != null && Values.hasTag(entry.value(), tag);
    }

    /**
     * Returns the decoded value, or null if it is absent or has another tag. Callers always pass the same tag for a
     * key.
     */
    final @Nullable Object value(Bytes key, int tag) {
        if (!isUsable()) {
            return null;
        }
        CompletableFuture<?> sent = arriving.get(key);
        if (sent != null) {
            await(sent);
        }
        Object value = valueNow(key, tag);
        if (value == null) {
            forget(key);
        }
        return value;
    }

    private @Nullable Object valueNow(Bytes key, int tag) {
        Opened from = opened();
        NearMap<Bytes, Decoded> near = from.near;
        Decoded known = near == null ? null : near.get(key);
        if (known != null && isStill(from, key, known)) {
            return known.value();
        }
        long revision = from.reader.revision(key);
        Entry entry = store().read(this, () -> from.reader.get(key, ReadLevel.LINEARIZABLE));
        if (entry == null) {
            return null;
        }
        Object value = known != null && known.isOf(entry)
                ? known.value()
                : context.values().read(name, tag, entry.value());
        if (value != null && near != null) {
            // The columns of a native query refer to the session factory's types, which are not counted.
            long valueBytes = known != null && known.isOf(entry)
                    ? known.valueBytes
                    : HeapEstimator.of(value, entry.value().length(), Type.class::isInstance);
            near.put(key, new Decoded(revision, entry, value, valueBytes));
        }
        return value;
    }

    /** Returns whether a near-cache entry is still current, without reading the store's entry. */
    private boolean isStill(Opened from, Bytes key, Decoded known) {
        Boolean still = store().read(this, () -> known.isCurrent(from.reader, key, ReadLevel.LINEARIZABLE));
        return still != null && still;
    }

    @Override
    public final String getName() {
        return name;
    }

    @Override
    public final RegionFactory getRegionFactory() {
        return context.regionFactory();
    }

    /** Clears the region on all nodes. Loads by transactions that are already running are rejected. */
    @Override
    public final void clear() {
        store().execute(this, Command.Clear::new);
        Opened from = opened();
        if (from.sent != null) {
            from.sent.clear();
        }
        if (!from.isReplica) {
            store().learnStamp(from.cacheId);
        }
    }

    @Override
    public final void invalidate(Bytes key) {
        store().execute(this, cacheId -> new Command.Invalidate(new Slot(cacheId, key)));
        forget(key);
    }

    /** Releases this node's resources. The region remains in the store. */
    @Override
    public final void destroy() {
        Opened ending = opened;
        if (ending != null) {
            ending.close();
        }
    }

    @Override
    public final long getElementCountInMemory() {
        Long count = store().read(this, () -> store().store().size(cacheId()));
        return count == null ? CacheRegionStatistics.NO_EXTENDED_STAT_SUPPORT_RETURN : count;
    }

    @Override
    public final long getElementCountOnDisk() {
        return 0;
    }

    @Override
    public final long getSizeInMemory() {
        return CacheRegionStatistics.NO_EXTENDED_STAT_SUPPORT_RETURN;
    }
}
