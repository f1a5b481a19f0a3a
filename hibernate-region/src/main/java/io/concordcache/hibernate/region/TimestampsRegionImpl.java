package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.guard.GuardLayout;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Records when each query space (table) last changed. A space's entry is empty, and its version is the timestamp. While
 * a transaction that changes the space commits, the entry is absent and all query results for the space are stale.
 */
public final class TimestampsRegionImpl extends BaseRegion implements TimestampsRegion {
    private final RoleCounters lookups;
    private final StoredSpaceMarkers markers = new StoredSpaceMarkers(this);
    private final KeyedLoads keyedLoads;

    /** The absent spaces whose entries are being created, each with the thread that has asked for it. */
    private final Map<Bytes, Thread> recreating = new ConcurrentHashMap<>();

    private final GuardRegion guards;

    public TimestampsRegionImpl(RegionContext context, String name, GuardRegion guards) {
        super(context, name, RegionSettings.Kind.TIMESTAMPS);
        this.guards = guards;
        lookups = counters().of(name);
        keyedLoads = new KeyedLoads(context, this);
    }

    public GuardRegion guards() {
        return guards;
    }

    /** Returns whether the near cache proves that no writer has locked a space since a timestamp. Otherwise it fetches the space for the next caller. */
    public boolean isLocallyUnchangedSince(Bytes space, long timestamp) {
        if (!isUsable()) {
            return false;
        }
        Entry change = reader().leasedEntry(space);
        if (change == null) {
            var _ = reader().prefetch(List.of(space));
        }
        return change != null && change.version() < timestamp;
    }

    /** Returns null if the query cache is off. */
    public static @Nullable KeyedLoads keyedLoadsOf(SessionFactoryImplementor factory) {
        return factory.getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl timestamps
                ? timestamps.keyedLoads
                : null;
    }

    /**
     * Returns the timestamp, or {@link Long#MAX_VALUE} if it is unknown. Never returns null, which would mean "never
     * changed".
     */
    @Override
    public Object getFromCache(Object key, SharedSessionContractImplementor session) {
        Bytes space = KeyCodec.ofQuerySpace(key);
        TransactionSync transaction = TransactionSync.of(session);
        if (isExcluded(key) || context().mapping().limitations().isBypassedSpace(key)) {
            return unknown(transaction, key, MissReason.BYPASSED_EXCLUDED_TABLE);
        }
        if (!isUsable()) {
            return unknown(transaction, key, MissReason.STORE_UNAVAILABLE);
        }
        if (!allowsHits()) {
            return unknown(transaction, key, MissReason.BYPASSED_OUTBOX_LEASE);
        }
        if (context().suspensions().covers(key)) {
            return unknown(transaction, key, MissReason.CLEARED_WRONG_HIT);
        }
        if (!context().writers().allowsSpace(this, space)) {
            return unknown(transaction, key, MissReason.OTHER_MAPPING);
        }
        if (transaction.pending().coverSpace(this, space) || isUncommitted(space)) {
            return unknown(transaction, key, MissReason.BYPASSED_OWN_WRITE);
        }
        MissReason bypass = context().freshness().bypassReasonOfSpace(String.valueOf(key), session);
        if (bypass != null) {
            return unknown(transaction, key, bypass);
        }
        boolean isLocal = prepareRead(space);
        if (writer().isOverdue(space)) {
            lookups.count(MissReason.STORE_SLOW);
            return unknown(transaction, key, MissReason.STORE_SLOW);
        }
        Entry entry = isLocal
                ? reader().entry(space)
                : readRemote(space, transaction.reads().query());
        if (entry != null) {
            lookups.hit(isLocal);
            if (store().standing().isAttached()) {
                markers.renewDemand(space);
            }
            boolean isShown = transaction.view().shows(entry.version());
            if (transaction.reads().query() instanceof SessionReads.Query query
                    && entry.version() >= query.outcome().resultTime()) {
                onOutdated(transaction, key);
            } else if (!isShown) {
                return unknown(transaction, key, MissReason.BYPASSED_ISOLATION);
            }
            return isShown ? entry.version() : Long.MAX_VALUE;
        }
        lookups.count(MissReason.ABSENT);
        if (store().isSlow()) {
            return unknown(transaction, key, MissReason.STORE_SLOW);
        }
        onOutdated(transaction, key);
        recreate(space, transaction.reads().query());
        return Long.MAX_VALUE;
    }

