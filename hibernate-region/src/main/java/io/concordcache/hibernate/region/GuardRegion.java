package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.guard.GuardLayout;
import io.concordcache.hibernate.guard.GuardLayouts;
import io.concordcache.hibernate.guard.RowScopes;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.OfferBatch;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.hibernate.transaction.QueryOutcome;
import io.concordcache.hibernate.transaction.ReadView;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.metrics.MissReason;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps query results valid across the writes that cannot change them (ADR 66). The entry of a {@link Guard} holds a timestamp, since which no write of its
 * kind has been committed. Readers load guards, and writers lock them in place of a query space. Thread-safe.
 */
public final class GuardRegion extends BaseRegion {
    /** The guards of one table, and the query spaces in whose place writers lock them. */
    private record Table(RoleHandle role, List<Bytes> spaces) {}

    private record OfQuery(List<Guard> guards) implements SessionReads.Guards {}

    private final Map<String, Table> tables = new ConcurrentHashMap<>();
    private final RoleCounters history = counters().of(RegionConfiguration.GUARDS);
    private volatile @Nullable GuardLayouts layouts;

    public GuardRegion(RegionContext context) {
        super(context, RegionConfiguration.GUARDS, RegionSettings.Kind.QUERY);
    }

    /** Without its guards, the query cache only has no hits. */
    @Override
    boolean isOptional() {
        return true;
    }

    /** Their lookups are part of a query's. */
    @Override
    public List<RoleUse> roleUses() {
        return List.of();
    }

    /** Returns null until the schema is known. */
    public @Nullable GuardLayouts layouts() {
        GuardLayouts known = layouts;
        DatabaseSchema schema = context().database().schema();
        return schema == null || (known != null && known.isFor(schema)) ? known : analyze();
    }

    private synchronized GuardLayouts analyze() {
        GuardLayouts known = layouts;
        DatabaseSchema schema = Objects.requireNonNull(context().database().schema());
        if (known == null || !known.isFor(schema)) {
            known = new GuardLayouts(
                    context().mapping(),
                    schema,
                    SqlSyntax.of(context().sessionFactory().getJdbcServices().getDialect()),
                    context().settings().queryExcludedTables()::contains,
                    known);
            layouts = known;
        }
        return known;
    }

    /** Returns null if the table has none. */
    public @Nullable GuardLayout layoutOf(String table) {
        return layouts() instanceof GuardLayouts all ? all.of(table) : null;
    }

    /** Returns whether a write that begins now may lock the guards of a table with a layout, in place of its query spaces. Does not block. */
    public boolean allowsWritesTo(GuardLayout layout) {
        return isOpen()
                && store().allowsGuards()
                && store().detectsConflicts()
                && store().lease().allowsChecks()
                && store().store().outage() == null
                && roleOf(layout.table().name()).guardedSpaces().stream().noneMatch(store().standing()::isAnnounced)
                && context().writers().knowsLayouts()
                && !context().database().isCatalogOutdated()
                && !context()
                        .freshness()
                        .isWatched(Objects.requireNonNull(layout.table().sqlName()));
    }

    /** Returns the role of all guards of a table. */
    public RoleHandle roleOf(String table) {
        return tableOf(table).role;
    }

    @Override
    public List<Bytes> spacesGuardedBy(String role) {
        return tableOf(role).spaces;
    }

    private Table tableOf(String name) {
        return tables.computeIfAbsent(
                name,
                _ -> new Table(
                        new RoleHandle(this, name, Guard.prefixOf(name), false),
                        context().mapping().graph().querySpacesOf(name).stream()
                                .filter(space -> SqlNames.normalize(space).equals(name))
                                .map(KeyCodec::ofQuerySpace)
                                .toList()));
    }

    /** Returns the guards that the result of a query needs besides its spaces. The query cache must have admitted the query. */
    public List<Guard> guardsOf(SessionReads.Query query) {
        if (query.guards() instanceof OfQuery known) {
            return known.guards;
        }
        List<Guard> guards = Objects.requireNonNull(layouts())
                .ofQuery(query.statement().getSqlString())
                .guardsOf(query.spaces(), query.boundValues());
        query.setGuards(new OfQuery(guards));
        return guards;
    }

    /** Returns the guards to store with a result. Those of its rows are added once a write has outdated a result of its text. */
    List<Guard> guardsToLoad(SessionReads.Query query, Object result) {
        return Stream.concat(
                        guardsOf(query).stream(),
                        Objects.requireNonNullElse(guardsOfRows(query, result), List.<Guard>of()).stream())
                .toList();
    }

    /** Returns null if the result has no second set of guards. */
    @Nullable
    List<Guard> guardsOfRows(SessionReads.Query query, Object result) {
        return Objects.requireNonNull(layouts()).ofRows(query.statement().getSqlString()) instanceof RowScopes scopes
                ? scopes.guardsOf(query.spaces(), query.boundValues(), QueryCacheInternals.onlyRows(result))
                : null;
    }

