package io.concordcache.jcache;

import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.node.DetachedContext;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.definition.Definitions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the definitions of the caches that are open in this JVM every two seconds, logs changes and applies them.
 * All managers of a store share one poller; its thread stops when the last of them closes. Thread-safe.
 */
final class DefinitionPoller {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionPoller.class);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The caches are listed at least this often, even if the store reports no change. */
    private static final int POLLS_PER_LISTING = 15;

    private final CacheStore store;
    private final ResultFloors resultFloors;
    /**
     * Weak, because a manager may be abandoned without being closed. This and the following fields are guarded by this.
     */
    private final Set<ConcordCacheManager> managers = Collections.newSetFromMap(new WeakHashMap<>());

    private final Map<Long, CacheDefinition> known = new HashMap<>();

    /** The ids in {@link #known} whose caches were not open at the last listing. */
    private Set<Long> notOpen = new HashSet<>();

    private @Nullable Thread thread;

    /** The listing that all open caches have applied; null if there is none. */
    private @Nullable List<CacheInfo> applied;

    /** The value of {@link CacheStore#rollbacks} before that listing. */
    private long appliedRollbacks;

    /** Counts openings of caches and listings, each of which outdates a listing in progress. */
    private long generation;

    DefinitionPoller(CacheStore store) {
        this.store = store;
        this.resultFloors = new ResultFloors(store);
    }

    static DefinitionPoller of(NodeRegistry.Node node) {
        return node.shared(DefinitionPoller.class, () -> new DefinitionPoller(node.store()));
    }

    ResultFloors resultFloors() {
        return resultFloors;
    }

    /** Records the definition of a cache that is about to be opened or changed, as the baseline for logging changes. */
    synchronized void recordBaseline(CacheInfo cache) {
        known.putIfAbsent(cache.id(), cache.definition());
        notOpen.remove(cache.id());
    }

    synchronized void add(ConcordCacheManager manager) {
        managers.add(manager);
        applied = null;
        generation++;
        if (thread == null) {
            thread = DetachedContext.thread("concord-definitions", this::pollLoop);
            thread.start();
        }
    }

    /** See {@link ResultFloors#raiseAll}. */
    void raiseFloors() {
        resultFloors.raiseAll(this::isUsable);
    }

    private synchronized boolean isUsable(CacheDefinition cache) {
        return managers.stream().anyMatch(each -> each.ownership(cache.name()).admits(cache));
    }

    /** Blocks if a loss is not recorded yet, because this node may be the only one that has detected it. */
    void remove(ConcordCacheManager manager) {
        resultFloors.raiseAll(cache -> manager.ownership(cache.name()).admits(cache) || isUsable(cache));
        synchronized (this) {
            managers.remove(manager);
            if (managers.isEmpty()) {
                LockSupport.unpark(thread);
            }
        }
    }

    private void pollLoop() {
        for (long polls = 1; shouldContinue(); polls++) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            if (polls % POLLS_PER_LISTING == 0 || !isUnchanged()) {
                poll();
            }
            raiseFloors();
        }
    }

    private boolean isUnchanged() {
        long rollbacks = store.rollbacks();
        List<CacheInfo> listed;
        synchronized (this) {
            listed = managers.isEmpty() || rollbacks != appliedRollbacks ? null : applied;
        }
        return listed != null && store.hasSameDefinitions(listed);
    }

    private synchronized boolean shouldContinue() {
        if (managers.isEmpty()) {
            thread = null;
            return false;
        }
        return true;
    }

    /** Polls now. If the store does not respond, the next poll catches up. */
    void poll() {
        try {
            pollOnce();
        } catch (StoreException e) {
            LOG.debug("the definitions of the caches cannot be read now", e);
        }
    }

    private void pollOnce() {
        List<CacheComponents<?, ?>> openCaches =
                new ArrayList<>(); // collected first: the response may lack caches opened later
        Map<Long, CacheDefinition> baselines;
        long began;
        synchronized (this) {
            applied = null;
            began = ++generation;
            managers.forEach(manager -> openCaches.addAll(manager.openCaches()));
            baselines = Map.copyOf(known);
        }
        if (openCaches.isEmpty()) {
            forgetClosed(baselines, Set.of(), id -> true);
            return;
        }
        long rollbacks = store.rollbacks();
        Set<String> openNames = openCaches.stream().map(CacheComponents::name).collect(Collectors.toSet());
        Set<String> names = new HashSet<>(openNames);
        baselines.values().forEach(definition -> names.add(definition.name()));
        List<CacheInfo> all = store.caches(names);
        logChanges(all);
        Map<String, CacheInfo> byName = new HashMap<>();
        all.forEach(info -> byName.put(info.definition().name(), info));
        forgetClosed(baselines, openNames, all.stream().map(CacheInfo::id).collect(Collectors.toSet())::contains);
        for (CacheComponents<?, ?> cache : openCaches) {
            CacheInfo named = byName.get(cache.name());
            CacheInfo listed = cache.matches(named) ? named : null;
            if (listed != null) {
                cache.onListed(listed.id(), rollbacks);
            }
            cache.applyDefinition(listed);
        }
        synchronized (this) {
            // A probe would not notice that a missing cache has been created.
            applied = began == generation && byName.keySet().containsAll(openNames) ? all : null;
            appliedRollbacks = rollbacks;
        }
    }

    /** Drops the baselines of destroyed caches, and of those that were not open at two listings: one may be about to open. */
    private synchronized void forgetClosed(
            Map<Long, CacheDefinition> baselines, Set<String> open, Predicate<Long> exists) {
        Set<Long> closed = new HashSet<>();
        baselines.forEach((id, definition) -> {
            boolean isOpen = open.contains(definition.name());
            if (!exists.test(id) || (!isOpen && notOpen.contains(id))) {
                known.remove(id);
            } else if (!isOpen) {
                closed.add(id);
            }
        });
        notOpen = closed;
    }

    private synchronized void logChanges(List<CacheInfo> all) {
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
