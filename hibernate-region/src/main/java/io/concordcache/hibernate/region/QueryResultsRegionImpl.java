package io.concordcache.hibernate.region;

import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.InputAnalysis;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.OfferBatch;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.ReadView;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.CacheStoreMode;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Caches query results with the start time of their transaction, which Hibernate compares with the
 * {@link TimestampsRegionImpl}.
 */
public final class QueryResultsRegionImpl extends BaseRegion implements QueryResultsRegion {
    private final ValueTag tag;
    private final RoleCounters lookups;
    private final ResultCounters results;
    private final QueryLookups remote = new QueryLookups();
    private final @Nullable HitSampler sampler;
    private final boolean holdsLoads;

    private final BiPredicate<SharedSessionContractImplementor, Object> isWorthServing;

    /** @param isWorthServing whether a result costs a session no more SQL than its query */
    public QueryResultsRegionImpl(
            RegionContext context, String name, BiPredicate<SharedSessionContractImplementor, Object> isWorthServing) {
        super(context, name, RegionSettings.Kind.QUERY);
        this.isWorthServing = isWorthServing;
        sampler = context.sampler();
        holdsLoads = name.equals(RegionConfiguration.LOADS);
        tag = new ValueTag(context, CacheMapping::querySignature);
        lookups = counters().of(name);
        results = new ResultCounters(lookups, context.misses());
    }

    /** The application has not asked for the region of the loads by key, which only have no hits without it. */
    @Override
    boolean isOptional() {
        return holdsLoads;
    }

    /** Returns null if the session may use the region. A query's key lacks the point in history at which its session reads. */
    private @Nullable MissReason bypassReason(SharedSessionContractImplementor session) {
        SessionReads.Query query = TransactionSync.of(session).reads().query();
        String uncacheable = query == null ? null : GeneratedSelect.uncacheableValueOf(query.statement());
        if (uncacheable != null) {
            context().warnOnce("Queries that select " + uncacheable);
            return MissReason.BYPASSED_MAPPING;
        }
        if (query == null) {
            return MissReason.BYPASSED_KEY;
        }
        InputAnalysis analysis = context().database().inputs();
        if (!tag.isAvailable() || analysis == null) {
            return tag.missReason();
        }
        if (analysis.ofQuery(query.statement().getSqlString()).unknown() instanceof String input) {
            return lookups.onUnknownInput(input);
        }
        if (query.key() == null) {
            return MissReason.BYPASSED_KEY;
        }
        Set<String> tables = analysis.spacesOf(query.statement());
        query.setSpaces(holdsLoads ? KeyedLoads.spacesOf(tables) : tables);
        if (!context().database().visibility().isSharedQuery(query.statement())
                || context().rewrites().cover(query.statement().getSqlString())) {
            return MissReason.BYPASSED_VISIBILITY;
        }
        if (!isUsable()) {
            return MissReason.STORE_UNAVAILABLE;
        }
        return SessionInternals.readsHistory(session) ? MissReason.BYPASSED_SESSION : null;
    }

    /** Fixes the snapshot as the query would, if the transaction needs one. Returns why the result must not be served, or null. */
    private @Nullable MissReason fixSnapshot(
            Object result, SessionReads.Query query, SharedSessionContractImplementor session) {
        ReadView view = TransactionSync.of(session).view();
        if (!view.lacksSnapshot()) {
            return null;
        }
        // These checks are repeated, because they must follow the snapshot.
        if (!isUpToDate(result, query, session) || brokenGuard(result, query, session) != null) {
            return MissReason.OUTDATED;
        }
        List<String> tables = TimestampsRegionImpl.tablesOf(query).stream()
                .filter(this::isBaseTable)
                .filter(table -> !context().database().withoutSnapshot().contains(SqlNames.normalize(table)))
                .toList();
        return view.fixSnapshot(tables) ? null : MissReason.BYPASSED_ISOLATION;
    }

    private boolean isBaseTable(String space) {
        DatabaseSchema schema = context().database().schema();
        String name = SqlNames.normalize(space);
        return schema != null
                && schema.traits().containsKey(name)
                && schema.views().keySet().stream().map(SqlNames::normalize).noneMatch(name::equals);
    }

