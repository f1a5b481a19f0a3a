package io.concordcache.annotations.cdi;

import io.concordcache.annotations.AnnotationSettings;
import io.concordcache.annotations.MethodMeters;
import io.concordcache.annotations.Transactions;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CacheResolverFactory;
import org.jspecify.annotations.Nullable;

/**
 * The application's beans that configure the annotations, and its managed classes, as the extension has seen them. Payara puts the classes that an extension adds into a bean
 * archive that sees no other, so injection does not find these beans there. Thread-safe.
 */
final class HiddenBeans {
    private static final List<Class<?>> DEFAULT_QUALIFIER =
            List.of(CacheManager.class, AnnotationSettings.class, MethodMeters.class);
    private static final List<Class<?>> ANY_QUALIFIER =
            List.of(Transactions.class, CacheKeyGenerator.class, CacheResolverFactory.class);

    private final Set<Bean<?>> beans = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> managedClasses = ConcurrentHashMap.newKeySet();
    private final Queue<CreationalContext<?>> contexts = new ConcurrentLinkedQueue<>();

    /** Adds the bean if the annotations may ask for it. */
    void add(Bean<?> bean) {
        boolean isWanted = ANY_QUALIFIER.stream().anyMatch(bean.getTypes()::contains)
                || (DEFAULT_QUALIFIER.stream().anyMatch(bean.getTypes()::contains)
                        && bean.getQualifiers().contains(Default.Literal.INSTANCE));
        if (isWanted && isAccessible(bean.getBeanClass())) {
            beans.add(bean);
        }
    }

    void addManagedClass(Class<?> type) {
        managedClasses.add(type);
    }

    Set<Class<?>> managedClasses() {
        return managedClasses;
    }

    /** The beans of an isolated module of an EAR are meant to be invisible. */
    private static boolean isAccessible(Class<?> type) {
        try {
            return Class.forName(type.getName(), false, HiddenBeans.class.getClassLoader()) == type;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    /** Returns the instance of the bean with this type; null if there is none. */
    <T> @Nullable T find(BeanManager manager, Class<T> type) {
        Set<Bean<?>> candidates =
                beans.stream().filter(bean -> bean.getTypes().contains(type)).collect(Collectors.toSet());
        if (candidates.isEmpty()) {
            return null;
        }
        try {
            Bean<?> bean = manager.resolve(candidates);
            CreationalContext<?> context = manager.createCreationalContext(bean);
            contexts.add(context);
            return type.cast(manager.getReference(bean, type, context));
        } catch (AmbiguousResolutionException e) {
            throw new CacheException(
                    "there are several beans of type " + type.getName() + "; exactly one must match", e);
        }
    }

    /** Destroys the dependent instances that {@link #find} has created. */
    void release() {
        for (CreationalContext<?> context = contexts.poll(); context != null; context = contexts.poll()) {
            context.release();
        }
    }
}
