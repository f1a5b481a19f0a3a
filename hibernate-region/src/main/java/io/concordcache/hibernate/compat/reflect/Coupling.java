package io.concordcache.hibernate.compat.reflect;

import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of Hibernate that the cache knows by name: those that it accesses by reflection, intercepts in a proxy, or looks for on the stack.
 * Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // the members are never changed
public enum Coupling {
    PROPERTY_IS_UPDATABLE(Need.ALWAYS, "mapping.Property#isUpdatable/0", "mapping.Property#isUpdateable/0"),
    FOREIGN_KEYS(Need.ALWAYS, "mapping.Table#getForeignKeys/0"),
    GENERATORS(
            Need.ALWAYS,
            "persister.entity.EntityPersister#getGenerators/0",
            "tuple.entity.EntityMetamodel#getGenerators/0"),
    ENTITY_METAMODEL(Need.BEFORE_7_2, "persister.entity.EntityPersister#getEntityMetamodel/0"),
    EVENT_SESSION(Need.ALWAYS, "event.spi.AbstractEvent#getSession/0"),
    REFERENCE_IS_EAGER(Need.ALWAYS, "type.EntityType#eager"),
    FETCHES(Need.ALWAYS, "sql.results.graph.FetchParent#getFetches/0"),
    SELECT_RESULTS(
            Need.ALWAYS,
            "sql.ast.tree.select.SelectStatement#getDomainResultDescriptors/0",
            "sql.ast.spi.query.select.SelectStatement#getDomainResultDescriptors/0"),
    SELECTION_TYPE(
            Need.ALWAYS,
            "sql.ast.spi.SqlSelection#getExpressionType/0",
            "sql.ast.spi.query.select.SqlSelection#getExpressionType/0"),
    CASCADE_STYLE(Need.ALWAYS, "mapping.Property#getCascadeStyle/0"),
    DELETES_ORPHANS(
            Need.ALWAYS, "engine.spi.CascadeStyle#hasOrphanDelete/0", "cascade.spi.CascadeStyle#hasOrphanDelete/0"),

    PARAMETER_LIMITS(Need.FROM_8, "dialect.Dialect#getParameterLimits/0"),
    MAX_PARAMETERS(
            Need.ALWAYS,
            "dialect.jdbc.spi.ParameterLimits#parameterCountLimit/0",
            "dialect.Dialect#getParameterCountLimit/0"),
    MAX_IN_LIST(
            Need.ALWAYS,
            "dialect.jdbc.spi.ParameterLimits#inExpressionCountLimit/0",
            "dialect.Dialect#getInExpressionCountLimit/0"),
    SINGLE_ROW_TABLE(Need.FROM_8, "dialect.Dialect#getSingleRowTableSupport/0"),
    FROM_DUAL(
            Need.ALWAYS,
            "dialect.sql.ast.spi.SingleRowTableSupport#getSelectOnlyFromClause/0",
            "dialect.Dialect#getFromDualForSelectOnly/0"),
    STRING_SEMANTICS(Need.FROM_8, "dialect.Dialect#getStringValueSemantics/0"),
    EMPTY_STRING_IS_NULL(
            Need.ALWAYS,
            "dialect.type.spi.StringValueSemantics#treatsEmptyStringAsNull/0",
            "dialect.Dialect#isEmptyStringTreatedAsNull/0"),
    FAILED_VERSION_CHECK(
            Need.ALWAYS,
            "dialect.lock.OptimisticEntityLockException#new/2",
            "dialect.lock.internal.OptimisticEntityLockException#new/2"),
    LOCKED_ENTITY(
            Need.ALWAYS,
            "dialect.lock.LockingStrategyException#getEntity/0",
            "dialect.lock.spi.LockingStrategyException#getEntity/0"),

