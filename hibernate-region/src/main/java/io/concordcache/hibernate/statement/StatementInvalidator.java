package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.compat.GeneratedSelect;
import io.concordcache.hibernate.compat.Mutation;
import io.concordcache.hibernate.compat.MutationType;
import io.concordcache.hibernate.compat.StatementListener;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** Locks the entries and query spaces that a statement changes, before it runs. Thread-safe. */
public final class StatementInvalidator implements StatementListener {
    private final RegionContext context;
    private final Map<String, String> normalizedNames = new ConcurrentHashMap<>();
    private final Map<String, Reach> cascades = new ConcurrentHashMap<>();

    /** The cascades that start at one table in a schema. */
    private record Reach(DatabaseSchema schema, List<Cascade> cascades) {}

    public StatementInvalidator(RegionContext context) {
        this.context = context;
    }

    @Override
    public Runnable beforeMutation(SharedSessionContractImplementor session, Mutation mutation) {
        return TransactionSync.of(session).locks().lockForStatement(() -> {
            MutationType type = mutation.type();
            Object instance = mutation.instance();
            if (mutation.target() instanceof EntityPersister persister) {
                EntityWrite write = instance != null && persister.isInstance(instance)
                        ? new EntityWrite(session, persister, type, instance)
                        : null;

                Set<String> columns = write == null ? null : write.columns(context.mapping());
                tables(mutation)
                        .forEach(table -> lock(
                                session, new TableChange(table, type, columns), persister.getRootEntityName(), write));
            } else {
                String role = mutation.role();
                Set<String> columns = context.mapping().joinColumns(role);
                tables(mutation)
                        .forEach(table -> lock(
                                session,
                                new TableChange(table, columns == null ? type : MutationType.UPDATE, columns),
                                role,
                                null));
            }
        });
    }

    private Stream<String> tables(Mutation mutation) {
        return mutation.tables().stream().map(table -> normalizedNames.computeIfAbsent(table, SqlNames::normalize));
    }

    @Override
    public void onMutationPlanned(SharedSessionContractImplementor session, Mutation mutation) {
        var unused = beforeMutation(session, mutation);
        TransactionSync.of(session).locks().releaseAfterFlush();
    }

    @Override
    public Runnable beforeStatement(ExecutionContext execution, JdbcOperationQuery statement) {
        return BulkStatements.isWrite(statement)
                ? beforeBulkStatement(execution.getSession(), statement)
                : beforeQuery(execution, statement);
    }

    private Runnable beforeBulkStatement(SharedSessionContractImplementor session, JdbcOperationQuery statement) {
        return TransactionSync.of(session).locks().lockForStatement(() -> {
            Set<String> spaces = BulkStatements.writtenSpaces(statement);
            if (spaces.isEmpty()) {
                anyChange().forEach(change -> lockReaders(session, change, null, null));
            }
            for (String space : spaces) {
                String table = SqlNames.normalize(space);
                lock(session, new TableChange(table, MutationType.UPDATE, null), null, null);
                if (BulkStatements.mayDelete(statement)) {
                    lock(session, new TableChange(table, MutationType.DELETE, null), null, null);
                }
            }
            lockSpaces(session, spaces);
        });
    }

    private Runnable beforeQuery(ExecutionContext execution, JdbcOperationQuery query) {
        context.database().beforeRead(query.getAffectedTableNames(), execution.getSession());
        TransactionSync transaction = TransactionSync.of(execution.getSession());
        return inOrder(
                transaction.origin().beginQuery(query.getSqlString(), GeneratedSelect.shapeOf(query, execution)),
                transaction.reads().beginQuery(query));
    }

    private static Runnable inOrder(Runnable first, Runnable second) {
        return () -> {
            first.run();
            second.run();
        };
    }

    @Override
    public void onCursorOpened(ExecutionContext execution, JdbcOperationQuery query) {
        TransactionSync.of(execution.getSession()).origin().onCursorOpened(GeneratedSelect.shapeOf(query, execution));
    }

