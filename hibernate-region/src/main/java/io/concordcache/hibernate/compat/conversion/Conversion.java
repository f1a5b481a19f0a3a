package io.concordcache.hibernate.compat.conversion;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.raft.marshal.copy.OmittedFields;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.CustomType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.MutabilityPlan;
import org.jspecify.annotations.Nullable;

/**
 * Translates an attribute or an element between two forms: the <i>state</i> that Hibernate assembles and disassembles, and the <i>stored</i> form, which
 * has the columns. The methods throw whatever the application's code throws. Immutable.
 */
public sealed interface Conversion {
    /** Reports that the columns of a value are unknown. */
    final class UnknownColumnException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** Whether that is due to the attribute's type, and not to this query. */
        final boolean isPermanent;

        UnknownColumnException(String path, boolean isPermanent) {
            super(path, null, false, false);
            this.isPermanent = isPermanent;
        }
    }

    /** Returns the conversion of the attribute with this path in its entity or collection. */
    static Conversion of(Type type, String path) {
        if (!ApplicationCode.runsIn(type)) {
            return Plain.INSTANCE;
        }
        if (!(type instanceof ComponentType component)) {
            return new Column((BasicType<?>) type, path);
        }
        Type[] types = component.getSubtypes();
        String[] paths = Arrays.stream(component.getPropertyNames())
                .map(name -> path + "." + name)
                .toArray(String[]::new);
        if (ApplicationCode.composes(component)) {
            return new Composite(
                    component,
                    path,
                    IntStream.range(0, types.length)
                            .filter(i -> types[i] instanceof BasicType)
                            .mapToObj(i -> new Column((BasicType<?>) types[i], paths[i]))
                            .toList());
        }
        return new Embedded(
                component,
                path,
                IntStream.range(0, types.length)
                        .mapToObj(i -> of(types[i], paths[i]))
                        .toList());
    }

    /**
     * Returns the stored form of what a load has read.
     *
     * @param value the element from which the state was made; null for an attribute
     * @throws UnknownColumnException if a column has not been recorded
     */
    @Nullable
    Object toStored(@Nullable Object state, @Nullable Object value, RowRecord.Columns columns);

    /** Returns the state from which Hibernate assembles what a load would give the current caller. */
    @Nullable
    Object toState(@Nullable Object stored, SharedSessionContractImplementor session);

    /** Tests the result of {@link #toState}. */
    default boolean assemblesNull(@Nullable Object state) {
        return state == null;
    }

    /** Returns whether writing the current caller's value would give the same columns. */
    default boolean isReversible(@Nullable Object stored, SharedSessionContractImplementor session) {
        return false;
    }

    /** A value that only Hibernate converts. */
    enum Plain implements Conversion {
        INSTANCE;

        @Override
        public @Nullable Object toStored(@Nullable Object state, @Nullable Object value, RowRecord.Columns columns) {
            return state;
        }

        @Override
        public @Nullable Object toState(@Nullable Object stored, SharedSessionContractImplementor session) {
            return stored;
        }

        @Override
        public boolean isReversible(@Nullable Object stored, SharedSessionContractImplementor session) {
            return true;
        }
    }

    /** A value in one column. It is stored as Hibernate has read it, or as the {@linkplain RecordedReads reads} of the application's type. */
    final class Column implements Conversion {
        private final BasicType<?> type;
        private final String path;
        private final boolean isReadByApplication;

        /** Whether Hibernate's own state is the column's value, as it is for the mutable values of most converters. */
        private final boolean assemblesByConverter;

        @SuppressWarnings("ReferenceEquality") // identity is meant
        Column(BasicType<?> type, String path) {
            this.type = type;
            this.path = path;
            isReadByApplication = ApplicationCode.reads(type);
            Object plan = Coupling.CONVERTED_TYPE_PLAN.isMemberOf(type)
                    ? Coupling.CONVERTED_TYPE_PLAN.get(type)
                    : type.getJavaTypeDescriptor().getMutabilityPlan();
            assemblesByConverter = type.isMutable()
                    && Coupling.PLAN_CONVERTER.isMemberOf(plan)
                    && Coupling.PLAN_CONVERTER.get(plan) == type.getValueConverter();
        }

        /** Returns the stored form of a value that Hibernate has read. */
        static @Nullable Object copyOf(
                JdbcMapping type, @Nullable Object read, SharedSessionContractImplementor session) {
            try {
                Object copy = read == null ? null : planOf(type).disassemble(read, session);
                return OmittedFields.existIn(copy) ? RowRecord.UNRECORDABLE : copy;
            } catch (RuntimeException _) { // as for a LOB locator
                return RowRecord.UNRECORDABLE;
            }
        }

        @SuppressWarnings("unchecked") // it gets only values of its type
        private static MutabilityPlan<Object> planOf(JdbcMapping type) {
            return (MutabilityPlan<Object>) type.getJdbcJavaType().getMutabilityPlan();
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // identity is meant
        public @Nullable Object toStored(@Nullable Object state, @Nullable Object value, RowRecord.Columns columns) {
            Object column = columns.get(path, value);
            if (column == RowRecord.MISSING || column == RowRecord.UNRECORDABLE) {
                throw new UnknownColumnException(path, column == RowRecord.UNRECORDABLE);
            }
            return column;
        }

        /** Returns a new copy of what a converter would receive. */
        public @Nullable Object read(@Nullable Object stored, SharedSessionContractImplementor session) {
            if (stored == null) {
                return null;
            }
            return isReadByApplication
                    ? RecordedReads.replay(type, (Object[]) stored, session)
                    : planOf(type).assemble((Serializable) stored, session);
        }

        private @Nullable Object valueOf(@Nullable Object stored, SharedSessionContractImplementor session) {
            return type.convertToDomainValue(read(stored, session));
        }

        @Override
        public @Nullable Object toState(@Nullable Object stored, SharedSessionContractImplementor session) {
            if (assemblesByConverter) {
                return read(stored, session);
            }
            Serializable state = type.disassemble(valueOf(stored, session), session, null);
            // The default method of a user type throws for a null, which must make a miss and not fail the hit.
            return state == null && type instanceof CustomType ? type.assemble(null, session, null) : state;
        }

        @Override
        public boolean assemblesNull(@Nullable Object state) {
            return assemblesByConverter
                    ? type.convertToDomainValue(
                                    state == null ? null : planOf(type).deepCopy(state))
                            == null
                    : state == null;
        }

        @Override
        public boolean isReversible(@Nullable Object stored, SharedSessionContractImplementor session) {
            return !isReadByApplication
                    && Objects.deepEquals(
                            read(stored, session), type.convertToRelationalValue(valueOf(stored, session)));
        }
    }

    /** An embeddable. It is stored even if it is null, because another caller may get values from the same columns. */
    record Embedded(ComponentType type, String path, List<Conversion> parts) implements Conversion {
        /** Returns false if a discriminator or an aggregate column decides whether it is null. */
        private boolean isNullWithoutValues() {
            EmbeddableMappingType mapping = type.getMappingModelPart().getEmbeddableTypeDescriptor();
            return !mapping.isPolymorphic() && mapping.getAggregateMapping() == null;
        }

        @Override
        public @Nullable Object toStored(@Nullable Object state, @Nullable Object value, RowRecord.Columns columns) {
            if (state == null && !isNullWithoutValues()) {
                return null;
            }
            @Nullable Object[] stored = state == null ? new Object[parts.size()] : ((Object[]) state).clone();
            @Nullable Object[] values = value == null ? new Object[parts.size()] : type.getPropertyValues(value);
            boolean isPolymorphic = stored.length > parts.size();
            for (int i = 0; i < parts.size(); i++) {
                try {
                    stored[i] = parts.get(i).toStored(stored[i], values[i], columns);
                } catch (UnknownColumnException e) {
                    if (!isPolymorphic || stored[i] != null || e.isPermanent) { // or it belongs to another subclass
                        throw e;
                    }
                }
            }
            return stored;
        }

        @Override
        public @Nullable Object toState(@Nullable Object stored, SharedSessionContractImplementor session) {
            if (stored == null) {
                return null;
            }
            @Nullable Object[] state = ((Object[]) stored).clone();
            for (int i = 0; i < parts.size(); i++) {
                state[i] = parts.get(i).toState(state[i], session);
            }
            if (!IntStream.range(0, parts.size()).allMatch(i -> parts.get(i).assemblesNull(state[i]))) {
                return state;
            }
            if (!isNullWithoutValues()) {
                throw new UnknownColumnException(path, false);
            }
            return null;
        }

        @Override
        public boolean isReversible(@Nullable Object stored, SharedSessionContractImplementor session) {
            return stored instanceof Object[] values
                    && IntStream.range(0, parts.size())
                            .allMatch(i -> parts.get(i).isReversible(values[i], session));
        }
    }

    /**
     * A composite user type, which is stored as an array of its columns.
     *
     * @param parts lacks those that are not basic
     */
    record Composite(ComponentType type, String path, List<Column> parts) implements Conversion {
        @Override
        public Object toStored(@Nullable Object state, @Nullable Object value, RowRecord.Columns columns) {
            if (parts.size() < type.getSubtypes().length) {
                throw new UnknownColumnException(path, true);
            }
            @Nullable
            Object[] stored = value == null
                    ? new Object[parts.size()]
                    : type.getPropertyValues(value).clone();
            Arrays.setAll(stored, i -> parts.get(i).toStored(null, stored[i], columns));
            return stored;
        }

        @Override
        public @Nullable Object toState(@Nullable Object stored, SharedSessionContractImplementor session) {
            @Nullable Object[] values = ((Object[]) Objects.requireNonNull(stored)).clone();
            Arrays.setAll(values, i -> parts.get(i).valueOf(values[i], session));
            return Arrays.stream(values).allMatch(Objects::isNull)
                    ? null
                    : type.disassemble(type.replacePropertyValues(null, values, session), session, null);
        }
    }
}
