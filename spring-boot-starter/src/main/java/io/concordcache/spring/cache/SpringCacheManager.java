package io.concordcache.spring.cache;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.spring.compat.Guard;
import io.concordcache.transactions.TieredPools;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.cache.CacheException;
import javax.cache.configuration.Configuration;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.jcache.JCacheCacheManager;

/**
 * Spring's JCache manager, with {@link SpringCache}s. A store failure never fails {@code getCache}, only the use of the
 * cache. Thread-safe.
 */
final class SpringCacheManager extends JCacheCacheManager implements Guard {
    private final ConcordCacheManager manager;
    private final TransactionTracker transactions;
    private final TieredPools pools;

    /** Null if the application created the JCache manager itself. */
    private final @Nullable CacheSetup setup;

    private final boolean createsAnyCache;
    private final Map<String, SpringCache> caches = new ConcurrentHashMap<>();
    private final List<Consumer<SpringCache>> listeners = new CopyOnWriteArrayList<>();

    private final Supplier<Set<String>> annotated;

    /** Actuator gets each listed cache at startup. Opening it then would fail a later {@code createCache} of the application. */
    private final Set<String> openedAtFirstUse = ConcurrentHashMap.newKeySet();

    /**
     * Takes the place of a manager that is not initialized yet.
     *
     * @param annotated the names of the caches that annotated methods fill
     */
    SpringCacheManager(
            JCacheCacheManager original,
            ConcordCacheManager manager,
            @Nullable CacheSetup setup,
            TransactionTracker transactions,
            TieredPools pools,
            Supplier<Set<String>> annotated) {
        super(manager);
        setAllowNullValues(original.isAllowNullValues());
        setTransactionAware(original.isTransactionAware());
        this.manager = manager;
        this.setup = setup;
        this.transactions = transactions;
        this.pools = pools;
        this.annotated = annotated;
        this.createsAnyCache = setup != null && setup.createsAnyCache(original);
    }

    /** Gives the listener each cache, now and later, at least once. */
    void forEachCache(Consumer<SpringCache> listener) {
        listeners.add(listener);
        caches.values().forEach(listener);
    }

    @Override
    protected Collection<Cache> loadCaches() {
        caches.clear();
        Set<String> names = new LinkedHashSet<>(setup == null ? List.of() : setup.names());
        names.addAll(manager.openCacheNames());
        return names.stream().<Cache>map(this::cache).toList();
    }

    /** Includes the application's caches that only other instances have used. May block. */
    @Override
    public Collection<String> getCacheNames() {
        Collection<String> known = super.getCacheNames();
        Set<String> names = new LinkedHashSet<>(known);
        names.removeAll(manager.openCacheNames()); // the manager lists them, unless they are Concord's own
        manager.getCacheNames().forEach(names::add);
        if (createsAnyCache) {
            names.addAll(annotated.get());
        }
        names.removeIf(CacheDefinition::isReserved);
        names.stream().filter(name -> !known.contains(name)).forEach(openedAtFirstUse::add);
        return Collections.unmodifiableSet(names);
    }

    @Override
    protected @Nullable Cache getMissingCache(String name) {
        return createsAnyCache || mayExist(name) ? cache(name) : null;
    }

    /** A {@link SpringCache} follows transactions by itself; Spring's decorator would hide a transaction's changes from it. */
    @Override
    protected Cache decorateCache(Cache cache) {
        return cache;
    }

    /** Another manager may have this cache, so during an outage it returns true only if the setup is still pending. */
    private boolean mayExist(String name) {
        if (CacheSetup.isOpen(manager, name)) {
            return true;
        }
        try {
            completeSetup(name);
            return manager.getCache(name) != null;
        } catch (CacheException e) {
            if (DeferredInvalidations.isTransient(e) || CacheRejectedException.isStoreFull(e)) {
                return setup != null && setup.isPending();
            }
            throw e;
        }
    }

    private void completeSetup(String name) {
        if (setup != null) {
            setup.complete(manager, name);
        }
    }

    private void adoptLimits(String name) {
        if (setup != null) {
            setup.adoptLimits(manager, name);
        }
    }

    private SpringCache cache(String name) {
        ReopeningCache jcache = new ReopeningCache(
                manager, name, () -> configuration(name), () -> adoptLimits(name), () -> completeSetup(name));
        SpringCache made = new SpringCache(jcache, isAllowNullValues(), this::isTransactionAware, transactions, pools);
        SpringCache known = caches.putIfAbsent(name, made);
        if (known != null) {
            return known;
        }
        if (setup != null) {
            setup.checkName(name);
        }
        listeners.forEach(listener -> listener.accept(made));
        if (!EventLoops.isCurrent() && !openedAtFirstUse.contains(name)) {
            try {
                jcache.run(opened -> {}); // so that the JCache manager has it too
            } catch (CacheException e) {
                // its first use fails in the same way, where an error handler sees it
            }
        }
        return made;
    }

    private Configuration<Object, Object> configuration(String name) {
        if (setup == null || !(createsAnyCache || setup.names().contains(name))) {
            throw new CacheException(
                    "there is no cache '" + name + "'; create it, or list it in spring.cache.cache-names");
        }
        return setup.configuration();
    }
}
