package io.concordcache.jcache;

import static io.concordcache.jcache.JCacheFixture.types;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** The order of asynchronous calls, and user code that waits for them. */
@Tag("slow")
class AsyncCallsTest extends RolesFixture {
    static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }

    static <T> List<CompletionStage<T>> burst(int calls, IntFunction<CompletionStage<T>> call) {
        return IntStream.range(0, calls).mapToObj(call).toList();
    }

    /** Makes five calls for each key without waiting, and returns the check of their results. */
    static Runnable callInOrder(ConcordCache<String, Integer> cache, int keys) {
        List<Runnable> checks = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            String key = "key" + i;
            cache.putAsync(key, 1);
            cache.putAsync(key, 2);
            var present = cache.getAsync(key);
            var removed = cache.removeAsync(key);
            var absent = cache.getAsync(key);
            checks.add(() -> {
                assertThat(result(present)).isEqualTo(2);
                assertThat(result(removed)).isTrue();
                assertThat(result(absent)).isNull();
            });
        }
        return () -> checks.forEach(Runnable::run);
    }

    private ConcordConfiguration.Builder<String, Integer> readAndWriteThrough() {
        return readThrough().writeThrough(new SingletonFactory<>(database));
    }

    @ParameterizedTest
    @BasicRoles
    void callsForOneKeyApplyInCallOrder(StoreRole role) {
        open(role, types().statistics(true));
        callInOrder(here, 100).run();
        assertThat(here.components().statistics.hits()).isEqualTo(100);
        assertThat(here.components().statistics.misses()).isEqualTo(100);

        open(role, readAndWriteThrough());
        callInOrder(here, 50).run();
        assertThat(database.rows).containsOnlyKeys("k");
    }

    @Test
    void aBurstBeyondTheLimitCompletesWithItsFollowUps() {
        open(StoreRole.SINGLE_NODE, types());
        assertThat(burst(12_000, i -> here.putAsync("k" + i, i).thenCompose(done -> here.removeAsync("k" + i))))
                .allMatch(AsyncCallsTest::result);
    }

    @Test
    void aWriteKeepsItsTurnWhileItsKeyIsLocked() {
        open(StoreRole.CLIENT, types());
        var client = there.components().client;
        var key = there.components().codec.key("key0");
        long token = client.execute(new Command.LockKey(client.cacheId(), key, 60_000))
                .afterVersion();
        Runnable check = callInOrder(here, 1);
        result(here.putAsync("other", 1));
        client.execute(new Command.UnlockKey(client.cacheId(), key, token));
        check.run();
    }

    @Test
    void dependentStagesMayBlockForEachOtherAndForLaterCalls() {
        open(StoreRole.CLIENT, readAndWriteThrough());
        Gate gate = new Gate();
        database.afterWrite.set(gate);
        here.putAsync("k", 2);
        Phaser all = new Phaser(50);
        var stages = burst(
                50,
                i -> here.getAsync("k").thenApply(value -> {
                    all.arriveAndAwaitAdvance();
                    result(here.putAsync("k", i));
                    return Thread.currentThread().getName();
                }));
        gate.release();

        assertThat(stages).allMatch(stage -> result(stage).startsWith("concord-manager"));
    }

    @Test
    void aLoaderOrWriterMayAwaitACallForItsOwnKey() {
        open(StoreRole.SINGLE_NODE, readAndWriteThrough());
        database.afterRead.set(() -> result(here.putAsync("k", 2)));
        assertThat(result(here.getAsync("k"))).isEqualTo(2);

        database.afterWrite.set(() -> assertThat(result(here.getAsync("k"))).isEqualTo(2));
        result(here.putAsync("k", 3));
    }

    @Test
    void aSynchronousListenerMayAwaitAReadAndFailsTheStage() {
        CacheEntryCreatedListener<String, Integer> listener = events -> {
            throw new IllegalArgumentException("saw " + result(here.getAsync("k")));
        };
        open(StoreRole.CLIENT, types());
        here.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(new SingletonFactory<>(listener), null, false, true));

        assertThatThrownBy(() -> result(here.putAsync("k", 1)))
                .hasCauseInstanceOf(CacheEntryListenerException.class)
                .hasRootCauseMessage("saw 1");
    }

    @Test
    void aLoaderHasTheContextClassLoaderOfTheCaller() throws Exception {
        open(StoreRole.CLIENT, readThrough());
        ClassLoader callers = new ClassLoader(getClass().getClassLoader()) {};
        database.afterRead.set(
                () -> assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(callers));
        Call<Integer> call = new Call<>(() -> {
            Thread.currentThread().setContextClassLoader(callers);
            return result(here.getAsync("k"));
        });
        assertThat(call.get()).isEqualTo(1);
    }

    @Test
    void loadAllWaitsForEarlierWritesOfItsKeys() throws Exception {
        open(StoreRole.SINGLE_NODE, readThrough());
        here.put("k", 0);
        burst(100, i -> here.putAsync("k", i));
        var removed = here.removeAsync("k");
        CompletionListenerFuture loaded = new CompletionListenerFuture();
        here.loadAll(Set.of("k"), false, loaded);
        loaded.get();

        assertThat(result(removed)).isTrue();
        assertThat(cached("k")).isEqualTo(1);
    }

    @Test
    void badArgumentsFailTheStageAndAClosedCacheTheCall() {
        open(StoreRole.SINGLE_NODE, types());
        for (CompletionStage<?> stage :
                List.of(here.putAsync("k", null), here.getAsync(null), here.removeAsync(null))) {
            Throwable cause = result(stage.handle((value, failure) -> failure.getCause()));
            assertThat(cause).isInstanceOf(NullPointerException.class);
        }
        here.close();
        assertThatThrownBy(() -> here.getAsync("k")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closingWaitsForAcceptedWrites() {
        open(StoreRole.CLIENT, types());
        burst(5, i -> here.putAsync("k", i));

        here.close();

        assertThat(there.get("k")).isEqualTo(4);
    }

    @Test
    void readersOfOneSlowKeyDoNotDelayOtherLoads() {
        open(StoreRole.SINGLE_NODE, readThrough().statistics(true));
        database.rows.put("other", 2);
        Gate gate = new Gate();
        database.afterRead.set(gate);
        var waiting = burst(100, i -> here.getAsync("k"));
        await().until(() -> here.components().statistics.misses() == 100 && database.afterRead.get() != gate);

        try {
            assertThat(here.getAsync("other"))
                    .succeedsWithin(here.components().client.store().operationTimeout())
                    .isEqualTo(2);
        } finally {
            gate.release();
        }
        assertThat(waiting).allMatch(stage -> result(stage) == 1);
    }
}
