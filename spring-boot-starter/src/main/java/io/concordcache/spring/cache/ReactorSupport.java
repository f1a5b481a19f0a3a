package io.concordcache.spring.cache;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The code that needs Reactor; loaded only if {@link EventLoops#HAS_REACTOR}. */
final class ReactorSupport {
    private ReactorSupport() {}

    static boolean isNonBlockingThread() {
        return Schedulers.isInNonBlockingThread();
    }

    /** Whether {@link #completingAfter} supports the results of a method with this return type. */
    static boolean isSupported(Class<?> type) {
        return type == Mono.class || type == Flux.class || type == Publisher.class;
    }

    /** Returns a publisher of this type that continues with the future's publisher; empty if that is null. */
    static Object flatten(CompletableFuture<?> publisher, Class<?> type) {
        Mono<?> outer = Mono.fromFuture(publisher, true);
        return type == Mono.class
                ? outer.flatMap(inner -> (Mono<?>) inner)
                : outer.flatMapMany(inner -> (Publisher<?>) inner);
    }

    /** A publisher that completes after the writes that its source has caused; a {@link Mono} also emits after them. */
    static Object completingAfter(
            Object result, Runnable flush, Runnable cancel, Supplier<CompletableFuture<Void>> writes) {
        Mono<Void> written = Mono.defer(() -> {
            flush.run();
            return Mono.fromFuture(writes.get(), true);
        });
        if (result instanceof Mono<?> mono) {
            return mono.doOnSuccess(value -> flush.run())
                    .doOnError(failure -> flush.run())
                    .delayUntil(value -> written)
                    .switchIfEmpty(written.then(Mono.empty()));
        }
        return result instanceof Publisher<?> publisher
                ? Flux.<Object>from(publisher)
                        .index((index, value) -> {
                            if (index == 0) {
                                flush.run(); // Spring 6 evicts before the first element
                            }
                            return value;
                        })
                        .doOnError(failure -> flush.run())
                        .doOnCancel(cancel)
                        .concatWith(written.then(Mono.empty()))
                : result;
    }
}