    /** The session must not bypass the region. */
    private static SessionReads.Query queryOf(SharedSessionContractImplementor session) {
        return Objects.requireNonNull(TransactionSync.of(session).reads().query());
    }

    /** Hibernate's key is ignored, because queries with different rows can share it. */
    private static Bytes keyOf(SessionReads.Query query) {
        return Objects.requireNonNull(query.key());
    }

    @Override
    public @Nullable Object getFromCache(Object key, SharedSessionContractImplementor session) {
        MissReason bypass = bypassReason(session);
        ReadView view = TransactionSync.of(session).view();
        if (bypass != null || !(view.lacksSnapshot() || view.allowsHits())) {
            results.miss(
                    TransactionSync.of(session).reads().query(),
                    bypass != null ? bypass : MissReason.BYPASSED_ISOLATION);
            return null;
        }
        SessionReads.Query query = queryOf(session);
        if (!context().rewrites().allowHit(session, query.statement().getSqlString())) {
            results.miss(query, MissReason.BYPASSED_VISIBILITY);
            return null;
        }
        if (!allowsHits()) {
            results.miss(query, MissReason.BYPASSED_OUTBOX_LEASE);
            return null;
        }
        Bytes name = keyOf(query);
        boolean isLocal = prepareRead(name);
        if (writer().isLoadedByOthers(name)) {
            query.omitResult(); // or each put would cause the misses that send the next
            results.miss(query, MissReason.NOT_AWAITED);
            return null;
        }
        TimestampsRegionImpl timestamps = timestampsOf(session);
        RemoteLookups checks = isLocal ? remote.ofChecks(this, name, timestamps, query) : null;
        if (checks != null && !checks.isWorthWaiting()) {
            checks.recordOmission();
            QueryLookups.explainOmission(timestamps, query, MissLog.isOn() ? reader().peek(name, tag.get()) : null);
            timestamps.prefetch(query);
            results.rejected(query);
            return null;
        }
        if (!isLocal) {
            timestamps.prefetch(query);
            timestamps.guards().prefetch(timestamps.guards().guardsOf(query));
        }
        Object result = isLocal || !lookups.isNew(name)
                ? lookUp(name, tag.get(), isLocal, version -> true)
                : lookUpNew(
                        name,
                        remote.ofResults(query).after(lookups.ownClears()),
                        TransactionSync.of(session).reads(),
                        () -> lookUp(name, tag.get(), false, version -> true));
        if (!(result instanceof MissReason)) {
            query.outcome().setResultTime(QueryCacheInternals.timestamp(result));
            if (checks != null && !measureCheck(checks, result, query, session)) {
                results.rejected(query);
                return null;
            }
        }
        if (!(result instanceof MissReason)
                && context().writeBackGuard() instanceof WriteBackGuard guard
                && !guard.allowsResult(session, result)) {
            results.miss(query, MissReason.BYPASSED_UNSAFE_HIT);
            return null;
        }
        if (!(result instanceof MissReason) && fixSnapshot(result, query, session) instanceof MissReason reason) {
            if (reason == MissReason.OUTDATED) {
                results.rejected(query);
            } else {
                results.miss(query, reason);
            }
            return null;
        }
        if (!(result instanceof MissReason) && brokenGuard(result, query, session) != null) {
            var _ = isUpToDate(result, query, session); // a space may have a better reason
            results.rejected(query);
            return null;
        }
        if (result instanceof MissReason || !isWorthServing.test(session, result)) {
            results.miss(query, result instanceof MissReason reason ? reason : MissReason.BYPASSED_COST, name);
            if (result == MissReason.TOO_LARGE) {
                query.snapshots().disable();
            } else if (isLarge(result) && isUpToDate(result, query, session)) {
                query.setRefusedResult(result);
            }
            return null;
        }
        if (hasFurtherSpaces(query) && !isUpToDate(result, query, session)) {
            results.rejected(query);
            return null;
        }
        if (sampler != null && sampler.isDue(lookups)) {
            if (!isUpToDate(result, query, session)) {
                results.rejected(query);
                return null;
            }
            if (sampler.sampleResult(session, new HitSampler.Hit(this, lookups, name, tag.get()))) {
                results.sample(query, isLocal);
                return null;
            }
        }
        TransactionSync.of(session).origin().onUnofferedRows();
        query.setServedResultTime(QueryCacheInternals.timestamp(result));
        query.setOnEnd(() -> results.end(query, isLocal)); // unless Hibernate finds the result stale, and replaces it
        return result;
    }

