package io.concordcache.jcache;

import io.concordcache.raft.store.adapter.StoreCacheHandle;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * A long-lived reference to a named cache. The handle opens the cache on first use, and reopens it after it was closed
 * or destroyed; it creates the cache if the store has none. Thread-safe.
 */
public final class CacheHandle<K, V> {
    private final CacheManager manager;
    private final String name;
    private final Supplier<? extends Configuration<K, V>> configuration;
    private final Consumer<ConcordCache<K, V>> onOpen;

    private volatile @Nullable ConcordCache<K, V> current;

    /** Supplies the configuration of the cache when it was first opened, possibly by other code. Guarded by this. */
    private @Nullable Supplier<Configuration<K, V>> first;

    /**
     * Creates a handle. Does not block or access the store.
     *
     * @param manager a Concord cache manager
     * @param configuration called unless the manager already has the cache open. An existing cache with different types
     *     is opened as it is
     */
    public CacheHandle(CacheManager manager, String name, Supplier<? extends Configuration<K, V>> configuration) {
        this(manager, name, configuration, cache -> {});
    }

    /**
     * Like {@link #CacheHandle(CacheManager, String, Supplier)}, with an action that runs whenever the cache is opened.
     *
     * @param onOpen runs before the handle uses the cache, for example to register listeners; if it throws, it runs
     *     again on the next use
     */
    public CacheHandle(
            CacheManager manager,
            String name,
            Supplier<? extends Configuration<K, V>> configuration,
            Consumer<ConcordCache<K, V>> onOpen) {
        this.manager = Objects.requireNonNull(manager, "the cache manager is null");
        this.name = Objects.requireNonNull(name, "the cache name is null");
        this.configuration = Objects.requireNonNull(configuration, "the configuration is null");
        this.onOpen = Objects.requireNonNull(onOpen, "the action is null");
    }

    /** Returns the name of the cache. */
    public String name() {
        return name;
    }

    /**
     * Returns the open cache, blocking if it has to be opened. Another node may just have destroyed it, so prefer
     * {@link #call}.
     *
     * @throws CacheException if it cannot be opened; {@link CacheUnavailableException} during an outage
     * @throws IllegalStateException if the manager is closed
     */
    public ConcordCache<K, V> get() {
        ConcordCache<K, V> cache = current;
        return cache == null || cache.isClosed() ? open() : cache;
    }

    /**
     * Applies an operation to the cache. If the cache turns out to be closed or destroyed, reopens it and retries once.
     * Blocks and fails like {@link #get} and the operation.
     */
    public <T extends @Nullable Object> T call(Function<ConcordCache<K, V>, T> operation) {
        ConcordCache<K, V> cache = get();
        try {
            return operation.apply(cache);
        } catch (IllegalStateException e) {
            if (manager.isClosed() || !isGone(cache, e)) {
                throw e;
            }
            cache.close();
            return operation.apply(get());
        }
    }

    /** Returns whether the failure means that the cache was closed or destroyed. */
    static boolean isGone(Cache<?, ?> cache, IllegalStateException failure) {
        return cache.isClosed() || StoreCacheHandle.isMissing(failure.getCause());
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private synchronized ConcordCache<K, V> open() {
        ConcordCache<K, V> known = current;
        if (known != null && !known.isClosed()) {
            return known;
        }
        ConcordCache<K, V> opened = find().unwrap(ConcordCache.class);
        if (first == null) {
            ConcordConfiguration<K, V> found = opened.getConfiguration(ConcordConfiguration.class);
            ConcordCacheManager owner = opened.getCacheManager().unwrap(ConcordCacheManager.class);
            first = owner.expiresByCode(name) ? () -> found : () -> owner.withoutInheritedExpiry(name, found);
        }
        onOpen.accept(opened);
        current = opened;
        return opened;
    }

    /** Creates the cache even if another node has, because statistics, loaders and listeners are configured on each node. */
    private Cache<K, V> find() {
        Cache<K, V> open = ConcordCacheManager.isOpenIn(manager, name) ? manager.getCache(name) : null;
        if (open != null) {
            return open;
        }
        try {
            return manager.createCache(name, first == null ? configuration.get() : first.get());
        } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
            throw e;
        } catch (CacheException e) {
            Cache<K, V> other = manager.getCache(name);
            if (other == null) {
                throw e;
            }
            return other;
        }
    }
}
