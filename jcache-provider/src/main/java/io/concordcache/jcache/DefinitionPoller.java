package io.concordcache.jcache;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.node.Detached;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Definitions;
import io.concordcache.raft.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Looks every few seconds how the caches of a store are defined, writes to the log what was changed, and has the caches that
 * are open here follow. One for all managers of a store in this JVM; its thread ends with the last of them. Thread-safe.
 */
final class DefinitionPoller {
    private static final Logger LOG = Log.of(DefinitionPoller.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final CacheStore store;
    /** Not kept in memory: a manager may be forgotten without being closed. Guarded by this, as what follows. */
    private final Set<ConcordCacheManager> managers = Collections.newSetFromMap(new WeakHashMap<>());

    private final Map<Long, CacheDefinition> known = new HashMap<>();
    private @Nullable Thread looking;

    DefinitionPoller(CacheStore store) {
        this.store = store;
    }

    /** A cache is about to be opened, or changed, and is defined so. */
    synchronized void sees(CacheInfo cache) {
        known.putIfAbsent(cache.id(), cache.definition());
    }

    synchronized void add(ConcordCacheManager manager) {
        managers.add(manager);
        if (looking == null) {
            looking = Detached.thread("concord-definitions", this::lookOn);
            looking.start();
        }
    }

    synchronized void remove(ConcordCacheManager manager) {
        managers.remove(manager);
        if (managers.isEmpty()) {
            LockSupport.unpark(looking);
        }
    }

    private void lookOn() {
        while (isWanted()) {
            LockSupport.parkNanos(LOOK_NANOS);
            look();
        }
    }

    private synchronized boolean isWanted() {
        if (managers.isEmpty()) {
            looking = null;
            return false;
        }
        return true;
    }

    /** Looks now; if the store does not answer, the next look will tell. */
    void look() {
        try {
            lookOnce();
        } catch (StoreException e) {
            LOG.debug("the definitions of the caches cannot be read now", e);
        }
    }

    private void lookOnce() {
        List<OpenCache<?, ?>> open = new ArrayList<>(); // before the look: what is opened meanwhile may not be in it
        synchronized (this) {
            managers.forEach(manager -> open.addAll(manager.openCaches()));
        }
        if (open.isEmpty()) {
            return;
        }
        List<CacheInfo> all = store.caches();
        tell(all);
        for (OpenCache<?, ?> cache : open) {
            cache.follow(all.stream().filter(cache::is).findFirst().orElse(null));
        }
    }

    private synchronized void tell(List<CacheInfo> all) {
        known.keySet().retainAll(all.stream().map(CacheInfo::id).collect(Collectors.toSet()));
        for (CacheInfo info : all) {
            CacheDefinition now = info.definition();
            CacheDefinition before = known.replace(info.id(), now);
            String changes = before == null ? "" : Definitions.differences(before, now);
            if (!changes.isEmpty()) {
                LOG.info("cache '{}': {}; changed by {}", now.name(), changes, Amendment.by(now));
            }
        }
    }
}
