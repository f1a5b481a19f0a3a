package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.access.StaleEntryEvictor;
import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.conversion.RoleConversion;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.guard.GuardLayout;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.GuardRegion;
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
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * One comparison of a session's hits with their rows. A hit that differs is stale only if no write of the application explains that: its entry is still
 * current after the select, or the store knows of no write, because a writer locks it before its commit. Confined to the session's thread.
 */
final class HitCheck {
    private record Selected(Hit hit, StoredRows stored, RowQuery.Result rows) {}

    private final RegionContext context;
    private final Quarantine quarantine;
    private final StoredMapping mapping;
    private final SharedSessionContractImplementor session;
    private final TransactionSync transaction;

    /** What was stored before this timestamp was committed before the select. */
    private final long began;

    HitCheck(
            RegionContext context,
            Quarantine quarantine,
            StoredMapping mapping,
            SharedSessionContractImplementor session) {
        this.context = context;
        this.quarantine = quarantine;
        this.mapping = mapping;
        this.session = session;
        transaction = TransactionSync.of(session);
        began = context.store().now();
    }

    /** Returns whether a select could prove the hit stale. It cannot if the transaction has changed the rows, or a custom loader computes the state. */
    boolean canCheck(Hit hit) {
        return !storedRowsOf(hit).tables().isEmpty()
                && transaction.readsOnlyCommitsOfOthers()
                && switch (hit.source) {
                    case FromEntry entry ->
                        context.mapping().loaderSql(hit.role()) == null
                                && !transaction
                                        .pending()
                                        .cover(
                                                accessOf(hit).handle(),
                                                entry.key().bytes());
                    case FromResult _ ->
                        quarantine.timestamps() instanceof TimestampsRegionImpl region
                                && spacesOf(hit).stream()
                                        .noneMatch(space ->
                                                transaction.pending().coverSpace(region, KeyCodec.ofQuerySpace(space)));
                };
    }

    /** Checks the first hit, and as many others as fit into its select. Marks the stale ones, and removes the rest from the session's hits. */
    void run(List<Hit> hits) {
        RowQuery query = new RowQuery(session);
        List<Selected> selected = new ArrayList<>();
        for (Hit hit : hits) {
            StoredRows stored = storedRowsOf(hit);
            RowQuery.Result rows = query.add(stored, hit.id());
            if (rows != null) {
                selected.add(new Selected(hit, stored, rows));
            }
        }
        query.execute();
        StateComparison comparison =
                new StateComparison(session, context.values().marshaller());
        List<Hit> stale = new ArrayList<>();
        for (Selected each : selected) {
            List<String> differences = staleAttributes(each, comparison);
            if (differences.isEmpty()) {
                SessionHits.of(session).remove(each.hit.key);
            } else {
                each.hit.difference = String.join(", ", differences);
                stale.add(each.hit);
            }
        }
        evict(stale);
    }

    private List<String> staleAttributes(Selected selected, StateComparison comparison) {
        Hit hit = selected.hit;
        List<Map<SelectableMapping, @Nullable Object>> rows = selected.rows.rows();
        if (rows == null) {
            return List.of();
        }
        @Nullable
        Object[] state = switch (hit.source) {
            case FromEntry entry -> stateOf(hit, entry.value());
            case FromResult result -> disassemble(result);
        };
        List<String> differences = selected.stored.differences(state, rows, comparison);
        boolean isStale = !differences.isEmpty()
                && switch (hit.source) {
                    case FromEntry entry ->
                        isStale(
                                hit,
                                entry,
                                current -> storedRowsOf(hit, current).equals(selected.stored)
                                        && !selected.stored
                                                .differences(stateOf(hit, current), rows, comparison)
                                                .isEmpty());
                    case FromResult result -> isStale(hit, result);
                };
        return isStale ? differences : List.of();
    }

    /** Decodes the entry again, because the application may have edited a value that the hit shares with its instance. */
    private boolean isStale(Hit hit, FromEntry source, Predicate<Object> differs) {
        Bytes key = source.key().bytes();
        DomainAccess access = accessOf(hit);
        if (context.uncommitted().mayBeOwn(session, access.handle(), key)) {
            return false;
        }
        Entry entry = access.region().entry(key);
        Object current = entry != null
                        && isShown(entry)
                        && entry.version() < transaction.pending().since(access.handle())
                ? context.values().read(access.region().getName(), access.tag(), entry.value())
                : null;
        return (current != null && differs.test(current))
                || quarantine.hasEvidenceSince(hit.role(), hit.time)
                || quarantine.hasEvictionSince(spacesOf(hit), hit.time)
                || ((entry == null || entry.version() >= source.timestamp()) && isUnwritten(hit, source));
    }

