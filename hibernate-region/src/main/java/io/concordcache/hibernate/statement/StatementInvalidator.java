package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.DeclaredCall;
import io.concordcache.hibernate.compat.jdbc.ExecutionListener;
import io.concordcache.hibernate.compat.jdbc.ObservedConnections;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryInput;
import io.concordcache.hibernate.compat.query.SelectShape;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.compat.statement.StatementListener;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.PossibleViews;
import io.concordcache.hibernate.database.RowSelector;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.CascadeGraph;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.KeySource;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.Readers;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.mapping.ViewGraph;
import io.concordcache.hibernate.region.KeyedLoads;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.BulkCleanup;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.write.WritePlan;
import io.concordcache.hibernate.write.WriteTranslator;
import io.concordcache.raft.store.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/** Locks the entries and query spaces that a statement changes, before it runs. Thread-safe. */
public final class StatementInvalidator implements StatementListener {
    private final RegionContext context;
    private final Supplier<@Nullable WriteTranslator> translator;
    private final OwnEntryLocker ownEntries;
    private final RowSelector selector;
    private final StatementUnlockWaits unlockWaits;
    private final UncachedSelects uncached;
    private final @Nullable AutomaticQueries automatic;
    private final Consumer<Readers> lateViews = this::clearLateViews;
    private volatile @Nullable KnownCascades cascades;

    private record KnownCascades(DatabaseSchema schema, CascadeGraph graph) {}

    /** @param translator returns null until the session factory has started */
    public StatementInvalidator(RegionContext context, Supplier<@Nullable WriteTranslator> translator) {
        this.context = context;
        this.translator = translator;
        ownEntries = new OwnEntryLocker(context);
        selector = new RowSelector(context::database);
        unlockWaits = new StatementUnlockWaits(context);
        uncached = new UncachedSelects(context);
        automatic = context.settings().automatic() ? new AutomaticQueries(context) : null;
    }

    @Override
    public Runnable beforeMutation(SharedSessionContractImplementor session, Mutation mutation) {
        unlockWaits.beforeMutation(session, mutation);
        Role writer = mutation.target() instanceof EntityPersister entity
                ? new Role(Role.Kind.ENTITY, entity.getRootEntityName())
                : new Role(Role.Kind.COLLECTION, mutation.role());
        SessionLocks locks = TransactionSync.of(session).locks();
        return locks.lockForStatement(locks.trace().during(writer.name(), mutation::describe, () -> {
            WriteContext write = new WriteContext(context, selector, session, mutation, writer);
            mutation.tables().forEach(table -> lockWrite(write, table));
            if (ConnectionObserver.isUnobserved(session)) {
                lockEffects(session, effectsOf(mutation));
            }
        }));
    }

    @Override
    public void onMutationPlanned(SharedSessionContractImplementor session, Mutation mutation) {
        var _ = beforeMutation(session, mutation);
        TransactionSync.of(session).locks().releaseAfterFlush();
    }

    @Override
    public Runnable beforeStatement(
            ExecutionContext execution, JdbcOperationQuery statement, @Nullable JdbcParameterBindings parameters) {
        SharedSessionContractImplementor session = execution.getSession();
        if (BulkStatement.isWrite(statement, session)) {
            return beforeBulkStatement(session, statement);
        }
        WritePlan effects =
                ConnectionObserver.isUnobserved(session) ? effectsOf(statement.getSqlString()) : WritePlan.NOTHING;
        if (!effects.writes()) {
            return beforeQuery(execution, statement, parameters);
        }
        Runnable release = lock(session, statement, () -> lockEffects(session, effects));
        Runnable end = beforeQuery(execution, statement, parameters);
        return () -> {
            end.run();
            release.run();
        };
    }

    /** Returns what the routines and triggers of a statement write. On an unobserved connection, the session must lock that itself. */
    private WritePlan effectsOf(String sql) {
        WriteTranslator known = translator.get();
        return known == null ? WritePlan.NOTHING : known.planOf(sql, true);
    }

    private WritePlan effectsOf(Mutation mutation) {
        String sql = mutation.statements().sql();
        WriteTranslator known = translator.get();
        return known != null && sql.isEmpty() ? known.planOfTriggers(mutation.tables()) : effectsOf(sql);
    }

