package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.StoreRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryRemovedListener;
import org.junit.jupiter.api.Test;

/**
 * The rules for annotated methods in transactions. Each call must return what it could return without a cache. This class tests what others see and
 * when. It inherits the other topics, so that all share one running application.
 */
public abstract class TransactionRulesContract extends LockAheadContract {
    protected TransactionRulesContract(StoreRole role) {
        super(role);
    }

    /** What others find during the commit is what they would find after a crash. */
    @Test
    public void nobodyReadsTheOldValueAfterTheCommit() {
        writers().forEach((name, write) -> {
            String key = newKey();
            List<Object> seen = new ArrayList<>(List.of(read(key, "old")));
            write.accept(
                    key,
                    () -> methods.atCommit(() -> {
                        seen.add(read(key, "old"));
                        seen.add(read(key, "new"));
                    }));
            seen.add(read(key, "new"));
            seen.add(read(key));

            assertThat(seen).as(name).containsExactly("old", "old", "new", "new", "new");
        });
    }

    @Test
    public void aCommittedPutIsAHit() {
        writers().forEach((name, write) -> {
            String key = newKey();
            methods.evict(key, NOTHING);
            write.accept(key, NOTHING);

            assertThat(read(key)).as(name).isEqualTo(name.contains("put") ? "new" : MISS);
        });
    }

    @Test
    public void oneAnnotatedWriteCostsTwoReplicatedWrites() {
        writers().forEach((name, write) -> {
            String key = newKey();
            int limit = name.contains("clear") || name.contains("result") ? 3 : 2; // one shows that the store is up

            assertThat(commandsOf(() -> read(key), () -> write.accept(key, NOTHING)))
                    .as(name)
                    .isLessThanOrEqualTo(limit);
        });
    }

    @Test
    public void anOlderCommitDoesNotOverwriteANewerOne() {
        writers().forEach((name, write) -> {
            for (Consumer<String> newer : List.<Consumer<String>>of(
                    key -> methods.transactionalPut(key, "newer", NOTHING), key -> methods.evict(key, NOTHING))) {
                String key = newKey();
                write.accept(key, () -> methods.atCommit(() -> elsewhere(() -> newer.accept(key))));

                assertThat(read(key, "newer")).as(name).isEqualTo("newer");
            }
        });
    }

    @Test
    public void aPutOfARowThatWasOnlyReadDoesNotOverwriteALaterCommit() {
        String key = newKey();
        methods.transactionalPut(key, "old", () -> elsewhere(() -> methods.transactionalEvict(key, NOTHING)));

        assertThat(read(key, "new")).isEqualTo("new");
    }

    @Test
    public void aLoadIsPrivateUntilTheCommit() {
        for (var reader : readers()) {
            String seenByOthers = newKey();
            String committed = newKey();
            String rolledBack = newKey();
            methods.newTransaction(() -> {
                assertThat(reader.apply(seenByOthers, () -> "uncommitted")).isEqualTo("uncommitted");
                assertThat(inBackground(() -> reader.apply(seenByOthers, () -> "old"))
                                .join())
                        .isEqualTo("old");
                assertThat(reader.apply(committed, () -> "new")).isEqualTo("new");
                assertThat(reader.apply(committed, () -> MISS)).isEqualTo("new");
            });
            rollBack(() ->
                    assertThat(reader.apply(rolledBack, () -> "uncommitted")).isEqualTo("uncommitted"));

            assertThat(List.of(read(committed), read(rolledBack))).containsExactly("new", MISS);
        }
    }

    @Test
    public void aPrivateLoadIsNotServedAfterAnothersCommit() {
        Map<String, BiConsumer<String, Runnable>> writers = writers();
        writers.put("without a transaction", methods::evict);
        writers.forEach((name, write) -> methods.newTransaction(() -> {
            String key = newKey();
            IntStream.range(0, 5).forEach(i -> methods.get(key, () -> "old"));
            elsewhere(() -> write.accept(key, NOTHING));

            assertThat(methods.get(key, () -> "new")).as(name).isEqualTo("new");
        }));
    }

    @Test
    public void aLoadBetweenAnEarlyEvictionAndTheWriteIsNotCached() {
        String key = newKey();
        methods.newTransaction(() -> {
            methods.evictEarly(key, () -> methods.get(key, () -> "old"));
            assertThat(methods.get(key, () -> "new")).isEqualTo("new");
        });

        assertThat(read(key, "new")).isEqualTo("new");
        writers().forEach((name, write) -> {
            String other = newKey();
            write.accept(other, () -> methods.get(other, () -> "old"));

            assertThat(read(other, "new")).as(name).isEqualTo("new");
        });
    }

    @Test
    public void aRefreshInATransactionIsStoredAtItsCommit() {
        String key = newKey();
        methods.getRefreshed(key, () -> "first");
        Supplier<Object> hitOnly = () -> {
            throw new IllegalStateException("not a hit");
        };
        methods.newTransaction(() -> {
            await().pollInSameThread()
                    .until(() -> methods.getRefreshed(key, () -> "second").equals("second"));
            assertThat(methods.getRefreshed(key, hitOnly)).isEqualTo("second");
            elsewhere(() -> assertThat(methods.getRefreshed(key, hitOnly)).isEqualTo("first"));
        });

        assertThat(methods.getRefreshed(key, hitOnly)).isEqualTo("second");
    }

