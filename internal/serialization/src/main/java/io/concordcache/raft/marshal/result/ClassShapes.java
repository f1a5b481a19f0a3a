package io.concordcache.raft.marshal.result;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.FieldTypes;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Hashes what decides the meaning of a class's stored instances: its superclasses, the names and generic types of all fields, the constants of enums,
 * and Jackson's annotations. Methods do not count, so a release that changes only code keeps its entries.
 */
final class ClassShapes {
    private static final ClassValue<Long> HASHES = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            SortedSet<String> facts = new TreeSet<>();
            try {
                describe(type, facts);
            } catch (LinkageError | TypeNotPresentException e) {
                facts.add("refers to a missing class");
            }
            return hash(String.join("\n", facts));
        }
    };

    private ClassShapes() {}

    /** Returns a number that is the same in all JVMs in which these classes, none of which belongs to the JDK, have the same shapes. */
    static long fingerprint(Collection<Class<?>> types) {
        long sum = 0;
        for (Class<?> type : types) {
            sum += HASHES.get(type);
        }
        return sum;
    }

    /** Fields come first, because a method is more likely to refer to a missing class. */
    private static void describe(Class<?> type, SortedSet<String> facts) {
        for (Class<?> each = type; each != null && !JdkClassAllowList.isJdk(each); each = each.getSuperclass()) {
            facts.add(each.getName() + " extends " + each.getGenericSuperclass() + constantsOf(each));
            for (Field field : FieldLayout.declaredFields(each)) {
                if (!FieldLayout.isBookkeeping(field)) {
                    facts.add(each.getName() + " " + describe(field));
                }
            }
        }
        addJsonMapping(type, facts);
    }

    private static String describe(Field field) {
        String constants = FieldTypes.mentionedBy(field.getGenericType()).stream()
                .map(ClassShapes::constantsOf)
                .collect(Collectors.joining());
        return (Modifier.isTransient(field.getModifiers()) ? "transient " : "")
                + field.getGenericType().getTypeName() + " " + field.getName() + constants + jsonMappingOf(field);
    }

    /** Does not initialize the class, whose name may have come from another process. */
    private static String constantsOf(Class<?> type) {
        if (type.isArray()) {
            return constantsOf(type.getComponentType());
        }
        return !type.isEnum() || JdkClassAllowList.isJdk(type)
                ? ""
                : Arrays.stream(type.getDeclaredFields())
                        .filter(Field::isEnumConstant)
                        .map(constant -> constant.getName() + jsonMappingOf(constant))
                        .collect(Collectors.joining(",", "{", "}"));
    }

    private static void addJsonMapping(Class<?> type, SortedSet<String> facts) {
        if (JdkClassAllowList.isJdk(type)) {
            return;
        }
        addIfMapped(type.getName(), jsonMappingOf(type), facts);
        for (Executable[] members : List.of(type.getDeclaredMethods(), type.getDeclaredConstructors())) {
            for (Executable member : members) {
                StringBuilder mapping = new StringBuilder(jsonMappingOf(member));
                for (Parameter parameter : member.getParameters()) {
                    mapping.append(jsonMappingOf(parameter));
                }
                addIfMapped(member.toString(), mapping.toString(), facts);
            }
        }
        for (Class<?> parent : type.getInterfaces()) {
            addJsonMapping(parent, facts);
        }
        if (type.getSuperclass() != null) {
            addJsonMapping(type.getSuperclass(), facts);
        }
    }

    private static void addIfMapped(String element, String mapping, SortedSet<String> facts) {
        if (!mapping.isEmpty()) {
            facts.add(element + mapping);
        }
    }

    private static String jsonMappingOf(AnnotatedElement element) {
        return Arrays.stream(element.getDeclaredAnnotations())
                .filter(annotation -> annotation.annotationType().getName().contains(".jackson."))
                .map(ClassShapes::textOf)
                .collect(Collectors.joining());
    }

    /** {@link Annotation#toString} has no fixed order, and includes the defaults that a new release of Jackson adds. */
    private static String textOf(Object value) {
        if (value instanceof Object[] values) {
            return Arrays.stream(values).map(ClassShapes::textOf).toList().toString();
        }
        if (!(value instanceof Annotation annotation)) {
            return Arrays.deepToString(new Object[] {value});
        }
        SortedSet<String> members = new TreeSet<>();
        for (Method member : annotation.annotationType().getDeclaredMethods()) {
            try {
                Object given = member.invoke(annotation);
                if (!Objects.deepEquals(given, member.getDefaultValue())) {
                    members.add(member.getName() + "=" + textOf(given));
                }
            } catch (ReflectiveOperationException e) {
                members.add(member.getName()); // it names a missing class
            }
        }
        return "@" + annotation.annotationType().getName() + members;
    }

    private static long hash(String text) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