    private void lockEffects(SharedSessionContractImplementor session, WritePlan effects) {
        new PlanLocker(context, TransactionSync.of(session).locks(), false).lock(effects, new Parameters());
    }

    @Override
    public Runnable beforeCall(SharedSessionContractImplementor session, JdbcOperationQuery call) {
        announce(session, call);
        Runnable release = lock(session, call, () -> {
            if (!call.getAffectedTableNames().isEmpty()) {
                lockSpaces(session, DeclaredCall.clearRoles(session, call));
                lockTables(session, call);
            }
            if (ConnectionObserver.isUnobserved(session)) {
                lockEffects(session, effectsOf(call.getSqlString()));
            }
        });
        TransactionSync.of(session).connection().afterLocksOfCall(call.getSqlString());
        return release;
    }

    private static void announce(SharedSessionContractImplementor session, JdbcOperationQuery statement) {
        TransactionSync.of(session).reads().forgetLastQuery();
        TransactionSync.of(session).connection().beforeBulkStatement(statement.getSqlString());
    }

    /** The statement's plan replaces the tables that Hibernate names, if it is complete and the observer will show the final SQL. */
    private Runnable beforeBulkStatement(SharedSessionContractImplementor session, JdbcOperationQuery statement) {
        announce(session, statement);
        BulkStatement bulk = new BulkStatement(statement, session);
        WritePlan plan = planOf(statement.getSqlString());
        if (plan != null
                && plan.traits().isEmpty()
                && bulk.needsOnlyPlan(plan)
                && !needsPrecautions(bulk)
                && ObservedConnections.isObserved(ConnectionObserver.connectionOf(session))) {
            return lockAtExecution(session, bulk, plan.writes());
        }
        return lock(session, statement, () -> {
            if (plan != null && !bulk.reportsItsTargets()) {
                lockEffects(session, plan);
            } else if (ConnectionObserver.isUnobserved(session)) {
                lockEffects(session, effectsOf(statement.getSqlString()));
            }
            lockTables(session, statement);
        });
    }

    /** A plan does not tell which of its locks are only for missing tables, which may turn out to be views. */
    private boolean needsPrecautions(BulkStatement bulk) {
        PossibleViews unknown = context.database().possibleViews();
        return bulk.targets().stream()
                .anyMatch(table -> !unknown.readersOfMissing(table).isEmpty());
    }

    /** Returns null if the statement is not understood. */
    private @Nullable WritePlan planOf(String sql) {
        WriteTranslator known = translator.get();
        WritePlan plan = known == null ? null : known.planOf(sql, false);
        return plan == null || plan.isOpaque() ? null : plan;
    }

    /** A wrapper of the connection may run further statements, or none that the observer sees. */
    private Runnable lockAtExecution(SharedSessionContractImplementor session, BulkStatement bulk, boolean writes) {
        JdbcOperationQuery statement = bulk.statement();
        List<Runnable> releases = new ArrayList<>();
        Runnable stopListening = ExecutionListener.listen((sql, parameters) -> {
            WritePlan plan = planOf(sql);
            if (plan == null || !plan.isEmpty() || !writes) {
                releases.add(lock(session, statement, () -> lockPlan(session, bulk, plan, parameters)));
            }
        });
        return () -> {
            stopListening.run();
            if (releases.isEmpty()) {
                releases.add(lock(session, statement, () -> lockTables(session, statement)));
            }
            releases.forEach(Runnable::run);
        };
    }

    private void lockPlan(
            SharedSessionContractImplementor session,
            BulkStatement bulk,
            @Nullable WritePlan plan,
            Parameters parameters) {
        if (plan == null) {
            lockTables(session, bulk.statement());
            return;
        }
        SessionLocks locks = TransactionSync.of(session).locks();
        locks.cleanup().discard();
        context.database().lateTables().setLateViewListener(lateViews);
        PlanLocker locker = new PlanLocker(context, locks, true);
        locker.lock(plan, parameters);
        // Cached native queries may name unmapped tables, or spell a table differently.
        lockSpaces(
                session,
                bulk.declaredSpaces().stream()
                        .filter(space -> !locks.hasGuardsFor(KeyCodec.ofQuerySpace(space)))
                        .collect(Collectors.toSet()));
        Set<String> targets = bulk.targets();
        targets.forEach(locks.rows()::recordUpdate);
        if (!bulk.isPlainUpdate()) {
            locker.lockLinksTo(targets);
        }
    }