    /**
     * Creates the entry of a space that is not mapped, was cleared, or whose lock has expired, unless it is locked. Any new entry outdates
     * the query's result. Only one thread still sends its result, so that its next query waits for the entry.
     */
    private void recreate(Bytes space, SessionReads.@Nullable Query query) {
        Thread caller = Thread.currentThread();
        if (query != null && !caller.equals(recreating.getOrDefault(space, caller))) {
            query.omitResult();
            return;
        }
        CompletableFuture<List<Outcome>> sent =
                store().offer(this, new LoadCommand.PutFromLoad(slot(space), store().now(), Bytes.EMPTY));
        if (sent != null && store().store().isClustered()) {
            recreating.put(space, caller);
            var _ = sent.whenComplete((outcomes, failure) -> recreating.remove(space, caller));
            Set<String> tables = tablesOf(query);
            var _ = sent.thenAccept(outcomes -> {
                if (outcomes.get(0).status() == Outcome.Status.LOCKED) { // perhaps by another node's standing lock
                    markers.demand(space, Condition.PRESENT);
                    tables.forEach(table -> markers.demand(KeyCodec.ofQuerySpace(table), Condition.PRESENT));
                }
            });
        }
    }

    /** Lets commits rely on standing locks, unless the settings forbid that. */
    public void startStandingLocks() {
        if (context().settings().standingLocks()) {
            store().standing().attach(this, markers);
        }
    }

    /** Keeps standing locks off the spaces of a query whose result is about to be cached. */
    void onCachedQuery(SessionReads.@Nullable Query query) {
        if (store().standing().isAttached()) {
            spacesOf(query).forEach(space -> markers.demand(space, Condition.ANY));
        }
    }

    /** Returns whether an open transaction of this node has changed a space through JDBC. */
    boolean isUncommitted(Bytes space) {
        return context().uncommitted().cover(RoleHandle.ofRegion(this), space);
    }

    private static long unknown(TransactionSync transaction, Object space, MissReason reason) {
        SessionReads.Query query = transaction.reads().query();
        if (query != null) {
            query.outcome().reject(reason, describe(space), null);
        }
        return Long.MAX_VALUE;
    }

    /** Records that a space has changed since the running query's result was loaded, or is changing. */
    private void onOutdated(TransactionSync transaction, Object space) {
        if (transaction.reads().query() instanceof SessionReads.Query query) {
            TracedWrite write = MissLog.isOn() && !KeyedLoads.EVICTIONS.equals(space)
                    ? writerSince(KeyCodec.ofQuerySpace(space), query.outcome().resultTime())
                    : null;
            query.outcome().reject(MissReason.OUTDATED, describe(space), write);
        }
    }

    @Nullable
    TracedWrite writerSince(Bytes space, long loaded) {
        TracedWrite write = lookups.writerSince(space, loaded);
        return (write == null || !write.isOwn())
                        && store().standing().lockSince(space, loaded) instanceof TracedWrite own
                ? own
                : write;
    }

    static String describe(Object space) {
        return KeyedLoads.EVICTIONS.equals(space) ? "an eviction of entities" : "table " + space;
    }

    /** Reads a space together with the others of its query. */
    private @Nullable Entry readRemote(Bytes space, SessionReads.@Nullable Query query) {
        long began = System.nanoTime();
        Set<Bytes> spaces = new LinkedHashSet<>(List.of(space));
        spaces.addAll(spacesOf(query));
        Entry entry = reader().firstOf(List.copyOf(spaces));
        recordWaitSince(began);
        return entry;
    }

    /** Starts reading the spaces of a query, without waiting. */
    void prefetch(SessionReads.@Nullable Query query) {
        if (isUsable()) {
            var _ = reader().prefetch(spacesOf(query));
        }
    }

    static Set<String> tablesOf(SessionReads.@Nullable Query query) {
        return query == null ? Set.of() : query.spaces();
    }

    static List<Bytes> spacesOf(SessionReads.@Nullable Query query) {
        return tablesOf(query).stream().map(KeyCodec::ofQuerySpace).toList();
    }