    MAPPING_PRODUCER(
            Need.ALWAYS,
            "sql.exec.spi.JdbcSelect#getJdbcValuesMappingProducer/0",
            "sql.exec.spi.JdbcOperationQuerySelect#getJdbcValuesMappingProducer/0"),
    BUILD_PRODUCER(Need.ALWAYS, "sql.results.jdbc.spi.JdbcValuesMappingProducerProvider#buildMappingProducer/2"),
    FACTORY_CACHE(Need.ALWAYS, "internal.SessionFactoryImpl#cacheAccess"),
    FACTORY_JDBC_SERVICES(Need.WRAPPED_FACTORY, "internal.SessionFactoryImpl#jdbcServices"),
    MEMOIZED_SERVICES(Need.WRAPPED_FACTORY, "service.internal.AbstractServiceRegistryImpl#initializedServiceByRole"),
    NATIVE_MUTATION(
            Need.ALWAYS,
            "sql.exec.internal.JdbcOperationQueryMutationNative#new/3",
            "sql.exec.spi.JdbcOperationQueryMutationNative#new/3"),
    CREATE_EXECUTOR(Need.ALWAYS, "engine.jdbc.mutation.spi.MutationExecutorService#createExecutor/3"),
    EXECUTE_MUTATION(Need.ALWAYS, "engine.jdbc.mutation.MutationExecutor#execute/5"),
    MUTATION_TARGET(Need.ALWAYS, "sql.model.MutationOperationGroup#getMutationTarget/0"),
    MUTATION_TYPE(Need.ALWAYS, "sql.model.MutationOperationGroup#getMutationType/0"),
    MUTATION_OPERATION(Need.ALWAYS, "sql.model.MutationOperationGroup#getOperation/int"),
    MUTATION_TABLE(
            Need.ALWAYS,
            "sql.model.MutationOperation#getTableDetails/0",
            "sql.spi.mutation.MutationOperation#getTableDetails/0"),
    MUTATION_SQL(
            Need.ALWAYS,
            "sql.model.PreparableMutationOperation#getSqlString/0",
            "sql.spi.mutation.jdbc.PreparableMutationOperation#getSqlString/0"),
    PLAIN_UPDATE(
            Need.ALWAYS, "sql.model.jdbc.JdbcUpdateMutation#new/6", "sql.spi.mutation.jdbc.JdbcUpdateMutation#new/6"),
    BOUND_PARAMETER(Need.ALWAYS, "engine.jdbc.mutation.spi.Binding#getValueDescriptor/0"),
    PARAMETER_USAGE(
            Need.ALWAYS,
            "sql.model.jdbc.JdbcValueDescriptor#getUsage/0",
            "sql.spi.mutation.jdbc.JdbcValueDescriptor#getUsage/0"),
    MUTATION_ROLE(Need.ALWAYS, "sql.model.MutationTarget#getRolePath/0"),
    SCHEMA_TARGET(Need.ALWAYS, "tool.schema.internal.HibernateSchemaManagementTool#customTarget"),
    COORDINATOR_BUILDER(
            Need.ALWAYS,
            "internal.SessionFactoryImpl#transactionCoordinatorBuilder",
            "internal.FastSessionServices#transactionCoordinatorBuilder"),
    SESSION_SERVICES(Need.BEFORE_7, "engine.spi.SessionFactoryImplementor#getFastSessionServices/0"),
    BUILD_COORDINATOR(
            Need.ALWAYS, "resource.transaction.spi.TransactionCoordinatorBuilder#buildTransactionCoordinator/2"),
    LOGICAL_CONNECTION(Need.ALWAYS, "engine.jdbc.internal.JdbcCoordinatorImpl#logicalConnection"),
    MARK_ROLLBACK_ONLY(Need.FROM_7_4, "resource.jdbc.spi.LogicalConnectionImplementor#markRollbackOnly/0"),
    RELEASE_MODE(Need.FROM_8, "resource.jdbc.spi.LogicalConnectionImplementor#resolvedConnectionReleaseMode/0"),
    STATEMENT_INSPECTOR(Need.ALWAYS, "internal.JdbcSessionContextImpl#statementInspector"),
    STATEMENT_PREPARER(Need.ALWAYS, "engine.jdbc.internal.JdbcCoordinatorImpl#statementPreparer"),
    MUTATION_PREPARER(Need.ALWAYS, "engine.jdbc.internal.JdbcCoordinatorImpl#mutationStatementPreparer"),
    EXCEPTION_CONVERTER(Need.ALWAYS, "internal.AbstractSharedSessionContract#exceptionConverter"),
    UPGRADE_LOCK(Need.ALWAYS, "loader.ast.internal.LoaderHelper#upgradeLock/4"),
    JDBC_COORDINATOR(Need.ALWAYS, "internal.AbstractSharedSessionContract#jdbcCoordinator"),
    COORDINATE_WORK(Need.ALWAYS, "engine.jdbc.spi.JdbcCoordinator#coordinateWork/1"),
    STATELESS_REFRESH(Need.ALWAYS, "internal.StatelessSessionImpl#refresh/3"),