    /** Returns what to run after the statement. */
    private static Runnable lock(
            SharedSessionContractImplementor session, JdbcOperationQuery statement, Runnable locking) {
        SessionLocks locks = TransactionSync.of(session).locks();
        Runnable release = locks.lockForStatement(locks.trace().during(null, statement::getSqlString, locking));
        Runnable releaseCommitted;
        try {
            releaseCommitted = TransactionSync.of(session).lockIfCommitting(statement.getSqlString());
        } catch (CacheException e) {
            release.run();
            throw e;
        }
        return () -> {
            releaseCommitted.run();
            release.run();
        };
    }

    /** Locks all readers of the tables that the statement names or declares. */
    private void lockTables(SharedSessionContractImplementor session, JdbcOperationQuery statement) {
        BulkStatement bulk = new BulkStatement(statement, session);
        Set<String> spaces = bulk.writtenSpaces();
        BulkCleanup cleanup = TransactionSync.of(session).locks().cleanup();
        if (bulk.isPlainUpdate()) {
            cleanup.discardLinks();
        }
        cleanup.run();
        if (spaces.isEmpty() || bulk.hidesTarget()) {
            clearReaders(session, anyChange(), ClearCause.BULK_STATEMENT);
        }
        for (String space : spaces) {
            MappedTable table = context.mapping().table(SqlNames.normalize(space));
            KnownCascades known = cascadesFor(table.name(), session, statement);
            if (known == null) {
                clearReaders(session, anyChange(), ClearCause.BULK_STATEMENT);
            } else {
                clearAsPrecaution(
                        session,
                        context.database().possibleViews().readersOfMissing(table.name()),
                        ClearCause.BULK_STATEMENT);
                ViewGraph views = context.database().views();
                boolean writesView = !views.tablesBehind(space).isEmpty() && bulk.mayTarget(table);
                for (TableChange change : bulk.changesOf(table, known.schema)) {
                    clearReaders(session, known.graph.closureOf(change), ClearCause.BULK_STATEMENT);
                    if (writesView) {
                        clear(
                                session,
                                views.readersBehind(space, change.type(), known.graph),
                                ClearCause.BULK_STATEMENT);
                    }
                }
            }
        }
        lockSpaces(session, spaces);
    }

    private Runnable beforeQuery(
            ExecutionContext execution, JdbcOperationQuery query, @Nullable JdbcParameterBindings parameters) {
        if (Boolean.TRUE.equals(execution.getQueryOptions().isResultCachingEnabled())
                && !context.sessionFactory().getSessionFactoryOptions().isQueryCacheEnabled()) {
            context.onIgnoredHint();
        }
        context.checkTenant(execution.getSession());
        TransactionSync transaction = TransactionSync.of(execution.getSession());
        long timestamp = unlockWaits.beforeQuery(execution, query);
        BooleanSupplier mayUseSession =
                () -> SelectPolicy.allowsCatalog(context.database(), execution.getSession(), query);
        context.database()
                .lateTables()
                .beforeRead(query.getAffectedTableNames(), execution.getSession(), mayUseSession);
        if (transaction.pending().exist()) {
            transaction.connection().beforeSql(query.getSqlString());
        }
        SelectShape shape = GeneratedSelect.shapeOf(query, execution);
        Runnable endOrigin = transaction.origin().beginQuery(query.getSqlString(), shape);
        Runnable endReads = transaction
                .reads()
                .beginQuery(
                        query,
                        timestamp,
                        parameters,
                        execution.getQueryOptions().getLimit());
        SessionReads.Query started = Objects.requireNonNull(transaction.reads().query());
        started.setShape(shape);
        Runnable report = uncached.begin(execution, transaction.reads(), started, shape);
        transaction.connection().setQueryDue(true);
        if (transaction.view().awaitsProofOfSnapshot()
                && SelectPolicy.isPlainQuery(query, execution.getSession())
                && SelectPolicy.readsInSnapshot(context.database(), query, execution.getSession())) {
            transaction.view().onPlainQuery();
        }
        return () -> {
            endOrigin.run();
            endReads.run();
            report.run();
            transaction.connection().setQueryDue(transaction.reads().query() != null);
        };
    }

