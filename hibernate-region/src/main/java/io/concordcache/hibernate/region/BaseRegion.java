package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.TransactionSync;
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
import io.concordcache.raft.near.NearCacheMap;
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
public class BaseRegion implements Region, RegionHandle, ExtendedStatisticsSupport {
    private static final Logger LOG = Log.of(BaseRegion.class);
    /** How long a read waits for this node's in-flight put of the same key. */
    private static final long PENDING_PUT_TIMEOUT_MILLIS = 1_000;

    private static final CompletableFuture<List<Outcome>> DONE = CompletableFuture.completedFuture(List.of());

    /** A decoded value in the near cache. Hibernate does not modify cached values, so sessions can share it. */
    private static final class NearEntry extends DecodedValue<Object> {
        private final long valueBytes;

        private NearEntry(long revision, Entry entry, Object value, long valueBytes) {
            super(revision, entry, value);
            this.valueBytes = valueBytes;
        }

        private static long heapBytes(Bytes key, NearEntry decoded) {
            return JvmHeap.layout().bytes(key.length()) + HeapEstimator.shallow(NearEntry.class) + decoded.valueBytes;
        }
    }

    /**
     * The open cache with its reader and near caches, which are replaced together if the cache is recreated.
     *
     * @param sent null on a member, and without a near cache
     */
    private record OpenCache(
            long cacheId,
            EntryReader reader,
            @Nullable NearCacheMap<Bytes, NearEntry> near,
            @Nullable SentLoadTracker sent,
            boolean isMember) {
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
    private final Map<Bytes, CompletableFuture<?>> pendingPuts = new ConcurrentHashMap<>();

    private volatile @Nullable OpenCache opened;

    /** Null until the first attempt to open, because the store's settings are loaded in the background. Guarded by this. */
    private @Nullable RegionConfiguration configuration;

    public BaseRegion(RegionContext context, String name, RegionSettings.Kind kind) {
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
    public final void open() {
        try {
            var unused = opened();
        } catch (RequestRejectedException e) {
            if (!StoreConnection.isFull(e)) {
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
    public final boolean isUsable() {
        return store().isUsable(this);
    }

    private OpenCache opened() {
        OpenCache known = opened;
        return known == null ? openNow() : known;
    }

    private synchronized OpenCache openNow() {
        OpenCache known = opened;
        if (known == null) {
            known = findOrCreate();
            opened = known;
        }
        return known;
    }

    private OpenCache findOrCreate() {
        if (configuration == null) {
            configuration = store().configure(context.qualify(name), name, kind);
        }
        CacheStore store = store().store();
        CacheInfo existing = store.cache(cacheName);
        DefinitionRequest request = configuration.requestTo(store);
        if (existing == null) {
            existing = create(request.definition());
        }
        if (opened == null && !existing.definition().equals(request.definition())) {
            apply(request, existing);
        }
        NearBounds copies =
                configuration.nearEntries() == 0 ? null : new NearBounds(configuration.nearEntries(), UNUSED_MAX_AGE);
        boolean isReplica = store.metrics().member() != null;
        return new OpenCache(
                existing.id(),
                store.reader(existing.id(), copies),
                copies == null
                        ? null
                        : new NearCacheMap<>(
                                store.memory().nearCaches(),
                                copies.maxDecoded(existing.definition()),
                                NearEntry::heapBytes),
                copies == null || isReplica
                        ? null
                        : new SentLoadTracker(store.memory().nearCaches(), copies.maxDecoded(existing.definition())),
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
        if (context.settings().onUnavailable() == LockFailurePolicy.DEGRADE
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
        OpenCache before = opened;
        if (before == null) {
            opened = findOrCreate();
            return;
        }
        OpenCache now = findOrCreate();
        if (now.cacheId == before.cacheId) {
            now.close();
        } else {
            store().regionRecreated();
            opened = now;
            before.close();
            LOG.warn("Region {} was destroyed and has been recreated", context.qualify(name));
        }
    }

    public final RegionContext context() {
        return context;
    }

    final StoreConnection store() {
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
    public final boolean offerLoad(Bytes key, Bytes value, long began) {
        return sendLoad(key, value, began, () -> DONE);
    }

    /** Like {@link #offerLoad}, but evicts the current entry if the load does not replace it. */
    public final boolean refresh(Bytes key, Bytes value, long began) {
        boolean isSent = sendLoad(key, value, began, () -> evict(key));
        if (!isSent) {
            discard(key);
        }
        return isSent;
    }

    /** Evicts an entry that a refresh cannot replace. Waits only if too many loads are in flight. */
    public final void discard(Bytes key) {
        forgetSentLoad(key);
        if (!offer(key, eviction(key))) {
            var unused = store().read(this, () -> store().store().execute(eviction(key)));
        }
    }

    private boolean sendLoad(Bytes key, Bytes value, long began, Supplier<CompletableFuture<List<Outcome>>> ifRefused) {
        recordSent(key, value);
        boolean isSent = send(key, new Command.PutFromLoad(slot(key), began, value), () -> {
            forgetSentLoad(key);
            return ifRefused.get();
        });
        if (!isSent) {
            forgetSentLoad(key);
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
                    if (failure != null && StoreConnection.isFull(failure)) {
                        forgetSentLoad(key);
                        return evict(key); // a query result may also have been meant to replace the entry
                    }
                    return ifRefused.get();
                })
                .thenCompose(next -> next);
        pendingPuts.put(key, sent);
        var unused = sent.whenComplete((outcomes, failure) -> pendingPuts.remove(key, sent));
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
    public final boolean wasSent(Bytes key, Bytes value, TransactionSync transaction) {
        SentLoadTracker sent = opened().sent;
        if (sent == null || !sent.contains(key, value)) {
            return false;
        }
        if (!pendingPuts.containsKey(key) && transaction.isFirstCheckOf(this) && entry(key) == null) {
            sent.clear();
            return false;
        }
        return true;
    }

    /** Records that this node is storing a value; see {@link #wasSent}. */
    public final void recordSent(Bytes key, Bytes value) {
        OpenCache from = opened;
        if (from != null && from.sent != null) {
            from.sent.add(key, value);
        }
    }

    private void forgetSentLoad(Bytes key) {
        OpenCache from = opened;
        if (from != null && from.sent != null) {
            from.sent.remove(key);
        }
    }

    /** Waits for an in-flight put to complete, fail or time out. */
    static void await(CompletableFuture<?> sent) {
        try {
            var unused = sent.get(PENDING_PUT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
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
    public final boolean containsLocally(Bytes key, long tag) {
        OpenCache from = opened();
        Entry entry = store().read(
                        this,
                        () -> from.isMember
                                ? from.reader.get(key, ReadLevel.EVENTUAL)
                                : from.reader.copy(key, ReadLevel.LINEARIZABLE));
        return entry != null && ValueCodec.hasTag(entry.value(), tag);
    }

    /**
     * Returns the decoded value, or null if it is absent or has another tag. Callers always pass the same tag for a
     * key.
     */
    public final @Nullable Object value(Bytes key, long tag) {
        if (!isUsable()) {
            return null;
        }
        CompletableFuture<?> sent = pendingPuts.get(key);
        if (sent != null) {
            await(sent);
        }
        Object value = readValue(key, tag);
        if (value == null) {
            forgetSentLoad(key);
        }
        return value;
    }

    private @Nullable Object readValue(Bytes key, long tag) {
        OpenCache from = opened();
        NearCacheMap<Bytes, NearEntry> near = from.near;
        NearEntry known = near == null ? null : near.get(key);
        if (known != null && isCurrent(from, key, known)) {
            return known.value();
        }
        long revision = from.reader.revision(key);
        Entry entry = store().read(this, () -> from.reader.get(key, ReadLevel.LINEARIZABLE));
        if (entry == null) {
            return null;
        }
        Object value = known != null && known.isDecodedFrom(entry)
                ? known.value()
                : context.values().read(name, tag, entry.value());
        if (value != null && near != null) {
            // The columns of a native query refer to the session factory's types, which are not counted.
            long valueBytes = known != null && known.isDecodedFrom(entry)
                    ? known.valueBytes
                    : HeapEstimator.of(value, entry.value().length(), Type.class::isInstance);
            near.put(key, new NearEntry(revision, entry, value, valueBytes));
        }
        return value;
    }

    /** Returns whether a near-cache entry is still current, without reading the store's entry. */
    private boolean isCurrent(OpenCache from, Bytes key, NearEntry known) {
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
        OpenCache from = opened();
        if (from.sent != null) {
            from.sent.clear();
        }
        if (!from.isMember) {
            store().syncClock(from.cacheId);
        }
    }

    @Override
    public final void invalidate(Bytes key) {
        store().execute(this, cacheId -> new Command.Invalidate(new Slot(cacheId, key)));
        forgetSentLoad(key);
    }

    /** Releases this node's resources. The region remains in the store. */
    @Override
    public final void destroy() {
        OpenCache ending = opened;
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
