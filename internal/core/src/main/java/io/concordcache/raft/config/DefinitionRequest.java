package io.concordcache.raft.config;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.Definitions;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The definition that a node requests for a cache or a Hibernate region when it opens it. Applies the decisions of {@link CacheResolver}
 * to a store.
 *
 * @param definition for a cache that does not exist yet, with the origin of each value
 * @param isOwner whether the node knows the application's code, so that its code and its settings for this cache
 *     replace a value of any source
 */
public record DefinitionRequest(CacheDefinition definition, boolean isOwner) {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionRequest.class);

    /**
     * Adds the server's settings for the values that this node leaves unspecified. Blocks on a client.
     *
     * @throws StoreException if no server responds
     */
    public DefinitionRequest withServerSettings(CacheStore store) {
        return CacheResolver.specified(definition).size() == CacheProperty.values().length
                        && PartitioningResolver.isSpecified(definition)
                ? this
                : new DefinitionRequest(
                        CacheResolver.merge(definition, store.serverDefinition(definition.name())), isOwner);
    }

    /**
     * Returns the request for a region, a session cache or a flag cache; see {@link PartitioningResolver#onHomeShard}.
     *
     * @throws ConfigurationException if a setting asks for partitioning by the cache's name
     */
    public DefinitionRequest onHomeShard() {
        return new DefinitionRequest(PartitioningResolver.onHomeShard(definition), isOwner);
    }

    /** Logs a warning if this request and the existing cache disagree on partitioning, which cannot be changed. */
    public void warnOfPartitioning(CacheDefinition existing) {
        String conflict = PartitioningResolver.conflict(existing, definition);
        if (conflict != null) {
            LOG.warn("{}", conflict);
        }
    }

    /** Returns whether the request has only built-in defaults, and so changes no existing cache. */
    public boolean isEmpty() {
        return CacheResolver.specified(definition).isEmpty();
    }

    /**
     * Applies the new values of this request to an existing cache, and logs those that are not applied. Blocks.
     *
     * @return null if the cache was destroyed meanwhile
     * @throws StoreException if the store does not respond
     */
    public Definitions.@Nullable Changed applyTo(CacheStore store, CacheInfo existing) {
        CacheDefinition before = existing.definition();
        Definitions.Changed unchanged = new Definitions.Changed(existing, before);
        try {
            Definitions.Changed changed = isEmpty()
                    ? unchanged
                    : Definitions.request(
                            store,
                            before.name(),
                            last -> update(last, before),
                            () -> Definitions.self(store, origins()));
            logUnapplied(changed.now().definition());
            return changed;
        } catch (RequestRejectedException e) {
            if (e.reason() == RequestRejectedException.Reason.NO_SUCH_CACHE) {
                return null;
            }
            // A cache that cannot be changed can still be used.
            if (e.reason() != RequestRejectedException.Reason.FORBIDDEN
                    && e.reason() != RequestRejectedException.Reason.STORE_FULL) {
                throw e;
            }
            LOG.warn(
                    "cache '{}' is left unchanged, because this node cannot change it ({}): {}",
                    before.name(),
                    e.getMessage(),
                    Definitions.differences(before, update(before, before)));
            return unchanged;
        }
    }

    private String origins() {
        return CacheResolver.specified(definition).stream()
                .map(property -> property.origin(definition))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private void logUnapplied(CacheDefinition inForce) {
        CacheDefinition wanted = inForce;
        for (CacheProperty property : CacheResolver.unresolved(inForce, definition)) {
            wanted = property.copy(definition, wanted);
        }
        if (!wanted.equals(inForce)) {
            LOG.warn(
                    "The settings of cache '{}' are not applied ({}; from {}): an earlier release created it, so its values may come from an application's code, or a lower bound would evict entries. Apply them with"
                            + " 'concord cache alter', or destroy the cache",
                    inForce.name(),
                    Definitions.differences(inForce, wanted),
                    origins());
            return;
        }
        for (CacheProperty property : CacheResolver.specified(definition)) {
            if (!property.isSame(definition, inForce)) {
                LOG.info(
                        "Cache '{}' does not apply {} from {}: the current value, from {}, takes precedence{}",
                        inForce.name(),
                        Definitions.differences(inForce, property.copy(definition, inForce)),
                        property.origin(definition),
                        Objects.requireNonNullElse(property.origin(inForce), CacheResolver.ALTERED),
                        CacheResolver.isGeneral(property, definition)
                                ? ". To change it, configure the cache by name or run 'concord cache alter'"
                                : "");
            }
        }
    }

    /**
     * Returns the new definition of an existing cache when a node opens it.
     *
     * @param last the definition that nodes last requested
     * @param inForce the effective definition, which differs from {@code last} where the cache was altered
     */
    CacheDefinition update(CacheDefinition last, CacheDefinition inForce) {
        CacheDefinition wanted = definition();
        CacheDefinition next = last;
        for (CacheProperty property : CacheResolver.specified(wanted)) {
            DefinitionSource source = DefinitionSource.ofWanted(property, wanted);
            DefinitionSource before = DefinitionSource.of(property, last);
            boolean isAltered = !property.isSame(last, inForce);
            boolean replaces;
            if (before == null && CacheResolver.evicts(property, inForce, wanted)) {
                replaces =
                        false; // release 0.2.0 recorded no origins, and ignored some of the settings that apply today
            } else if (CacheResolver.isGeneral(property, wanted)
                    && CacheResolver.isProtected(property, last, inForce, wanted)) {
                replaces = false;
            } else if (source == DefinitionSource.HIBERNATE || (isOwner() && source != DefinitionSource.SERVER)) {
                replaces = true;
            } else if (before == null) {
                replaces = !isAltered && CacheResolver.isDefault(property, last);
            } else {
                replaces = before.compareTo(source) <= 0 && (!isAltered || source == DefinitionSource.APPLICATION);
            }
            if (replaces) {
                next = property.copy(wanted, next);
            }
        }
        return next;
    }
}
