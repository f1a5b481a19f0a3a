package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.ConcordCacheManager;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.jcache.interceptor.JCacheOperation;
import org.springframework.cache.jcache.interceptor.JCacheOperationSource;
import org.springframework.util.ReflectionUtils;

/**
 * Declares what the methods of a bean cache as soon as the bean exists, because other instances may have filled their caches. A cache that a
 * resolver chooses is known only at the call. Thread-safe; does not use the store.
 */
final class ResultTypeRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ResultTypeRegistry.class);

    /** @param manager a bean name; empty if the annotation has none */
    private record Declaration(String manager, String cache, Type type) {
        boolean concerns(String name) {
            return manager.isEmpty() || manager.equals(name);
        }

        void applyTo(String name, ConcordCacheManager concord) {
            if (concerns(name)) {
                concord.declareValueType(cache, type);
                concord.declareValueType(cache, AnnotationSupport.METHOD_RESULTS);
            }
        }
    }

    private record Inspection(Class<?> beanClass, Object source) {}

    private final Set<Inspection> inspected = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private final Set<Declaration> declarations = new HashSet<>();
    private final Map<String, ConcordCacheManager> managers = new HashMap<>();

    synchronized void addManager(String name, ConcordCacheManager manager) {
        managers.put(name, manager);
        declarations.forEach(each -> each.applyTo(name, manager));
    }

    /** Returns the caches that the methods known so far fill through the manager bean of this name. */
    synchronized Set<String> cacheNames(String manager) {
        return declarations.stream()
                .filter(each -> each.concerns(manager))
                .map(Declaration::cache)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    void addMethods(Class<?> beanClass, CacheOperationSource source) {
        forEachMethod(new Inspection(beanClass, source), method -> {
            Collection<CacheOperation> operations = source.getCacheOperations(method, beanClass);
            for (CacheOperation each : operations == null ? Set.<CacheOperation>of() : operations) {
                if (!(each instanceof CacheEvictOperation)
                        && each.getCacheResolver().isEmpty()) {
                    declare(each.getCacheManager(), each.getCacheNames(), CachedTypes.ofResult(method, beanClass));
                }
            }
        });
    }

    void addJsr107Methods(Class<?> beanClass, JCacheOperationSource source) {
        forEachMethod(new Inspection(beanClass, source), method -> {
            JCacheOperation<?> operation = source.getCacheOperation(method, beanClass);
            if (operation != null
                    && (operation.getCacheAnnotation() instanceof CacheResult
                            || operation.getCacheAnnotation() instanceof CachePut)) {
                declare("", operation.getCacheNames(), CachedTypes.ofJsr107(method, beanClass));
            }
        });
    }

    private void forEachMethod(Inspection inspection, Consumer<Method> action) {
        if (!inspected.add(inspection)) {
            return;
        }
        for (Method method :
                ReflectionUtils.getUniqueDeclaredMethods(inspection.beanClass, ReflectionUtils.USER_DECLARED_METHODS)) {
            try {
                action.accept(method);
            } catch (RuntimeException | LinkageError e) {
                LOG.debug("The result type of {} is not known before its first call", method, e);
            }
        }
    }

    private synchronized void declare(String manager, Set<String> caches, Type type) {
        for (String cache : caches) {
            Declaration declaration = new Declaration(manager, cache, type);
            declarations.add(declaration);
            managers.forEach(declaration::applyTo);
        }
    }
}
