package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClasses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds classes by name, without initializing them.
 *
 * <p>Declared types stand for their names: a class is another one in each loader, and what comes back must be of the one that the
 * application named. The others are looked for where the declared types come from, in the loader that was given, in the context
 * loader of the thread that made this if it is a child of that, and where the JDK keeps its own, since a loader may hide those.
 * Children are asked before their parents: they may have a class anew, as the restart loader of Spring Boot's
 * devtools does.
 */
final class ClassResolver {
    private static final Map<String, Class<?>> PRIMITIVES = Stream.<Class<?>>of(
                    boolean.class,
                    byte.class,
                    short.class,
                    char.class,
                    int.class,
                    long.class,
                    float.class,
                    double.class,
                    void.class)
            .collect(Collectors.toUnmodifiableMap(Class::getName, Function.identity()));

    /** The JVM's limit for arrays. */
    private static final int MOST_DIMENSIONS = 255;

    private final ClassLoader given;
    private final List<ClassLoader> loaders;
    private final Map<String, Class<?>> known = new ConcurrentHashMap<>();

    /**
     * @param loader that of the application, as far as it is known
     * @param declared types that the application named; of two with one name the first counts
     */
    ClassResolver(ClassLoader loader, Collection<Class<?>> declared) {
        this(loader, declared, applicationLoaders(loader));
    }

    private ClassResolver(ClassLoader loader, Collection<Class<?>> declared, List<ClassLoader> ofApplication) {
        this.given = loader;
        known.put(StoredForm.class.getName(), StoredForm.class);
        known.put(StoredUrl.class.getName(), StoredUrl.class);
        known.put(StoredEntityProxy.class.getName(), StoredEntityProxy.class);
        List<ClassLoader> all = new ArrayList<>();
        for (Class<?> type : declared) {
            if (!JdkClasses.isJdk(type)) {
                known.putIfAbsent(type.getName(), type);
                add(type.getClassLoader(), all);
            }
        }
        ofApplication.forEach(each -> add(each, all));
        this.loaders = List.copyOf(all);
    }

    private static List<ClassLoader> applicationLoaders(ClassLoader loader) {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        return isAbove(loader, context) ? List.of(context, loader) : List.of(loader);
    }

    /** One for these declared types that also asks the loaders of this one, whichever thread calls. */
    ClassResolver declaring(Collection<Class<?>> declared) {
        return new ClassResolver(given, declared, loaders);
    }

    private static void add(ClassLoader loader, List<ClassLoader> all) {
        if (!all.contains(loader)) {
            int place = 0;
            while (place < all.size() && !isAbove(all.get(place), loader)) {
                place++;
            }
            all.add(place, loader);
        }
    }

    /** Whether the one is a parent of the other, however far. */
    private static boolean isAbove(ClassLoader parent, @Nullable ClassLoader child) {
        for (ClassLoader each = child == null ? null : child.getParent(); each != null; each = each.getParent()) {
            if (each.equals(parent)) {
                return true;
            }
        }
        return false;
    }

    /** @throws MarshalException if there is no class of the name, which is as {@code Class.getName} writes it */
    Class<?> resolve(String name) {
        Class<?> primitive = PRIMITIVES.get(name);
        if (primitive != null) {
            return primitive;
        }
        return name.startsWith("[") ? array(name) : single(name);
    }

    private Class<?> single(String name) {
        Class<?> type = known.get(name);
        if (type == null) {
            type = load(name);
            // Arrays have no end of names, and are not kept; classes are only as many as the class path has.
            known.putIfAbsent(name, type);
        }
        return type;
    }

    /** By its elements, so that they are of the same class as they are by themselves. */
    private Class<?> array(String name) {
        int dimensions = name.lastIndexOf('[') + 1;
        if (dimensions > MOST_DIMENSIONS || !name.startsWith("L", dimensions) || !name.endsWith(";")) {
            return load(name);
        }
        Class<?> type = single(name.substring(dimensions + 1, name.length() - 1));
        for (int i = 0; i < dimensions; i++) {
            type = type.arrayType();
        }
        return type;
    }

    private Class<?> load(String name) {
        Throwable first = null;
        for (ClassLoader loader : loaders) {
            try {
                return Class.forName(name, false, loader);
            } catch (ClassNotFoundException | LinkageError e) {
                first = first == null ? e : first;
            }
        }
        try {
            return Class.forName(name, false, ClassLoader.getPlatformClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            // The first says more.
        }
        throw new MarshalException(
                "class " + MarshalException.printable(name) + " of a cache key or value was not found by " + given
                        + "; put it on the class path of every application that reads this cache, or give the cache"
                        + " manager the class loader that has it",
                first);
    }
}