    /**
     * Creates the missing entries of all mapped tables, as a best effort. Hibernate stops at a query's first missing space, so
     * creating them on demand would cost two misses for each.
     */
    public void createSpaces() {
        DependencyGraph graph = context().mapping().graph();
        List<Bytes> spaces = Stream.concat(
                        graph.tables().stream().flatMap(table -> graph.querySpacesOf(table).stream()),
                        Stream.of(KeyedLoads.EVICTIONS))
                .distinct()
                .map(KeyCodec::ofQuerySpace)
                .toList();
        List<@Nullable Entry> entries =
                store().read(this, () -> store().store().getAll(cacheId(), spaces, ReadLevel.LINEARIZABLE));
        if (entries != null) {
            long now = store().now();
            BestEffort.await(CompletableFuture.allOf(IntStream.range(0, spaces.size())
                    .filter(i -> entries.get(i) == null)
                    .mapToObj(i ->
                            store().offer(this, new LoadCommand.PutFromLoad(slot(spaces.get(i)), now, Bytes.EMPTY)))
                    .filter(Objects::nonNull)
                    .toArray(CompletableFuture<?>[]::new)));
        }
    }

    /** Marks the space as changed. Ignores Hibernate's timestamp in favour of those of the lock and unlock commands. */
    @Override
    public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
        if (isExcluded(key) || isLockedByStatements(String.valueOf(key), session)) {
            return;
        }
        SessionLocks locks = TransactionSync.of(session).locks();
        Runnable marking = () -> locks.markSpaceChanged(this, KeyCodec.ofQuerySpace(key));
        if (locks.isDeferred() && !locks.cleanup().isPending() && announcesBulkStatement(session)) {
            locks.cleanup().add(marking); // no cached entity has announced it
        } else {
            marking.run();
        }
    }

    private static boolean announcesBulkStatement(SharedSessionContractImplementor session) {
        return session.isTransactionInProgress()
                && !session.getPersistenceContextInternal().isFlushing()
                && (Callers.isHqlStatement() || Callers.isNativeStatement());
    }

    /** Each statement on a table with a layout locks its guards or its space. A flush also reports the tables of inverse collections, which it does not write. */
    private boolean isLockedByStatements(String space, SharedSessionContractImplementor session) {
        SessionLocks locks = TransactionSync.of(session).locks();
        Bytes key = KeyCodec.ofQuerySpace(space);
        if (locks.isDeferred()
                && (session.getPersistenceContextInternal().isFlushing() || locks.hasGuardsFor(key))
                && guards.layoutOf(SqlNames.normalize(space)) instanceof GuardLayout layout
                && space.equals(layout.table().sqlName())) {
            locks.rows().ignoreReportsOf(space);
        }
        return locks.rows().ignoresReportsOf(space);
    }

    /** Locks a space that the session's next statement changes. */
    public void lock(SharedSessionContractImplementor session, String space) {
        if (!isExcluded(space)) {
            TransactionSync.of(session).locks().lockSpace(this, KeyCodec.ofQuerySpace(space));
        }
    }

    /** Outdates the results that read a table, because the application has evicted its rows. Fails as that eviction would. */
    public static void onEviction(SessionFactoryImplementor factory, String table) {
        if (factory.getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl timestamps) {
            timestamps
                    .context()
                    .mapping()
                    .graph()
                    .querySpacesOf(SqlNames.normalize(table))
                    .forEach(timestamps::outdate);
        }
    }

    /** Waits for the store. An absent space needs no change, because its next entry is newer than all results. */
    private void outdate(String space) {
        store().execute(this, _ -> advance(KeyCodec.ofQuerySpace(space)));
    }

    private Command.Write advance(Bytes space) {
        return new Command.Write(cacheId(), space, Condition.PRESENT, new Mutation.Put(Bytes.EMPTY, Expiry.BY_RULE));
    }

    /** Advances the space's timestamp, because recreating its entry would cost a second miss. */
    @Override
    public void offerEviction(Bytes space) {
        if (!writer().isPending(space)) {
            var _ = writer().offer(space, advance(space));
        }
    }

    private boolean isExcluded(Object space) {
        List<String> excluded = context().settings().queryExcludedTables();
        return !excluded.isEmpty() && excluded.contains(SqlNames.normalize(String.valueOf(space)));
    }
}
