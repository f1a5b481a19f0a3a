package io.concordcache.hibernate.compat.conversion;

import io.concordcache.hibernate.compat.reflect.Coupling;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.BasicPluralType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.CustomType;
import org.hibernate.type.Type;
import org.hibernate.type.UserComponentType;
import org.hibernate.type.descriptor.converter.spi.JpaAttributeConverter;

/** Tells whether a load makes a value with code that is not Hibernate's. Such code may give each caller another value for the same column. */
public final class ApplicationCode {
    private ApplicationCode() {}

    /** Ignores the identifiers of associated entities. */
    public static boolean runsIn(Type type) {
        if (type instanceof ComponentType embeddable) {
            return composes(embeddable) || Stream.of(embeddable.getSubtypes()).anyMatch(ApplicationCode::runsIn);
        }
        return type instanceof JdbcMapping column && (converts(column) || reads(column));
    }

    /** Returns whether it makes a part of the value otherwise than as a converter. */
    public static boolean readsIn(Type type) {
        if (type instanceof ComponentType embeddable) {
            return composes(embeddable) || Stream.of(embeddable.getSubtypes()).anyMatch(ApplicationCode::readsIn);
        }
        return type instanceof JdbcMapping column && (reads(column) || isForeignUserType(column));
    }

    /** Returns whether it makes one value of several columns. */
    public static boolean composes(Type type) {
        return type instanceof UserComponentType
                && isForeign(Coupling.COMPOSITE_USER_TYPE.get(type).getClass());
    }

    /** Returns whether it converts the value that Hibernate has read. */
    static boolean converts(JdbcMapping column) {
        Object converter = column.getValueConverter();
        if (converter == null) {
            return false;
        }
        if (converter instanceof JpaAttributeConverter<?, ?> attribute) {
            return isForeign(attribute.getConverterJavaType().getJavaTypeClass());
        }
        return column instanceof BasicPluralType<?, ?> array
                ? converts(array.getElementType())
                : isForeign(converter.getClass()) || isForeignUserType(column);
    }

    /** Returns whether it reads the result set itself. */
    public static boolean reads(JdbcMapping column) {
        return (column.getValueConverter() == null && isForeignUserType(column))
                || isForeign(column.getJdbcJavaType().getClass())
                || isForeign(column.getJdbcType().getClass());
    }

    private static boolean isForeignUserType(JdbcMapping column) {
        return column instanceof CustomType<?> custom
                && isForeign(custom.getUserType().getClass());
    }

    private static boolean isForeign(Class<?> type) {
        return !type.getName().startsWith("org.hibernate.");
    }
}
