package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acts on the evidence that another program writes what a reader caches. A reader is a role or a query space.
 *
 * <p>A clear looks like the application's own write to the transactions that hold other stale hits. So a <i>notice</i> precedes it: an empty entry
 * outside the reader's keys, whose version is the time of the evidence. Thread-safe.
 */
final class Quarantine {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final Bytes ANY_EVICTION = keyOfEviction("*");
    private static final Expiry NOTICE_EXPIRY = Expiry.after(Duration.ofDays(1).toMillis());

    /** A notice also covers the hits until its clear. */
    private static final long CLEAR_MILLIS = 2_000;

    private final RegionContext context;
    private volatile long databaseChangedAt;

    Quarantine(RegionContext context) {
        this.context = context;
    }

    /** Stops this node's hits for a while. */
    void suspend(Collection<?> readers) {
        for (Object reader : readers) {
            Duration period = context.suspensions().begin(reader);
            if (period != null) {
                LOG.warn(
                        "The database contradicted the cache, so this node reads {} from the database for {} s. If another program writes there, set sql-changes (see docs/verify.md)",
                        reader instanceof Role role ? role.label() : "the queries on " + reader,
                        period.toSeconds());
            }
        }
    }

    /** Posts the notices, and removes the readers' entries on all nodes. Waits for the store. */
    void clear(Collection<?> readers) {
        post(readers);
        for (Object reader : readers) {
            if (reader instanceof Role role) {
                RoleHandle handle = context.handleOf(role);
                // By its prefix even if it is alone in the region, so that the notice stays.
                RoleHandle keys = new RoleHandle(handle.region(), handle.name(), handle.prefix(), false);
                context.store().clear(Set.of(keys), ClearCause.WRONG_HIT);
            } else if (timestamps() instanceof TimestampsRegionImpl region) {
                try {
                    region.invalidate(KeyCodec.ofQuerySpace(reader));
                } catch (CacheException | StoreException _) {
                    context.store().clearLater(Set.of(RoleHandle.ofRegion(region)));
                }
            }
        }
    }

    /** Posts the notices. Waits for the store. */
    void post(Collection<?> readers) {
        for (Object reader : readers) {
            if (regionOf(reader) instanceof RegionHandle region) {
                post(region, keyOf(reader));
            }
        }
    }

    void post(RegionHandle region, Bytes key) {
        Mutation notice = new Mutation.Put(Bytes.EMPTY, NOTICE_EXPIRY);
        try {
            context.store().execute(region, id -> new Command.Write(id, key, Condition.ANY, notice));
        } catch (CacheException | StoreException e) {
            LOG.debug("The other nodes were not told of a wrong hit in region {}", region.getName(), e);
        }
    }

    /** Takes a migration or failover as evidence against all readers. */
    void onDatabaseChange() {
        databaseChangedAt = context.store().now();
    }

    /** Returns whether any node has found a wrong hit of the reader, or a change of the database, since a timestamp. */
    boolean hasEvidenceSince(Object reader, long since) {
        return since <= databaseChangedAt
                || (regionOf(reader) instanceof BaseRegion region
                        && ((region.entry(keyOf(reader)) instanceof Entry notice
                                        && Stamp.millis(notice.version()) + CLEAR_MILLIS >= Stamp.millis(since))
                                || hasNoticeSince(region, KeyCodec.ANY_NOTICE, since)));
    }

    /**
     * Takes the application's eviction as evidence, because it would otherwise pass for its own write. The notices follow it, and so spare later hits.
     * With a query cache they are beside the timestamps, because results also hold entities that have no region.
     *
     * @param tables null for all
     */
    void postEviction(@Nullable Set<String> tables) {
        if (timestamps() instanceof TimestampsRegionImpl region) {
            if (tables == null) {
                post(region, ANY_EVICTION);
            } else {
                tables.forEach(table -> post(region, keyOfEviction(table)));
            }
        } else {
            context.mapping().cachedRoles().stream()
                    .filter(role -> role.kind() != Role.Kind.NATURAL_ID)
                    .filter(role -> tables == null || spacesOf(role).anyMatch(tables::contains))
                    .map(role -> context.handleOf(role).region())
                    .distinct()
                    .forEach(region -> post(region, KeyCodec.ANY_NOTICE));
        }
    }

    private Stream<String> spacesOf(Role role) {
        MappingMetamodelImplementor model = context.sessionFactory().getMappingMetamodel();
        Object[] spaces = role.kind() == Role.Kind.COLLECTION
                ? model.getCollectionDescriptor(role.name()).getCollectionSpaces()
                : model.getEntityDescriptor(role.name()).getQuerySpaces();
        return Stream.of(spaces).map(String::valueOf);
    }

    /** Returns whether a table has been evicted since a timestamp. Without a query cache, {@link #hasEvidenceSince} tells that. */
    boolean hasEvictionSince(Collection<String> tables, long since) {
        return timestamps() instanceof TimestampsRegionImpl region
                && (hasNoticeSince(region, ANY_EVICTION, since)
                        || tables.stream().anyMatch(table -> hasNoticeSince(region, keyOfEviction(table), since)));
    }

    private static boolean hasNoticeSince(BaseRegion region, Bytes key, long since) {
        return region.entry(key) instanceof Entry notice && notice.version() >= since;
    }

    private static Bytes keyOfEviction(String table) {
        return KeyCodec.ofNotice("evicted " + table);
    }

    /** Returns null without a query cache. */
    @Nullable
    TimestampsRegionImpl timestamps() {
        return context.sessionFactory().getCache().getTimestampsCache().getRegion()
                        instanceof TimestampsRegionImpl region
                ? region
                : null;
    }

    private @Nullable RegionHandle regionOf(Object reader) {
        return reader instanceof Role role ? context.handleOf(role).region() : timestamps();
    }

    private static Bytes keyOf(Object reader) {
        return KeyCodec.ofNotice(reader instanceof Role role ? role.label() : reader.toString());
    }
}