    /** Asks the store, which remembers writes apart from the entries, so that expiry and eviction do not hide a stale hit. */
    private boolean isUnwritten(Hit hit, FromEntry source) {
        DomainAccess access = accessOf(hit);
        return !transaction.view().mayLagBehindHits()
                && transaction.pending().since(access.handle()) == Long.MAX_VALUE
                && context.store().isUnwritten(access.region(), source.key().bytes(), source.timestamp());
    }

    private boolean isStale(Hit hit, FromResult result) {
        TimestampsRegionImpl region = quarantine.timestamps();
        List<String> spaces = spacesOf(hit);
        if (region == null
                || spaces.stream()
                        .anyMatch(space -> context.uncommitted()
                                .mayBeOwn(session, RoleHandle.ofRegion(region), KeyCodec.ofQuerySpace(space)))) {
            return false;
        }
        return (spaces.stream()
                                .allMatch(space -> region.entryOfSpace(space) instanceof Entry change
                                        && change.version() < result.timestamp()
                                        && isShown(change))
                        && spaces.stream().allMatch(space -> isRowUnwritten(region.guards(), space, result)))
                || spaces.stream().anyMatch(space -> quarantine.hasEvidenceSince(space, hit.time))
                || quarantine.hasEvictionSince(spaces, hit.time);
    }

    /** Returns whether no writer has locked the row's guards in place of the space, as far as the select can show that. */
    private boolean isRowUnwritten(GuardRegion guards, String space, FromResult result) {
        String table = SqlNames.normalize(space);
        long since = Math.min(result.timestamp(), transaction.loadTimestamp());
        List<@Nullable Object> id = new ArrayList<>();
        var _ = result.entity()
                .getIdentifierMapping()
                .breakDownJdbcValues(result.id(), (_, value, _) -> id.add(value), session);
        List<Guard> ofRow = guards.layoutOf(table) instanceof GuardLayout layout
                ? layout.ofRow(id.getFirst())
                : List.of(Guard.anyChangeOf(table));
        return !context.store().detectsConflicts() // then no writer uses guards
                || guards.holdSince(ofRow, since)
                || ofRow.stream().allMatch(guard -> context.store().isUnwritten(guards, guard.key(), since));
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
            for (Object reader : readersOf(hit)) {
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
        if (!watched.isEmpty()) {
            stale.forEach(hit -> new StaleEntryEvictor(session).evict(hit.entity(), hit.id())); // also its collections
        }
    }

    private List<Object> readersOf(Hit hit) {
        List<Object> readers = new ArrayList<>(quarantine.timestamps() == null ? List.of() : spacesOf(hit));
        if (context.mapping().cachedRoles().contains(hit.role())) {
            readers.add(hit.role());
        }
        return readers;
    }

    private @Nullable Object[] disassemble(FromResult result) {
        StoredEntity stored = mapping.entity(result.entity().getEntityName());
        Type[] types = result.entity().getPropertyTypes();
        RoleConversion conversion = context.values().conversions().of(result.entity());
        @Nullable Object[] state = result.attributes().clone();
        for (int i = 0; i < state.length; i++) {
            Object value = state[i];
            if (value != null
                    && stored.compares(i)
                    && !conversion.converts(result.entity(), i)
                    && !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value)) {
                try {
                    state[i] = types[i].disassemble(value, session, null);
                } catch (RuntimeException _) { // as for a reference to a removed entity
                    state[i] = LazyPropertyInitializer.UNFETCHED_PROPERTY;
                }
            }
        }
        return state;
    }

    private StoredRows storedRowsOf(Hit hit) {
        return switch (hit.source) {
            case FromEntry entry -> storedRowsOf(hit, entry.value());
            case FromResult result -> mapping.entity(result.entity().getEntityName(), result.attributes());
        };
    }

    private StoredRows storedRowsOf(Hit hit, Object value) {
        return hit.collection() instanceof CollectionPersister collection
                ? mapping.collection(collection)
                : mapping.entity(StateComparison.entryOf(hit.entity(), value).getSubclass(), stateOf(hit, value));
    }

    private static Object[] stateOf(Hit hit, Object value) {
        return hit.collection() instanceof CollectionPersister collection
                ? StateComparison.elementsOf(collection, value)
                : StateComparison.entryOf(hit.entity(), value).getDisassembledState();
    }

    private DomainAccess accessOf(Hit hit) {
        return DomainAccess.of(session.getFactory(), hit.role());
    }

    private List<String> spacesOf(Hit hit) {
        if (hit.collection() instanceof CollectionPersister collection) {
            return List.of(collection.getCollectionSpaces());
        }
        String name = hit.source instanceof FromEntry entry
                ? StateComparison.entryOf(hit.entity(), entry.value()).getSubclass()
                : hit.entity().getEntityName();
        return List.of(session.getFactory()
                .getMappingMetamodel()
                .getEntityDescriptor(name)
                .getPropertySpaces());
    }
}
