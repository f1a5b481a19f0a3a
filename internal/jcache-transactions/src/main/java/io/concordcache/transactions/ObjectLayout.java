package io.concordcache.transactions;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The fields that hold the state of an application's class. Knows JPA and Hibernate by name, since neither is a dependency.
 *
 * @param generated the fields that a flush sets: id, version and audit data
 * @param unmapped the fields that are cached but never flushed
 * @param state the other fields
 * @param isJdkContainer whether it inherits its elements from a collection or map of the JDK
 * @param versions the fields that are named like a version, except for text
 * @param id the fields of that name
 */
record ObjectLayout(
        boolean isEntity,
        boolean isJdkContainer,
        List<Field> generated,
        List<Field> unmapped,
        List<Field> state,
        List<Field> versions,
        List<Field> id) {
    private static final Set<String> GENERATED = Set.of(
            "Version",
            "GeneratedValue",
            "Generated",
            "CreationTimestamp",
            "UpdateTimestamp",
            "CurrentTimestamp",
            "CreatedDate",
            "CreatedBy",
            "LastModifiedDate",
            "LastModifiedBy");
    private static final Set<String> UNMAPPED = Set.of("Transient", "Formula");
    private static final Set<String> PACKAGES =
            Set.of("jakarta.persistence", "org.hibernate.annotations", "org.springframework.data.annotation");

    private static final ClassValue<ObjectLayout> LAYOUTS = new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
            return inspect(type);
        }
    };

    /** @param type neither an array nor a class of the JDK, on which a {@link ClassValue} would pin this class loader */
    static ObjectLayout of(Class<?> type) {
        return LAYOUTS.get(type);
    }

    static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    private static ObjectLayout inspect(Class<?> type) {
        List<Field> generated = new ArrayList<>();
        List<Field> unmapped = new ArrayList<>();
        List<Field> state = new ArrayList<>();
        boolean isEntity = has(type, Set.of("Entity"));
        boolean writesItself = !isEntity && declares(type, Set.of("writeObject", "writeReplace", "writeExternal"));
        Class<?> owner = type;
        for (; !isJdk(owner); owner = Objects.requireNonNull(owner.getSuperclass())) {
            for (Field field : owner.getDeclaredFields()) {
                int modifiers = field.getModifiers();
                if (!Modifier.isStatic(modifiers)
                        && (writesItself || !Modifier.isTransient(modifiers))
                        && !field.getName().startsWith("$$_hibernate_")) {
                    field.setAccessible(true);
                    (propertyHas(field, GENERATED) ? generated : propertyHas(field, UNMAPPED) ? unmapped : state)
                            .add(field);
                }
            }
        }
        // An overridden method may query the database.
        boolean isJdkContainer = !Modifier.isAbstract(owner.getModifiers())
                && (Collection.class.isAssignableFrom(owner) || Map.class.isAssignableFrom(owner))
                && !declares(type, Set.of("toArray", "entrySet"));
        List<Field> stored = Stream.concat(generated.stream(), state.stream()).toList();
        return new ObjectLayout(
                isEntity,
                isJdkContainer,
                generated,
                unmapped,
                state,
                named(stored, "version|.*Version").stream()
                        .filter(field -> field.getType() != String.class)
                        .toList(),
                named(stored, "id"));
    }

    private static List<Field> named(List<Field> fields, String pattern) {
        return fields.stream().filter(field -> field.getName().matches(pattern)).toList();
    }

    private static boolean declares(Class<?> type, Set<String> methods) {
        return !isJdk(type)
                && (Stream.of(type.getDeclaredMethods()).anyMatch(method -> methods.contains(method.getName()))
                        || declares(Objects.requireNonNull(type.getSuperclass()), methods));
    }

    private static boolean propertyHas(Field field, Set<String> annotations) {
        return has(field, annotations)
                || Stream.of(field.getDeclaringClass().getDeclaredMethods())
                        .filter(getter -> Stream.of("get", "is", "")
                                .anyMatch(prefix -> getter.getName().equalsIgnoreCase(prefix + field.getName())))
                        .anyMatch(getter -> has(getter, annotations));
    }

    private static boolean has(AnnotatedElement element, Set<String> annotations) {
        return Stream.of(element.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(
                        type -> PACKAGES.contains(type.getPackageName()) && annotations.contains(type.getSimpleName()));
    }
}
