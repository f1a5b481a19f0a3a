package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.StoreFailures;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.hibernate.store.UnlockIndex;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.adapter.StoreCacheHandle;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.MissReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.ExtendedStatisticsSupport;
import org.hibernate.cache.spi.Region;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.stat.CacheRegionStatistics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Base class of the regions. A region is one cache in the store, shared by all nodes. Reads are linearizable. */
public class BaseRegion implements Region, RegionHandle, SampledRegion, ExtendedStatisticsSupport {
    private static final Logger LOG = LoggerFactory.getLogger(BaseRegion.class);
    /** The open cache with its reader and writer, which are replaced together if the cache is recreated. */
    private record OpenCache(
            long cacheId, RegionReader reader, RegionWriter writer, LoadLimiter limiter, boolean isMember)
            implements StoreCacheHandle.Resources {
        @Override
        public void close() {
            reader.close();
            writer.close();
        }
    }

    /** Required by {@link NearBounds} but without effect, because regions never accept stale near-cache entries. */
    private static final Duration UNUSED_MAX_AGE = Duration.ofSeconds(1);

    private final RegionContext context;
    private final String name;
    private final RegionSettings.Kind kind;
    private final String cacheName;
    private final RegionCounters counters;

    private final StoreCacheHandle<OpenCache> handle = new StoreCacheHandle<>();

    /** Null until the first attempt to open, because the store's settings are loaded in the background. Guarded by the handle. */
    private @Nullable RegionConfiguration configuration;

    private volatile boolean isNew;

    public BaseRegion(RegionContext context, String name, RegionSettings.Kind kind) {
        this.context = context;
        this.name = name;
        this.kind = kind;
        counters = new RegionCounters(this::readerIfOpen, context.misses());
        cacheName = CacheDefinition.nameOfRegion(context.qualify(name));
    }

    /**
     * Opens the region, in the background if the store is unavailable or full.
     *
     * @throws CacheException if the store rejects the region or its settings are invalid
     */
    public final void open() {
        try {
            var _ = opened();
        } catch (RequestRejectedException e) {
            if (!StoreFailures.isFull(e) && !isOptional()) {
                throw new CacheException("region " + context.qualify(name) + " cannot be opened: " + e.getMessage(), e);
            }
            store().reopenLater(this);
        } catch (StoreException e) {
            store().reopenLater(this);
        }
    }

    /** Returns whether the region is created whatever {@code missing-region} says, and the session factory starts without it. */
    boolean isOptional() {
        return false;
    }

    @Override
    public final boolean isOpen() {
        return handle.current() != null;
    }

    /** Returns whether the region's cache did not exist when this instance started, so that it has no older entries. */
    public final boolean isNew() {
        return isNew;
    }

    /** Returns whether the region may be read and filled now. */
    public final boolean isUsable() {
        return store().isUsable(this);
    }

    /** Returns false while the outbox lease has expired. Must be called before the store is read. */
    public final boolean allowsHits() {
        return store().lease().allowsHits();
    }

    private OpenCache opened() {
        OpenCache known = handle.current();
        return known != null ? known : handle.reopen(now -> now != null ? now : findOrCreate());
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
            isNew = true;
        }
        CacheDefinition definition = existing.definition();
        if (!isOpen() && !definition.equals(request.definition())) {
            definition = apply(request, existing);
        }
        NearBounds copies =
                configuration.nearEntries() == 0 ? null : new NearBounds(configuration.nearEntries(), UNUSED_MAX_AGE);
        boolean isReplica = store.metrics().member() != null;
        long maxDecoded = copies == null ? 0 : copies.maxDecoded(existing.definition());
        EntryReader entries = store.reader(existing.id(), copies);
        SentLoadTracker sent = copies == null || isReplica
                ? null
                : new SentLoadTracker(store.memory().nearCaches(), maxDecoded);
        counters.register(store, cacheName, this::roleUses);

