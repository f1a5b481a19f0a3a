package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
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
 * Resolves class names without initializing the classes.
 *
 * <p>The name of a declared type always resolves to that type, since deserialized objects must be instances of the
 * application's class and not of another loader's. Other names are looked up in the loaders of the declared types, the
 * given loader, the creating thread's context loader if it is a descendant of the given one, and finally the platform
 * loader, since a loader may hide JDK classes. Child loaders are tried before their parents because they may redefine a
 * class, as the restart loader of Spring Boot devtools does.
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
    private static final int MAX_DIMENSIONS = 255;

    private final ClassLoader given;
    private final List<ClassLoader> loaders;
    private final Map<String, Class<?>> known = new ConcurrentHashMap<>();

    /**
     * @param loader the application's class loader, as far as it is known
     * @param declared the types that the application declared; if two have the same name, the first wins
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
            if (!JdkClassAllowList.isJdk(type)) {
                known.putIfAbsent(type.getName(), type);
                add(type.getClassLoader(), all);
            }
        }
        ofApplication.forEach(each -> add(each, all));
        this.loaders = List.copyOf(all);
    }

    private static List<ClassLoader> applicationLoaders(ClassLoader loader) {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        return isAncestor(loader, context) ? List.of(context, loader) : List.of(loader);
    }

    /**
     * Returns a resolver for these declared types that also uses this resolver's loaders, regardless of the calling
     * thread.
     */
    ClassResolver declaring(Collection<Class<?>> declared) {
        return new ClassResolver(given, declared, loaders);
    }

    private static void add(ClassLoader loader, List<ClassLoader> all) {
        if (!all.contains(loader)) {
            int place = 0;
            while (place < all.size() && !isAncestor(all.get(place), loader)) {
                place++;
            }
            all.add(place, loader);
        }
    }

    /** Returns whether {@code parent} is an ancestor of {@code child}. */
    private static boolean isAncestor(ClassLoader parent, @Nullable ClassLoader child) {
        for (ClassLoader each = child == null ? null : child.getParent(); each != null; each = each.getParent()) {
            if (each.equals(parent)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Resolves a name in the format of {@code Class.getName}.
     *
     * @throws MarshalException if the class is not found
     */
    Class<?> resolve(String name) {
        Class<?> primitive = PRIMITIVES.get(name);
        if (primitive != null) {
            return primitive;
        }
        return name.startsWith("[") ? array(name) : single(name);
    }

    /** Returns whether the application has a class of this name, without loading it. */
    boolean hasClassFile(String name) {
        String file = name.replace('.', '/') + ".class";
        return loaders.stream().anyMatch(loader -> loader.getResource(file) != null);
    }

    private Class<?> single(String name) {
        Class<?> type = known.get(name);
        if (type == null) {
            type = load(name);
            // Array names are unbounded and are not cached; other classes are bounded by the class path.
            known.putIfAbsent(name, type);
        }
        return type;
    }

    /** Resolves an array through its element type, so that the element class is the same as outside an array. */
    private Class<?> array(String name) {
        int dimensions = name.lastIndexOf('[') + 1;
        if (dimensions > MAX_DIMENSIONS || !name.startsWith("L", dimensions) || !name.endsWith(";")) {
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
            // The first failure is more informative.
        }
        throw new MarshalException(
                "class " + MarshalException.printable(name) + " of a cache key or value was not found by " + given
                        + "; put it on the class path of every application that reads this cache, or give the cache"
                        + " manager the class loader that has it",
                first);
    }
}
