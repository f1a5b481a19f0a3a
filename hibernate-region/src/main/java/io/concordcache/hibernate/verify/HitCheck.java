package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.access.StaleEntryEvictor;
import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.verify.SessionHits.FromEntry;
import io.concordcache.hibernate.verify.SessionHits.FromResult;
import io.concordcache.hibernate.verify.SessionHits.Hit;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * One comparison of a session's hits with their rows. A hit that differs is stale only if no write of the application explains that: its entry is still
 * current after the select, because a writer locks it before its commit. Confined to the session's thread.
 */
final class HitCheck {
    private record Selected(Hit hit, StoredEntity entity, RowQuery.Result rows) {}

    private final RegionContext context;
    private final Quarantine quarantine;
    private final Function<String, StoredEntity> entities;
    private final SharedSessionContractImplementor session;
    private final TransactionSync transaction;

    /** What was stored before this timestamp was committed before the select. */
    private final long began;

    /** @param entities by the name of a concrete entity class */
    HitCheck(
            RegionContext context,
            Quarantine quarantine,
            Function<String, StoredEntity> entities,
            SharedSessionContractImplementor session) {
        this.context = context;
        this.quarantine = quarantine;
        this.entities = entities;
        this.session = session;
        transaction = TransactionSync.of(session);
        began = context.store().now();
    }

    /** Returns whether a select could prove the hit stale. */
    boolean canCheck(Hit hit) {
        return !entityOf(hit).tables().isEmpty()
                && transaction.readsOnlyCommitsOfOthers()
                && switch (hit.source) {
                    case FromEntry entry ->
                        !transaction
                                .pending()
                                .cover(accessOf(hit).handle(), entry.key().bytes());
                    case FromResult result ->
                        quarantine.timestamps() instanceof TimestampsRegionImpl region
                                && spacesOf(result.entity()).stream()
                                        .noneMatch(space ->
                                                transaction.pending().coverSpace(region, KeyCodec.ofQuerySpace(space)));
                };
    }

    /** Checks the first hit, and as many others as fit into its select. Marks the stale ones, and removes the rest from the session's hits. */
    void run(List<Hit> hits) {
        RowQuery query = new RowQuery(session);
        List<Selected> selected = new ArrayList<>();
        for (Hit hit : hits) {
            StoredEntity entity = entityOf(hit);
            RowQuery.Result rows = query.add(entity, hit.id.getIdentifier());
            if (rows != null) {
                selected.add(new Selected(hit, entity, rows));
            }
        }
        query.execute();
        StateComparison comparison =
                new StateComparison(session, context.values().marshaller());
        List<Hit> stale = new ArrayList<>();
        for (Selected each : selected) {
            Function<SelectableMapping, @Nullable Object> values = each.rows.values();
            // Without a row, the update or delete fails by itself.
            List<String> differences = values == null
                    ? List.of()
                    : staleAttributes(each.hit, each.entity, new StoredPart.Row(session, comparison, values));
            if (differences.isEmpty()) {
                SessionHits.of(session).remove(each.hit.id);
            } else {
                each.hit.difference = String.join(", ", differences);
                stale.add(each.hit);
            }
        }
        evict(stale);
    }

    private List<String> staleAttributes(Hit hit, StoredEntity entity, StoredPart.Row row) {
        return switch (hit.source) {
            case FromEntry entry -> {
                List<String> differences =
                        entity.differences(stateOf(hit, entry.value()).getDisassembledState(), row);
                yield differences.isEmpty() || isStale(hit, entry.key().bytes(), entity, row) ? differences : List.of();
            }
            case FromResult result -> {
                List<String> differences = entity.differences(disassemble(entity, result.attributes()), row);
                yield differences.isEmpty() || isStale(hit, result) ? differences : List.of();
            }
        };
    }

    private boolean isStale(Hit hit, Bytes key, StoredEntity entity, StoredPart.Row row) {
        DomainAccess access = accessOf(hit);
        if (context.uncommitted().mayBeOwn(session, access.handle(), key)) {
            return false;
        }
        Entry entry = access.region().entry(key);
        // Is decoded again, because the application may have edited a value that the hit shares with its instance.
        Object value = entry != null
                        && isShown(entry)
                        && entry.version() < transaction.pending().since(access.handle())
                ? context.values().read(access.region().getName(), access.tag(), entry.value())
                : null;
        CacheEntry current = value == null ? null : stateOf(hit, value);
        return (current != null
                        && current.getSubclass().equals(entity.persister().getEntityName())
                        && !entity.differences(current.getDisassembledState(), row)
                                .isEmpty())
                || quarantine.hasEvidenceSince(roleOf(entity.persister()), hit.time);
    }

