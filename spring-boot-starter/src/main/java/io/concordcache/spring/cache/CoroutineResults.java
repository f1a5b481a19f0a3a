package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.springframework.core.ReactiveAdapter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps the keys of a call locked while its {@code Flow} or {@code Deferred} is at work, without converting that to a publisher. A conversion
 * would cost it the caller's coroutine context and cancellation. Needs Reactor.
 */
final class CoroutineResults {
    private CoroutineResults() {}

    static boolean isCoroutine(ReactiveAdapter adapter) {
        return adapter.getReactiveType().getName().startsWith("kotlinx.");
    }

    /** Returns the result for the caller. */
    static Object locking(ReactiveAdapter adapter, Object result, AsyncType.PendingWrites writes) {
        if (!adapter.isMultiValue()) { // a Deferred subscribes when it is created
            var _ = adapter.fromPublisher(
                    ReactorSupport.completingAfter(Mono.from(adapter.toPublisher(result)), writes));
            return result;
        }
        Class<?> type = adapter.getReactiveType();
        Object flows = adapter.fromPublisher(
                ReactorSupport.completingAfter(Flux.defer(() -> untilCollected(type, result)), writes));
        return invoke(operator(type, "flattenConcat", type), flows);
    }

    /** Emits the flow, and ends as its collection does. */
    private static Flux<Object> untilCollected(Class<?> type, Object flow) {
        Sinks.Empty<Object> collected = Sinks.empty();
        Class<?> function = ClassUtils.resolveClassName("kotlin.jvm.functions.Function3", type.getClassLoader());
        Object onEnd = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {function}, (_, _, arguments) -> {
            var _ = arguments[1] instanceof Throwable cause ? collected.tryEmitError(cause) : collected.tryEmitEmpty();
            return null;
        });
        return Flux.just(invoke(operator(type, "onCompletion", type, function), flow, onEnd))
                .concatWith(collected.asMono());
    }

    /** The starter is compiled without Kotlin. */
    private static Method operator(Class<?> flow, String name, Class<?>... parameters) {
        return ClassUtils.getMethod(
                ClassUtils.resolveClassName(flow.getName() + "Kt", flow.getClassLoader()), name, parameters);
    }

    private static Object invoke(Method operator, Object... arguments) {
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(operator, null, arguments));
    }
}
