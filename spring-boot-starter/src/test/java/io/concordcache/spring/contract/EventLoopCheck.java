package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.result;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import reactor.core.publisher.Mono;

/** The program that {@link EventLoopTest} runs in a JVM of its own. It prints each finding, and then exits with 1. */
public final class EventLoopCheck {
    private static final List<Style> ASYNCHRONOUS =
            Arrays.stream(Style.values()).filter(Style::isAsynchronous).toList();
    /** An eviction that is only started would lose one of so many races. */
    private static final int EVICTIONS = 5;

    private static final int BURSTS = 20;
    private static final int BURST_CALLS = 100;

    private final EventLoop loop = new EventLoop();
    private int findings;

    private EventLoopCheck() {}

    public static void main(String[] arguments) {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.INFO);
        int status = 1;
        try {
            status = new EventLoopCheck().run() == 0 ? 0 : 1;
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace();
        }
        System.exit(status);
    }

    private int run() throws IOException {
        try (Cluster cluster = new Cluster(3).start(1, 2);
                Application single = new Application(List.of());
                Application member = new Application(cluster.asMember(Cluster.SHORT_TIMEOUT));
                Application client = new Application(cluster.asClient(Cluster.SHORT_TIMEOUT))) {
            checkHealthy("single node", single);
            checkHealthy("member", member);
            checkHealthy("client", client);
            checkBurst(single);
            checkCanary(client);
            cluster.stop(1, 2);
            checkOutage("member", member);
            checkOutage("client", client);
        }
        return findings;
    }

    /** The synchronous API waits for the cluster, and BlockHound must see that. */
    private void checkCanary(Application client) {
        @SuppressWarnings("unchecked")
        javax.cache.Cache<Object, Object> cache =
                (javax.cache.Cache<Object, Object>) client.cache("values").getNativeCache();
        loop.call(() ->
                completedFuture(IntStream.range(0, 20).filter(cache::remove).count()));
        assertThat(loop.takeBlockingCalls()).as("blocking calls of the canary").isNotEmpty();
    }

    private void checkHealthy(String role, Application application) {
        CachedMethods methods = application.methods();
        for (Style style : ASYNCHRONOUS) {
            String key = newKey();
            String subject = role + ", " + style;
            expect(subject + ", miss", "first", () -> style.read(methods, key, Source.of("first")));
            expect(subject + ", hit", "first", () -> style.read(methods, key, Source.of("second")));
            expect(subject + ", put", "put", () -> style.put(methods, key, loop.later("put")));
            expect(subject + ", hit after a put", "put", () -> style.read(methods, key, Source.of("second")));
            for (int i = 0; i < EVICTIONS; i++) {
                String value = "value " + i;
                expect(subject + ", eviction", null, () -> style.evict(methods, key, Source.of(null)));
                check(
                        subject + ", acknowledged eviction",
                        () -> assertThat(application.cache(style.cacheName()).get(key))
                                .isNull());
                expect(subject + ", late result", value, () -> style.read(methods, key, loop.later(value)));
            }
            // Here only the result comes on the event loop.
            check(subject + ", call from another thread", () -> {
                result(style.evict(methods, key, loop.later("evicted")));
                assertThat(result(style.read(methods, key, loop.later("loaded"))))
                        .isEqualTo("loaded");
                assertThat(result(style.put(methods, key, loop.later("put")))).isEqualTo("put");
            });
        }
        expect(
                role + ", all entries",
                "done",
                () -> methods.evictAllMono("unused", () -> Mono.just("done")).toFuture());
        checkFirstUse(role, application);
        Cache unused = application.cache(newKey());
        expect(role + ", retrieve", "loaded", () -> unused.retrieve("key", loop.later("loaded")));
        expect(
                role + ", retrieve without a loader",
                true,
                () -> unused.retrieve("key").thenApply(Objects::nonNull));
    }

    /** Many calls at once, so that the event loop would find a lock of the thread pool taken. */
    private void checkBurst(Application application) {
        CachedMethods methods = application.methods();
        for (int round = 0; round < BURSTS; round++) {
            expect(
                    "a burst of evictions",
                    null,
                    () -> CompletableFuture.allOf(IntStream.range(0, BURST_CALLS)
                            .mapToObj(call -> Style.FLUX.evict(methods, "key " + call, Source.of(null)))
                            .toArray(CompletableFuture[]::new)));
        }
    }

    private void checkFirstUse(String role, Application application) {
        CachedMethods methods = application.methods();
        expect(
                role + ", first use",
                "value",
                () -> methods.namedMono(newKey(), "key", () -> Mono.just("value"))
                        .toFuture());
        expect(
                role + ", synchronized first use",
                "value",
                () -> methods.namedSyncMono(newKey(), "key", () -> Mono.just("value"))
                        .toFuture());
    }

    /** The first call discovers the outage. */
    private void checkOutage(String role, Application application) {
        CachedMethods methods = application.methods();
        for (Style style : ASYNCHRONOUS) {
            String subject = role + " in an outage, " + style;
            expect(subject + ", read", "computed", () -> style.read(methods, newKey(), Source.of("computed")));
            check(
                    subject + ", eviction",
                    () -> assertThatThrownBy(() -> loop.call(() -> style.evict(methods, newKey(), Source.of("done"))))
                            .isInstanceOf(CacheException.class));
            check(
                    subject + ", put",
                    () -> assertThatThrownBy(() -> loop.call(() -> style.put(methods, newKey(), Source.of("put"))))
                            .isInstanceOf(CacheException.class));
        }
        checkFirstUse(role + " in an outage", application);
    }

    private <T> void expect(String subject, @Nullable T expected, Supplier<CompletableFuture<T>> call) {
        check(subject, () -> assertThat(loop.call(call)).isEqualTo(expected));
    }

    private void check(String subject, Runnable step) {
        Throwable failure = catchThrowable(step::run);
        Stream.concat(Stream.ofNullable(failure), loop.takeBlockingCalls().stream())
                .findFirst()
                .ifPresent(finding -> {
                    findings++;
                    System.out.print("FINDING " + subject + ": ");
                    finding.printStackTrace(System.out);
                });
    }
}
