package io.concordcache.jcache;

import io.concordcache.jcache.event.EventDispatcher;
import io.concordcache.jcache.event.ListenerRegistration;
import io.concordcache.jcache.management.CacheBeans;
import io.concordcache.jcache.management.CacheStatistics;
import io.concordcache.jcache.operation.AccessExpiry;
import io.concordcache.jcache.operation.CacheClient;
import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.jcache.operation.ExpiryEvaluator;
import io.concordcache.jcache.operation.KeyLocks;
import io.concordcache.jcache.operation.LoadPath;
import io.concordcache.jcache.operation.LoaderAndWriter;
import io.concordcache.jcache.operation.NearCache;
import io.concordcache.jcache.operation.ProcessorPath;
import io.concordcache.jcache.operation.ReadPath;
import io.concordcache.jcache.operation.Refresher;
import io.concordcache.jcache.operation.UserCallback;
import io.concordcache.jcache.operation.WritePath;
import io.concordcache.raft.config.CacheSettings;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import io.concordcache.raft.store.definition.WriterAttribute;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.StoreObserver;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components behind one {@link ConcordCache}. Creates them, applies changes of the cache's definition to them, and
 * closes them. Thread-safe.
 */
final class CacheComponents<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(CacheComponents.class);

    final ConcordCache<K, V> facade;
    final CacheClient client;
    final EntryCodec<K, V> codec;
    final ReadPath<K, V> reads;
    final LoadPath<K, V> loads;

    /** Null without refresh-ahead. */
    final @Nullable Refresher<K, V> refresher;

    /** Null without refresh-ahead, or without read-through. */
    final ReadPath.@Nullable HitListener<K> refreshByLoader;

    final WritePath<K, V> writes;

    final ProcessorPath<K, V> processors;
    final EventDispatcher<K, V> events;
    final AsyncOperations<K, V> async;
    final ExplicitLoads<K, V> explicitLoads;
    final CacheStatistics statistics;
    final boolean isPartitioned;

    private final ConcordCacheManager manager;
    private final String name;
    private final ConcordConfiguration<K, V> configuration;
    private final StoreView store;
    final ExpiryEvaluator expiry;
    private final AccessExpiry access;
    private final LoaderAndWriter<K, V> loaderAndWriter;
    private final @Nullable NearCache<K, V> near;
    private final CacheBeans beans;
    private final CacheWatcher watcher;
    private final CacheStore.Subscription use;
    private final ReadLevel readLevel;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean managed;

    /** @param facade still under construction, but its name is already set */
    CacheComponents(
            ConcordCache<K, V> facade,
            ConcordCacheManager manager,
            CacheInfo info,
            ConcordConfiguration<K, V> configuration,
            CacheCallbacks<K, V> objects) {
        this.facade = facade;
        this.manager = manager;
        this.name = info.definition().name();
        this.configuration = configuration;
        expiry = objects.expiry();
        loaderAndWriter = objects.loaderAndWriter();
        long cacheId = info.id();
        store = new StoreView(manager.node().store(), name, cacheId);
        CacheSettings settings = manager.settings().cacheSettings(name);
        readLevel = settings.readLevel();
        statistics = new CacheStatistics(
                nanos -> store.used(name, StoreObserver.Use.GET, nanos),
                nanos -> store.used(name, StoreObserver.Use.PUT, nanos),
                nanos -> store.used(name, StoreObserver.Use.REMOVE, nanos));
        long nearEntries = configuration.nearEntries().orElse(settings.near().entries());
        NearBounds nearBounds = nearEntries == 0
                ? null
                : new NearBounds(nearEntries, settings.near().maxStaleness());
        client = new CacheClient(store, cacheId, name, readLevel, nearBounds, this::closeSoon);
        codec = MarshallerSelector.codec(name, configuration, manager).of(client, manager.executor());
        codec.applyDefinition(info.definition());
        isPartitioned = info.definition().isPartitioned();
        near = nearBounds == null
                ? null
                : new NearCache<>(
                        codec,
                        statistics,
                        nearBounds.maxDecoded(info.definition()),
                        store.memory().nearCaches());
        KeyLocks locks = manager.node().shared(KeyLocks.class, () -> new KeyLocks(store.operationTimeout()));
        access = new AccessExpiry(client, expiry, manager.executor());
        reads = new ReadPath<>(client, codec, access, loaderAndWriter, locks, near);
        if (reads.mayLoad()) {
            client.expectLoader();
        }
        loads = new LoadPath<>(client, codec, expiry, loaderAndWriter, locks, reads);
        Duration refreshAfter = configuration.refreshAfter().orElse(settings.refreshAfter());
        refresher =
                refreshAfter.isZero() ? null : new Refresher<>(client, codec, expiry, refreshAfter, manager.executor());
        refreshByLoader = refresher == null || !reads.mayLoad() ? null : refresher.with(loaderAndWriter);
        writes = new WritePath<>(client, codec, expiry, loaderAndWriter, locks, reads);

        processors = new ProcessorPath<>(codec, expiry, loaderAndWriter, reads, writes);
        events = new EventDispatcher<>(facade, store, cacheId, codec, manager.executor(), store::followRecreation);
        async = new AsyncOperations<>(this, manager.deferred(), manager.asyncThreads());
        registerAll(objects.listeners());
        statistics.enable(orElse(settings.statistics(), configuration.isStatisticsEnabled()));
        try {
            watcher = new CacheWatcher(store, cacheId, statistics, this::closeSoon);
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, name);
        }
        use = store.countUse(name, this::accessStats);
        beans = new CacheBeans(manager.getURI(), name);
        enableStatistics(statistics.isEnabled());
        enableManagement(orElse(settings.management(), configuration.isManagementEnabled()));
        explicitLoads = new ExplicitLoads<>(this, manager.node().store(), manager.isFirstOpening(name) ? cacheId : 0);
    }

    /** Registers all listeners or none: if one fails, the cache is not opened. */
    private void registerAll(List<ListenerRegistration<K, V>> listeners) {
        boolean done = false;
        try {
            listeners.forEach(events::register);
            done = true;
        } finally {
            if (!done) {
                client.close();
                var _ = events.close();
            }
        }
    }

    private static boolean orElse(@Nullable Boolean setting, boolean otherwise) {
        return setting == null ? otherwise : setting;
    }

    private CacheUse accessStats() {
        return new CacheUse(
                statistics.hits(),
                statistics.misses(),
                statistics.nearHits(),
                client.copyHits(),
                client.loads().refused());
    }

    NearCacheStatistics nearCacheStatistics() {
        return new NearCacheStatistics(
                statistics.nearHits(), statistics.nearMisses(), client.copyHits(), near == null ? 0 : near.size());
    }

    void enableStatistics(boolean on) {
        statistics.enable(on);
        watcher.update();
        beans.setStatisticsRegistered(on, statistics);
    }

    void enableManagement(boolean on) {
        managed = on;
        beans.setConfigurationRegistered(on, this::configuration);
    }

    /** Returns the configuration with the current statistics and management flags and listeners. */
    ConcordConfiguration<K, V> configuration() {
        return configuration.withRuntimeState(statistics.isEnabled(), managed, events.configurations());
    }

    /** Returns whether {@code info} describes this cache, rather than a later cache of the same name. */
    boolean matches(@Nullable CacheInfo info) {
        return store.matches(info);
    }

    String name() {
        return name;
    }

    /** See {@link CacheRecreator#onListed}. */
    void onListed(long listedId, long rollbacksBefore) {
        store.onListed(listedId, rollbacksBefore);
    }

    /** Returns whether the cache is closed, or destroyed as far as its read level can detect. */
    boolean isGone() {
        return isClosed() || store.isGone(readLevel);
    }

    /** Returns whether the cache is closed or destroyed, using a linearizable read. */
    boolean isDestroyed() {
        return isClosed() || store.isGone(ReadLevel.LINEARIZABLE);
    }

    /**
     * Applies the cache's current definition.
     *
     * @param now null if the store does not list the cache
     */
    void applyDefinition(@Nullable CacheInfo now) {
        if (now == null) {
            if (isDestroyed()) {
                closeSoon();
            }
            return;
        }
        watcher.update(); // statistics may have been enabled in an outage
        facade.results.applyDefinition(now.definition());
        if (WriterAttribute.needsWriter(now.definition()) && !configuration.isWriteThrough()) {
            loaderAndWriter.refuseChanges(name);
        }
        if (store.updateDefinition(now.definition()) && !DefinitionTranslator.applyExpiry(expiry, now.definition())) {
            LOG.warn(
                    "the entries of cache '{}' expire {} now, but this node lacks that policy; its writes keep the previous expiry",
                    name,
                    ExpiryAttribute.of(now.definition()));
        }
    }

    boolean isClosed() {
        return closed.get();
    }

    /** @throws IllegalStateException if it is closed */
    void checkOpen() {
        if (closed.get()) {
            throw new IllegalStateException(
                    "the cache '" + name + "' " + Objects.requireNonNullElse(store.whyGone(), "is closed"));
        }
    }

    /** Closes this cache instance; the entries remain in the store. */
    void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        manager.unregister(this);
        watcher.close();
        use.close();
        access.close();
        client.close();
        if (near != null) {
            near.close();
        }
        beans.unregisterAll();
        closeAll(Stream.of(loaderAndWriter.userObjects(), events.close().stream(), Stream.of(expiry.policy()))
                .<UserCallback<?>>flatMap(parts -> parts)
                .iterator());
    }

    /**
     * Closes the cache on another thread, because the caller may be running inside a component that is to be closed.
     */
    private void closeSoon() {
        try {
            manager.executor().execute(this::close);
        } catch (RejectedExecutionException e) {
            close(); // the manager is closing, and this cache with it
        }
    }

    /** Closes all user objects, even if one throws a {@link VirtualMachineError}. */
    void closeAll(Iterator<UserCallback<?>> parts) {
        UserCallback.closeAll(parts, store.operationTimeout());
    }
}
