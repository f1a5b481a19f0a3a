package io.concordcache.jcache;

import io.concordcache.raft.config.CacheOwnership;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.config.PartitioningResolver;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.definition.WriterAttribute;
import java.util.Objects;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Creates caches in the store. An existing cache is updated with what has changed in this node's settings and code.
 * Thread-safe.
 */
final class CacheCreator {
    /** Other nodes may destroy the cache while it is being created here. */
    private static final int ATTEMPTS = 50;

    private final CacheStore store;
    private final DefinitionPoller poller;
    private final boolean isHomeOnly;
    private final CacheOwnership ownership;

    /** @param isHomeOnly whether the cache must not be partitioned, whatever its name */
    CacheCreator(CacheStore store, DefinitionPoller poller, boolean isHomeOnly, CacheOwnership ownership) {
        this.ownership = ownership;
        this.isHomeOnly = isHomeOnly;
        this.store = store;
        this.poller = poller;
    }

    /**
     * Creates or updates the cache, and returns it as the store now defines it.
     *
     * @throws CacheException if it exists with different types
     * @throws StoreException if the store rejects the request or does not respond
     */
    CacheInfo create(DefinitionRequest own) {
        DefinitionRequest request = complete(own);
        CacheDefinition owned = ownership.mark(request.definition());
        String name = owned.name();
        for (int i = 0; i < ATTEMPTS; i++) {
            CacheInfo existing;
            try {
                Outcome outcome = store.execute(new ControlCommand.CreateCache(owned));
                if (outcome.held()) {
                    return new CacheInfo(outcome.afterVersion(), owned);
                }
                existing = store.cache(name);
            } catch (RequestRejectedException e) {
                existing = existingIfForbidden(name, e);
            }
            if (existing == null) {
                continue;
            }
            requireUsable(existing);
            DefinitionTranslator.requireSameTypes(existing.definition(), request.definition());
            request.warnOfPartitioning(existing.definition());
            CacheInfo now = update(ownership.claim(store, existing), request);
            if (now != null) { // otherwise it was destroyed concurrently
                return recordWriter(now, request.definition());
            }
        }
        throw new StoreUnavailableException(
                "cache '" + name + "' was not created: other nodes keep creating and destroying it; retry");
    }

    /**
     * Applies the settings to a cache that is opened without a configuration. Sessions and Hibernate's regions, which have no key type,
     * are left alone.
     *
     * @return null if there is no such cache
     * @throws StoreException if the store does not respond
     */
    @Nullable
    CacheInfo open(DefinitionRequest own) {
        CacheInfo existing = find(own.definition().name());
        if (existing == null || !existing.definition().attributes().containsKey(DefinitionTranslator.KEY_TYPE)) {
            return existing;
        }
        DefinitionRequest request = complete(own);
        request.warnOfPartitioning(existing.definition());
        return request.isEmpty() ? existing : update(existing, request);
    }

    /**
     * Returns the cache as the store defines it, or null if there is none. Claims it if it has no owner.
     *
     * @throws StoreException if this node cannot use it, or the store does not respond
     */
    @Nullable
    CacheInfo find(String name) {
        CacheInfo existing = store.cache(name);
        if (existing == null) {
            return null;
        }
        requireUsable(existing);
        return ownership.claim(store, existing);
    }

    private DefinitionRequest complete(DefinitionRequest own) {
        DefinitionRequest request = own.withServerSettings(store);
        return isHomeOnly ? request.onHomeShard() : request;
    }

    private void requireUsable(CacheInfo existing) {
        ownership.check(existing.definition());
        if (isHomeOnly) {
            PartitioningResolver.requireOnHomeShard(existing.definition());
        }
        if (existing.definition().isPartitioned() && store.metrics().member() != null) {
            throw RequestRejectedException.partitioned(existing.definition().name());
        }
    }

    /** A caller without permission to create the cache may still use an existing one. */
    private CacheInfo existingIfForbidden(String name, RequestRejectedException refused) {
        CacheInfo existing = refused.reason() == RequestRejectedException.Reason.FORBIDDEN ? store.cache(name) : null;
        if (existing == null) {
            throw refused;
        }
        return existing;
    }

    /** Records that an existing cache now has a writer, so that nodes without one stop writing it. */
    private CacheInfo recordWriter(CacheInfo existing, CacheDefinition own) {
        if (!WriterAttribute.needsWriter(own) || WriterAttribute.needsWriter(existing.definition())) {
            return existing;
        }
        try {
            CacheInfo now = Definitions.setAttribute(
                            store,
                            own.name(),
                            CacheProperty.CREATED_WITH,
                            Objects.requireNonNull(own.attributes().get(CacheProperty.CREATED_WITH)),
                            () -> Definitions.self(store, "its cache writer"))
                    .now();
            poller.poll();
            return now;
        } catch (RequestRejectedException e) {
            LoggerFactory.getLogger(CacheCreator.class)
                    .warn(
                            "Other nodes can write cache '{}' without a writer, because this node cannot record its own: {}",
                            own.name(),
                            e.getMessage());
            return existing;
        }
    }

    /** Returns the updated cache, or null if it was destroyed concurrently. */
    private @Nullable CacheInfo update(CacheInfo existing, DefinitionRequest request) {
        poller.recordBaseline(existing);
        Definitions.Changed changed = request.applyTo(store, existing);
        if (changed != null && !changed.what().isEmpty()) {
            poller.poll();
        }
        return changed == null ? null : changed.now();
    }
}