        RegionInspector inspector = new RegionInspector(context, this, RegionBounds.of(definition));
        RegionWriter writer = new RegionWriter(
                store(), this, entries, sent, counters, new LoadEncoder(context.values(), this, inspector));
        return new OpenCache(
                existing.id(),
                new RegionReader(context, this, entries, maxDecoded, counters),
                writer,
                new LoadLimiter(context, this, inspector, writer),
                isReplica);
    }

    /** Applies this node's changed settings to an existing region (ADR 16), and returns its definition. */
    private CacheDefinition apply(DefinitionRequest request, CacheInfo existing) {
        CacheStore store = store().store();
        Definitions.Changed changed = request.applyTo(store, existing);
        if (changed == null) {
            return existing.definition();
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
                && !isOptional()
                && now.expiry().equals(ExpiryRule.ETERNAL)) {
            LOG.warn(
                    "Region {} has no TTL in the store, so on-unavailable=degrade may leave stale entries there forever."
                            + " Set one with 'concord cache alter'",
                    context.qualify(name));
        }
        return now;
    }

    private CacheInfo create(CacheDefinition definition) {
        switch (isOptional()
                ? RegionSettings.MissingRegion.CREATE
                : context.settings().missingRegion()) {
            case CREATE -> {}
            case CREATE_WARN -> LOG.warn("Region {} is missing; creating it", context.qualify(name));
            case FAIL ->
                throw new CacheException("region " + context.qualify(name) + " is missing; create the cache "
                        + definition.name() + ", or set " + RegionSettings.PREFIX + "missing-region=create");
        }
        // If another node created the cache first, the command fails and its outcome carries that cache's id.
        long id = store().store()
                .execute(new ControlCommand.CreateCache(definition))
                .afterVersion();
        CacheInfo created = store().store().cache(definition.name());
        return created != null && created.id() == id ? created : new CacheInfo(id, definition);
    }

    @Override
    public void reopen() {
        var _ = handle.reopen(before -> {
            OpenCache now = findOrCreate();
            if (before != null && now.cacheId == before.cacheId) {
                now.close();
                return before;
            }
            if (before != null) {
                store().regionRecreated();
                LOG.warn("Region {} was destroyed and has been recreated", context.qualify(name));
            }
            return now;
        });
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

    /** Returns the reader. The region must be open. */
    public final RegionReader reader() {
        return opened().reader;
    }

    /** Returns the writer. The region must be open. */
    public final RegionWriter writer() {
        return opened().writer;
    }

    /** Returns the limiter of large reads. The region must be open. */
    public final LoadLimiter limiter() {
        return opened().limiter;
    }

    /** Describes the reads that are too large for the region, each with its bound. */
    public final List<String> oversizedReads() {
        OpenCache from = handle.current();
        return from == null
                ? List.of()
                : Stream.of(from.limiter.finding(), from.writer.encoder().finding())
                        .flatMap(Optional::stream)
                        .toList();
    }

    public final RegionCounters counters() {
        return counters;
    }

    @Override
    public final void recordWaitSince(long beganNanos) {
        counters.waited(System.nanoTime() - beganNanos);
    }

    @Override
    public final void recordClear(Bytes prefix, ClearCause cause) {
        counters.onClear(prefix, cause.missReason());
    }

    @Override
    public final void recordWrite(Bytes key, TracedWrite write) {
        counters.onWrite(key, write);
    }

    @Override
    public final void recordRoleWrite(Bytes prefix, boolean isAll, TracedWrite write) {
        counters.onRoleWrite(prefix, isAll, write);
    }

    private @Nullable RegionReader readerIfOpen() {
        OpenCache from = handle.current();
        return from == null ? null : from.reader;
    }

    /** Returns the counts of the region's roles. Timestamps have none, because their lookups are part of a query's. */
    public List<RoleUse> roleUses() {
        return isTimestamps() ? List.of() : counters.uses(cacheName);
    }

    /** Waits as {@link RegionWriter#awaitPending(Bytes)} does, and returns whether a read then needs no round trip. The region must be open. */
    public final boolean prepareRead(Bytes key) {
        OpenCache from = opened();
        from.writer.awaitPending(key);
        return from.isMember || from.reader.isLocal(key);
    }

    /**
     * Returns the decoded value if it has the tag and its version is visible, and otherwise the {@link MissReason}.
     *
     * @param isLocal the result of {@link #prepareRead}
     */
    public final Object lookUp(Bytes key, long tag, boolean isLocal, LongPredicate isVisible) {
        if (!allowsHits()) {
            return MissReason.BYPASSED_OUTBOX_LEASE;
        }
        OpenCache from = opened();
        PendingWrite write = from.writer.inFlight(key); // it may complete just after the read
        long began = isLocal ? 0 : System.nanoTime();
        Object value = from.writer.isOverdue(key) ? MissReason.STORE_SLOW : from.reader.lookUp(key, tag, isVisible);
        if (!isLocal) {
            recordWaitSince(began);
        }
        if (value instanceof MissReason && !store().isSlow()) {
            from.writer.forgetSent(key);
        }
        if (value == MissReason.ABSENT) {
            return onAbsent(from, key);
        }
        return write != null && !(value instanceof MissReason) && write.contradicts(value)
                ? MissReason.OUTDATED
                : value;
    }

    /**
     * Looks up a key that is {@linkplain RoleCounters#isNew new} to this client, or only prefetches it and reports a miss if waiting does not pay.
     *
     * @param awaited calls {@link #lookUp}
     */
    public final Object lookUpNew(Bytes key, RemoteLookups lookups, SessionReads session, Supplier<Object> awaited) {
        Object value;
        if (lookups.isWorthWaiting() || store().isSlow()) {
            long began = System.nanoTime();
            value = awaited.get();
            if (value == MissReason.ABSENT || !(value instanceof MissReason)) {
                lookups.record(value != MissReason.ABSENT, began);
            }
        } else {
            lookups.measure(reader().prefetch(List.of(key)), found -> found.getFirst() != null);
            writer().forgetSent(key);
            MissReason absence = onAbsent(opened(), key);
            value = absence == MissReason.ABSENT ? MissReason.NOT_AWAITED : absence;
        }
        if (value == MissReason.ABSENT || value == MissReason.NOT_AWAITED) {
            session.timeStatement(lookups::recordStatement);
        }
        return value;
    }

    private static MissReason onAbsent(OpenCache from, Bytes key) {
        from.limiter.onAbsent(key);
        return from.writer.encoder().wasTooLarge(key) ? MissReason.TOO_LARGE : MissReason.ABSENT;
    }

    @Override
    public final @Nullable Entry entryOfSpace(String space) {
        return context.sessionFactory().getCache().getTimestampsCache().getRegion() instanceof SampledRegion timestamps
                ? timestamps.entry(KeyCodec.ofQuerySpace(space))
                : null;
    }

    @Override
    public final @Nullable Entry entry(Bytes key) {
        if (!isUsable() || !allowsHits()) {
            return null;
        }
        writer().awaitPending(key, store()::awaitInTime);
        return writer().isOverdue(key) ? null : reader().entry(key);
    }

    /** Returns whether a value is cached. Has no read deadline, because an application may evict only what it finds. */
    public final boolean contains(Bytes key, long tag) {
        UnlockIndex.awaitFill(slot(key));
        writer().awaitPending(key, BestEffort::await);
        boolean isCached = reader().contains(key, tag);
        if (!isCached) {
            writer().forgetSent(key);
        }
        return isCached;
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
    public void clear() {
        store().execute(this, Command.Clear::new);
        recordClear(Bytes.EMPTY, ClearCause.EVICTION);
        afterClear();
    }

    @Override
    public final void afterClear() {
        OpenCache from = opened();
        from.writer.forgetAllSent();
        if (!from.isMember) {
            store().syncClock(from.cacheId);
        }
    }

    @Override
    public final void invalidate(Bytes key) {
        store().execute(this, cacheId -> new LoadCommand.Invalidate(new Slot(cacheId, key)));
        counters.onEviction(key);
        writer().forgetSent(key);
    }

    @Override
    public final void evictStale(List<Bytes> keys) {
        if (isUsable() && !keys.isEmpty()) {
            if (isTimestamps() || keys.size() < RegionWriter.MIN_BATCH) {
                keys.forEach(this::offerEviction);
            } else {
                writer().discardAll(keys);
            }
            writer().awaitPending(
                            keys.get(keys.size() - 1),
                            write -> !store().lease().bypassesStore() && BestEffort.await(write));
        }
    }

    /**
     * Removes an entry that a refresh cannot replace, because the region is not usable. In an outage, that clears its role later. Afterwards it must
     * not, because each such request prolongs the recovery. Does not wait.
     */
    public final void evictUnrefreshed(RoleHandle role, Bytes key) {
        Runnable clearLater = () -> store().clearLater(Set.of(role));
        if (isOpen() && store().store().outage() == null) {
            writer().evictOrElse(key, clearLater);
        } else {
            clearLater.run();
        }
    }

    /** Evicts an entry that may be stale, without waiting. The region must be open. */
    public void offerEviction(Bytes key) {
        writer().discard(key);
    }

    /** Releases this node's resources. The region remains in the store. Idempotent. */
    @Override
    public final void destroy() {
        counters.close();
        handle.close();
    }

    @Override
    public final long getElementCountInMemory() {
        Long count = store().read(this, () -> {
            UnlockIndex.awaitFills(cacheId());
            writer().awaitAllPending();
            return store().store().size(cacheId()) - (hasNoticeOfEviction() ? 1 : 0);
        });
        return count == null ? CacheRegionStatistics.NO_EXTENDED_STAT_SUPPORT_RETURN : count;
    }

    /** Only without a query cache does an eviction leave its notice in the evicted region. */
    private boolean hasNoticeOfEviction() {
        return !context.sessionFactory().getSessionFactoryOptions().isQueryCacheEnabled()
                && store().store().get(cacheId(), KeyCodec.ANY_NOTICE, ReadLevel.LINEARIZABLE) != null;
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
