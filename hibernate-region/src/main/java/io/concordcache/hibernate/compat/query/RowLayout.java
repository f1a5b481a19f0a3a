package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Members;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.spi.NavigablePath;
import org.hibernate.sql.results.graph.DomainResult;
import org.hibernate.sql.results.graph.basic.BasicResult;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducer;
import org.hibernate.type.CustomType;
import org.hibernate.type.descriptor.converter.spi.BasicValueConverter;
import org.hibernate.type.descriptor.java.JavaType;
import org.jspecify.annotations.Nullable;

/**
 * What decides the form of a query's cached rows, since the same SQL can be read in several ways. Immutable.
 *
 * @param hash covers which columns Hibernate caches, and as which types it reads them. It is the same in each JVM
 * @param dropsDuplicates whether Hibernate caches only the rows that remain after it has transformed them and removed duplicates, as it does
 *     for one entity with a shallow layout
 */
public record RowLayout(long hash, boolean dropsDuplicates) {
    private static final long SEED = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    /** Result mappings nest less deeply, but the parts of a fetch refer to each other. */
    private static final int MAX_DEPTH = 12;

    /** The fields of the classes that make up the result mapping of a native query. Other classes have none. */
    private static final ClassValue<Field[]> MAPPING_FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return Members.fields(type)
                    .filter(field -> type.getName().startsWith("org.hibernate.query.") && field.trySetAccessible())
                    .sorted(Comparator.comparing(Field::getName))
                    .toArray(Field[]::new);
        }
    };

    /** Returns the layout of generated SQL, given the type of each selected column that has one. */
    public static RowLayout ofGenerated(List<@Nullable JdbcMappingContainer> columns, List<DomainResult<?>> results) {
        long hash = SEED;
        for (JdbcMappingContainer type : columns) {
            hash = add(hash, type != null && type.getJdbcTypeCount() == 1 ? type.getSingleJdbcMapping() : null, 0);
        }
        BitSet cached = new BitSet();
        for (DomainResult<?> result : results) {
            result.collectValueIndexesToCache(cached);
            hash = add(hash, result.getResultJavaType(), 0);
        }
        for (long word : cached.toLongArray()) {
            hash = mix(hash, word);
        }
        return new RowLayout(hash, cached.cardinality() == 1 && !(results.getFirst() instanceof BasicResult));
    }

    /** Hibernate resolves a native query's mapping only once it has the result set, so this takes the mapping as it was declared. */
    static RowLayout ofDeclared(JdbcValuesMappingProducer mapping) {
        return new RowLayout(add(SEED, mapping, 0), false);
    }

    /** Returns the hash for one execution, whose arguments are as in {@link QueryInput#of}. */
    long hashWith(QueryOptions options, @Nullable Object transformer, @Nullable Class<?> resultType) {
        return dropsDuplicates
                ? add(hash, new Object[] {classOf(options.getTupleTransformer()), classOf(transformer), resultType}, 0)
                : hash;
    }

    private static @Nullable Class<?> classOf(@Nullable Object transformer) {
        return transformer == null ? null : transformer.getClass();
    }

    private static long add(long hash, @Nullable Object part, int depth) {
        return switch (depth > MAX_DEPTH ? null : part) {
            case null -> mix(hash, -1);
            case String text -> addText(hash, text);
            case Class<?> type -> addText(hash, type.getName());
            case Enum<?> constant -> addText(hash, constant.name());
            case Boolean truth -> mix(hash, truth ? 1 : 0);
            case Number number -> mix(hash, number.longValue());
            case JavaType<?> type -> addText(hash, type.getTypeName());
            case CustomType<?> type -> add(hash, type.getUserType().getClass(), depth);
            case JdbcMapping type ->
                mix(add(hash, type.getJdbcJavaType(), depth), type.getJdbcType().getDefaultSqlTypeCode());
            case BasicValueConverter<?, ?> converter -> add(hash, converter.getRelationalJavaType(), depth);
            case ModelPart model -> addText(hash, String.valueOf(model.getNavigableRole()));
            case NavigablePath path -> addText(hash, path.getFullPath());
            case Object[] elements -> add(hash, Arrays.asList(elements), depth);
            case Collection<?> elements -> addElements(hash, elements, depth + 1);
            case Map<?, ?> map -> addEntries(hash, map, depth + 1);
            case Object other -> addFields(hash, other, depth + 1);
        };
    }

    private static long addElements(long start, Collection<?> elements, int depth) {
        long hash = mix(start, elements.size());
        for (Object element : elements) {
            hash = add(hash, element, depth);
        }
        return hash;
    }

    /** The order of the entries differs between JVMs. */
    private static long addEntries(long hash, Map<?, ?> map, int depth) {
        long sum = 0;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            sum += add(add(SEED, entry.getKey(), depth), entry.getValue(), depth);
        }
        return mix(hash, sum);
    }

    private static long addFields(long start, Object owner, int depth) {
        long hash = addText(start, owner.getClass().getName());
        for (Field field : MAPPING_FIELDS.get(owner.getClass())) {
            hash = add(hash, Members.get(field, owner), depth);
        }
        return hash;
    }

    private static long addText(long start, String text) {
        long hash = mix(start, text.length());
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        return Long.rotateLeft((hash ^ value) * PRIME, 29);
    }
}
