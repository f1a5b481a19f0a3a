package io.concordcache.jcache;

import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Definitions;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Creates caches in the store as this node wants them. One that exists is changed by what is new in the settings and the code
 * of this node. Thread-safe.
 */
final class CacheCreator {
    /** Caches may be destroyed by others while one is created here. */
    private static final int ATTEMPTS = 50;

    private final CacheStore store;
    private final DefinitionPoller watch;

    CacheCreator(CacheStore store, DefinitionPoller watch) {
        this.store = store;
        this.watch = watch;
    }

    /**
     * The cache that the store holds by this name from now on.
     *
     * @throws CacheException if it exists with other types
     * @throws StoreException if the store refuses, or does not answer
     */
    CacheInfo create(DefinitionRequest own) {
        DefinitionRequest request = own.withServerSettings(store);
        String name = request.definition().name();
        for (int i = 0; i < ATTEMPTS; i++) {
            CacheInfo existing;
            try {
                Outcome outcome = store.execute(new Command.CreateCache(request.definition()));
                if (outcome.held()) {
                    return new CacheInfo(outcome.afterVersion(), request.definition());
                }
                existing = store.cache(name);
            } catch (RequestRejectedException e) {
                existing = existing(name, e);
            }
            if (existing == null) {
                continue;
            }
            DefinitionTranslator.refuseOtherTypes(existing.definition(), request.definition());
            CacheInfo now = change(existing, request);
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
    CacheInfo open(DefinitionRequest own) {
        CacheInfo existing = store.cache(own.definition().name());
        if (existing == null || !existing.definition().attributes().containsKey(DefinitionTranslator.KEY_TYPE)) {
            return existing;
        }
        DefinitionRequest request = own.withServerSettings(store);
        return request.isEmpty() ? existing : change(existing, request);
    }

    /** Who may not create it may still use one that another has created. */
    private CacheInfo existing(String name, RequestRejectedException refused) {
        CacheInfo existing = refused.reason() == RequestRejectedException.Reason.FORBIDDEN ? store.cache(name) : null;
        if (existing == null) {
            throw refused;
        }
        return existing;
    }

    /** Null if the cache was destroyed meanwhile. */
    private @Nullable CacheInfo change(CacheInfo existing, DefinitionRequest request) {
        watch.sees(existing);
        Definitions.Changed changed = request.applyTo(store, existing);
        if (changed != null && !changed.what().isEmpty()) {
            watch.look();
        }
        return changed == null ? null : changed.now();
    }
}