    @Override
    public void onResult(
            ExecutionContext execution,
            JdbcOperationQuery statement,
            @Nullable JdbcParameterBindings parameters,
            @Nullable Object result) {
        if (automatic != null) {
            automatic.onResult(execution, statement, parameters, result);
        }
        if (keyedLoadsOf(execution, statement) instanceof KeyedLoads loads) {
            loads.onResult(execution, statement, result);
        }
        TransactionSync transaction = TransactionSync.of(execution.getSession());
        if (transaction.reads().hasQueriedDatabase()) {
            SharedSessionContractImplementor session = execution.getSession();
            context.database()
                    .lateTables()
                    .afterSelect(
                            statement.getSqlString(),
                            statement.getAffectedTableNames(),
                            session,
                            () -> SelectPolicy.allowsCatalog(context.database(), session, statement));
        }
        transaction.reads().onSuccess();
        if (!transaction.view().hasReadPlainly()
                && SelectPolicy.isPlainRead(statement, execution, result)
                && SelectPolicy.readsInSnapshot(context.database(), statement, execution.getSession())) {
            transaction.view().onPlainRead();
        }
        if (transaction.view().mayHaveJustFixedSnapshot()
                && SelectPolicy.fixesSnapshot(statement, execution, result)
                && SelectPolicy.readsInSnapshot(context.database(), statement, execution.getSession())) {
            transaction.view().onSnapshotFixed();
        }
    }

    @Override
    public boolean admitsWithoutHint(
            ExecutionContext execution, JdbcOperationQuery select, JdbcParameterBindings parameters) {
        if (keyedLoadsOf(execution, select) instanceof KeyedLoads loads) {
            return loads.admits(execution, select);
        }
        return automatic != null && automatic.admits(execution, select, parameters);
    }

    /** Returns null unless the statement is a loader's, and the query cache is on. */
    private static @Nullable KeyedLoads keyedLoadsOf(ExecutionContext execution, JdbcOperationQuery statement) {
        return GeneratedSelect.isLoader(statement, execution)
                ? TimestampsRegionImpl.keyedLoadsOf(execution.getSession().getFactory())
                : null;
    }

    @Override
    public void onCacheableQuery(ExecutionContext execution, QueryInput input) {
        SessionReads.Query query =
                TransactionSync.of(execution.getSession()).reads().query();
        if (query != null) {
            if (execution instanceof CacheableExecution) {
                query.setMaxCachedRows(CacheableExecution.MAX_ROWS);
            }
            query.setBoundValues(input.parameters());
            query.setKey(context.keys().ofQuery(input, context.settings().namespace(), execution.getSession()));
        }
    }

    @Override
    public void onMutableColumn(ExecutionContext execution, @Nullable JdbcMapping type, Object value) {
        SessionReads.Query query =
                TransactionSync.of(execution.getSession()).reads().query();
        if (query == null || !query.snapshots().isComplete()) {
            return;
        }
        if (context.values().roundTrips().keepsColumn(type, value, execution.getSession())) {
            query.snapshots().add(value, context.values().marshaller());
        } else {
            query.snapshots().markIncomplete();
        }
    }

    @Override
    public void onFailure(SharedSessionContractImplementor session, RuntimeException failure) {
        TransactionSync.of(session).locks().onStatementFailure(failure);
        if (failure instanceof SQLGrammarException) {
            context.database().lateTables().onInvalidStatement();
        }
    }

    @Override
    public void onCursorOpened(
            ExecutionContext execution, JdbcOperationQuery query, @Nullable JdbcParameterBindings parameters) {
        TransactionSync.of(execution.getSession())
                .reads()
                .onCursorOpened(query, parameters, execution.getQueryOptions().getLimit());
        TransactionSync.of(execution.getSession()).origin().onCursorOpened(GeneratedSelect.shapeOf(query, execution));
    }