    /** Returns a guard that does not prove a result current, or null if its own guards or those of its rows do. */
    @Nullable
    Guard firstBroken(SessionReads.Query query, Object result, ReadView view) {
        long loaded = QueryCacheInternals.timestamp(result);
        Guard broken = firstBroken(guardsOf(query), loaded, view);
        if (broken == null || broken.change().equals(Guard.ROWS)) {
            return broken;
        }
        Objects.requireNonNull(layouts()).keepRowsOf(query.statement().getSqlString());
        return guardsOfRows(query, result) instanceof List<Guard> ofRows && firstBroken(ofRows, loaded, view) == null
                ? null
                : broken;
    }

    /** Starts reading guards, without waiting. */
    void prefetch(List<Guard> guards) {
        if (!guards.isEmpty() && isUsable()) {
            var _ = reader().prefetch(keysOf(guards));
        }
    }

    private static List<Bytes> keysOf(List<Guard> guards) {
        return guards.stream().map(Guard::key).distinct().toList();
    }

    /**
     * Returns a guard that does not prove a result current, or null if all do.
     *
     * @param loaded the timestamp of the result
     * @param view must show the same state as the result
     */
    private @Nullable Guard firstBroken(List<Guard> guards, long loaded, ReadView view) {
        if (guards.isEmpty()) {
            return null;
        }
        if (!isUsable()) {
            return guards.getFirst();
        }
        boolean hasFetched = false;
        for (Guard guard : guards) {
            if (!prepareRead(guard.key()) && !hasFetched) {
                hasFetched = true;
                fetch(guards);
            }
            long since = sinceOf(reader().entry(guard.key()));
            if (since > loaded || !view.showsCommitsBefore(since)) {
                return guard;
            }
        }
        return null;
    }

    /** Records why a guard has not proven a result current. Sends no request. */
    void explain(Guard guard, QueryOutcome outcome) {
        if (!isUsable() || store().isSlow()) {
            outcome.reject(isUsable() ? MissReason.STORE_SLOW : MissReason.STORE_UNAVAILABLE, null, null);
            return;
        }
        Entry entry = reader().peekEntry(guard.key());
        if (sinceOf(entry) <= outcome.resultTime()) {
            outcome.reject(MissReason.BYPASSED_ISOLATION, describe(guard), null);
        } else if (entry == null && reader().absenceCause(Bytes.EMPTY, guard.key(), false) != MissReason.ABSENT) {
            outcome.reject(MissReason.OUTDATED, "the store has evicted a guard of table " + guard.table(), null);
        } else {
            outcome.reject(
                    MissReason.OUTDATED,
                    describe(guard),
                    MissLog.isOn() ? writerSince(guard, outcome.resultTime()) : null);
        }
    }

    @Nullable
    TracedWrite writerSince(Guard guard, long loaded) {
        return history.writerSince(guard.key(), loaded);
    }

    static String describe(Guard guard) {
        String change = switch (guard.change()) {
            case Guard.ANY -> "any column of " + guard.table();
            case Guard.ROWS -> "a row that was added to or removed from " + guard.table();
            default -> guard.table() + "." + guard.change();
        };
        return guard.column() == null
                ? change
                : change + ", in the rows with " + (guard.isWildcard() ? "any " : "this ") + guard.column();
    }

    /** Reads guards into the near cache, with one round trip. */
    private void fetch(List<Guard> guards) {
        long began = System.nanoTime();
        var _ = reader().firstOf(keysOf(guards));
        recordWaitSince(began);
    }

    /** Returns whether the entries prove that no writer has locked one of the guards since a timestamp. Waits for the store. */
    public boolean holdSince(List<Guard> guards, long timestamp) {
        return guards.stream().allMatch(guard -> sinceOf(entry(guard.key())) <= timestamp);
    }

    /** The same for one guard, without a round trip. If it returns false, it loads the guard for the next caller. */
    public boolean holdsLocallySince(Guard guard, long timestamp) {
        if (isUsable() && sinceOf(reader().leasedEntry(guard.key())) <= timestamp) {
            return true;
        }
        try (OfferBatch batch = new OfferBatch(store())) {
            load(List.of(guard), timestamp, batch);
        }
        return false;
    }

    /** Stores the guards that are missing or newer, without waiting. The store refuses one that is locked, or has been since the timestamp. */
    void load(List<Guard> guards, long timestamp, OfferBatch batch) {
        if (!isUsable()) {
            return;
        }
        Bytes since =
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(timestamp).array());
        for (Bytes key : keysOf(guards)) {
            writer().offerUnless(
                            key,
                            known -> sinceOf(known) <= timestamp,
                            new LoadCommand.PutFromLoad(slot(key), timestamp, since),
                            batch);
        }
    }

    private static long sinceOf(@Nullable Entry guard) {
        return guard == null || guard.value().length() != Long.BYTES
                ? Long.MAX_VALUE
                : ByteBuffer.wrap(guard.value().unwrap()).getLong();
    }
}
