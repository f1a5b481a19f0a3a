package io.concordcache.jcache;

import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.CacheProperty;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Definitions;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates caches in the store as this node wants them. One that exists is changed by what is new in the settings and the code
 * of this node. Thread-safe.
 */
final class CacheCreation {
    private static final Logger LOG = Log.of(CacheCreation.class);
    /** Caches may be destroyed by others while one is created here. */
    private static final int ATTEMPTS = 50;

    private final CacheStore store;
    private final Watch watch;

    CacheCreation(CacheStore store, Watch watch) {
        this.store = store;
        this.watch = watch;
    }

    /**
     * The cache that the store holds by this name from now on.
     *
     * @throws CacheException if it exists with other types
     * @throws StoreException if the store refuses, or does not answer
     */
    CacheInfo create(Wish own) {
        Wish wish = own.withServerSettings(store);
        String name = wish.definition().name();
        for (int i = 0; i < ATTEMPTS; i++) {
            CacheInfo existing;
            try {
                Outcome outcome = store.execute(new Command.CreateCache(wish.definition()));
                if (outcome.held()) {
                    return new CacheInfo(outcome.afterVersion(), wish.definition());
                }
                existing = store.cache(name);
            } catch (RequestRejectedException e) {
                existing = existing(name, e);
            }
            if (existing == null) {
                continue;
            }
            wish.refuseOtherTypes(existing.definition());
            CacheInfo now = change(existing, wish);
            if (now != null) { // else it was destroyed meanwhile
                return now;
            }
        }
        throw new StoreUnavailableException(
                "not created: others create and destroy the cache '" + name + "' all the time; call again");
    }

    /**
     * Applies the settings to a cache that is opened without a configuration. Sessions and Hibernate's regions, which have no key type,
     * are left alone.
     *
     * @return null if there is no such cache
     * @throws StoreException if the store does not answer
     */
    @Nullable
    CacheInfo open(Wish own) {
        CacheInfo existing = store.cache(own.definition().name());
        if (existing == null || !existing.definition().attributes().containsKey(Wish.KEY_TYPE)) {
            return existing;
        }
        Wish wish = own.withServerSettings(store);
        return wish.origins().isEmpty() ? existing : change(existing, wish);
    }

    /** Who may not create it may still use one that another has created. */
    private CacheInfo existing(String name, RequestRejectedException refused) {
        CacheInfo existing = refused.reason() == RequestRejectedException.Reason.FORBIDDEN ? store.cache(name) : null;
        if (existing == null) {
            throw refused;
        }
        return existing;
    }

    /** Has a cache that exists follow what is new in the settings and the code of this node; null if it is gone. */
    private @Nullable CacheInfo change(CacheInfo existing, Wish wish) {
        if (wish.origins().isEmpty()) {
            logWhatStays(existing.definition(), wish);
            return existing;
        }
        String name = existing.definition().name();
        watch.sees(existing);
        try {
            Definitions.Changed changed = Definitions.say(
                    store,
                    name,
                    last -> wish.saidOf(last, existing.definition()),
                    () -> Definitions.self(store, wish.origins()));
            if (!changed.what().isEmpty()) {
                watch.look();
            }
            logWhatStays(changed.now().definition(), wish);
            return changed.now();
        } catch (RequestRejectedException e) {
            if (e.reason() == RequestRejectedException.Reason.NO_SUCH_CACHE) {
                return null;
            }
            // What a full store refuses to change can still be used.
            if (e.reason() != RequestRejectedException.Reason.FORBIDDEN
                    && e.reason() != RequestRejectedException.Reason.STORE_FULL) {
                throw e;
            }
            LOG.warn(
                    "cache '{}' stays as it is, this node cannot change it ({}): {}",
                    name,
                    e.getMessage(),
                    Definitions.differences(
                            existing.definition(), wish.saidOf(existing.definition(), existing.definition())));
            return existing;
        }
    }

    /** What was set by hand since, or is only a default here, does not count; that is not kept secret. */
    private static void logWhatStays(CacheDefinition inForce, Wish wish) {
        CacheDefinition wanted = inForce;
        for (CacheProperty property : CacheResolver.unresolved(inForce, wish.definition())) {
            wanted = property.copy(wish.definition(), wanted);
        }
        if (!wanted.equals(inForce)) {
            LOG.warn(
                    "The settings of cache '{}' are not applied ({}; from {}): an earlier release created it, so its values may be"
                            + " those of an application's code, or a lower bound would evict entries. Apply them with: concord cache alter",
                    inForce.name(),
                    Definitions.differences(inForce, wanted),
                    wish.origins());
            return;
        }
        String differences = Definitions.differences(wish.definition(), inForce);
        if (!differences.isEmpty()) {
            String by = Amendment.by(inForce);
            LOG.info(
                    "cache '{}' stays as it is in the store, not as it would be by the settings here: {}{}",
                    inForce.name(),
                    differences,
                    by == null ? "" : "; changed by " + by);
        }
    }
}
