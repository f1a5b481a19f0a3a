package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.statement.BoundValues;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.region.RegionContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Translates one of Hibernate's mutations into the writes of a table's rows. */
final class MutationTranslator {
    private final RegionContext context;
    private final SharedSessionContractImplementor session;
    private final Mutation mutation;
    private final MappedTable table;
    private final @Nullable BoundValues bound;

    MutationTranslator(
            RegionContext context,
            SharedSessionContractImplementor session,
            Mutation mutation,
            MappedTable table,
            @Nullable BoundValues bound) {
        this.context = context;
        this.session = session;
        this.mutation = mutation;
        this.table = table;
        this.bound = bound;
    }

    /** Returns two writes for an upsert, and otherwise one. */
    List<RowWrite> translate() {
        return mutation.target() instanceof EntityPersister persister
                ? ofEntity(persister)
                : List.of(ofCollection((CollectionPersister) mutation.target()));
    }

    private List<RowWrite> ofEntity(EntityPersister persister) {
        Object instance = mutation.instance();
        EntityRow entity = rowOf(persister, instance != null && persister.isInstance(instance) ? instance : null);
        MutationType type = mutation.type();
        Set<String> written = bound != null
                ? normalize(bound.assigned()).columns()
                : entity.writtenBy(type).keySet();
        Object[] planned = mutation.statements().state();
        RowValues assigned = planned != null ? entity.valuesOf(planned, entity.writtenBy(type)) : assigned();
        RowValues where = restrictions().with(entity.id(mutation.statements().id()));
        if (type == MutationType.INSERT) {
            return List.of(insert(entity, written, assigned.with(where)));
        }
        RowSet rows = RowSet.matching(table, where.has(entity.idColumns()) ? where : where.with(entity.id()));
        if (type == MutationType.DELETE) {
            return List.of(
                    new RowWrite(new TableChange(table.name(), type, null), rows, RowValues.EMPTY, Set.of(), entity));
        }
        RowWrite update = update(entity, rows, written, assigned);
        return session instanceof EventSource || mutation.statements().arePlainUpdates() || !Callers.isUpsert()
                ? List.of(update)
                : List.of(update, insert(entity, written, rows.example().with(assigned)));
    }

    private RowWrite insert(EntityRow entity, Set<String> written, RowValues given) {
        Set<String> replaced = replacedByInsert();
        RowValues assigned = given.filter(column -> !replaced.contains(column));
        Set<String> opaque = new HashSet<>(written);
        opaque.addAll(replaced);
        opaque.addAll(entity.idColumns());
        entity.attributes().forEach((column, attribute) -> {
            if (!attribute.isInserted() && !table.isJoinColumn(column)) {
                opaque.add(column);
            }
        });
        for (String column : table.columns()) {
            if (!assigned.columns().contains(column) && hasDefault(column)) {
                opaque.add(column);
            }
        }
        opaque.removeAll(assigned.columns());
        Set<String> columns = new HashSet<>(entity.layout().mapped());
        columns.addAll(written);
        columns.addAll(opaque);
        return new RowWrite(
                new TableChange(table.name(), MutationType.INSERT, columns),
                RowSet.matching(table, RowValues.EMPTY),
                assigned,
                opaque,
                entity);
    }

    private RowWrite update(EntityRow entity, RowSet rows, Set<String> written, RowValues assigned) {
        Set<String> columns = new HashSet<>(table.generated());
        List<String> computed = computed();
        columns.addAll(computed);
        columns.addAll(written);
        RowValues known = assigned.filter(column -> !computed.contains(column)
                && (bound != null || !table.generated().contains(column)));
        Set<String> opaque = new HashSet<>(columns);
        opaque.removeAll(known.columns());
        if (!written.isEmpty()) {
            columns.addAll(table.readOnly());
        }
        return new RowWrite(
                new TableChange(
                        table.name(), MutationType.UPDATE, entity.layout().writesAnyColumn() ? null : columns),
                rows,
                known,
                opaque,
                entity);
    }