    private List<TableChange> anyChange() {
        return context.mapping().graph().tables().stream()
                .map(table -> new TableChange(table, MutationType.UPDATE, null))
                .toList();
    }

    /** @param writer the name of the role through which Hibernate writes, or null */
    private void lock(
            SharedSessionContractImplementor session,
            TableChange change,
            @Nullable String writer,
            @Nullable EntityWrite write) {
        context.database().beforeWrite(change.table(), session);
        lockReaders(session, change, writer, write);
        if (change.type() != MutationType.INSERT) {
            effectsOf(change).forEach(effect -> lockReaders(session, effect, null, null));
        }
    }

    @SuppressWarnings("ReferenceEquality") // a schema is replaced when it changes
    private List<TableChange> effectsOf(TableChange change) {
        DatabaseSchema schema = context.database().schema();
        if (schema == null) {
            return anyChange();
        }
        DependencyGraph graph = context.mapping().graph();
        Reach reach = cascades.get(change.table());
        if (reach == null || reach.schema != schema) {
            reach = new Reach(schema, graph.cascadesFrom(change.table(), schema.cascades()));
            if (graph.tables().contains(change.table())) {
                cascades.put(change.table(), reach);
            }
        }
        List<Cascade> possible = reach.cascades;
        return possible.isEmpty()
                ? List.of()
                : possible.stream()
                        .filter(each -> each.isCausedBy(change))
                        .map(Cascade::effect)
                        .toList();
    }

    private void lockReaders(
            SharedSessionContractImplementor session,
            TableChange change,
            @Nullable String writer,
            @Nullable EntityWrite write) {
        DependencyGraph graph = context.mapping().graph();
        lockSpaces(session, graph.querySpacesOf(change.table()));
        for (Dependency dependency : graph.dependenciesOn(change.table())) {
            TransactionSync.of(session).locks().recordWrite();
            if ((dependency.isAffectedBy(change) || mayReuseKey(dependency, change))
                    && CacheMapping.access(session.getFactory(), dependency.role()) instanceof DomainAccess access) {
                List<Object> keys = unreportedKeys(session, dependency, change, writer, write);
                if (keys == null) {
                    access.lockAll(session);
                } else {
                    keys.forEach(key -> access.lock(session, key));
                }
            }
        }
    }

    /** Returns whether an insert may take the key of a row that plain SQL has deleted, and that is still cached. */
    private boolean mayReuseKey(Dependency dependency, TableChange change) {
        return change.type() == MutationType.INSERT
                && dependency.use() == Dependency.Use.PRIMARY_ROW
                && context.freshness().watches(dependency.role());
    }

    /** Returns the changed keys that Hibernate may not lock itself, or null if any may have changed. */
    private @Nullable List<Object> unreportedKeys(
            SharedSessionContractImplementor session,
            Dependency dependency,
            TableChange change,
            @Nullable String writer,
            @Nullable EntityWrite write) {
        Role role = dependency.role();
        if (!dependency.isPerEntry() || !role.name().equals(writer)) {
            return write == null ? null : write.collectionKeys(dependency);
        }
        // In a stateful session's transaction, WatchedInsertListener locks the exact keys before the commit.
        if (mayReuseKey(dependency, change) && !(session instanceof EventSource && session.isTransactionInProgress())) {
            return write != null && role.kind() == Role.Kind.ENTITY && write.hasIdBeforeInsert()
                    ? List.of(write.cacheKey())
                    : null;
        }
        if (session instanceof EventSource) {
            // A forced version increment has no instance, and Hibernate 6.6 does not report it.
            return write == null && role.kind() == Role.Kind.ENTITY && change.type() == MutationType.UPDATE
                    ? null
                    : List.of();
        }
        if (write == null || role.kind() != Role.Kind.ENTITY) {
            return null;
        }
        return change.type() == MutationType.INSERT ? List.of() : List.of(write.cacheKey());
    }

    private static void lockSpaces(SharedSessionContractImplementor session, Set<String> spaces) {
        if (session.getFactory().getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl region) {
            spaces.forEach(space -> region.lock(session, space));
        }
    }
}
