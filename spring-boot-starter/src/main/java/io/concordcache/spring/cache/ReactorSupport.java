package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;
import org.reactivestreams.Publisher;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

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
        return result instanceof Mono
                ? Mono.deferContextual(subscriber -> (Mono<?>) subscription(result, writes, subscriber))
                : Flux.deferContextual(subscriber -> subscription(result, writes, subscriber));
    }

    private static Publisher<?> subscription(
            Publisher<?> result, AsyncType.PendingWrites writes, ContextView subscriber) {
        if (!writes.changesCaches()) {
            writes.join(subscriber);
            return followedBy(result, Mono.defer(() -> Mono.fromFuture(writes.drain(), true)));
        }
        AsyncType.Work work = writes.beginWork();
        writes.join(subscriber);
        Mono<Void> locked = Mono.fromFuture(work.locked(), true);
        return followedBy(
                result instanceof Mono<?> mono
                        ? locked.then(mono).doOnError(work::end).doOnCancel(work::cancel)
                        : locked.thenMany(result).doOnError(work::end).doOnCancel(work::cancel),
                Mono.defer(() -> {
                    work.end(null);
                    return Mono.fromFuture(writes.drain(), true);
                }));
    }

    private static Publisher<?> followedBy(Publisher<?> result, Mono<Void> written) {
        return result instanceof Mono<?> mono
                ? mono.delayUntil(value -> written).switchIfEmpty(written.then(Mono.empty()))
                : Flux.<Object>from(result).concatWith(written.then(Mono.empty()));
    }

    static boolean isReactor(Object result) {
        return result instanceof Mono || result instanceof Flux;
    }
}
