package io.concordcache.hibernate.mapping;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.DependantValue;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Builds a role's disassembled identifier from the JDBC values of its columns. Immutable. */
public final class KeyShape {
    private static final Set<Class<?>> INTEGERS = Set.of(Long.class, Integer.class, Short.class, Byte.class);

    private interface Part {
        @Nullable
        Object take(Iterator<@Nullable Object> values);
    }

    private final List<BasicType<?>> types;
    private final Part root;

    private KeyShape(List<BasicType<?>> types, Part root) {
        this.types = types;
        this.root = root;
    }

    /** Returns null for a key that is not made of basic values. */
    static @Nullable KeyShape of(Metadata metadata, Value key, SessionFactoryImplementor factory) {
        Part root = part(metadata, key, factory);
        return root == null ? null : new KeyShape(Bindings.columnTypes(metadata, key), root);
    }

    /** A natural id's key has the JDBC values themselves. */
    static @Nullable KeyShape ofNaturalId(Metadata metadata, RootClass entity) {
        List<BasicType<?>> types = new ArrayList<>();
        for (Value value : Bindings.naturalId(entity).toList()) {
            List<BasicType<?>> own = Bindings.columnTypes(metadata, value);
            if (value instanceof Component
                    || own.size() != 1
                    || own.get(0) instanceof CustomType
                    || own.get(0).getJdbcJavaType().getMutabilityPlan().isMutable()) {
                return null;
            }
            types.addAll(own);
        }
        return new KeyShape(types, arrayOf(Collections.<Part>nCopies(types.size(), Iterator::next)));
    }

    private static @Nullable Part part(Metadata metadata, Value key, SessionFactoryImplementor factory) {
        if (key instanceof Component component) {
            List<Part> parts = component.getProperties().stream()
                    .flatMap(each -> Stream.ofNullable(part(metadata, each.getValue(), factory)))
                    .toList();
            return component.getTypeName() == null && parts.size() == component.getPropertySpan()
                    ? arrayOf(parts)
                    : null;
        }
        if (key instanceof DependantValue
                || (key instanceof ManyToOne reference && reference.isReferenceToPrimaryKey())) {
            Value referenced = Bindings.referenced(metadata, key);
            return referenced == null ? null : part(metadata, referenced, factory);
        }
        return key.getType() instanceof BasicType<?> basic
                ? values -> ((Type) basic).disassemble(basic.convertToDomainValue(values.next()), factory)
                : null;
    }

    private static Part arrayOf(List<Part> parts) {
        return values -> parts.stream().map(each -> each.take(values)).toArray();
    }

    /**
     * Returns the disassembled identifier.
     *
     * @throws IllegalArgumentException if the values do not fit
     */
    public Object toParts(List<@Nullable Object> values) {
        if (values.size() != types.size()) {
            throw new IllegalArgumentException("the key has " + types.size() + " columns");
        }
        List<@Nullable Object> typed = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            typed.add(value == null ? null : coerce(value, types.get(i)));
        }
        return Objects.requireNonNull(root.take(typed.iterator()));
    }

    /**
     * Converts a JDBC value to the type with which another attribute maps the same column.
     *
     * @throws IllegalArgumentException unless both are the same, or integers
     */
    public static Object coerce(Object value, BasicType<?> type) {
        Class<?> wanted = type.getJdbcJavaType().getJavaTypeClass();
        if (wanted.isInstance(value)) {
            return value;
        }
        if (!INTEGERS.contains(wanted) || !INTEGERS.contains(value.getClass())) {
            throw new IllegalArgumentException(value.getClass().getName() + " is no " + wanted.getName());
        }
        return type.getJdbcJavaType().wrap(value, null);
    }
}
