package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/** Decides which methods are asynchronous, and in which way. Thread-safe. */
final class AsyncTypes {
    /** Without this library, Spring's proxies call a suspending function like any other method. */
    private static final boolean HAS_COROUTINES =
            ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", AsyncTypes.class.getClassLoader());

    private final Map<Method, Optional<AsyncType>> known = new ConcurrentHashMap<>();

    /** Returns null if the method returns a plain value. */
    @Nullable
    AsyncType of(Method method) {
        Class<?> type = method.getReturnType();
        if (type == CompletableFuture.class) {
            return FutureType.COMPLETABLE_FUTURE;
        }
        if (type == CompletionStage.class) {
            return FutureType.COMPLETION_STAGE;
        }
        if (!EventLoops.HAS_REACTOR || isPlainJdkType(type)) {
            return null;
        }
        Optional<AsyncType> found = known.get(method);
        if (found == null) {
            found = Optional.ofNullable(reactiveType(method));
            known.put(method, found);
        }
        return found.orElse(null);
    }

    /** Spares most calls a lookup. A suspending function returns {@code Object}. */
    private static boolean isPlainJdkType(Class<?> type) {
        return type.getClassLoader() == null
                && type != Object.class
                && !type.getPackageName().equals("java.util.concurrent");
    }

    private static @Nullable AsyncType reactiveType(Method method) {
        if (HAS_COROUTINES && KotlinDetector.isSuspendingFunction(method)) {
            return SuspendingType.of(
                    CachedTypes.declared(method, method.getDeclaringClass()).toClass());
        }
        Class<?> type = method.getReturnType();
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
        // An adapter cannot create a subtype, such as StateFlow.
        return adapter != null && adapter.getReactiveType() == type ? new ReactiveType(adapter) : null;
    }
}