    BUILD_RESULT_MAPPING(Need.ALWAYS, "sql.results.jdbc.spi.JdbcValuesMappingProducerProvider#buildResultSetMapping/3"),
    CALL_RESULT_MAPPINGS(
            Need.ALWAYS,
            "procedure.internal.ProcedureCallImpl#getResultSetMappings/0",
            "procedure.internal.ProcedureCallImpl#getResultSetMapping/0"),
    RESULT_BUILDERS(
            Need.ALWAYS,
            "query.results.spi.ResultSetMapping#getResultBuilders/0",
            "query.results.ResultSetMapping#getResultBuilders/0"),
    CALL_RESULT_CLASS(Need.ALWAYS, "procedure.internal.EntityDomainResultBuilder#entityDescriptor"),
    INTERPRET_CALL(Need.ALWAYS, "procedure.spi.CallableStatementSupport#interpretCall/1"),

    ROWS_TO_SKIP(
            Need.QUERY_CACHE,
            "sql.exec.spi.JdbcSelect#getRowsToSkip/0",
            "sql.exec.spi.JdbcOperationQuerySelect#getRowsToSkip/0"),
    MAX_ROWS(
            Need.QUERY_CACHE,
            "sql.exec.spi.JdbcSelect#getMaxRows/0",
            "sql.exec.spi.JdbcOperationQuerySelect#getMaxRows/0"),
    QUERY_OF_EXECUTION(Need.QUERY_CACHE, "query.sqm.internal.SqmJdbcExecutionContextAdapter#sqmExecutionContext"),
    COUNTED_QUERY(Need.QUERY_CACHE, "query.internal.DelegatingDomainQueryExecutionContext#delegate"),
    RESULT_ROWS(Need.QUERY_CACHE, "cache.internal.QueryResultsCacheImpl$CacheItem#results"),
    RESULT_TIMESTAMP(Need.QUERY_CACHE, "cache.internal.QueryResultsCacheImpl$CacheItem#timestamp"),
    NEW_RESULT(Need.SPEED, "cache.internal.QueryResultsCacheImpl$CacheItem#init/2"),
    EVICT_QUERY_REGIONS(Need.QUERY_CACHE, "Cache#evictQueryRegions/0"),
    RESULT_SELECTIONS(Need.QUERY_CACHE, "sql.results.jdbc.internal.JdbcValuesResultSetImpl#sqlSelections"),
    RESULT_PUTS(Need.QUERY_CACHE, "sql.results.jdbc.internal.JdbcValuesResultSetImpl#queryCachePutManager"),
    COLUMN_NAMES(Need.QUERY_CACHE, "sql.results.jdbc.internal.CachedJdbcValuesMetadata#columnNames"),
    COLUMN_TYPES(Need.QUERY_CACHE, "sql.results.jdbc.internal.CachedJdbcValuesMetadata#types"),
    COLUMN_INDEXES(
            Need.INDEXED_COLUMNS, "sql.results.jdbc.internal.CachedJdbcValuesMetadata#valueIndexesToCacheIndexes"),
    NEW_COLUMNS(
            Need.QUERY_CACHE,
            "sql.results.jdbc.internal.CachedJdbcValuesMetadata#new/3",
            "sql.results.jdbc.internal.CachedJdbcValuesMetadata#new/2"),

    QUEUE_FACTORY(Need.FROM_8, "engine.spi.SessionFactoryImplementor#getActionQueueFactory/0"),
    QUEUE_TYPE(Need.FROM_8, "action.queue.spi.ActionQueueFactory#getConfiguredQueueType/0"),
    TABLE_DESCRIPTORS(Need.GRAPH_FLUSH, "persister.entity.EntityPersister#getTableDescriptors/0"),
    TABLE_IS_INVERSE(Need.GRAPH_FLUSH, "action.queue.spi.meta.EntityTableDescriptor#isInverse/0"),
    TABLE_NAME(Need.GRAPH_FLUSH, "action.queue.spi.meta.EntityTableDescriptor#name/0"),
    OPERATION_KIND(Need.GRAPH_FLUSH, "action.queue.spi.plan.FlushOperation#getKind/0"),
    OPERATION_TABLE(Need.GRAPH_FLUSH, "action.queue.spi.plan.FlushOperation#getTableExpression/0"),
    OPERATION_TABLE_DESCRIPTOR(Need.GRAPH_FLUSH, "action.queue.spi.plan.FlushOperation#getMutatingTableDescriptor/0"),
    OPERATION_STATEMENT(Need.GRAPH_FLUSH, "action.queue.spi.plan.FlushOperation#getJdbcOperation/0"),
    OPERATION_BIND_PLAN(Need.GRAPH_FLUSH, "action.queue.spi.plan.FlushOperation#getBindPlan/0"),
    INSERTED_STATE(Need.GRAPH_FLUSH, "action.internal.AbstractEntityInsertAction#state"),
    UPDATED_STATE(Need.GRAPH_FLUSH, "action.internal.EntityUpdateAction#state"),
    BIND_VALUES(Need.GRAPH_FLUSH, "action.queue.spi.bind.BindPlan#bindValues/3"),
    NEW_BINDINGS(Need.GRAPH_FLUSH, "action.queue.spi.bind.JdbcValueBindings#new/2"),
    BINDING_GROUP(Need.GRAPH_FLUSH, "action.queue.spi.bind.JdbcValueBindings#getBindingGroup/0"),

