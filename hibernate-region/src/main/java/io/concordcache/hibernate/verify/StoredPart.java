package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.conversion.Conversion;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** A part of the disassembled state of an entity or a collection, and the columns that store it. It reads them as a load would, so that rounding and padding do not differ. */
sealed interface StoredPart {
    /** The JDBC values of some columns. */
    record Row(StateComparison comparison, Map<SelectableMapping, @Nullable Object> values) {
        /** Stands for a value that the mapping cannot read. */
        static final Object UNREADABLE = new Object();

        Match compare(StoredPart part, @Nullable Object state) {
            try {
                return part.compare(state, this);
            } catch (JDBCException e) {
                throw e;
            } catch (RuntimeException _) { // of the application's types, or of an unreadable value
                return Match.UNKNOWN;
            }
        }

        private SharedSessionContractImplementor session() {
            return comparison.session();
        }

        private @Nullable Object jdbcValue(SelectableMapping column) {
            Object value = values.get(column);
            if (UNREADABLE.equals(value)) {
                throw new IllegalStateException("the mapping cannot read " + column.getSelectionExpression());
            }
            return value;
        }

        private boolean isNull(SelectableMapping column) {
            return jdbcValue(column) == null;
        }

        private @Nullable Object domainValue(SelectableMapping column) {
            return column.getJdbcMapping().convertToDomainValue(jdbcValue(column));
        }

        private @Nullable Object disassemble(Type type, @Nullable Object value) {
            return value == null ? null : type.disassemble(value, session(), null);
        }
    }

    Stream<SelectableMapping> columns();

    /** May throw whatever the application's types throw. */
    Match compare(@Nullable Object state, Row row);

    /** Returns whether it may be written back although it cannot be compared. */
    default boolean isOpaque() {
        return false;
    }

    /** What cannot be compared, or is never written back. */
    record Ignored(boolean isOpaque) implements StoredPart {
        @Override
        public Stream<SelectableMapping> columns() {
            return Stream.empty();
        }

        @Override
        public Match compare(@Nullable Object state, Row row) {
            return Match.SAME;
        }
    }

    /** A basic value, or an embeddable in one column. */
    record Value(Type type, SelectableMapping column) implements StoredPart {
        @Override
        public Stream<SelectableMapping> columns() {
            return Stream.of(column);
        }

        @Override
        public Match compare(@Nullable Object state, Row row) {
            if (state == null && row.isNull(column)) {
                return Match.SAME;
            }
            Object value = row.domainValue(column);
            if (value != null
                    && type.isComponentType()
                    && !type.getReturnedClass().isInstance(value)) {
                return Match.UNKNOWN;
            }
            Match match = row.comparison.compareState(type, state, row.disassemble(type, value));
            if (match == Match.UNKNOWN && state != null && value != null && !type.isComponentType()) {
                return row.comparison.compareFields(type, state, value);
            }
            if (match != Match.DIFFERENT || value == null) {
                return match;
            }
            // The state may be that of a copy, which a converter has made.
            return row.comparison.compareState(
                    type,
                    state,
                    row.disassemble(type, type.deepCopy(value, row.session().getFactory())));
        }
    }

    /** A column that the application's code converts. The same column is no difference, whatever the code makes of it now. */
    record Converted(Conversion conversion, Value value) implements StoredPart {
        @Override
        public Stream<SelectableMapping> columns() {
            return value.columns();
        }

        @Override
        public Match compare(@Nullable Object stored, Row row) {
            boolean isSame = conversion instanceof Conversion.Column column
                    && Objects.deepEquals(column.read(stored, row.session()), row.jdbcValue(value.column));
            return isSame ? Match.SAME : value.compare(conversion.toState(stored, row.session()), row);
        }
    }

    /** An embeddable with a column for each attribute. */
    record Embedded(List<StoredPart> parts) implements StoredPart {
        @Override
        public boolean isOpaque() {
            return parts.stream().anyMatch(StoredPart::isOpaque);
        }

        @Override
        public Stream<SelectableMapping> columns() {
            return parts.stream().flatMap(StoredPart::columns);
        }

        @Override
        public Match compare(@Nullable Object state, Row row) {
            return (state == null ? new Object[parts.size()] : state) instanceof Object[] values
                            && values.length == parts.size()
                    ? Match.ofAll(values.length, i -> parts.get(i).compare(values[i], row))
                    : Match.UNKNOWN;
        }
    }

