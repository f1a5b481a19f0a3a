package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.EntityLayout;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.RowSnapshot;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.hibernate.Hibernate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** What a session has of an entity's row in one table, as JDBC values. Each method leaves out the columns that it does not know. */
final class EntityRow {
    private final SharedSessionContractImplementor session;
    private final EntityPersister persister;
    private final EntityLayout layout;
    private final MappedTable table;
    private final @Nullable Object entity;
    private final @Nullable EntityEntry entry;

    EntityRow(
            SharedSessionContractImplementor session,
            EntityPersister persister,
            EntityLayout layout,
            MappedTable table,
            @Nullable Object entity) {
        this.session = session;
        this.persister = persister;
        this.layout = layout;
        this.table = table;
        this.entity = entity;
        entry = entity != null && session instanceof EventSource
                ? session.getPersistenceContextInternal().getEntry(entity)
                : null;
    }

    EntityLayout layout() {
        return layout;
    }

    Map<String, EntityLayout.Attribute> attributes() {
        return layout.attributesIn(table.name());
    }

    List<String> idColumns() {
        return layout.keys().getOrDefault(table.name(), List.of());
    }

    @Nullable
    RowSnapshot snapshot() {
        return RowSnapshot.of(entry);
    }

    /** Returns whether the transaction has inserted the row, or is about to. */
    boolean isNew() {
        return entry != null
                && entry.getId() != null
                && !TransactionSync.of(session).origin().has(LoadOrigin.Deviation.VETO, persister.getRootEntityName())
                && ((entry.getStatus() == Status.MANAGED && !entry.isExistsInDatabase())
                        || TransactionSync.of(session)
                                .locks()
                                .rows()
                                .isNewRow(persister.getRootEntityName(), entry.getId()));
    }

    /** Returns the identifier of the instance. */
    RowValues id() {
        return id(entity == null ? null : persister.getIdentifier(entity, session));
    }

    /** Returns the identifier of an instance that is about to be inserted, unless the database chooses it. */
    RowValues assignedId() {
        return persister.isIdentifierAssignedByInsert() ? RowValues.EMPTY : id();
    }

    /** Returns the version that the row must have for a statement to succeed, or null. */
    @Nullable
    Object expectedVersion() {
        return entry != null
                        && persister.isVersioned()
                        && persister.optimisticLockStyle().isVersion()
                ? entry.getVersion()
                : null;
    }

    RowValues id(@Nullable Object id) {
        List<@Nullable Object> values = new ArrayList<>();
        boolean isKnown = id != null
                && breakDown(persister.getIdentifierMapping(), id, (index, value, column) -> values.add(value));
        return isKnown && values.size() == idColumns().size() && !values.contains(null)
                ? RowValues.of(idColumns(), values)
                : RowValues.EMPTY;
    }

    /** Returns the attributes that a statement writes, by column. */
    Map<String, EntityLayout.Attribute> writtenBy(MutationType type) {
        Map<String, EntityLayout.Attribute> written = new HashMap<>(attributes());
        written.values().removeIf(each -> type == MutationType.INSERT ? !each.isInserted() : !each.isUpdated());
        if (type == MutationType.INSERT) {
            layout.backReferences().getOrDefault(table.name(), Map.of()).forEach(written::putIfAbsent);
        }
        return written;
    }

    /** Returns the values that the row had at its {@linkplain #snapshot snapshot}. */
    RowValues loaded(Collection<String> columns) {
        RowSnapshot snapshot = snapshot();
        if (snapshot == null) {
            return RowValues.EMPTY;
        }
        RowValues row = valuesOf(snapshot.state(), columns, attribute -> !attribute.isLossy());
        return row.filter(column -> row.values().get(column) != null
                || !Objects.requireNonNull(attributes().get(column)).mayHideTarget());
    }

    private RowValues valuesOf(
            @Nullable Object[] state, Collection<String> columns, Predicate<EntityLayout.Attribute> isWanted) {
        Map<String, EntityLayout.Attribute> wanted = new HashMap<>();
        columns.forEach(column -> Optional.ofNullable(attributes().get(column))
                .filter(isWanted)
                .ifPresent(attribute -> wanted.put(column, attribute)));
        return valuesOf(state, wanted);
    }

    RowValues valuesOf(@Nullable Object[] state, Map<String, EntityLayout.Attribute> columns) {
        Map<String, @Nullable Object> values = new HashMap<>();
        columns.forEach((column, attribute) -> {
            if (!table.isTransformed(column)) {
                AttributeMapping mapping = persister.getAttributeMapping(attribute.index());
                Object value = state[attribute.index()];
                boolean isReference = value != null && ModelInternals.isToOne(mapping);
                List<@Nullable Object> found = new ArrayList<>();
                // Reading a unique key would load a proxy, and a reference to an unsaved entity has no key yet.
                if (!LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value)
                        && (!isReference
                                || ModelInternals.refersToPrimaryKey(mapping)
                                || Hibernate.isInitialized(value))
                        && breakDown(mapping, value, (index, part, selectable) -> {
                            if (!selectable.isFormula()
                                    && SqlNames.normalize(selectable.getSelectionExpression())
                                            .equals(column)) {
                                found.add(part);
                            }
                        })
                        && found.size() == 1
                        && !(isReference && found.contains(null))) {
                    values.put(column, found.get(0));
                }
            }
        });
        return new RowValues(values);
    }

    /** Returns false if Hibernate cannot, as for state that it would never write. */
    private boolean breakDown(ModelPart part, @Nullable Object value, ModelPart.JdbcValueConsumer consumer) {
        try {
            return part.breakDownJdbcValues(value, consumer, session) > 0;
        } catch (RuntimeException | AssertionError e) {
            return false;
        }
    }
}
