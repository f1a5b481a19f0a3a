package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.compat.ColumnRecorder;
import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.copy.LostFieldFinder;
import io.concordcache.raft.marshal.copy.OmittedFields;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.CustomType;
import org.hibernate.type.EntityType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.Type;
import org.hibernate.type.UserComponentType;
import org.hibernate.type.descriptor.java.MutabilityPlan;
import org.hibernate.type.descriptor.java.SerializableJavaType;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a value keeps its data on the way through the cache, where both Hibernate and the codec use Java serialization. Only a value with
 * {@link OmittedFields} makes that trip on trial, and the columns of the result are compared with its own (ADR 47). Each lost field gets one warning.
 * Thread-safe.
 */
public final class RoundTripCheck {
    /** In what a copy must equal the value. */
    private enum Match {
        COLUMNS,
        /** Also in the omitted fields that are filled, because a hit is that copy and does not run the code that has filled them. */
        FIELDS
    }

    private final Supplier<? extends Marshaller> marshaller;
    private final Supplier<SessionFactoryImplementor> factory;
    private final Consumer<String> warnOnce;

    RoundTripCheck(
            Supplier<? extends Marshaller> marshaller,
            Supplier<SessionFactoryImplementor> factory,
            Consumer<String> warnOnce) {
        this.marshaller = marshaller;
        this.factory = factory;
        this.warnOnce = warnOnce;
    }

    /**
     * Tests an attribute, an element or an identifier.
     *
     * @param state the value as the type has disassembled it
     * @param session null for a key, which Hibernate also creates without one
     */
    public boolean keepsState(
            Type type,
            @Nullable Object value,
            @Nullable Object state,
            @Nullable SharedSessionContractImplementor session) {
        if (value == null || state == null) {
            return true;
        }
        if (type.isCollectionType()) {
            return true; // the state is the owner's id or another attribute
        }
        if (type.isAnyType()) {
            return !OmittedFields.existIn(state) || keeps(state, state, copy -> copy, each -> null, Match.COLUMNS);
        }
        if (type instanceof EntityType reference) {
            return !OmittedFields.existIn(state)
                    || keepsState(target(reference).getIdentifierType(), idOf(reference, value), state, session);
        }
        if (type instanceof ComponentType component
                && !(type instanceof UserComponentType)
                && state instanceof Object[] parts) {
            Type[] types = component.getSubtypes();
            Object[] values = component.getPropertyValues(value);
            for (int i = 0; i < types.length; i++) {
                if (!keepsState(types[i], values[i], parts[i], session)) {
                    return false;
                }
            }
            return true;
        }
        // A user type may make harmless state from a copy that has already lost a field.
        boolean isUserType = type instanceof CustomType || type instanceof UserComponentType;
        return !(OmittedFields.existIn(state) || (isUserType && OmittedFields.existIn(value)))
                || (type instanceof JdbcMapping column && isSerializedColumn(column))
                || keeps(
                        value,
                        state,
                        copy -> type.assemble((Serializable) copy, session, null),
                        each -> columns(type, each, session),
                        isLoading(session) && !ApplicationCode.runsIn(type) ? Match.FIELDS : Match.COLUMNS);
    }

    /** Outside a load, the application may have filled a field that a load would leave empty. */
    private static boolean isLoading(@Nullable SharedSessionContractImplementor session) {
        return session != null && !session.getPersistenceContextInternal().isLoadFinished();
    }

    /** Tests an object that Hibernate caches without disassembling it, as it does with the identifier of a natural id. */
    public boolean keepsObject(Type type, @Nullable Object value, SharedSessionContractImplementor session) {
        return value == null
                || !OmittedFields.existIn(value)
                || keeps(value, value, copy -> copy, each -> columns(type, each, session), Match.COLUMNS);
    }

    /**
     * Tests a value of a query result, as it has come from JDBC.
     *
     * @param type null if it is unknown
     */
    public boolean keepsColumn(@Nullable JdbcMapping type, Object value, SharedSessionContractImplementor session) {
        return !OmittedFields.existIn(value)
                || (type != null && isSerializedColumn(type))
                || keeps(
                        value,
                        value,
                        copy -> copy,
                        each -> type == null ? null : column(type, each, session),
                        Match.FIELDS);
    }