    /** A composite user type of Hibernate, which has its own form of state. */
    record Composite(CompositeType type, List<SelectableMapping> parts) implements StoredPart {
        @Override
        public Stream<SelectableMapping> columns() {
            return parts.stream();
        }

        @Override
        public Match compare(@Nullable Object state, Row row) {
            boolean isEmpty = parts.stream().allMatch(row::isNull);
            if (state == null || isEmpty) {
                return Match.of(state == null && isEmpty);
            }
            Object served = type.assemble((Serializable) state, row.session(), null);
            Object loaded = type.replacePropertyValues(
                    type.deepCopy(served, row.session().getFactory()),
                    parts.stream().<@Nullable Object>map(row::domainValue).toArray(),
                    row.session());
            Match match = compareValues(served, loaded, row);
            if (match != Match.DIFFERENT) {
                return match;
            }
            // The columns of a copy may differ from the original's, or even from those of another copy.
            Object loadedState = type.disassemble(loaded, row.session(), null);
            Object copy = row.comparison.assembleCopy(type, loadedState);
            Object other = row.comparison.assembleCopy(type, loadedState);
            return copy != null && other != null && compareValues(copy, other, row) == Match.SAME
                    ? compareValues(served, copy, row)
                    : Match.UNKNOWN;
        }

        private Match compareValues(Object one, Object other, Row row) {
            Object[] cached = type.getPropertyValues(one, row.session());
            Object[] loaded = type.getPropertyValues(other, row.session());
            Type[] types = type.getSubtypes();
            return Match.ofAll(
                    types.length,
                    i -> row.comparison.compareState(
                            types[i], row.disassemble(types[i], cached[i]), row.disassemble(types[i], loaded[i])));
        }
    }

    /**
     * A foreign key to an identifier.
     *
     * @param keyTypes one for each column
     * @param mayHideTarget whether a null may stand for a reference to a row that exists
     */
    record Reference(EntityPersister target, List<Type> keyTypes, List<SelectableMapping> key, boolean mayHideTarget)
            implements StoredPart {
        @Override
        public Stream<SelectableMapping> columns() {
            return key.stream();
        }

        @Override
        public Match compare(@Nullable Object state, Row row) {
            if (key.stream().anyMatch(row::isNull)) {
                return state == null
                        ? Match.SAME
                        : key.stream().allMatch(row::isNull) ? Match.DIFFERENT : Match.UNKNOWN;
            }
            @Nullable Object[] parts = new Object[key.size()];
            for (int i = 0; i < parts.length; i++) {
                parts[i] = row.disassemble(keyTypes.get(i), row.domainValue(key.get(i)));
            }
            Type idType = target.getIdentifierType();
            Object id = idType.isComponentType() ? parts : parts[0];
            if (state != null) {
                return Values.compareLoosely(state, id);
            }
            // A join also loads a dangling reference as null.
            return !mayHideTarget
                            && target.getDatabaseSnapshot(
                                            idType.assemble((Serializable) id, row.session(), null), row.session())
                                    != null
                    ? Match.DIFFERENT
                    : Match.UNKNOWN;
        }
    }

    /**
     * A foreign key to a basic attribute with unique values. The state has the target's identifier.
     *
     * @param mayHideTarget whether a null may stand for a reference to a row that exists
     */
    record UniqueReference(EntityPersister target, String attribute, SelectableMapping column, boolean mayHideTarget)
            implements StoredPart {
        @Override
        public Stream<SelectableMapping> columns() {
            return Stream.of(column);
        }

        @Override
        public Match compare(@Nullable Object state, Row row) {
            Object key = row.domainValue(column);
            if (key == null) {
                return Match.of(state == null);
            }
            if (state == null && mayHideTarget) {
                return Match.UNKNOWN;
            }
            SharedSessionContractImplementor session = row.session();
            Type idType = target.getIdentifierType();
            Object instance = state == null
                    ? null
                    : session.getPersistenceContextInternal()
                            .getEntity(session.generateEntityKey(
                                    idType.assemble((Serializable) state, session, null), target));
            if (instance != null && key.equals(target.getPropertyValue(instance, attribute))) {
                return Match.SAME;
            }
            Object id = target.getIdByUniqueKey(key, attribute, session);
            return id == null ? Match.UNKNOWN : Values.compareLoosely(state, row.disassemble(idType, id));
        }
    }
}
