package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A writer runs once for each change, and the cache never contradicts it. */
@Tag("slow")
class WriteThroughTest extends RolesFixture {
    private void openWithWriter(StoreRole role) {
        open(role, readThrough().writeThrough(new SingletonFactory<>(database)));
    }

    private static Integer add(Cache<String, Integer> cache, int amount) {
        return cache.invoke("k", (entry, arguments) -> {
            entry.setValue(entry.getValue() + amount);
            return entry.getValue();
        });
    }

    @ParameterizedTest
    @BasicRoles
    void aClearDuringTheWriterRepeatsNothing(StoreRole role) {
        openWithWriter(role);
        here.put("k", 100);
        database.afterWrite.set(there::clear);
        assertThat(add(here, -30)).isEqualTo(70);
        assertThat(here.get("k")).isEqualTo(70);

        database.afterWrite.set(there::clear);
        Cache<String, Integer> standard = here;
        assertThat(standard.replace("k", 70, 71)).isTrue();
        assertThat(here.get("k")).isEqualTo(71);
        assertThat(database.writes).hasValue(3);
    }

    @ParameterizedTest
    @BasicRoles
    void anEntryThatExpiresDuringTheWriterGetsTheNewValue(StoreRole role) {
        openWithWriter(role);
        here.put("k", 1, Duration.ofMillis(300));
        long end = System.currentTimeMillis() + 350;
        database.afterWrite.set(
                () -> await().pollInterval(Duration.ofMillis(20)).until(() -> System.currentTimeMillis() > end));

        assertThat(add(here, 1)).isEqualTo(2);
        assertThat(cached("k")).isEqualTo(2);
        assertThat(database.rows).containsEntry("k", 2);
    }

    @ParameterizedTest
    @BasicRoles
    void incrementsOnTwoNodesAreExactDespiteConcurrentClears(StoreRole role) throws Exception {
        openWithWriter(role);
        List<Call<Long>> callers = Stream.of(here, there)
                .map(cache -> new Call<>(() -> IntStream.range(0, 50)
                        .filter(i -> {
                            database.afterWrite.set(cache::clear);
                            return add(cache, 1) > 0;
                        })
                        .count()))
                .toList();

        assertThat(callers.get(0).get() + callers.get(1).get()).isEqualTo(100);
        assertThat(database.rows).containsEntry("k", 101);
    }

    @ParameterizedTest
    @BasicRoles
    void bulkWritesHoldTheLocksOfTheirKeys(StoreRole role) throws Exception {
        openWithWriter(role);
        for (Runnable bulk :
                List.<Runnable>of(() -> here.putAll(Map.of("j", 5, "k", 5)), () -> here.removeAll(Set.of("j", "k")))) {
            Gate gate = new Gate();
            database.afterWrite.set(gate);
            CompletableFuture<Void> first = CompletableFuture.runAsync(bulk, task -> new Thread(task).start());
            gate.awaitReached();
            Call<Integer> second = new Call<>(() -> there.getAndPut("k", 6));
            second.awaitLockOrEnd();
            gate.release();
            first.get();
            second.get();

            assertThat(cached("k")).isEqualTo(database.rows.get("k")).isEqualTo(6);
        }
    }

    @ParameterizedTest
    @BasicRoles
    void overlappingBulkWritesEndWithCacheAndDatabaseEqual(StoreRole role) throws Exception {
        openWithWriter(role);
        List<String> keys = IntStream.range(0, 600).mapToObj(i -> "key-" + i).toList();
        AtomicInteger next = new AtomicInteger();
        List<Call<Boolean>> callers = Stream.of(here, there, here, there)
                .map(cache -> new Call<>(() -> {
                    int value = next.incrementAndGet();
                    cache.putAll(keys.stream().skip(20L * value).collect(Collectors.toMap(key -> key, key -> value)));
                    return true;
                }))
                .toList();
        for (Call<Boolean> caller : callers) {
            caller.get();
        }

        assertThat(keys).allSatisfy(key -> assertThat(cached(key)).isEqualTo(database.rows.get(key)));
    }

    @ParameterizedTest
    @BasicRoles
    void aWriterMayReadItsKeyAndInvalidateCallsNoWriter(StoreRole role) {
        openWithWriter(role);
        database.afterWrite.set(() -> assertThat(here.get("k")).isEqualTo(2));
        here.put("k", 2);

        assertThat(here.invalidate("k")).isTrue();
        assertThat(cached("k")).isNull();
        assertThat(database.rows).containsEntry("k", 2);
    }

    @ParameterizedTest
    @BasicRoles
    void aStaleLoadNeverReachesTheWriter(StoreRole role) throws Exception {
        openWithWriter(role);
        assertThat(here.containsKey("k")).isFalse();
        Load<Integer> load = here.beginLoad("k");
        there.put("k", 2);
        Gate gate = new Gate();
        database.afterWrite.set(gate);
        Call<Boolean> removal = new Call<>(() -> there.remove("k"));
        gate.awaitReached();
        Call<Boolean> store = new Call<>(() -> load.store(1));
        store.awaitLockOrEnd();
        gate.release();

        assertThat(List.of(removal.get(), store.get())).containsExactly(true, false);
        assertThat(database.rows).isEmpty();
        assertThat(here.containsKey("k")).isFalse();
        assertThat(here.beginLoad("k").store(3)).isTrue();
        assertThat(cached("k")).isEqualTo(database.rows.get("k")).isEqualTo(3);
    }

    @Test
    void aProcessorThatOutlastsItsLockOverwritesNoLaterWrite() {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            Cache<String, Integer> cache = provider.getCacheManager(
                            URI.create("concord:local?operation-timeout=300ms"), null)
                    .createCache(
                            "c",
                            readThrough()
                                    .writeThrough(new SingletonFactory<>(database))
                                    .build());
            database.afterRead.set(() -> await().ignoreExceptions().until(() -> {
                cache.put("k", 100);
                return true;
            }));

            assertThat(add(cache, 1)).isEqualTo(101);
            assertThat(database.rows).containsEntry("k", 101);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void anInterruptedWriteLeavesNoLockBehind(StoreRole role) {
        openWithWriter(role);
        Thread.currentThread().interrupt();
        var _ = catchThrowable(() -> here.put("k", 2));
        assertThat(Thread.interrupted()).isTrue();
        here.put("other", 0); // follows the request for the lock

        there.put("k", 3);
        assertThat(cached("k")).isEqualTo(3);
    }
}
