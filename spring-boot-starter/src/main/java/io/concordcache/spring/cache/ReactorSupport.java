package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;
import org.reactivestreams.Publisher;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The code that needs Reactor; loaded only if {@link EventLoops#HAS_REACTOR}. */
final class ReactorSupport {
    static final Method RETURNS_MONO = ClassUtils.getMethod(Mono.class, "empty");
    static final Method RETURNS_FLUX = ClassUtils.getMethod(Flux.class, "empty");

    private ReactorSupport() {}

    static boolean isNonBlockingThread() {
        return Schedulers.isInNonBlockingThread();
    }

    static Object toMono(CompletionStage<?> stage) {
        return Mono.fromCompletionStage(stage);
    }

    /** A publisher that completes after the writes that its source has caused; a {@link Mono} also emits after them. */
    static Publisher<?> completingAfter(Publisher<?> result, AsyncType.PendingWrites writes) {
        Mono<Void> written = Mono.defer(() -> {
            writes.endEvictions();
            return Mono.fromFuture(writes.drain(), true);
        });
        if (result instanceof Mono<?> mono) {
            return mono.doOnSuccess(value -> writes.endEvictions())
                    .doOnError(failure -> writes.endEvictions())
                    .delayUntil(value -> written)
                    .switchIfEmpty(written.then(Mono.empty()));
        }
        return Flux.<Object>from(result)
                .index((index, value) -> {
                    if (index == 0) {
                        writes.endEvictions(); // Spring 6 evicts before the first element
                    }
                    return value;
                })
                .doOnError(failure -> writes.endEvictions())
                .doOnCancel(writes::cancel)
                .concatWith(written.then(Mono.empty()));
    }
}
