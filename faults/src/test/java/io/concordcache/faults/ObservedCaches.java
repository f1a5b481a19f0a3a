package io.concordcache.faults;

import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.NearBounds;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** One process's caches by name. Each is created on first use and gets a listener. */
final class ObservedCaches {
    /**
     * A cache and its listener.
     *
     * @param jcache null if the cache is used only through the store SPI
     */
    record Open(
            long id,
            ListenerChecker watch,
            CacheStore.Subscription subscription,
            @Nullable Cache<String, String> jcache) {}

    private final boolean partitioned;
    private final Map<Long, EntryReader> sharedReaders = new ConcurrentHashMap<>();
    private final CacheManager manager;
    private final CacheStore store;
    private final Map<String, Open> open = new ConcurrentHashMap<>();

    /** @param partitioned whether two partitioned caches, which exist already, stand in for all names */
    ObservedCaches(CacheManager manager, boolean partitioned) {
        this.partitioned = partitioned;
        this.manager = manager;
        this.store = ((StoreHolder) manager).store();
    }

    CacheStore store() {
        return store;
    }

    boolean arePartitioned() {
        return partitioned;
    }

    /** Returns the reader whose near cache all workers of this process share. */
    EntryReader sharedReader(long id, NearBounds bounds) {
        return sharedReaders.computeIfAbsent(id, unused -> store.reader(id, bounds));
    }

    /** Returns a cache's id. The first call goes to the store and propagates its exceptions. */
    long id(String asked) {
        String name = partitioned ? ShardCommands.STORE_CACHE : asked;
        Open known = open.get(name);
        return known == null ? open(name, false).id : known.id;
    }

    /** Returns a cache through the JCache API; propagates JCache and store exceptions. */
    Cache<String, String> jcache(String asked) {
        String name = partitioned ? ShardCommands.JCACHE_CACHE : asked;
        Open known = open.get(name);
        return (known == null ? open(name, true) : known).jcache;
    }

    private synchronized Open open(String name, boolean byApi) {
        Open known = open.get(name);
        if (known != null) {
            return known;
        }
        long id;
        Cache<String, String> jcache = null;
        if (byApi) {
            jcache = partitioned ? manager.getCache(name) : manager.getCache(name, String.class, String.class);
            if (jcache == null) {
                jcache = manager.createCache(
                        name,
                        ConcordConfiguration.builder(String.class, String.class)
                                .unbounded()
                                .build());
            }
            CacheInfo info = store.cache(name);
            if (info == null) {
                throw new StoreUnavailableException("the cache " + name + " was created, but does not exist");
            }
            id = info.id();
        } else {
            Outcome created = store.execute(
                    new ControlCommand.CreateCache(CacheDefinition.named(name).withPartitioned(partitioned)));
            id = created.held() ? created.afterVersion() : created.beforeVersion();
        }
        ListenerChecker watch = new ListenerChecker(name, !partitioned);
        Open opened = new Open(id, watch, store.subscribe(id, watch), jcache);
        open.put(name, opened);
        return opened;
    }

    Map<String, Open> all() {
        return new TreeMap<>(open);
    }

    /** Unsubscribes from a cache and closes it. */
    synchronized void forget(String name) {
        Open known = open.remove(name);
        if (known != null) {
            known.subscription.close();
            EntryReader shared = sharedReaders.remove(known.id);
            if (shared != null) {
                shared.close();
            }
            if (known.jcache != null) {
                known.jcache.close();
            }
        }
    }
}
