package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.result;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import reactor.blockhound.BlockHound;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A Reactor thread that must not block, watched by BlockHound. Instruments its JVM for good. */
final class EventLoop {
    private final Scheduler scheduler = Schedulers.newSingle("event-loop", true);
    private final Queue<Throwable> blockingCalls = new ConcurrentLinkedQueue<>();

    /** Records blocking calls and lets them proceed, since the code under test might swallow an error. */
    EventLoop() {
        BlockHound.builder()
                .loadIntegrations()
                .blockingMethodCallback(method -> blockingCalls.add(new AssertionError("blocking call of " + method)))
                .install();
    }

    /** Starts a call on the event loop, and waits for its result on this thread. */
    <T> T call(Supplier<CompletableFuture<T>> call) {
        return result(Mono.fromFuture(call).subscribeOn(scheduler).toFuture());
    }

    /** A method body that completes later, on the event loop. */
    Supplier<CompletableFuture<String>> later(String value) {
        return () ->
                Mono.just(value).delayElement(Duration.ofMillis(1), scheduler).toFuture();
    }

    /** The blocking calls since the last time. */
    List<Throwable> takeBlockingCalls() {
        return Stream.generate(blockingCalls::poll).takeWhile(Objects::nonNull).toList();
    }
}
