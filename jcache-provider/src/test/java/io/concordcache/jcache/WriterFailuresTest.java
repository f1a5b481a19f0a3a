package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.operation.CacheClient;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.StoreRole;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.integration.CacheWriterException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** The old value is gone once a writer may have changed its row, however the call ends. */
@Tag("slow")
class WriterFailuresTest extends RolesFixture {
    /** Each way to change the key "k" from 1, by name. */
    static Map<String, Consumer<ConcordCache<String, Integer>>> changes() {
        Map<String, Consumer<ConcordCache<String, Integer>>> all = new LinkedHashMap<>();
        all.put("put", cache -> cache.put("k", 2));
        all.put("put with a TTL", cache -> cache.put("k", 2, Duration.ofHours(1)));
        all.put("getAndPut", cache -> cache.getAndPut("k", 2));
        all.put("putAll", cache -> cache.putAll(Map.of("j", 2, "k", 2)));
        all.put(
                "putAsync",
                cache -> cache.putAsync("k", 2).toCompletableFuture().join());
        all.put("replace", cache -> cache.replace("k", 2));
        all.put("replace a value", cache -> cache.replace("k", Integer.valueOf(1), Integer.valueOf(2)));
        all.put("getAndReplace", cache -> cache.getAndReplace("k", 2));
        all.put(
                "invoke",
                cache -> cache.invoke("k", (entry, arguments) -> {
                    entry.setValue(2);
                    return null;
                }));
        all.put("remove", cache -> cache.remove("k"));
        all.put("remove a value", cache -> cache.remove("k", 1));
        all.put("getAndRemove", cache -> cache.getAndRemove("k"));
        all.put(
                "removeAsync",
                cache -> cache.removeAsync("k").toCompletableFuture().join());
        all.put("removeAll of keys", cache -> cache.removeAll(Set.of("k")));
        all.put("removeAll", Cache::removeAll);
        return all;
    }

    private ConcordConfiguration.Builder<String, Integer> writeThrough() {
        return readThrough().writeThrough(new SingletonFactory<>(database));
    }

    private static void fail() {
        throw new IllegalStateException("the connection broke after the commit");
    }

    private void assertHits(Cache<String, Integer> cache, Integer expected) {
        assertThat(cache.get("k")).isEqualTo(expected);
        int reads = database.reads.get();
        assertThat(cache.get("k")).isEqualTo(expected);
        assertThat(database.reads).hasValue(expected == null ? reads + 1 : reads);
    }

    @ParameterizedTest
    @BasicRoles
    void noOtherThreadFindsTheOldValueWhileTheWriterRuns(StoreRole role) {
        open(role, writeThrough());
        changes().forEach((name, change) -> {
            here.put("k", 1);
            List.of(here, there).forEach(cache -> assertHits(cache, 1));
            database.afterWrite.set(() -> CompletableFuture.runAsync(() -> List.of(here, there)
                            .forEach(cache -> {
                                assertThat(cache.containsKey("k")).as(name).isFalse();
                                assertThat(cache)
                                        .noneMatch(entry -> entry.getKey().equals("k"));
                            }))
                    .join());
            change.accept(here);
            assertThat(cached("k")).as(name).isEqualTo(database.rows.get("k"));
        });
    }

    @ParameterizedTest
    @BasicRoles
    void aWriterThatThrowsAfterItsWriteLeavesNoOldValue(StoreRole role) {
        open(role, writeThrough());
        changes().forEach((name, change) -> {
            here.put("k", 1);
            database.afterWrite.set(WriterFailuresTest::fail);
            assertThat(catchThrowable(() -> change.accept(here))).as(name).hasStackTraceContaining("broke");
            assertThat(database.rows).doesNotContainEntry("k", 1);
            assertHits(there, database.rows.get("k"));
        });
    }

    @ParameterizedTest
    @BasicRoles
    void aLoadThatOverlapsAFailedWriterIsRefused(StoreRole role) {
        open(role, writeThrough());
        database.afterRead.set(() -> {
            database.afterWrite.set(WriterFailuresTest::fail);
            assertThatThrownBy(() -> here.put("k", 2)).isInstanceOf(CacheWriterException.class);
        });
        assertThat(there.get("k")).isEqualTo(1);
        assertHits(there, 2);
    }

    @ParameterizedTest
    @BasicRoles
    void eventsAndExpiryTimesAreThoseOfOneChange(StoreRole role) {
        open(
                role,
                JCacheFixture.types()
                        .writeThrough(new SingletonFactory<>(database))
                        .expiry(CreatedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.ONE_HOUR)));
        JCacheFixture.Recorder recorder = new JCacheFixture.Recorder();
        here.registerCacheEntryListener(recorder.configuration(true));
        here.put("k", 1);
        long deadline = deadline();

        assertThat(here.getAndPut("k", 2)).isEqualTo(1);
        await().until(() -> deadline() == deadline);
        here.putAll(Map.of("k", 3));
        await().until(() -> deadline() == deadline);
        database.afterWrite.set(WriterFailuresTest::fail);
        assertThatThrownBy(() -> here.remove("k")).isInstanceOf(CacheWriterException.class);
        await().until(() -> deadline() == deadline);
        assertThat(here.getAndRemove("k")).isEqualTo(3);

