package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.cache.annotation.CacheValue;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;

/** The type of what Spring caches for an annotated method. */
final class CachedTypes {
    private CachedTypes() {}

    /** Spring stores the content of an {@code Optional}, a future or a {@code Mono}, and the elements of a {@code Flux} as a list.
     * An {@code Optional} in an asynchronous result stays one. */
    static Type ofResult(Method method, Class<?> targetClass) {
        ResolvableType type = declared(method, targetClass);
        Class<?> raw = type.toClass();
        if (CompletionStage.class.isAssignableFrom(raw)
                || (raw == Optional.class && !KotlinDetector.isSuspendingFunction(method))) {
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
        return type.resolve() == null ? Object.class : type.getType();
    }

    /** Returns the return type in the source code. A suspending function has it in its last parameter, a {@code Continuation<? super T>}. */
    static ResolvableType declared(Method method, Class<?> targetClass) {
        return KotlinDetector.isSuspendingFunction(method)
                        && method.getGenericParameterTypes()[method.getParameterCount() - 1]
                                instanceof ParameterizedType continuation
                ? withoutWildcards(continuation.getActualTypeArguments()[0], targetClass)
                : ResolvableType.forType(ofReturned(method, targetClass));
    }

    /** Kotlin compiles {@code List<T>} to {@code List<? extends T>} in a parameter, but not in a return type. Both must declare the same type. */
    private static ResolvableType withoutWildcards(Type type, Class<?> targetClass) {
        if (type instanceof WildcardType wildcard) {
            Type[] lower = wildcard.getLowerBounds();
            return withoutWildcards(lower.length > 0 ? lower[0] : wildcard.getUpperBounds()[0], targetClass);
        }
        if (type instanceof ParameterizedType generic) {
            return ResolvableType.forClassWithGenerics(
                    (Class<?>) generic.getRawType(),
                    Arrays.stream(generic.getActualTypeArguments())
                            .map(argument -> withoutWildcards(argument, targetClass))
                            .toArray(ResolvableType[]::new));
        }
        return ResolvableType.forType(GenericTypeResolver.resolveType(type, targetClass));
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
