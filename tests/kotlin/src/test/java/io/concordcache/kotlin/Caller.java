package io.concordcache.kotlin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The thread that calls a method. */
enum Caller {
    ORDINARY_THREAD,
    EVENT_LOOP;

    private static final Scheduler LOOP = Schedulers.newSingle("event-loop", true);

    <T> CompletableFuture<T> start(Mono<T> call) {
        return (this == EVENT_LOOP ? call.subscribeOn(LOOP) : call).toFuture();
    }

    <T> T await(Mono<T> call) {
        return result(start(call));
    }

    static <T> T result(CompletableFuture<T> future) {
        return Mono.fromFuture(future).block(Duration.ofSeconds(20));
    }
}