    private boolean isStale(Hit hit, FromResult result) {
        TimestampsRegionImpl region = quarantine.timestamps();
        List<String> spaces = spacesOf(result.entity());
        if (region == null
                || spaces.stream()
                        .anyMatch(space -> context.uncommitted()
                                .mayBeOwn(session, RoleHandle.ofRegion(region), KeyCodec.ofQuerySpace(space)))) {
            return false;
        }
        return spaces.stream()
                        .allMatch(space -> region.entryOfSpace(space) instanceof Entry change
                                && change.version() < result.timestamp()
                                && isShown(change))
                || spaces.stream().anyMatch(space -> quarantine.hasEvidenceSince(space, hit.time));
    }

    /** Returns whether the select has shown all commits that precede an entry. */
    private boolean isShown(Entry entry) {
        long version = entry.version();
        return version < began
                && (version < transaction.loadTimestamp()
                        || (!transaction.view().mayLagBehindHits()
                                && transaction.view().shows(version)));
    }

    /** A stale hit of a watched table is expected until the next poll, and so says nothing about other entries. */
    private void evict(List<Hit> stale) {
        Set<Object> watched = new HashSet<>();
        Set<Object> unwatched = new HashSet<>();
        for (Hit hit : stale) {
            for (Object reader : readersOf(entityOf(hit).persister())) {
                (context.freshness().isWatched(reader) ? watched : unwatched).add(reader);
            }
            if (hit.source instanceof FromEntry && !accessOf(hit).isWatched()) {
                accessOf(hit).counters().verifiedHit();
                accessOf(hit).counters().wrongHit();
            }
        }
        quarantine.suspend(unwatched);
        quarantine.post(watched);
        quarantine.clear(unwatched);
        StaleEntryEvictor evictor = new StaleEntryEvictor(session);
        for (Hit hit : watched.isEmpty() ? List.<Hit>of() : stale) {
            evictor.evict(hit.id.getPersister(), hit.id.getIdentifier());
        }
    }

    private List<Object> readersOf(EntityPersister entity) {
        List<Object> readers = new ArrayList<>(quarantine.timestamps() == null ? List.of() : spacesOf(entity));
        if (context.mapping().cachedRoles().contains(roleOf(entity))) {
            readers.add(roleOf(entity));
        }
        return readers;
    }

    private @Nullable Object[] disassemble(StoredEntity entity, @Nullable Object[] attributes) {
        @Nullable Object[] state = new Object[attributes.length];
        for (int i = 0; i < state.length; i++) {
            state[i] = LazyPropertyInitializer.UNFETCHED_PROPERTY;
            if (entity.compares(i) && !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(attributes[i])) {
                state[i] = disassemble(entity.persister(), i, attributes[i]);
            }
        }
        return state;
    }

    private @Nullable Object disassemble(EntityPersister entity, int attribute, @Nullable Object value) {
        try {
            return value == null ? null : entity.getPropertyTypes()[attribute].disassemble(value, session, null);
        } catch (RuntimeException _) { // as for a reference to a removed entity
            return LazyPropertyInitializer.UNFETCHED_PROPERTY;
        }
    }

    private StoredEntity entityOf(Hit hit) {
        return entities.apply(
                switch (hit.source) {
                    case FromEntry entry -> stateOf(hit, entry.value()).getSubclass();
                    case FromResult result -> result.entity().getEntityName();
                });
    }

    private static CacheEntry stateOf(Hit hit, Object value) {
        return StateComparison.entryOf(hit.id.getPersister(), value);
    }

    private DomainAccess accessOf(Hit hit) {
        return DomainAccess.of(session.getFactory(), roleOf(hit.id.getPersister()));
    }

    private static Role roleOf(EntityPersister entity) {
        return new Role(Role.Kind.ENTITY, entity.getRootEntityName());
    }

    private static List<String> spacesOf(EntityPersister entity) {
        return Stream.of(entity.getPropertySpaces()).map(String::valueOf).toList();
    }
}
