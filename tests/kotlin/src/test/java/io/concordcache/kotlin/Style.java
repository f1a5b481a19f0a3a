package io.concordcache.kotlin;

import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.flow.Flow;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The kinds of asynchronous method, behind one signature. Reactor's are the reference. */
enum Style {
    MONO(Mono.class),
    FLUX(Flux.class),
    FLOW(Flow.class),
    DEFERRED(Deferred.class),
    PUBLISHER(Publisher.class),
    COMPLETION_STAGE(CompletionStage.class),
    MAYBE(Maybe.class),
    OBSERVABLE(Observable.class),
    UNI(Uni.class),
    MULTI(Multi.class),
    SUSPEND(Object.class),
    SUSPEND_FLOW(Object.class);

    private final Class<?> returnType;

    Style(Class<?> returnType) {
        this.returnType = returnType;
    }

    /** Calls the method on subscription, and emits its only element after the result has completed. */
    Mono<String> call(Application application, Operation operation, String key, Supplier<Mono<String>> body) {
        if (this == SUSPEND) {
            return application.bean(Coroutines.class).value(operation, key, body);
        }
        if (this == SUSPEND_FLOW) {
            return application.bean(Coroutines.class).flow(operation, key, body);
        }
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(returnType);
        Supplier<Object> adapted =
                () -> this == PUBLISHER ? Flowable.fromPublisher(body.get()) : adapter.fromPublisher(body.get());
        Method method = ClassUtils.getMethod(
                ReactiveMethods.class, "as" + returnType.getSimpleName(), String.class, Supplier.class);
        ReflectionUtils.makeAccessible(method);
        Object bean = application.bean(ReactiveMethods.with(operation));
        return Flux.defer(() -> adapter.<String>toPublisher(ReflectionUtils.invokeMethod(method, bean, key, adapted)))
                .singleOrEmpty();
    }
}
