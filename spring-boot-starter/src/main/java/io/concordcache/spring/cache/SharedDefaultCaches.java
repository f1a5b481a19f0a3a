package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import javax.cache.annotation.CacheResult;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.jcache.interceptor.JCacheOperation;
import org.springframework.cache.jcache.interceptor.JCacheOperationSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the default caches that several beans use, because JSR-107 names such a cache after the class that declares the {@code @CacheResult}
 * method. Thread-safe.
 */
final class SharedDefaultCaches {
    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, List<String>> beanNames = new HashMap<>();

    /** The default caches that several beans use, and the exception caches of their methods. */
    private final Set<String> names = new HashSet<>();

    /** @param usesDefaultCache tests whether an operation is a {@code @CacheResult} without a cache name */
    SharedDefaultCaches(
            ConfigurableListableBeanFactory beans,
            JCacheOperationSource source,
            Predicate<JCacheOperation<?>> usesDefaultCache) {
        this.beans = beans;
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = classOf(name);
            if (type != null) {
                beanNames.computeIfAbsent(type, first -> new ArrayList<>()).add(name);
            }
        }
        Map<String, Class<?>> firstUsers = new HashMap<>();
        beanNames.forEach((type, ofType) -> {
            for (JCacheOperation<?> operation : operationsOf(type, source)) {
                if (operation.getCacheAnnotation() instanceof CacheResult result
                        && usesDefaultCache.test(operation)
                        && (firstUsers.computeIfAbsent(operation.getCacheName(), first -> type) != type
                                || ofType.size() > 1)) {
                    names.add(operation.getCacheName());
                    names.add(result.exceptionCacheName());
                }
            }
        });
    }

    /** Returns null for what is no bean of its own, and if the class is not known yet. */
    private @Nullable Class<?> classOf(String name) {
        if (beans.getBeanDefinition(name).isAbstract()
                || beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
            return null;
        }
        Object singleton = singleton(name);
        try {
            Class<?> type =
                    singleton == null ? beans.getType(name, false) : AopProxyUtils.ultimateTargetClass(singleton);
            return type == null ? null : ClassUtils.getUserClass(type);
        } catch (RuntimeException | LinkageError e) {
            return null; // such a bean cannot be created either
        }
    }

    private @Nullable Object singleton(String name) {
        return beans.containsSingleton(name) ? beans.getSingleton(name) : null;
    }

    private static List<JCacheOperation<?>> operationsOf(Class<?> type, JCacheOperationSource source) {
        List<JCacheOperation<?>> operations = new ArrayList<>();
        try {
            if (source.isCandidateClass(type)) {
                for (Method method : ReflectionUtils.getAllDeclaredMethods(type)) {
                    add(operations, source.getCacheOperation(method, type));
                }
                for (Class<?> each : ClassUtils.getAllInterfacesForClassAsSet(type)) {
                    for (Method method : each.getMethods()) {
                        add(operations, source.getCacheOperation(method, type));
                    }
                }
            }
        } catch (RuntimeException | LinkageError e) {
            return operations; // Spring reports that when it creates the bean
        }
        return operations;
    }

    private static void add(List<JCacheOperation<?>> operations, @Nullable JCacheOperation<?> operation) {
        if (operation != null) {
            operations.add(operation);
        }
    }

    boolean contains(String cacheName) {
        return names.contains(cacheName);
    }

    /** Returns a name of the target that is the same in every instance: that of its class, or its bean name if the class has several beans. */
    @SuppressWarnings("ReferenceEquality") // beans of one class may be equal
    String nameOf(Object target) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(target));
        List<String> ofType = beanNames.getOrDefault(type, List.of());
        if (ofType.size() != 1) {
            for (String name : ofType.isEmpty() ? List.of(beans.getBeanNamesForType(type, false, false)) : ofType) {
                for (Object each = singleton(name); each != null; each = AopProxyUtils.getSingletonTarget(each)) {
                    if (each == target) {
                        return name;
                    }
                }
            }
        }
        return type.getName();
    }
}
