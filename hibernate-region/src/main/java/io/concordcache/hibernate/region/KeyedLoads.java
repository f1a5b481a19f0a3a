package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.LoaderContents;
import io.concordcache.hibernate.compat.query.QueryInput;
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
    /** The query region of their results. */
    static final String REGION = LoaderContents.REGION;

    /** A query space of all those results, which the application's eviction of any entity outdates. */
    static final String EVICTIONS = "#evictions";

    private final RegionContext context;
    private final RegionHandle timestamps;
    private final MissingRows missing = new MissingRows();

    /** Whether the result of a select by a unique key may be cached, by its SQL. The mapping bounds their number. */
    private final Map<String, Boolean> uniqueKeySelects = new ConcurrentHashMap<>();

    /** The root entities that have such a select whose result may not. */
    private final Set<String> uncachedTargets = ConcurrentHashMap.newKeySet();

    private final Map<String, LoadCredit> credits = new ConcurrentHashMap<>();

    KeyedLoads(RegionContext context, RegionHandle timestamps) {
        this.context = context;
        this.timestamps = timestamps;
    }

    /** Returns whether a loader's select uses the query cache. A load by id does only after it has found no row, so that others pay for no lookup. */
    public boolean admits(ExecutionContext execution, JdbcOperationQuery select) {
        if (execution.getEntityUniqueKey() != null) {
            return execution.getSession() instanceof EventSource
                    && isPlain(execution)
                    && isCacheable(select, execution.getSession());
        }
        return isOfCachedId(execution) && missing.contains(hashOf(execution, select)) && isPlain(execution);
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
    private boolean isCacheable(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        Boolean known = uniqueKeySelects.get(select.getSqlString());
        if (known == null) {
            LoaderContents contents = LoaderContents.of(select, session);
            known = !contents.hasCollection()
                    && contents.entities().stream().allMatch(EntityPersister::canReadFromCache)
                    && GeneratedSelect.uncacheableValueOf(select) == null
                    && readsNoExcludedTable(select);
            if (!known) {
                uncachedTargets.add(contents.entities().getFirst().getRootEntityName());
            }
            uniqueKeySelects.put(select.getSqlString(), known);
        }
        return known;
    }

    private boolean readsNoExcludedTable(JdbcOperationQuery select) {
        return select.getAffectedTableNames().stream()
                .noneMatch(table -> context.settings().queryExcludedTables().contains(SqlNames.normalize(table))
                        || context.mapping().limitations().isBypassedSpace(table));
    }

    /** Follows a loader's select that has succeeded. */
    public void onResult(ExecutionContext execution, JdbcOperationQuery select, @Nullable Object result) {
        if (execution instanceof CacheableExecution admitted && admitted.outcome() == CacheableExecution.Outcome.HIT) {
            return;
        }
        SessionReads reads = TransactionSync.of(execution.getSession()).reads();
        if (execution.getEntityUniqueKey() != null) {
            if (reads.query() == null || reads.load() != null) { // else a query's own rows have asked for it
                charge(LoaderContents.rootOf(select, execution.getSession()));
            }
        } else if (isOfCachedId(execution) && result instanceof List<?> rows) {
            if (reads.loadType() == LoadEventListener.INTERNAL_LOAD_NULLABLE) {
                charge(execution.getRootEntityDescriptor().getEntityPersister());
            }
            if (!rows.isEmpty()) {
                missing.remove(hashOf(execution, select));
            } else if (isPlain(execution) && readsNoExcludedTable(select)) {
                missing.add(hashOf(execution, select));
            }
        }
    }

    private void charge(EntityPersister target) {
        LoadCredit credit = credits.get(target.getRootEntityName());
        if (credit != null) {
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
        if (LoaderContents.hasRow(result) && !uniqueKeySelects.getOrDefault(select.getSqlString(), false)) {
            return null;
        }
        long millis = results.limiter().ttlMillis();
        for (EntityPersister entity : LoaderContents.of(select, session).entities()) {
            if (entity.hasCache() && entity.getCacheAccessStrategy().getRegion() instanceof BaseRegion region) {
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