    private RowWrite ofCollection(CollectionPersister collection) {
        Set<String> joinColumns = context.mapping().joinColumns(collection.getRole());
        List<String> computed = joinColumns == null ? List.of() : computed();
        TableChange change = joinColumns == null
                ? new TableChange(table.name(), mutation.type(), null)
                : new TableChange(
                        table.name(),
                        MutationType.UPDATE,
                        Stream.concat(joinColumns.stream(), computed.stream()).collect(Collectors.toSet()));
        Set<String> replaced = change.type() == MutationType.INSERT ? replacedByInsert() : Set.copyOf(computed);
        RowValues assigned = assigned().filter(column -> !replaced.contains(column));
        Set<String> opaque = new HashSet<>(
                bound == null || change.type() == MutationType.INSERT
                        ? table.columns()
                        : normalize(bound.assigned()).columns());
        opaque.addAll(computed);
        opaque.removeAll(assigned.columns());
        RowValues where = restrictions();
        return new RowWrite(
                change,
                RowSet.matching(table, where),
                assigned,
                opaque,
                joinColumns == null ? null : elementOf(collection, where));
    }

    /** Returns the session's instance of the row that a one-to-many collection updates, or null. */
    private @Nullable EntityRow elementOf(CollectionPersister collection, RowValues where) {
        EntityPersister elements = ((EntityMappingType)
                        collection.getAttributeMapping().getElementDescriptor().getPartMappingType())
                .getEntityPersister();
        Object id = table.rowKey().size() == 1 ? where.get(table.rowKey()).get(0) : null;
        PersistenceContext entities = session.getPersistenceContextInternal();
        Object element =
                elements.getIdentifierType().getReturnedClass() instanceof Class<?> idClass && idClass.isInstance(id)
                        ? entities.getEntity(session.generateEntityKey(id, elements))
                        : mutation.instance();
        EntityEntry entry = element == null || !(session instanceof EventSource) ? null : entities.getEntry(element);
        EntityRow row = entry == null ? null : rowOf(entry.getPersister(), element);
        return row != null
                        && !row.idColumns().isEmpty()
                        && row.idColumns().stream().allMatch(column -> row.id().agrees(where, column))
                ? row
                : null;
    }

    private EntityRow rowOf(EntityPersister persister, @Nullable Object instance) {
        return new EntityRow(
                session,
                persister,
                context.mapping().entity(persister.getEntityName()).layout(),
                table,
                instance);
    }

    /** Returns the columns that the database sets in an update. */
    private List<String> computed() {
        DatabaseSchema schema = context.database().schema();
        return schema == null
                ? List.of()
                : schema.computed().getOrDefault(table.name(), Set.of()).stream()
                        .filter(column -> !table.rowKey().contains(column))
                        .toList();
    }

    /** Returns the mapped columns in which an insert may store other values than it was given. */
    private Set<String> replacedByInsert() {
        DatabaseSchema schema = context.database().schema();
        DatabaseSchema.Traits traits = schema == null ? null : schema.traits().get(table.name());
        return traits == null || traits.setOnInsert().isEmpty()
                ? Set.of()
                : traits.setOnInsert().stream()
                        .filter(column -> table.columns().contains(column)
                                && !table.rowKey().contains(column))
                        .collect(Collectors.toSet());
    }

    private boolean hasDefault(String column) {
        DatabaseSchema schema = context.database().schema();
        return schema != null && schema.defaulted().contains(table.name() + "." + column);
    }

    private RowValues assigned() {
        return bound == null ? RowValues.EMPTY : plain(bound.assigned());
    }

    private RowValues restrictions() {
        RowValues all = bound == null ? RowValues.EMPTY : plain(bound.restrictions());
        return all.filter(column -> all.values().get(column) != null);
    }

    private RowValues plain(Map<String, @Nullable Object> values) {
        return values.isEmpty() ? RowValues.EMPTY : normalize(values).filter(column -> !table.isTransformed(column));
    }

    private static RowValues normalize(Map<String, @Nullable Object> values) {
        Map<String, @Nullable Object> normalized = new HashMap<>();
        values.forEach((column, value) -> normalized.put(SqlNames.normalize(column), value));
        return new RowValues(normalized);
    }
}
