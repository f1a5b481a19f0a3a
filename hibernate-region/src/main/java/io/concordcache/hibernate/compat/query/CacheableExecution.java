package io.concordcache.hibernate.compat.query;

import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.CacheStoreMode;
import org.hibernate.CacheMode;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.query.spi.DelegatingQueryOptions;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.query.spi.QueryParameterBindings;
import org.hibernate.query.sqm.internal.SqmJdbcExecutionContextAdapter;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.sql.exec.spi.Callback;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.jspecify.annotations.Nullable;

/** The execution of a select, with options that make Hibernate use the query cache. */
public final class CacheableExecution implements ExecutionContext {
    /** A result with more rows is cached only with a hint. */
    public static final int MAX_ROWS = 1_000;

    /** What the query cache has done for an execution. */
    public enum Outcome {
        HIT,
        MISS,
        /** The database has answered, and the cache mode forbids a put. */
        BYPASSED
    }

    private final ExecutionContext target;
    private final QueryOptions options;
    private Outcome outcome = Outcome.BYPASSED;

    /**
     * Wraps an execution.
     *
     * @param mode null for that of the session
     * @param region null for the default region
     */
    public CacheableExecution(ExecutionContext target, @Nullable CacheMode mode, @Nullable String region) {
        this.target = target;
        options = new Options(target.getQueryOptions(), mode, region);
    }

    /** Returns whether an execution, wrapped or not, is that of the application's query, and not of a loader. */
    public static boolean isOfQuery(ExecutionContext execution) {
        return (execution instanceof CacheableExecution wrapped ? wrapped.target : execution)
                instanceof SqmJdbcExecutionContextAdapter;
    }

    public Outcome outcome() {
        return outcome;
    }

    public void setOutcome(Outcome outcome) {
        this.outcome = outcome;
    }

    private static final class Options extends DelegatingQueryOptions {
        private final @Nullable CacheMode mode;
        private final @Nullable String region;

        Options(QueryOptions target, @Nullable CacheMode mode, @Nullable String region) {
            super(target);
            this.mode = mode;
            this.region = region;
        }

        @Override
        public Boolean isResultCachingEnabled() {
            return true;
        }

        @Override
        public @Nullable CacheMode getCacheMode() {
            return mode;
        }

        @Override
        public @Nullable CacheRetrieveMode getCacheRetrieveMode() {
            return mode == null ? null : mode.getJpaRetrieveMode();
        }

        @Override
        public @Nullable CacheStoreMode getCacheStoreMode() {
            return mode == null ? null : mode.getJpaStoreMode();
        }

        @Override
        public @Nullable String getResultCacheRegionName() {
            return region;
        }
    }

    @Override
    public QueryOptions getQueryOptions() {
        return options;
    }

    /** Keeps a loader out of the queries that Hibernate's statistics list. */
    @Override
    public @Nullable String getQueryIdentifier(String sql) {
        return isOfQuery(target) ? target.getQueryIdentifier(sql) : null;
    }

    @Override
    public boolean isScrollResult() {
        return target.isScrollResult();
    }

    @Override
    public SharedSessionContractImplementor getSession() {
        return target.getSession();
    }

    @Override
    public LoadQueryInfluencers getLoadQueryInfluencers() {
        return target.getLoadQueryInfluencers();
    }

    /** Hibernate needs them only for its own key, which the cache ignores, and fails on an argument that is not {@code Serializable}. */
    @Override
    public QueryParameterBindings getQueryParameterBindings() {
        return QueryParameterBindings.empty();
    }

    @Override
    public Callback getCallback() {
        return target.getCallback();
    }

    @Override
    public boolean hasCallbackActions() {
        return target.hasCallbackActions();
    }

    @Override
    public CollectionKey getCollectionKey() {
        return target.getCollectionKey();
    }

    @Override
    public Object getEntityInstance() {
        return target.getEntityInstance();
    }

    @Override
    public Object getEntityId() {
        return target.getEntityId();
    }

    @Override
    public String getEntityUniqueKeyAttributePath() {
        return target.getEntityUniqueKeyAttributePath();
    }

    @Override
    public Object getEntityUniqueKey() {
        return target.getEntityUniqueKey();
    }

    @Override
    public EntityMappingType getRootEntityDescriptor() {
        return target.getRootEntityDescriptor();
    }

    @Override
    public void registerLoadingEntityHolder(EntityHolder holder) {
        target.registerLoadingEntityHolder(holder);
    }

    @Override
    public void afterStatement(LogicalConnectionImplementor connection) {
        target.afterStatement(connection);
    }

    @Override
    public boolean hasQueryExecutionToBeAddedToStatistics() {
        return target.hasQueryExecutionToBeAddedToStatistics();
    }

    @Override
    public boolean upgradeLocks() {
        return target.upgradeLocks();
    }
}