    /** Tests a part of a natural id, as it goes to JDBC. If it lost data, different values would share a key. */
    @SuppressWarnings("unchecked") // the value is of the plan's type
    boolean keepsParameter(JdbcMapping type, @Nullable Object value, SharedSessionContractImplementor session) {
        if (value == null || !OmittedFields.existIn(value) || isSerializedColumn(type)) {
            return true;
        }
        MutabilityPlan<Object> plan =
                (MutabilityPlan<Object>) type.getJdbcJavaType().getMutabilityPlan();
        Object state = plan.disassemble(value, session);
        return state == null
                || !OmittedFields.existIn(state)
                || keeps(
                        value,
                        state,
                        copy -> plan.assemble((Serializable) copy, session),
                        each -> column(type, each, session),
                        Match.COLUMNS);
    }

    /** Returns whether the column itself holds the Java serialization, so that the database loses the same fields. */
    private static boolean isSerializedColumn(JdbcMapping type) {
        int sqlType = type.getJdbcType().getDefaultSqlTypeCode(); // JSON may be bound as bytes too
        return type.getValueConverter() == null
                && type.getJdbcJavaType().getClass() == SerializableJavaType.class
                && SqlTypes.isBinaryType(sqlType);
    }

    private boolean keeps(
            Object value,
            Object state,
            Function<Object, @Nullable Object> assembler,
            Function<Object, @Nullable Object> columns,
            Match match) {
        EncodingWriter out = new EncodingWriter(256);
        try {
            TupleCodec.write(out, marshaller.get(), state);
        } catch (MarshalException e) {
            return true; // the codec refuses it too, and says why
        }
        LostFieldFinder finder = new LostFieldFinder(value, columns);
        Object copy = restore(out.toBytes(), assembler);
        String empty = match == Match.FIELDS && copy != null ? finder.findEmptyIn(copy) : null;
        String loss = finder.findIn(copy) instanceof String data ? data : empty;
        if (loss != null) {
            warnOnce.accept("Some data is read from the database, because a cache would change it: " + loss);
        }
        return loss == null;
    }

    /** Returns what a hit would give, or null if that would fail. */
    private @Nullable Object restore(byte[] bytes, Function<Object, @Nullable Object> assembler) {
        try {
            Object state = TupleCodec.read(new EncodingReader(bytes), marshaller.get());
            return state == null ? null : assembler.apply(state);
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Returns null if the columns cannot be determined. */
    private @Nullable Object columns(
            Type type, @Nullable Object value, @Nullable SharedSessionContractImplementor session) {
        if (value == null) {
            return List.of();
        }
        try {
            if (type instanceof BasicType<?> basic) {
                return column(basic, basic.convertToRelationalValue(value), session);
            }
            if (type instanceof EntityType reference) {
                return columns(target(reference).getIdentifierType(), idOf(reference, value), session);
            }
            if (type instanceof ComponentType component) {
                Type[] types = component.getSubtypes();
                Object[] values = component.getPropertyValues(value);
                List<@Nullable Object> all = new ArrayList<>();
                for (int i = 0; i < types.length; i++) {
                    all.add(columns(types[i], values[i], session));
                }
                return all.contains(null) ? null : all;
            }
            return null;
        } catch (RuntimeException e) {
            return null; // the application's code may need a lost field
        }
    }

    private @Nullable Object column(
            JdbcMapping type, @Nullable Object value, @Nullable SharedSessionContractImplementor session) {
        return value == null ? List.of() : ColumnRecorder.record(type, value, factory.get(), session);
    }

    private EntityPersister target(EntityType reference) {
        return factory.get().getMappingMetamodel().getEntityDescriptor(reference.getAssociatedEntityName());
    }

    private @Nullable Object idOf(EntityType reference, Object entity) {
        return target(reference).getIdentifierMapping().getIdentifier(entity);
    }
}
