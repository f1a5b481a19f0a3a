package io.concordcache.hibernate.compat.reflect;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and accesses members by reflection. */
public final class Members {
    private Members() {}

    /**
     * Returns a member that has been made accessible.
     *
     * @param path {@code class#field}, or {@code class#method/parameters} with their number or the type of the only one. A constructor's name is {@code new}, or
     *     {@code init} if it need not be public
     */
    static Optional<Member> find(String path) {
        int hash = path.indexOf('#');
        try {
            return find(load(path.substring(0, hash)), path.substring(hash + 1));
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
    }

    public static Optional<Member> find(Class<?> owner, String signature) {
        String[] parts = signature.split("/", 2);
        Stream<? extends Member> candidates;
        if (parts.length == 1) {
            candidates = fields(owner).filter(each -> each.getName().equals(signature));
        } else if (parts[0].equals("new")) {
            candidates = Stream.of(owner.getConstructors()).filter(each -> takes(each, parts[1]));
        } else if (parts[0].equals("init")) {
            candidates = Stream.of(owner.getDeclaredConstructors()).filter(each -> takes(each, parts[1]));
        } else {
            candidates = Stream.of(owner.getMethods())
                    .filter(each -> each.getName().equals(parts[0]) && takes(each, parts[1]));
        }
        return candidates
                .filter(each -> ((AccessibleObject) each).trySetAccessible())
                .map(Member.class::cast)
                .findFirst();
    }

    /** As {@link #find(String)}, for a class that is only known from an instance. Throws {@link IllegalStateException} if the member is missing. */
    public static Member require(Class<?> owner, String signature) {
        return find(owner, signature).orElseThrow(() -> new IllegalStateException(owner.getName() + "#" + signature));
    }

    /** As {@link #find(String)}, and also finds the class's own methods that are not public. */
    static Optional<Member> findOfAnyVisibility(Class<?> owner, String signature) {
        return find(owner, signature)
                .or(() -> Stream.of(owner.getDeclaredMethods())
                        .filter(each -> signature.equals(each.getName() + "/" + each.getParameterCount())
                                && each.trySetAccessible())
                        .findFirst());
    }

    private static boolean takes(Executable method, String parameters) {
        return parameters.equals(String.valueOf(method.getParameterCount()))
                || (method.getParameterCount() == 1
                        && method.getParameterTypes()[0].getName().equals(parameters));
    }

    /** Loads a class without initializing it. */
    static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, Members.class.getClassLoader());
    }

    /** Returns the instance fields, also the inherited ones. */
    public static Stream<Field> fields(Class<?> owner) {
        return Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    /** Reads a field, or calls a method. */
    public static @Nullable Object get(Member member, Object target, Object... arguments) {
        try {
            return member instanceof Field field ? field.get(target) : ((Method) member).invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot access " + member, e);
        }
    }

    public static void set(Member field, Object target, @Nullable Object value) {
        try {
            ((Field) field).set(target, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot replace " + field, e);
        }
    }
}