    private List<TableChange> anyChange() {
        return context.mapping().graph().tables().stream()
                .map(table -> new TableChange(table, MutationType.UPDATE, null))
                .toList();
    }

    /** @param sqlName that of one of the mutation's tables */
    private void lockWrite(WriteContext write, String sqlName) {
        SharedSessionContractImplementor session = write.session();
        Mutation mutation = write.mutation();
        String table = SqlNames.normalize(sqlName);
        if (mutation.type() == MutationType.INSERT) {
            context.database().awaitSchema(); // it tells that most inserts clear nothing
        }
        KnownCascades known = cascadesFor(table, session, null);
        lockViews(write, sqlName, table, known);
        if (known != null && GuardLocker.tryLock(session, mutation, sqlName)) {
            Set<String> ofOtherTables = new HashSet<>(context.database().graph().querySpacesOf(table));
            ofOtherTables.removeIf(space -> SqlNames.normalize(space).equals(table));
            lockSpaces(session, ofOtherTables); // their formulas and views read this one
        } else {
            recordChange(session, table);
        }
        if (mutation.type() == MutationType.UPDATE
                || context.mapping().joinColumns(write.writer().name()) != null) {
            write.locks().rows().recordUpdate(table);
        }
        List<Dependency> unreported = new ArrayList<>();
        for (Dependency each : context.database().graph().dependenciesOn(table)) {
            if (mutation.type() == MutationType.INSERT
                    && each.use() == Dependency.Use.PRIMARY_ROW
                    && write.writer().kind() == Role.Kind.ENTITY) {
                write.locks().rows().recordInsert(context.handleOf(each.role()));
            }
            if (!write.locks().isEscalated(context.handleOf(each.role()))
                    && !ownEntries.lockIfOwnEntry(write, each)
                    && !isCoveredByKeyTable(write, each)) {
                unreported.add(each);
            }
        }
        if (unreported.isEmpty() && known != null && known.graph.from(table).isEmpty()) {
            return;
        }
        for (RowWrite rows : new MutationTranslator(
                        context,
                        session,
                        mutation,
                        context.mapping().table(table),
                        mutation.statements().values(sqlName))
                .translate()) {
            unreported.stream()
                    .filter(each -> each.isAffectedBy(rows.change())
                            || write.firesTrigger(rows, each)
                            || ownEntries.mayReuseKey(each, rows.type()))
                    .forEach(each -> new DependentLocker(write, rows, each).lock());
            if (known != null) {
                lockCascades(write, rows, known.graph);
            } else if (rows.type() != MutationType.INSERT) {
                clearReaders(session, anyChange(), ClearCause.CASCADE);
            }
        }
    }

    /** Covers the views that are not known yet, and a write through a view. Known views are among the table's dependencies. */
    private void lockViews(WriteContext write, String sqlName, String table, @Nullable KnownCascades known) {
        DatabaseProbe database = context.database();
        PossibleViews unknown = database.possibleViews();
        clearAsPrecaution(
                write.session(),
                known == null ? unknown.readersOfAny(table) : unknown.readersOfMissing(table),
                ClearCause.SUBQUERY);
        ViewGraph views = database.views();
        if (!views.tablesBehind(sqlName).isEmpty()) {
            MutationType type = context.mapping().joinColumns(write.writer().name()) == null
                    ? write.mutation().type()
                    : MutationType.UPDATE;
            CascadeGraph graph = known == null ? views.graph().cascades(List.of()) : known.graph;
            clear(write.session(), views.readersBehind(sqlName, type, graph), ClearCause.SUBQUERY);
        }
    }

    private void lockCascades(WriteContext write, RowWrite rows, CascadeGraph graph) {
        if (graph.from(rows.change().table()).isEmpty()) {
            return;
        }
        CascadeWalk walk = new CascadeWalk(write, graph);
        for (Cascade rule : walk.rulesOf(rows)) {
            graph.closureOf(rule.effect()).forEach(effect -> recordChange(write.session(), effect.table()));
        }
        walk.follow(rows);
    }

