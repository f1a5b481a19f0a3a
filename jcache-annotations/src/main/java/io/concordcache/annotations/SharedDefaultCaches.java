package io.concordcache.annotations;

import io.concordcache.annotations.reflect.MethodNames;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.cache.annotation.CacheResolverFactory;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Separates the entries of beans that inherit one {@code @CacheResult} method, whose default cache JSR-107 names after the declaring class.
 * A method that only one bean has, or whose cache the application chooses, keeps its keys. Immutable.
 */
final class SharedDefaultCaches {
    /** The key of a custom generator, for one bean. */
    private record BeanKey(String bean, GeneratedCacheKey key) implements GeneratedCacheKey {}

    private final Set<Class<?>> beanClasses;

    /** The default caches that several beans use, and the exception caches of their methods. */
    private final Set<String> names = new HashSet<>();

    SharedDefaultCaches(Set<Class<?>> beanClasses) {
        this.beanClasses = Set.copyOf(beanClasses);
        Map<Class<?>, List<Class<?>>> heirs = new HashMap<>();
        for (Class<?> bean : beanClasses) {
            for (Class<?> each = bean; each != null && each != Object.class; each = each.getSuperclass()) {
                heirs.computeIfAbsent(each, first -> new ArrayList<>()).add(bean);
            }
        }
        heirs.values().removeIf(beans -> beans.size() < 2);
        heirs.forEach(this::addMethods);
    }

    private void addMethods(Class<?> owner, List<Class<?>> beans) {
        try {
            for (Method method : owner.getDeclaredMethods()) {
                List<CacheResult> uses = beans.stream()
                        .map(bean -> defaultCacheUse(method, bean))
                        .filter(Objects::nonNull)
                        .toList();
                if (uses.size() > 1) {
                    names.add(MethodNames.of(method));
                    uses.forEach(use -> names.add(use.exceptionCacheName()));
                }
            }
        } catch (LinkageError e) {
            LoggerFactory.getLogger(SharedDefaultCaches.class).debug("The methods of {} cannot be read", owner, e);
        }
    }

    private static @Nullable CacheResult defaultCacheUse(Method method, Class<?> bean) {
        CacheMethod<?> resolved = CacheMethod.of(method, bean);
        return resolved != null
                        && resolved.getCacheAnnotation() instanceof CacheResult result
                        && usesDefaultCache(resolved)
                        && !isOverridden(method, bean)
                ? result
                : null;
    }

    private static boolean usesDefaultCache(CacheMethod<?> method) {
        return method.hasGeneratedName() && method.resolverFactory() == CacheResolverFactory.class;
    }

    private static boolean isOverridden(Method method, Class<?> bean) {
        for (Class<?> each = bean; each != method.getDeclaringClass(); each = each.getSuperclass()) {
            for (Method other : each.getDeclaredMethods()) {
                if (!other.isBridge()
                        && other.getName().equals(method.getName())
                        && Arrays.equals(other.getParameterTypes(), method.getParameterTypes())) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns what turns the generated keys of a method into those of the cache. For a method that changes a shared cache by name, that
     * throws {@link UnstorableKeyException}, so that the change clears the cache and reaches the entries of all beans.
     *
     * @param type the class of the target, which may be a container's subclass
     */
    UnaryOperator<GeneratedCacheKey> keysOf(CacheMethod<?> method, Class<?> type) {
        if (!names.contains(method.getCacheName())
                || (method.kind() == Kind.RESULT && !method.skipGet() && !usesDefaultCache(method))) {
            return key -> key;
        }
        if (method.kind() != Kind.RESULT || !usesDefaultCache(method)) {
            return key -> {
                throw new UnstorableKeyException(
                        method
                                + ": several beans have their own entries for this key; give each of their classes a @CacheDefaults(cacheName)",
                        null);
            };
        }
        String bean = beanClassOf(type).getName();
        return key ->
                key instanceof MethodKey plain ? new MethodKey(bean + ":" + plain.text()) : new BeanKey(bean, key);
    }

    private Class<?> beanClassOf(Class<?> type) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (beanClasses.contains(each)) {
                return each;
            }
        }
        return type;
    }
}
