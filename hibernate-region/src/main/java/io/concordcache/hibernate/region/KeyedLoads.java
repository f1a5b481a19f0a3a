package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.LoaderContents;
import io.concordcache.hibernate.compat.query.QueryInput;
import io.concordcache.hibernate.compat.query.ResultContents;
import io.concordcache.hibernate.database.InputAnalysis;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.LockMode;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/**
 * Decides which loads of cached entities use the query cache, because no entry of an entity can answer them: those by a unique key, as for an inverse
 * one-to-one, and those by an id that has no row. Thread-safe.
 */
public final class KeyedLoads {
    /** A query space of all their results, which the application's eviction of any entity outdates. */
    static final String EVICTIONS = "#evictions";

    private record Target(String rootName, boolean isCacheable) {}

    private final RegionContext context;
    private final RegionHandle timestamps;
    private final MissingRows missing = new MissingRows();

    /** What the selects of targets load, by their SQL. The mapping bounds their number. */
    private final Map<String, Target> targets = new ConcurrentHashMap<>();

    /** The root entities whose select has turned out not to be cacheable. */
    private final Set<String> uncachedTargets = ConcurrentHashMap.newKeySet();

    private final Map<String, LoadCredit> credits = new ConcurrentHashMap<>();

    KeyedLoads(RegionContext context, RegionHandle timestamps) {
        this.context = context;
        this.timestamps = timestamps;
    }

    /** Returns whether a loader's select uses the query cache. A load by id does only after it has found no row, so that others pay for no lookup. */
    public boolean admits(ExecutionContext execution, JdbcOperationQuery select) {
        boolean isWanted = selectsTarget(execution)
                ? isPlain(execution) && targetOf(select, execution.getSession()).isCacheable
                : isOfCachedId(execution) && missing.contains(hashOf(execution, select)) && isPlain(execution);
        return isWanted && !mayReadExcludedTable(select);
    }

    /** Automatic caching may have selected an entity whose view reads such a table. */
    private boolean mayReadExcludedTable(JdbcOperationQuery select) {
        Set<String> excluded = context.automatic().excludedTables();
        if (excluded.isEmpty()) {
            return false;
        }
        InputAnalysis analysis = context.database().inputs();
        return analysis == null
                || analysis.spacesOf(select).stream().map(SqlNames::normalize).anyMatch(excluded::contains);
    }

    /** An enhanced instance loads a lazy one-to-one by its own id, and without an event. A stateless session would refuse the result. */
    private static boolean selectsTarget(ExecutionContext execution) {
        return execution.getSession() instanceof EventSource session
                && (execution.getEntityUniqueKey() != null
                        || (isOfCachedId(execution)
                                && execution.getEntityInstance() == null
                                && TransactionSync.of(session).reads().load() == null
                                && execution
                                        .getRootEntityDescriptor()
                                        .getEntityPersister()
                                        .isInstrumented()));
    }

    /** A lock, a refresh and a merge ask for the row itself. */
    private static boolean isPlain(ExecutionContext execution) {
        return execution.getEntityInstance() == null
                && QueryInput.lockOf(execution.getQueryOptions()) == LockMode.NONE
                && execution.getSession().getLoadQueryInfluencers().getEnabledCascadingFetchProfile() == null;
    }

    private static boolean isOfCachedId(ExecutionContext execution) {
        return execution.getEntityId() != null
                && execution.getRootEntityDescriptor() instanceof EntityMappingType root
                && root.getEntityPersister().canReadFromCache();
    }

    private static int hashOf(ExecutionContext execution, JdbcOperationQuery select) {
        SharedSessionContractImplementor session = execution.getSession();
        int id = execution
                .getRootEntityDescriptor()
                .getEntityPersister()
                .getIdentifierType()
                .getHashCode(execution.getEntityId(), session.getFactory());
        return 31 * id + (select.getSqlString().hashCode() ^ Objects.hashCode(session.getTenantIdentifierValue()));
    }

    /** A result must hold nothing that the application has not chosen to cache. */
    private Target targetOf(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        Target known = targets.get(select.getSqlString());
        if (known == null) {
            LoaderContents contents = LoaderContents.of(select, session);
            known = new Target(
                    contents.entities().isEmpty()
                            ? ""
                            : contents.entities().getFirst().getRootEntityName(),
                    contents.hasOnlyEntities()
                            && contents.entities().stream().allMatch(EntityPersister::canReadFromCache)
                            && isStorable(select, contents));
            targets.put(select.getSqlString(), known);
        }
        return known;
    }

