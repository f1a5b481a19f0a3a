package io.concordcache.jcache.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.value.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class CallSchedulerTest {
    private static final Duration TIMEOUT = Duration.ofMillis(10);

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final CallScheduler scheduler =
            new CallScheduler("c", new AsyncThreads(pool, TIMEOUT), TIMEOUT, () -> false);
    private final CompletableFuture<Boolean> response = new CompletableFuture<>();

    @AfterEach
    void stop() {
        pool.shutdown();
    }

    /** Completes with the failure of the write, or null. */
    private CompletableFuture<Throwable> write(int key, int bytes) {
        CompletableFuture<Throwable> end = new CompletableFuture<>();
        Bytes id = Bytes.wrap(ByteBuffer.allocate(4).putInt(key).array());
        scheduler
                .newCall("put", null)
                .run(call -> call.write(id, bytes, () -> response), (value, failure) -> end.complete(failure));
        return end;
    }

    @ParameterizedTest
    @CsvSource({"8192, 1", "16, 1000000", "1, 100000000"})
    void aCallBeyondTheLimitFailsUntilThereIsRoom(int limit, int bytes) throws Exception {
        List<CompletableFuture<Throwable>> admitted =
                IntStream.range(0, limit).mapToObj(key -> write(key, bytes)).toList();

        assertThat(write(-1, bytes).get())
                .isInstanceOf(CacheUnavailableException.class)
                .hasMessageContaining("cache 'c': not applied: too many asynchronous calls are pending");
        response.complete(true);
        assertThat(admitted).allMatch(end -> end.join() == null);
        assertThat(write(-1, bytes).get()).isNull();
    }

    @Test
    void callsBehindOneThatHangsFail() throws Exception {
        CompletableFuture<Throwable> hanging = write(1, 1);
        for (int i = 0; i < 2; i++) {
            assertThat(write(1, 1).get())
                    .isInstanceOf(CacheUnavailableException.class)
                    .hasMessageContaining("an earlier asynchronous call");
        }
        response.complete(true);
        assertThat(hanging.get()).isNull();
        assertThat(write(1, 1).get()).isNull();
    }

    private static CompletableFuture<Boolean> callBack(CallScheduler cache, Supplier<Boolean> loader) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        cache.newCall("get", null)
                .run(call -> call.withCallbacks(loader), (value, failure) -> result.complete(failure == null));
        return result.orTimeout(10, TimeUnit.SECONDS);
    }

    @Test
    void loadersMayReenterTheirCacheThroughAnother() {
        Duration timeout = Duration.ofMinutes(1);
        AsyncThreads shared = new AsyncThreads(pool, timeout);
        CallScheduler first = new CallScheduler("first", shared, timeout, () -> false);
        CallScheduler second = new CallScheduler("second", shared, timeout, () -> false);
        CompletableFuture<Boolean> allQueued = new CompletableFuture<>();
        Supplier<Boolean> inner = () -> callBack(first, () -> true).join();
        Supplier<Boolean> outer =
                () -> allQueued.join() && callBack(second, inner).join();

        var calls = Stream.generate(() -> callBack(first, outer)).limit(300).toList();
        allQueued.complete(true);

        assertThat(calls).allMatch(CompletableFuture::join);
    }
}
