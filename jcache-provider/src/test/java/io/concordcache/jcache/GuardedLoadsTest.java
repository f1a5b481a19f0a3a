package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** No load stores or shares a value that was read before a write of its key. */
@Tag("slow")
class GuardedLoadsTest extends RolesFixture {
    enum Way {
        GET,
        GET_ALL,
        LOAD_ALL,
        LOAD_ALL_REPLACING,
        INVOKE,
        GET_WITH_LOADER,
        BEGIN_LOAD,
        BEGIN_RELOAD
    }

    private void load(Way way) throws Exception {
        switch (way) {
            case GET -> here.get("k");
            case GET_ALL -> here.getAll(Set.of("k", "none"));
            case LOAD_ALL, LOAD_ALL_REPLACING -> {
                CompletionListenerFuture done = new CompletionListenerFuture();
                here.loadAll(Set.of("k"), way == Way.LOAD_ALL_REPLACING, done);
                done.get();
            }
            case INVOKE -> here.invoke("k", (entry, arguments) -> entry.getValue());
            case GET_WITH_LOADER -> here.get("k", database::load);
            case BEGIN_LOAD -> {
                assertThat(here.containsKey("k")).isFalse();
                here.beginLoad("k").store(database.load("k"));
            }
            case BEGIN_RELOAD -> here.beginReload("k", Duration.ZERO).store(database.load("k"));
        }
    }

    private Map<String, Runnable> writes() {
        return Map.of(
                "remove", () -> there.remove("k"),
                "removeAll(keys)", () -> there.removeAll(Set.of("k", "other")),
                "removeAll()", () -> there.removeAll(),
                "invalidateIf", () -> there.invalidateIf("k"::equals),
                "clear", () -> there.clear(),
                "put that expires",
                        () -> {
                            there.put("k", 0);
                            there.touch("k", Duration.ZERO);
                        });
    }

    static Stream<Arguments> rolesAndWays() {
        return StoreRole.BASIC.stream().flatMap(role -> Stream.of(Way.values()).map(way -> Arguments.of(role, way)));
    }

    @ParameterizedTest
    @MethodSource("rolesAndWays")
    void aLoadConcurrentWithAWriteIsRefusedAndTheNextIsStored(StoreRole role, Way way) throws Exception {
        open(role, readThrough());
        for (Map.Entry<String, Runnable> write : writes().entrySet()) {
            database.afterRead.set(() -> {
                database.rows.merge("k", 1, Integer::sum);
                write.getValue().run();
            });
            load(way);
            assertThat(cached("k")).as(write.getKey()).isNull();

            load(way);
            assertThat(cached("k")).as(write.getKey()).isEqualTo(database.rows.get("k"));
            there.remove("k");
        }
        assertThat(here.loadStatistics().refused()).isEqualTo(writes().size());
    }

    @ParameterizedTest
    @MethodSource("rolesAndWays")
    void aLoadReplacesNoNewerPut(StoreRole role, Way way) throws Exception {
        open(role, readThrough());
        database.afterRead.set(() -> there.put("k", 2));
        load(way);

        assertThat(cached("k")).isEqualTo(2);
    }

    @ParameterizedTest
    @BasicRoles
    void invalidateIfRemovesMatchingKeysWithoutTheWriter(StoreRole role) {
        open(role, JCacheFixture.types().writeThrough(new SingletonFactory<>(database)));
        there.putAll(Map.of("a1", 1, "a2", 2, "b", 3));

        assertThat(here.invalidateIf(key -> key.startsWith("a"))).isEqualTo(2);
        assertThat(there.getAll(Set.of("a1", "a2", "b"))).containsOnlyKeys("b");
        assertThat(database.rows).containsKeys("a1", "a2");
    }

