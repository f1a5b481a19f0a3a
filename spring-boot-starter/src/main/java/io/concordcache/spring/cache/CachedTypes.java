package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.cache.annotation.CacheValue;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;

/** The type of what Spring caches for an annotated method. */
final class CachedTypes {
    private CachedTypes() {}

    /** Spring stores the content of an {@code Optional}, a future or a {@code Mono}, and the elements of a {@code Flux} as a list. */
    static Type ofResult(Method method, Class<?> targetClass) {
        ResolvableType type = ResolvableType.forType(ofReturned(method, targetClass));
        Class<?> raw = type.toClass();
        if (CompletionStage.class.isAssignableFrom(raw)) {
            type = type.getGeneric();
        } else {
            ReactiveAdapter adapter = raw == Object.class
                    ? null
                    : ReactiveAdapterRegistry.getSharedInstance().getAdapter(raw);
            if (adapter != null && type.hasGenerics()) {
                type = adapter.isMultiValue()
                        ? ResolvableType.forClassWithGenerics(List.class, type.getGeneric())
                        : type.getGeneric();
            }
        }
        ResolvableType cached = type.toClass() == Optional.class ? type.getGeneric() : type;
        return cached.resolve() == null ? Object.class : cached.getType();
    }

    /** For the annotations of JSR-107: the parameter with {@link CacheValue}, or else the return type as it is. */
    static Type ofJsr107(Method method, Class<?> targetClass) {
        for (Parameter parameter : method.getParameters()) {
            if (parameter.isAnnotationPresent(CacheValue.class)) {
                return GenericTypeResolver.resolveType(parameter.getParameterizedType(), targetClass);
            }
        }
        return ofReturned(method, targetClass);
    }

    private static Type ofReturned(Method method, Class<?> targetClass) {
        return GenericTypeResolver.resolveType(method.getGenericReturnType(), targetClass);
    }
}