    private boolean isStorable(JdbcOperationQuery select, LoaderContents contents) {
        return contents.hasColumns()
                && GeneratedSelect.uncacheableValueOf(select) == null
                && select.getAffectedTableNames().stream()
                        .noneMatch(table ->
                                context.settings().queryExcludedTables().contains(SqlNames.normalize(table))
                                        || context.mapping().limitations().isBypassedSpace(table));
    }

    /** Follows a loader's select that has succeeded. */
    public void onResult(ExecutionContext execution, JdbcOperationQuery select, @Nullable Object result) {
        if (execution instanceof CacheableExecution admitted && admitted.outcome() == CacheableExecution.Outcome.HIT) {
            return;
        }
        SharedSessionContractImplementor session = execution.getSession();
        SessionReads reads = TransactionSync.of(session).reads();
        if (selectsTarget(execution)) {
            if (reads.load() != null) { // else no hit has caused it
                onSelectOf(targetOf(select, session));
            }
        } else if (isOfCachedId(execution) && result instanceof List<?> rows) {
            boolean isStorable = !rows.isEmpty() || isStorable(select, LoaderContents.of(select, session));
            if (rows.isEmpty() && isStorable && isPlain(execution)) {
                missing.add(hashOf(execution, select));
            } else if (!rows.isEmpty()) {
                missing.remove(hashOf(execution, select));
            }
            if (reads.loadType() == LoadEventListener.INTERNAL_LOAD_NULLABLE) {
                onSelectOf(new Target(execution.getRootEntityDescriptor().getEntityName(), isStorable));
            }
        }
    }

    private void onSelectOf(Target target) {
        if (!target.isCacheable) {
            uncachedTargets.add(target.rootName);
        } else if (credits.get(target.rootName) instanceof LoadCredit credit) {
            credit.onSelect();
        }
    }

    /**
     * Returns whether a hit should presume that the select of a one-to-one's target will be a hit too.
     *
     * @param isNewRead whether the hit saves a statement, and has not asked for this target yet
     */
    public boolean presumesHit(EntityPersister target, boolean isNewRead) {
        LoadCredit credit = credits.computeIfAbsent(target.getRootEntityName(), _ -> new LoadCredit());
        boolean isLeft = credit.isLeft();
        if (isNewRead) {
            credit.onRead();
        }
        return isLeft;
    }

    /** Returns false if the select of a one-to-one's target is known to need the database each time. */
    public boolean mayCache(EntityPersister target) {
        return target.canReadFromCache() && !uncachedTargets.contains(target.getRootEntityName());
    }

    /** Returns the query spaces of a result, given those of its tables. */
    static Set<String> spacesOf(Set<String> tables) {
        Set<String> spaces = HashSet.newHashSet(tables.size() + 1);
        spaces.addAll(tables);
        spaces.add(EVICTIONS);
        return spaces;
    }

    /**
     * Returns when a result expires, which is no later than the entries of its entities would. Returns null for a row that was loaded by its id, and
     * so belongs in its entity's region.
     */
    @Nullable
    Expiry expiryOf(
            JdbcOperationQuery select, Object result, BaseRegion results, SharedSessionContractImplementor session) {
        if (ResultContents.hasRow(result)
                && !(targets.get(select.getSqlString()) instanceof Target target && target.isCacheable)) {
            return null;
        }
        long millis = results.limiter().ttlMillis();
        for (EntityPersister entity : LoaderContents.of(select, session).entities()) {
            if (entity.getCacheAccessStrategy() instanceof EntityDataAccess access
                    && access.getRegion() instanceof BaseRegion region) {
                if (!region.isOpen()) {
                    return null;
                }
                millis = Math.min(millis, region.limiter().ttlMillis());
            }
        }
        return Expiry.after(millis);
    }

    /** Outdates all results, because the application has evicted entities. Fails as that eviction would. */
    public void onEviction() {
        Bytes space = KeyCodec.ofQuerySpace(EVICTIONS);
        context.store()
                .execute(
                        timestamps,
                        cacheId -> new Command.Write(
                                cacheId, space, Condition.PRESENT, new Mutation.Put(Bytes.EMPTY, Expiry.BY_RULE)));
    }
}