    MULTI_ID_LOADER(Need.ALWAYS, "persister.entity.AbstractEntityPersister#multiIdLoader"),
    MULTI_ID_LOAD(Need.ALWAYS, "loader.ast.spi.MultiIdEntityLoader#load/3"),
    MULTI_ID_ORDER(
            Need.ALWAYS,
            "loader.ast.spi.MultiLoadOptions#isOrderReturnEnabled/0",
            "loader.ast.spi.MultiLoadOptions#getOrderingMode/0"),
    MULTI_ID_REMOVALS(Need.FROM_7_4, "loader.ast.spi.MultiLoadOptions#getRemovalsMode/0"),
    MULTI_ID_READ_ONLY(Need.FROM_7, "loader.ast.spi.MultiIdLoadOptions#getReadOnly/1"),
    LOADER_SELECT(
            Need.ALWAYS,
            "loader.ast.internal.LoaderSelectBuilder#createSelect/10",
            "loader.ast.internal.LoaderSelectBuilder#createSelect/9"),
    NEW_ALIASES(Need.ALWAYS, "sql.ast.spi.SqlAliasBaseManager#new/0", "sql.ast.spi.creation.SqlAliasBaseManager#new/0"),
    EAGER_COLLECTIONS(Need.ALWAYS, "engine.internal.StatefulPersistenceContext#nonlazyCollections"),
    TREATED_SUBGRAPHS(Need.FROM_8, "graph.spi.GraphImplementor#getTreatedSubgraphs/0"),
    GRAPH_NODE_OPTIONS(Need.FROM_8, "graph.AttributeNode#getOptions/0"),
    ENTRY_BUILDER(Need.ALWAYS, "persister.entity.AbstractEntityPersister#cacheEntryHelper"),

    FETCH_ASSEMBLER(Need.ALWAYS, "sql.results.graph.basic.BasicFetch#assembler"),
    ASSEMBLER_POSITION(Need.ALWAYS, "sql.results.graph.basic.BasicResultAssembler#valuesArrayPosition"),
    COLLECTION_PRODUCER(
            Need.ALWAYS, "sql.results.graph.collection.internal.CollectionDomainResult#initializerProducer"),
    COMPOSITE_USER_TYPE(Need.ALWAYS, "type.UserComponentType#compositeUserType"),
    CONVERTED_TYPE_PLAN(Need.ALWAYS, "type.internal.CustomMutabilityConvertedBasicTypeImpl#mutabilityPlan"),
    PLAN_CONVERTER(
            Need.ALWAYS,
            "type.descriptor.converter.internal.AttributeConverterMutabilityPlan#converter",
            "type.descriptor.converter.internal.AttributeConverterMutabilityPlanImpl#converter"),

    LISTENER_GROUPS(
            Need.ALWAYS,
            "engine.spi.SessionFactoryImplementor#getEventListenerGroups/0",
            "engine.spi.SessionFactoryImplementor#getFastSessionServices/0"),
    PRE_LOAD_LISTENERS(
            Need.ALWAYS,
            "event.service.spi.EventListenerGroups#eventListenerGroup_PRE_LOAD",
            "internal.FastSessionServices#eventListenerGroup_PRE_LOAD"),
    PRE_INSERT_LISTENERS(
            Need.ALWAYS,
            "event.service.spi.EventListenerGroups#eventListenerGroup_PRE_INSERT",
            "internal.FastSessionServices#eventListenerGroup_PRE_INSERT"),
    PRE_UPDATE_LISTENERS(
            Need.ALWAYS,
            "event.service.spi.EventListenerGroups#eventListenerGroup_PRE_UPDATE",
            "internal.FastSessionServices#eventListenerGroup_PRE_UPDATE"),
    GROUP_LISTENERS(Need.ALWAYS, "event.service.spi.EventListenerGroup#listeners/0"),