        assertThat(recorder.events)
                .containsExactly("CREATED k null->1", "UPDATED k 1->2", "UPDATED k 2->3", "REMOVED k 3->3");
    }

    @ParameterizedTest
    @BasicRoles
    void withoutALoaderAReadWaitsForTheWriterWhichSeesTheOldValue(StoreRole role) throws Exception {
        open(role, JCacheFixture.types().writeThrough(new SingletonFactory<>(database)));
        here.put("k", 1);
        Gate gate = new Gate();
        database.afterWrite.set(() -> {
            assertThat(here.get("k")).isEqualTo(1);
            gate.run();
        });
        Call<Integer> write = new Call<>(() -> here.getAndPut("k", 2));
        gate.awaitReached();
        Call<Integer> read = new Call<>(() -> here.get("k"));
        var asynchronous = there.getAsync("k").toCompletableFuture();
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> read.isDone() || read.thread.getState() == Thread.State.TIMED_WAITING);
        gate.release();

        assertThat(List.of(write.get(), read.get(), asynchronous.get())).containsExactly(1, 2, 2);
    }

    @ParameterizedTest
    @BasicRoles
    void getAllSeesNoHalfOfAPutAllThatIsBeingWritten(StoreRole role) throws Exception {
        open(role, writeThrough());
        here.putAll(Map.of("j", 1, "k", 1));
        Gate gate = new Gate();
        database.afterWrite.set(() -> {
            database.rows.put("j", 1);
            gate.run();
            database.rows.put("j", 2);
        });
        Call<Boolean> write = new Call<>(() -> {
            here.putAll(Map.of("j", 2, "k", 2));
            return true;
        });
        gate.awaitReached();
        Call<Map<String, Integer>> read = new Call<>(() -> there.getAll(Set.of("j", "k")));
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> read.isDone() || read.thread.getState() == Thread.State.TIMED_WAITING);
        gate.release();

        assertThat(write.get()).isTrue();
        assertThat(read.get()).isEqualTo(Map.of("j", 2, "k", 2));
    }

    @ParameterizedTest
    @BasicRoles
    void aLoadThatOutlastsTheLockOfADeadWriterIsRefused(StoreRole role) {
        open(role, writeThrough());
        CacheClient client = there.components().client;
        Bytes key = there.components().codec.key("k");
        for (Runnable finder : List.<Runnable>of(() -> there.containsKey("k"), () -> there.replace("k", 3))) {
            here.put("k", 1);
            client.write(key, Condition.PRESENT, new Mutation.Touch(Suspension.ttl(60_000)));
            database.afterRead.set(() -> {
                database.rows.put("k", 2);
                client.write(key, Condition.PRESENT, new Mutation.Touch(Suspension.ttl(0)));
                await().pollInterval(Duration.ofMillis(2)).until(() -> {
                    finder.run();
                    return client.getAllIfAllowed(List.of(key)).getFirst() == null;
                });
            });
            assertThat(here.get("k")).isEqualTo(1);
            // Each finder has sent a load fence without waiting, and the last ones may refuse the next loads too.
            await().pollInterval(Duration.ofMillis(2)).until(() -> {
                assertThat(here.get("k")).isEqualTo(2);
                return here.containsKey("k");
            });
            assertHits(here, 2);
        }
    }

    private long deadline() {
        CacheComponents<String, Integer> cache = here.components();
        return cache.client.getAll(List.of(cache.codec.key("k"))).getFirst().expiresAtMillis();
    }

    @Test
    void aStoreOrAnInstanceThatStopsAfterTheWriterLeavesNoOldValue(@TempDir Path directory) {
        String address = FreePorts.address();
        String settings = "&cluster.name=down&durability=disk&directory=" + directory;
        URI clients = URI.create("concord://" + address + "?cluster.name=down&operation-timeout=1s");
        try (ConcordCachingProvider servers = new ConcordCachingProvider();
                ConcordCachingProvider instances = new ConcordCachingProvider()) {
            CacheManager server =
                    startMembers(servers, List.of(address), settings).getFirst();
            CacheManager first = instances.getCacheManager(clients, null);
            Cache<String, Integer> cache = first.createCache("c", writeThrough().build());
            cache.putAll(Map.of("j", 1, "k", 1));
            database.afterWrite.set(server::close);
            assertThatThrownBy(() -> cache.putAll(Map.of("j", 2, "k", 2)))
                    .isInstanceOf(CacheOutcomeUnknownException.class);
            assertThatThrownBy(() -> cache.put("other", 3)).isInstanceOf(CacheException.class);
            assertThat(database.writes).hasValue(2);
            first.close();

            var _ = startMembers(servers, List.of(address), settings);
            Cache<String, Integer> later = instances
                    .getCacheManager(clients, null)
                    .createCache("c", writeThrough().build());
            assertThat(later.get("k")).isEqualTo(2);
            assertThat(later.getAll(Set.of("k"))).containsEntry("k", 2);
            await().until(() -> later.get("k") == 2 && later.containsKey("k"));
            assertHits(later, 2);
            assertThat(later.<Integer>invoke("j", (entry, arguments) -> entry.getValue()))
                    .isEqualTo(2);
        }
    }
}
