package io.concordcache.jcache;

import io.concordcache.raft.config.CacheOwnership;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.definition.OwnerAttribute;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the id of one open cache, and recreates the cache if the store has lost it, as when non-persistent servers restart or members
 * form a new, empty cluster. The recreated cache is empty and has a new id. A destroyed cache is never recreated. Thread-safe.
 */
final class CacheRecreator {
    private static final Logger LOG = LoggerFactory.getLogger(CacheRecreator.class);
    private static final String DESTROYED = "has been destroyed";

    private final CacheStore store;
    private final String name;
    private final WeakSubscriptions subscriptions;
    private final boolean canBeLost;
    private volatile long id;
    private volatile @Nullable CacheDefinition definition;
    private volatile @Nullable String whyGone;

    /** The value of {@link CacheStore#rollbacks} when the cache was last known to exist. Guarded by this. */
    private long rollbacks;

    CacheRecreator(CacheStore store, String name, long cacheId, WeakSubscriptions subscriptions) {
        this.store = store;
        this.name = name;
        this.subscriptions = subscriptions;
        this.id = cacheId;
        this.rollbacks = store.rollbacks();
        this.canBeLost = store.canLoseCaches();
    }

    /** Returns the current id of the cache. */
    long id() {
        return id;
    }

    /** Returns whether the store can lose its caches while they are open here. */
    boolean canBeLost() {
        return canBeLost;
    }

    /** Sets the definition with which the cache would be recreated; returns whether it has changed. */
    synchronized boolean updateDefinition(CacheDefinition now) {
        boolean isNew = !now.equals(definition);
        definition = now;
        return isNew;
    }

    /** Records that the store has listed a cache after {@link CacheStore#rollbacks} had this value, so those rollbacks did not lose it. */
    synchronized void onListed(long listedId, long rollbacksBefore) {
        if (listedId == id) {
            rollbacks = Math.max(rollbacks, rollbacksBefore);
        }
    }

    /**
     * Handles the store's response that no cache has this id. Returns true if the cache was lost and now exists again, and false if it
     * was destroyed, or a cache with other types or another owner has taken its name.
     */
    boolean recreateIfLost(long lostId) {
        if (canBeLost) {
            return recreate(lostId);
        }
        whyGone = DESTROYED;
        return false;
    }

    /** Returns why the cache no longer exists, as a phrase that follows its name; null if it is not known to be gone. */
    @Nullable
    String whyGone() {
        return subscriptions.sawDestroyed() ? DESTROYED : whyGone;
    }

    private void onGone(String why) {
        if (whyGone() == null) {
            whyGone = why;
            LOG.info("the cache '{}' {}, so it closes on this node", name, why);
        }
    }

    private synchronized boolean recreate(long lostId) {
        CacheDefinition last = definition;
        if (id != lostId) {
            return true; // another thread has already recreated it
        }
        if (subscriptions.sawDestroyed() || last == null) {
            return false;
        }
        // A tick is a barrier: it returns after all earlier events were delivered, including the cache's destruction.
        var _ = store.execute(new ControlCommand.Tick());
        if (subscriptions.sawDestroyed() || !store.checkLost(lostId, rollbacks, store.caches())) {
            onGone(DESTROYED);
            return false;
        }
        Outcome created = store.execute(new ControlCommand.CreateCache(Amendment.plain(last)));
        long now = created.afterVersion(); // also if another client recreated it first
        if (!created.held() && !isSuccessor(now, last)) {
            onGone("was lost in a rollback and replaced by a cache with other types, or of another application");
            return false;
        }
        rollbacks = store.rollbacks();
        id = now;
        subscriptions.resubscribeAll(now);
        LOG.warn(
                "the cache '{}' was lost because the members restarted without data or with older data; it was recreated empty",
                name);
        return true;
    }

    private boolean isSuccessor(long successorId, CacheDefinition own) {
        CacheInfo successor = store.cache(name);
        if (successor == null || successor.id() != successorId || !hasSameTypes(successor, own)) {
            return false;
        }
        try {
            var _ = CacheOwnership.of(OwnerAttribute.of(own)).claim(store, successor);
            return true;
        } catch (ConfigurationException e) {
            return false;
        }
    }

    private static boolean hasSameTypes(CacheInfo successor, CacheDefinition own) {
        return Stream.of(DefinitionTranslator.KEY_TYPE, DefinitionTranslator.VALUE_TYPE)
                .allMatch(type -> Objects.equals(
                        successor.definition().attributes().get(type),
                        own.attributes().get(type)));
    }
}