    PERSIST(Need.ALWAYS, "event.spi.PersistEventListener#onPersist/1"),
    CACHE_RESTRICTIONS(Need.FROM_8, "persister.entity.AbstractEntityPersister#cacheRestrictions"),
    REFERENCE_RESTRICTION(Need.FROM_8, "mapping.ToOne#getSqlRestriction/0"),
    REFERENCE_HAS_FILTER(Need.FROM_8, "metamodel.mapping.internal.ToOneAttributeMapping#hasFilterForLoadByKey/0"),
    COLLECTION_READ_ONLY(Need.FROM_7_4, "engine.spi.CollectionEntry#setReadOnly/2"),
    TEMPORAL_IDENTIFIER(Need.FROM_7_4, "engine.spi.LoadQueryInfluencers#getTemporalIdentifier/0"),
    AUXILIARY_COLUMN(Need.FROM_7_4, "mapping.RootClass#getAuxiliaryColumn/1"),
    AUXILIARY_MAPPING(Need.FROM_7_4, "metamodel.mapping.EntityMappingType#getAuxiliaryMapping/0"),

    COMPLETION_CALLBACKS(
            Need.SPEED,
            "engine.internal.AbstractTransactionCompletionProcessQueue#processes",
            "engine.spi.ActionQueue$AbstractTransactionCompletionProcessQueue#processes"),
    INSERTED_KEYS(Need.SPEED, "engine.internal.StatefulPersistenceContext#insertedKeysMap"),
    NATURAL_ID_CHECK(Need.SPEED, "engine.spi.NaturalIdResolutions#cacheResolutionFromLoad/3"),
    MULTI_NATURAL_ID_LOAD(Need.SPEED, "loader.ast.spi.MultiNaturalIdLoader#multiLoad/3"),
    BEFORE_COMPLETION(Need.SPEED, "resource.jdbc.spi.JdbcSessionOwner#beforeTransactionCompletion/0"),
    TRANSIENCE_CHECK(Need.ALWAYS, "persister.entity.EntityPersister#isTransient/2");

    /** When a member must exist. */
    public enum Need {
        ALWAYS,
        BEFORE_7,
        BEFORE_7_2,
        FROM_7,
        FROM_7_4,
        FROM_8,
        QUERY_CACHE,
        /** The query cache is on, and the constructor of its column metadata takes indexes. */
        INDEXED_COLUMNS,
        GRAPH_FLUSH,
        /** The application has wrapped the region factory in its own. */
        WRAPPED_FACTORY,
        /** Never: its absence costs only round trips or memory. */
        SPEED
    }

    private final Need need;
    private final String description;
    private final @Nullable Member member;

    /** @param alternatives as {@link Members#find} takes them, below {@code org.hibernate}; the first that exists counts */
    Coupling(Need need, String... alternatives) {
        this.need = need;
        description = "org.hibernate." + alternatives[0].replaceFirst("/.*", "()");
        member = Stream.of(alternatives)
                .flatMap(each -> Members.find("org.hibernate." + each).stream())
                .findFirst()
                .orElse(null);
    }

    /** Describes the members of this need that are absent or inaccessible. */
    public static List<String> missing(Need need) {
        return Stream.of(values())
                .filter(each -> each.need == need && !each.exists())
                .map(each -> each.description)
                .toList();
    }

    public boolean exists() {
        return member != null;
    }

    public boolean hasName(String name) {
        return member != null && member.getName().equals(name);
    }

    public boolean isMemberOf(Object target) {
        return member != null && member.getDeclaringClass().isInstance(target);
    }

    public Member member() {
        return Objects.requireNonNull(member, description);
    }

    /** Returns the class that declares the member. */
    public Class<?> owner() {
        return member().getDeclaringClass();
    }

    /** Calls the constructor. */
    public Object newInstance(Object... arguments) {
        try {
            return ((Constructor<?>) member()).newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + description, e);
        }
    }

    /** Reads the field, or calls the method. */
    @Nullable
    public Object getOrNull(Object target, Object... arguments) {
        return Members.get(member(), target, arguments);
    }

    public Object get(Object target) {
        return Objects.requireNonNull(getOrNull(target), description);
    }
}