    /** Caches a result without waiting. If the transaction has changed other tables, that happens after its commit. */
    @Override
    public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
        SessionReads.Query query = TransactionSync.of(session).reads().query();
        if (query != null && query.setOnEnd(null)) {
            results.rejected(query);
        }
        List<Object> rows = QueryCacheInternals.rows(value);
        if (query != null && rows != null) {
            query.snapshots().restore(rows);
        }
        if (sampler != null && !sampler.onResultLoad(session, value)) {
            return;
        }
        if (query != null
                && session.getCacheMode().getJpaStoreMode() == CacheStoreMode.REFRESH
                && !isUsable()
                && query.key() instanceof Bytes refreshed) {
            evictUnrefreshed(RoleHandle.ofRegion(this), refreshed);
            return;
        }
        boolean hasChanges = TransactionSync.of(session).pending().exist();
        if (query == null
                || QueryCacheInternals.rowCount(value) > query.maxCachedRows()
                || bypassReason(session) != null
                || (hasChanges && !readsUnchangedTables(session, query))
                || TransactionSync.of(session).loadTimestamp() == Stamp.ZERO
                || mayShowUncommitted(query, session)
                || !context().freshness().allowsLoadOfSpaces(TimestampsRegionImpl.tablesOf(query), session)) {
            return;
        }
        if (query.isResultOmitted()) {
            var _ = writer().joinPending(keyOf(query));
            return;
        }
        Expiry expiry = expiryOf(query, value, session);
        if (expiry == null || hasSameRows(query.refusedResult(), rows)) {
            return;
        }
        Bytes name = keyOf(query);
        boolean isComplete = query.snapshots().isComplete();
        if (writer().encoder().wasTooLarge(name) && (writer().encoder().skips(name, value) || !isComplete)) {
            writer().discard(name);
            return;
        }
        Bytes bytes = writer().encoder().encode(name, tag.get(), value);
        if (bytes != null && isComplete) {
            if (session.getFactory().getCache().getTimestampsCache().getRegion()
                    instanceof TimestampsRegionImpl timestamps) {
                timestamps.onCachedQuery(query);
            }
            GuardRegion region = guardsOf(session);
            List<Guard> guards = region.guardsToLoad(query, value);
            long loaded = QueryCacheInternals.timestamp(value);
            BooleanSupplier send = () -> {
                try (OfferBatch batch = new OfferBatch(store())) {
                    region.load(guards, loaded, batch);
                    return writer().offerResult(
                                    name,
                                    new Command.Write(cacheId(), name, Condition.ANY, new Mutation.Put(bytes, expiry)),
                                    batch);
                }
            };
            // Hibernate also offers the first rows of a query that fails.
            query.setOnSuccess(() -> {
                var _ = (TransactionSync.of(session).mayReadOwnChanges()
                                || context().settings().sqlChanges().isEnabled())
                        ? TransactionSync.of(session).sendAfterCommit(bytes, send)
                        : send.getAsBoolean();
            });
        }
    }

    /** Returns null if the result is not to be stored. */
    private @Nullable Expiry expiryOf(
            SessionReads.Query query, Object result, SharedSessionContractImplementor session) {
        return holdsLoads && TimestampsRegionImpl.keyedLoadsOf(session.getFactory()) instanceof KeyedLoads loads
                ? loads.expiryOf(query.statement(), result, this, session)
                : Expiry.BY_RULE;
    }

    private static boolean mayShowUncommitted(SessionReads.Query query, SharedSessionContractImplementor session) {
        return session.getFactory().getCache().getTimestampsCache().getRegion()
                        instanceof TimestampsRegionImpl timestamps
                && TimestampsRegionImpl.spacesOf(query).stream().anyMatch(timestamps::isUncommitted);
    }

    /** Hibernate checks only the spaces that it knows. */
    private static boolean hasFurtherSpaces(SessionReads.Query query) {
        Set<String> known = query.statement().getAffectedTableNames();
        return query.spaces().size() > (known == null ? 0 : known.size());
    }

    private static boolean isLarge(Object result) {
        List<Object> rows = QueryCacheInternals.rows(result);
        return rows != null && rows.size() > LoadLimiter.FREE_LOADS;
    }

    /** A result with a shallow layout is refused on every run if the region of its entities cannot hold them. */
    private static boolean hasSameRows(@Nullable Object cached, @Nullable List<Object> rows) {
        List<Object> cachedRows = cached == null ? null : QueryCacheInternals.rows(cached);
        return cachedRows != null && rows != null && Arrays.deepEquals(cachedRows.toArray(), rows.toArray());
    }

    /** To evict all query regions, Hibernate clears those that this node has used. New timestamps outdate the results in the others. */
    @Override
    public void clear() {
        super.clear();
        CacheImplementor cache = context().sessionFactory().getCache();
        if (Callers.isEvictionOfAllQueries()
                && equals(cache.getDefaultQueryResultsCache().getRegion())
                && cache.getTimestampsCache().getRegion() instanceof TimestampsRegionImpl timestamps) {
            timestamps.clear();
            timestamps.createSpaces();
        }
    }

    private static boolean readsUnchangedTables(SharedSessionContractImplementor session, SessionReads.Query query) {
        List<Bytes> spaces = TimestampsRegionImpl.spacesOf(query);
        return session.isTransactionInProgress()
                && !spaces.isEmpty()
                && session.getFactory().getCache().getTimestampsCache().getRegion()
                        instanceof TimestampsRegionImpl timestamps
                && spaces.stream()
                        .noneMatch(
                                space -> TransactionSync.of(session).pending().coverSpace(timestamps, space));
    }

    private static TimestampsRegionImpl timestampsOf(SharedSessionContractImplementor session) {
        return (TimestampsRegionImpl)
                session.getFactory().getCache().getTimestampsCache().getRegion();
    }

    private static GuardRegion guardsOf(SharedSessionContractImplementor session) {
        return timestampsOf(session).guards();
    }

    /** Returns whether a result is current, and records whether that was worth its round trip. */
    private static boolean measureCheck(
            RemoteLookups checks, Object result, SessionReads.Query query, SharedSessionContractImplementor session) {
        long began = System.nanoTime();
        boolean isCurrent = isUpToDate(result, query, session) && brokenGuard(result, query, session) == null;
        checks.record(isCurrent, began);
        if (!isCurrent) {
            TransactionSync.of(session).reads().timeStatement(checks::recordStatement);
        }
        return isCurrent;
    }

    /** Returns a guard that a write has locked since the result was loaded, or that is missing. Returns null if there is none. */
    private static @Nullable Guard brokenGuard(
            Object result, SessionReads.Query query, SharedSessionContractImplementor session) {
        GuardRegion region = guardsOf(session);
        Guard broken =
                region.firstBroken(query, result, TransactionSync.of(session).view());
        if (broken != null) {
            region.explain(broken, query.outcome());
        }
        return broken;
    }

    /** Checks the spaces, but not the guards. */
    private static boolean isUpToDate(
            Object result, SessionReads.Query query, SharedSessionContractImplementor session) {
        // Hibernate's own check would nest its events for cache reads.
        TimestampsRegion timestamps =
                session.getFactory().getCache().getTimestampsCache().getRegion();
        long loaded = QueryCacheInternals.timestamp(result);
        return TimestampsRegionImpl.tablesOf(query).stream()
                .allMatch(space -> timestamps.getFromCache(space, session) instanceof Long changed && changed < loaded);
    }
}
