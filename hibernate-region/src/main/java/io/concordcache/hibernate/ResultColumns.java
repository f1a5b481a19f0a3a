package io.concordcache.hibernate;

import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.raft.marshal.MarshalException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.SelectableConsumer;
import org.hibernate.type.BasicType;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.java.TemporalJavaType;
import org.hibernate.type.spi.TypeConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a native query's column metadata, which Hibernate caches ahead of the rows. It holds type names,
 * because Hibernate compares its types by identity and deserialization would create new instances.
 *
 * <p>Do not move or rename: the class name is part of the stored bytes.
 *
 * @param names null for a column that was not requested by name
 * @param javaTypes class names, or {@code class#entity#table#column} for the type of a mapped column; null for a column
 *     without a type
 * @param jdbcTypes codes from {@link java.sql.Types}
 * @param indexes the positions of a row's values; null before Hibernate 7
 */
record ResultColumns(
        List<@Nullable String> names,
        List<@Nullable String> javaTypes,
        List<Integer> jdbcTypes,
        @Nullable List<Integer> indexes)
        implements Serializable {
    private static final String SEPARATOR = "#";

    /**
     * Replaces the column metadata of a query result with its stored form, in place. Other values are returned
     * unchanged.
     *
     * @throws MarshalException if a column type cannot be resolved by name, such as one with a converter
     */
    static Object packed(Object value, SessionFactoryImplementor factory) {
        List<Object> rows = QueryCacheInternals.rows(value);
        QueryCacheInternals.Columns metadata =
                rows == null || rows.isEmpty() ? null : QueryCacheInternals.Columns.of(rows.get(0));
        if (rows != null && metadata != null) {
            rows.set(0, of(metadata, factory));
        }
        return value;
    }

    /** Restores the column metadata of a query result, in place. Other values are returned unchanged. */
    static @Nullable Object unpacked(@Nullable Object value, SessionFactoryImplementor factory) {
        List<Object> rows = value == null ? null : QueryCacheInternals.rows(value);
        if (rows != null && !rows.isEmpty() && rows.get(0) instanceof ResultColumns columns) {
            rows.set(0, columns.metadata(factory));
        }
        return value;
    }

    private static ResultColumns of(QueryCacheInternals.Columns metadata, SessionFactoryImplementor factory) {
        List<@Nullable String> names = new ArrayList<>(Arrays.asList(metadata.names()));
        List<@Nullable String> javaTypes = new ArrayList<>();
        List<Integer> jdbcTypes = new ArrayList<>();
        int[] positions = metadata.indexes();
        List<Integer> indexes = positions == null
                ? null
                : new ArrayList<>(IntStream.of(positions).boxed().toList());
        BasicType<?>[] types = metadata.types();
        for (BasicType<?> type : types) {
            javaTypes.add(type == null ? null : name(type, factory));
            jdbcTypes.add(type == null ? 0 : type.getJdbcType().getDefaultSqlTypeCode());
        }
        ResultColumns columns = new ResultColumns(names, javaTypes, jdbcTypes, indexes);
        BasicType<?>[] found = columns.types(factory);
        for (int i = 0; i < found.length; i++) {
            if (types[i] != null && !isSame(types[i], found[i])) {
                throw new MarshalException(
                        "a native query has a column whose type is not built into Hibernate: " + javaTypes.get(i));
            }
        }
        return columns;
    }

    /**
     * Returns the class name if it resolves to the same type; otherwise the name of a mapped column of this type, if
     * any.
     */
    @SuppressWarnings("ReferenceEquality") // as Hibernate does
    private static String name(BasicType<?> type, SessionFactoryImplementor factory) {
        JavaType<?> javaType = type.getJavaTypeDescriptor();
        String name = javaType.getJavaTypeClass().getName();
        if (!(javaType instanceof TemporalJavaType)
                || isSame(type, type(name, type.getJdbcType().getDefaultSqlTypeCode(), factory))) {
            return name;
        }
        return temporalColumns(factory).entrySet().stream()
                .filter(column -> column.getValue() == javaType)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(name);
    }

    /** Early releases of Hibernate 7.4 create an unregistered type for each attribute of {@code java.util.Date}. */
    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    private static Map<String, JavaType<?>> temporalColumns(SessionFactoryImplementor factory) {
        Map<String, JavaType<?>> columns = new HashMap<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            SelectableConsumer collect = (index, column) -> {
                JavaType<?> type = column.getJdbcMapping().getJavaTypeDescriptor();
                if (type instanceof TemporalJavaType) {
                    columns.put(
                            String.join(
                                    SEPARATOR,
                                    type.getJavaTypeClass().getName(),
                                    entity.getEntityName(),
                                    column.getContainingTableExpression(),
                                    column.getSelectionExpression()),
                            type);
                }
            };
            entity.getIdentifierMapping().forEachSelectable(collect);
            entity.forEachSelectable(collect);
        });
        return columns;
    }

    /**
     * Compares types as Hibernate does. Some basic types are recreated on each lookup, but their Java types are not.
     */
    @SuppressWarnings("ReferenceEquality") // as Hibernate does
    private static boolean isSame(BasicType<?> type, BasicType<?> found) {
        return type.getValueConverter() == null && type.getJavaTypeDescriptor() == found.getJavaTypeDescriptor();
    }

    private BasicType<?>[] types(SessionFactoryImplementor factory) {
        BasicType<?>[] found = new BasicType<?>[javaTypes.size()];
        for (int i = 0; i < found.length; i++) {
            String name = javaTypes.get(i);
            if (name != null) {
                found[i] = type(name, jdbcTypes.get(i), factory);
            }
        }
        return found;
    }

    private static BasicType<?> type(String name, int jdbcType, SessionFactoryImplementor factory) {
        TypeConfiguration configuration = factory.getTypeConfiguration();
        JavaType<?> javaType =
                name.contains(SEPARATOR) ? temporalColumns(factory).get(name) : javaType(name, configuration);
        if (javaType == null) {
            throw new MarshalException("a column of a native query is not mapped on this node: " + name);
        }
        return configuration
                .getBasicTypeRegistry()
                .resolve(javaType, configuration.getJdbcTypeRegistry().getDescriptor(jdbcType));
    }

    /** Looks up a type that Hibernate has already registered, so that stored bytes never cause a class to be loaded. */
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    private static JavaType<?> javaType(String name, TypeConfiguration configuration) {
        AtomicReference<@Nullable Class<?>> named = new AtomicReference<>();
        configuration.getJavaTypeRegistry().forEachDescriptor(known -> {
            if (known.getJavaType() instanceof Class<?> type && type.getName().equals(name)) {
                named.set(type);
            }
        });
        Class<?> type = named.get();
        if (type == null) {
            throw new MarshalException("a column of a native query has an unknown type: " + name);
        }
        return configuration.getJavaTypeRegistry().getDescriptor(type);
    }

    private Object metadata(SessionFactoryImplementor factory) {
        return new QueryCacheInternals.Columns(
                        names.toArray(new String[0]),
                        types(factory),
                        indexes == null
                                ? null
                                : indexes.stream().mapToInt(Integer::intValue).toArray())
                .toItem();
    }
}
