package io.concordcache.raft.marshal.inspect;

import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the application classes that an instance of a class can contain, according to its declarations. */
public final class FieldTypes {
    private final Set<Class<?>> found = new HashSet<>();
    private final Set<Type> seen = new HashSet<>();
    private final Consumer<Class<?>> classes;

    private FieldTypes(Set<Class<?>> mentioned) {
        classes = mentioned::add;
    }

    private FieldTypes() {
        classes = this::addClass;
    }

    /** Returns the class, its superclasses and, transitively, their field types, excluding JDK classes. */
    public static Set<Class<?>> reachableFrom(Class<?> type) {
        FieldTypes types = new FieldTypes();
        types.add(type);
        return Set.copyOf(types.found);
    }

    /** Returns the classes that the declarations themselves mention, including JDK classes. */
    public static Set<Class<?>> mentionedBy(Type... declarations) {
        Set<Class<?>> mentioned = new LinkedHashSet<>();
        new FieldTypes(mentioned).addAll(declarations);
        return mentioned;
    }

    private void add(Type type) {
        if (!seen.add(type)) {
            return;
        }
        if (type instanceof Class<?> plain) {
            classes.accept(plain);
        } else if (type instanceof ParameterizedType generic) {
            add(generic.getRawType());
            addAll(generic.getActualTypeArguments());
        } else if (type instanceof GenericArrayType array) {
            add(array.getGenericComponentType());
        } else if (type instanceof WildcardType wildcard) {
            addAll(wildcard.getUpperBounds());
            addAll(wildcard.getLowerBounds());
        } else if (type instanceof TypeVariable<?> variable) {
            addAll(variable.getBounds());
        }
    }

    private void addAll(Type[] types) {
        for (Type type : types) {
            add(type);
        }
    }

    private void addClass(Class<?> type) {
        if (type.isArray()) {
            add(type.getComponentType());
        } else if (!JdkClassAllowList.isJdk(type) && found.add(type) && !type.isEnum()) {
            try {
                addParts(type);
            } catch (LinkageError | TypeNotPresentException e) {
                // A referenced class is not on the class path, so no instance of it can be read.
            }
        }
    }

    private void addParts(Class<?> type) {
        Type superclass = type.getGenericSuperclass();
        if (superclass != null) {
            add(superclass);
        }
        if (type.isSealed()) {
            addAll(type.getPermittedSubclasses());
        }
        boolean writesItself =
                declares(type, "writeObject", ObjectOutputStream.class) || Externalizable.class.isAssignableFrom(type);
        for (Field field : type.getDeclaredFields()) {
            boolean written = writesItself || !Modifier.isTransient(field.getModifiers());
            if (written && !Modifier.isStatic(field.getModifiers())) {
                add(field.getGenericType());
            }
        }
        if (declares(type, "writeReplace")) {
            // The replacement is conventionally a nested class; otherwise writeReplace calls its constructor or static
            // factory.
            addAll(type.getDeclaredClasses());
            addAll(DeserializationAnalyzer.classesCreatedBy(type, "writeReplace"));
        }
    }

    public static boolean declares(Class<?> type, String method, Class<?>... parameters) {
        return Arrays.stream(type.getDeclaredMethods())
                .anyMatch(each -> each.getName().equals(method) && Arrays.equals(each.getParameterTypes(), parameters));
    }
}