    /** Shows that these tests can detect a stale value. */
    @Test
    void withAnUnguardedPutTheStaleValueStays() {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            Cache<String, Integer> cache = provider.getCacheManager(URI.create("concord:local"), null)
                    .createCache("c", readThrough().build());
            database.afterRead.set(() -> {
                database.rows.put("k", 2);
                cache.remove("k");
            });

            cache.putIfAbsent("k", database.load("k"));

            assertThat(cache.get("k")).isEqualTo(1);
        }
    }

    /** As Spring does for {@code @Cacheable(sync = true)}. */
    @ParameterizedTest
    @BasicRoles
    void aProcessorThatComputesAMissingValueRunsAgain(StoreRole role) {
        open(role, JCacheFixture.types());
        database.afterRead.set(() -> {
            database.rows.put("k", 2);
            there.remove("k");
        });

        assertThat(compute(here, () -> database.load("k"))).isEqualTo(2);
        assertThat(cached("k")).isEqualTo(2);
    }

    private static Integer compute(Cache<String, Integer> cache, Supplier<Integer> method) {
        return cache.invoke("k", (entry, arguments) -> {
            if (!entry.exists()) {
                entry.setValue(method.get());
            }
            return entry.getValue();
        });
    }

    private Gate loadIsHeldUp() {
        Gate gate = new Gate();
        database.afterRead.set(gate);
        return gate;
    }

    @ParameterizedTest
    @BasicRoles
    void aWaiterThatCameAfterTheRemovalLoadsAgain(StoreRole role) throws Exception {
        open(role, readThrough());
        for (String key : List.of("k", "a row that is inserted")) {
            Integer before = database.rows.get(key);
            Gate gate = loadIsHeldUp();
            Call<Integer> first = new Call<>(() -> here.get(key));
            gate.awaitReached();
            database.rows.put(key, 2);
            there.remove(key);
            Call<Integer> waiter = new Call<>(() -> here.get(key)).waiting();
            Call<Map<String, Integer>> bulkWaiter = new Call<>(() -> here.getAll(Set.of(key))).waiting();
            gate.release();

            assertThat(first.get()).isEqualTo(before);
            assertThat(waiter.get()).isEqualTo(2);
            assertThat(bulkWaiter.get()).containsEntry(key, 2);
        }
        assertThat(database.reads).hasValue(4);
    }

    @ParameterizedTest
    @BasicRoles
    void aReloadIsNotRefusedForAnOlderLoad(StoreRole role) throws Exception {
        open(role, readThrough());
        reloadBeside(() -> there.get("k"));
        database.rows.put("k", 1);
        reloadBeside(() -> there.beginReload("k", Duration.ZERO).store(database.load("k")));
    }

    private void reloadBeside(Callable<Object> olderLoad) throws Exception {
        Gate older = loadIsHeldUp();
        Call<Object> first = new Call<>(olderLoad);
        older.awaitReached();
        database.rows.put("k", 2);
        database.afterRead.set(() -> {
            older.release();
            assertThat(first).succeedsWithin(Duration.ofSeconds(30));
        });
        load(Way.LOAD_ALL_REPLACING);

        assertThat(cached("k")).isEqualTo(2);
    }

    @ParameterizedTest
    @BasicRoles
    void aFailureFromBeforeTheRemovalIsNotShared(StoreRole role) throws Exception {
        open(role, readThrough());
        Gate gate = new Gate();
        Call<Integer> first = new Call<>(() -> here.get("k", key -> {
            gate.run();
            throw new IllegalStateException("no such row");
        }));
        gate.awaitReached();
        there.remove("k");
        Call<Integer> waiter = new Call<>(() -> here.get("k")).waiting();
        gate.release();

        assertThatThrownBy(first::get).hasRootCauseMessage("no such row");
        assertThat(waiter.get()).isEqualTo(1);
    }

    @ParameterizedTest
    @BasicRoles
    void anInterruptedLoadFailsNoWaiter(StoreRole role) throws Exception {
        open(role, readThrough());
        Gate gate = loadIsHeldUp();
        Call<Integer> first = new Call<>(() -> here.get("k"));
        gate.awaitReached();
        Call<Integer> waiter = new Call<>(() -> here.get("k")).waiting();
        first.thread.interrupt();

        assertThatThrownBy(first::get).hasCauseInstanceOf(CacheLoaderException.class);
        assertThat(waiter.get()).isEqualTo(1);
    }

    @ParameterizedTest
    @BasicRoles
    void aValueThatAnInterruptedThreadHasLoadedIsStored(StoreRole role) {
        open(role, readThrough());
        database.afterRead.set(() -> Thread.currentThread().interrupt());
        Integer value = here.get("k");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(value).isEqualTo(1);
        assertThat(cached("k")).isEqualTo(1);
    }

    private static <T> T taking(Duration time, T value) {
        await().pollDelay(time).atMost(time.plusSeconds(30)).until(() -> true);
        return value;
    }

    @Test
    void aProcessorThatOutlastsTheOperationTimeoutGetsTheValueOfTheWinner() {
        open(StoreRole.CLIENT, JCacheFixture.types());

        assertThat(compute(here, () -> {
                    there.put("k", 7);
                    return taking(Duration.ofMillis(2_100), 1);
                }))
                .isEqualTo(7);
    }

    @ParameterizedTest
    @BasicRoles
    void theClusterLockOfASlowLoadIsReentrant(StoreRole role) {
        open(role, JCacheFixture.types());
        assertThat(here.get("slow", key -> taking(Duration.ofMillis(110), 1))).isEqualTo(1);
        CacheStore store = here.getCacheManager().unwrap(StoreHolder.class).store();
        long before = store.metrics().commit().commands();

        assertThat(compute(here, () -> here.get("k", outer -> here.get("k", inner -> 5))))
                .isEqualTo(5);
        // If it waited for its own lock, the thread would request it about 20 times at each level.
        assertThat(store.metrics().commit().commands() - before).isLessThan(15);
    }

    @ParameterizedTest
    @BasicRoles
    void aLoadFromAnOldSourceIsRefusedAfterARecentWrite(StoreRole role) {
        open(role, JCacheFixture.types());
        there.remove("k");
        assertThat(here.containsKey("k")).isFalse();

        assertThat(here.beginLoad("k", Duration.ofMinutes(1)).store(1)).isFalse();
        assertThat(here.beginLoad("k").store(1)).isTrue();
    }

    @Test
    void aPerCallLoaderFailsLikeAConfiguredOne() {
        open(StoreRole.SINGLE_NODE, JCacheFixture.types());

        assertThat(here.get("none", database::load)).isNull();
        assertThatThrownBy(() -> here.get("k", key -> Integer.valueOf(key)))
                .isInstanceOf(CacheLoaderException.class)
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThat(cached("k")).isNull();
    }
}
