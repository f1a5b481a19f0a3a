package io.concordcache.hibernate.compat.jdbc;

import io.concordcache.hibernate.compat.reflect.Members;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The fields of a class into which a container injects a data source, directly or through a setter. Immutable. */
public final class DataSourceFields {
    private static final Set<String> INJECTIONS = Set.of("jakarta.annotation.Resource", "jakarta.inject.Inject");

    private final List<Field> fields;

    private DataSourceFields(List<Field> fields) {
        this.fields = fields;
    }

    /** Omits the fields whose type is a class, because they cannot hold a proxy. */
    public static DataSourceFields of(Class<?> type) {
        try {
            return new DataSourceFields(Members.fields(type)
                    .filter(field -> field.getType().isInterface()
                            && DataSource.class.isAssignableFrom(field.getType())
                            && !Modifier.isFinal(field.getModifiers())
                            && (isInjected(field) || hasSetter(field))
                            && field.trySetAccessible())
                    .toList());
        } catch (LinkageError _) { // the container cannot inspect the class either
            return new DataSourceFields(List.of());
        }
    }

    private static boolean isInjected(AnnotatedElement member) {
        return Stream.of(member.getAnnotations())
                .anyMatch(each -> INJECTIONS.contains(each.annotationType().getName()));
    }

    private static boolean hasSetter(Field field) {
        return Stream.of(field.getDeclaringClass().getDeclaredMethods())
                .anyMatch(method -> isInjected(method)
                        && List.of(method.getParameterTypes()).contains(field.getType()));
    }

    public boolean isEmpty() {
        return fields.isEmpty();
    }

    /** Skips the fields that are null. */
    public void replace(Object instance, UnaryOperator<DataSource> replacement) {
        for (Field field : fields) {
            if (field.getDeclaringClass().isInstance(instance)
                    && Members.get(field, instance) instanceof DataSource source) {
                Members.set(field, instance, replacement.apply(source));
            }
        }
    }
}