    @Test
    public void aClearDoesNotCancelLaterPutsAndLoads() {
        Consumer<Runnable> early = methods::transactionalClearEarly; // its loads may precede its writes
        for (Consumer<Runnable> afterClear : List.<Consumer<Runnable>>of(
                early,
                body -> methods.newTransaction(() -> {
                    methods.clear(NOTHING);
                    body.run();
                }))) {
            List<String> keys =
                    Stream.generate(TransactionRulesFixture::newKey).limit(22).toList();
            keys.forEach(key -> read(key, "old"));
            AtomicInteger runs = new AtomicInteger();
            afterClear.accept(() -> {
                keys.subList(2, 22).forEach(key -> methods.put(key, "new", NOTHING));
                assertThat(commandsOf(
                                NOTHING,
                                () -> IntStream.range(0, 100)
                                        .forEach(i -> methods.get(keys.get(1), runs::incrementAndGet))))
                        .isLessThan(10);
            });

            if (afterClear != early) {
                assertThat(runs).hasValue(1);
            }
            assertThat(keys.subList(0, 2)).map(this::read).containsExactly(MISS, afterClear != early ? 1 : MISS);
            assertThat(keys.subList(2, 22)).map(this::read).containsOnly("new");
        }
    }

    @Test
    public void listenersSeeTheRemovalsOfAClear() {
        methods.clear(NOTHING);
        read(newKey());
        byte[] row = new byte[50_000];
        new Random(1).nextBytes(row);
        IntStream.range(0, 30).forEach(i -> read(newKey(), row)); // several pages of events
        AtomicInteger removals = new AtomicInteger();
        CacheEntryRemovedListener<Object, Object> listener =
                events -> events.forEach(event -> removals.incrementAndGet());
        var registration =
                new MutableCacheEntryListenerConfiguration<Object, Object>(() -> listener, null, false, true);
        Cache<Object, Object> cache = manager.getCache("prices");
        cache.registerCacheEntryListener(registration);

        methods.transactionalClear(NOTHING);

        cache.deregisterCacheEntryListener(registration);
        assertThat(removals).hasValue(31);
    }

    @Test
    public void aRefreshRunsInItsCallersThreadWhileOthersHit() {
        for (var reader : List.<BiFunction<Object, Supplier<Object>, Object>>of(
                methods::getRefreshed, methods::getRefreshedOnce)) {
            String key = newKey();
            assertThat(reader.apply(key, () -> "first")).isEqualTo("first");
            AtomicBoolean hasFailed = new AtomicBoolean();
            await().until(() -> {
                assertThat(reader.apply(key, () -> {
                            hasFailed.set(true);
                            throw new IllegalStateException("the database is down");
                        }))
                        .isEqualTo("first");
                return hasFailed.get();
            });
            List<Object> seen = new CopyOnWriteArrayList<>();
            await().pollInSameThread()
                    .until(() -> reader.apply(key, () -> {
                                seen.add(Thread.currentThread());
                                seen.add(inBackground(() -> reader.apply(key, () -> MISS))
                                        .join());
                                return "second";
                            })
                            .equals("second"));

            assertThat(seen).containsExactly(Thread.currentThread(), "first");
            assertThat(reader.apply(key, () -> {
                        throw new IllegalStateException("not a hit");
                    }))
                    .isEqualTo("second");
        }
    }

    @Test
    public void anAsynchronousWaiterNeverRunsItsMethodInAnotherThread() {
        String key = newKey();
        Thread caller = Thread.currentThread();
        Supplier<CompletableFuture<Object>> body =
                () -> CompletableFuture.completedFuture(Thread.currentThread() == caller ? "new" : "without context");
        CompletableFuture<Object> slow = new CompletableFuture<>();
        var _ = methods.getOnceLater(key, () -> slow);
        CompletableFuture<Object> before = methods.getOnceLater(key, body);
        methods.evict(key, NOTHING);
        CompletableFuture<Object> after = methods.getOnceLater(key, body);
        methods.evict(key, NOTHING);

        slow.complete("old");

        assertThat(List.of(before.join(), after.join(), read(key))).containsExactly("old", "new", MISS);
    }

    @Test
    public void aSoftLockBlocksNoJCacheWrite() {
        Cache<Object, Object> cache = manager.getCache("prices");
        read(newKey());
        Object key = cache.iterator().next().getKey();
        methods.transactionalClearEarly(() -> elsewhere(() -> {
            cache.invoke(key, (entry, arguments) -> {
                entry.setValue("processed");
                return null;
            });
            assertThat(cache.getAndRemove(key)).isEqualTo("processed");
            assertThat(cache.putIfAbsent(key, "put")).isTrue();
        }));
    }
}