    /** An entity with several tables is inserted into, or deleted from, the one with the role's key too. */
    private static boolean isCoveredByKeyTable(WriteContext write, Dependency dependency) {
        KeySource keys = dependency.keys();
        KeySource.Referrers keyTable = keys == null ? null : keys.referrers();
        return keyTable != null
                && (dependency.isPerEntry() || dependency.use() == Dependency.Use.ELEMENTS)
                && write.writer().kind() == Role.Kind.ENTITY
                && write.mutation().type() != MutationType.UPDATE
                && (write.mutation().type() == MutationType.INSERT
                        || write.mutation().tables().stream()
                                .map(SqlNames::normalize)
                                .anyMatch(keyTable.table()::equals));
    }

    /** Precedes a write. Returns null while the schema is unknown. */
    @SuppressWarnings("ReferenceEquality") // a schema is replaced when it changes
    private @Nullable KnownCascades cascadesFor(
            String table, SharedSessionContractImplementor session, @Nullable JdbcOperationQuery statement) {
        DatabaseProbe database = context.database();
        boolean isKnown = database.lateTables()
                .lookForTables(table, session, () -> SelectPolicy.allowsCatalog(database, session, statement));
        database.lateTables().setLateViewListener(lateViews); // this write may miss the views that are found later
        if (!isKnown) {
            return null;
        }
        DatabaseSchema schema = context.database().schema();
        KnownCascades known = cascades;
        if (schema != null && (known == null || known.schema != schema)) {
            known = new KnownCascades(schema, context.mapping().graph().cascades(schema.cascades()));
            cascades = known;
        }
        return known;
    }

    private void clearReaders(
            SharedSessionContractImplementor session, Iterable<TableChange> changes, ClearCause cause) {
        for (TableChange change : changes) {
            recordChange(session, change.table());
            context.database().graph().dependenciesOn(change.table()).stream()
                    .filter(each -> each.isAffectedBy(change))
                    .forEach(each -> TransactionSync.of(session).locks().lockAll(context.handleOf(each.role()), cause));
        }
    }

    private void clear(SharedSessionContractImplementor session, Readers readers, ClearCause cause) {
        if (!readers.spaces().isEmpty()) {
            lockSpaces(session, readers.spaces());
        }
        if (!readers.roles().isEmpty()) {
            SessionLocks locks = TransactionSync.of(session).locks();
            locks.recordWrite();
            readers.roles().forEach(role -> locks.lockAll(context.handleOf(role), cause));
        }
    }

    /** The readers are those of names that may turn out to be views. */
    private void clearAsPrecaution(SharedSessionContractImplementor session, Readers readers, ClearCause cause) {
        if (!readers.isEmpty()) {
            TransactionSync.of(session).locks().lockAsPrecaution(() -> clear(session, readers, cause));
        }
    }

    /** Clears what other nodes may have cached from a view while this one wrote its tables without knowing it. */
    private void clearLateViews(Readers readers) {
        if (readers.isEmpty()) {
            return;
        }
        StoreConnection store = context.store();
        store.runInTime(() -> {
            store.clear(
                    readers.roles().stream().map(context::handleOf).collect(Collectors.toSet()), ClearCause.SUBQUERY);
            if (context.sessionFactory().getCache().getTimestampsCache().getRegion()
                    instanceof TimestampsRegionImpl region) {
                try {
                    readers.spaces().forEach(space -> region.invalidate(KeyCodec.ofQuerySpace(space)));
                } catch (CacheException | StoreException e) {
                    store.clearLater(Set.of(RoleHandle.ofRegion(region)));
                }
            }
        });
    }

    private void recordChange(SharedSessionContractImplementor session, String table) {
        DependencyGraph graph = context.database().graph();
        lockSpaces(session, graph.querySpacesOf(table));
        if (!graph.dependenciesOn(table).isEmpty()) {
            TransactionSync.of(session).locks().recordWrite();
        }
    }

    private static void lockSpaces(SharedSessionContractImplementor session, Set<String> spaces) {
        if (session.getFactory().getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl region) {
            spaces.forEach(space -> region.lock(session, space));
        }
    }
}
