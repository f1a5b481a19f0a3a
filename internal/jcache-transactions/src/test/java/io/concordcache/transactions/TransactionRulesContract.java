package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.shard.ShardedCluster;
import jakarta.persistence.Entity;
import jakarta.persistence.Version;
import java.io.IOException;
import java.io.Serializable;
import java.net.ConnectException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryRemovedListener;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The rules for annotated methods in transactions. Each call must return what it could return without a cache. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class TransactionRulesContract {
    protected static final Runnable NOTHING = () -> {};
    protected static final String MISS = "miss";

    protected final Deque<AutoCloseable> opened = new ArrayDeque<>();
    protected ConcordCacheManager manager;
    protected AnnotatedMethods methods;
    private final StoreRole role;

    protected TransactionRulesContract(StoreRole role) {
        this.role = role;
    }

    protected abstract AnnotatedMethods startApplication();

    @BeforeAll
    public void start() throws IOException {
        manager = StoreFixture.start(
                role,
                "caches.refreshed.refresh-after=100ms&caches.tokens.time-to-live=300ms&limits.value=64KB",
                opened);
        methods = startApplication();
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            read(newKey());
            methods.getRefreshed(newKey(), () -> MISS);
            return opened.stream()
                    .allMatch(each -> !(each instanceof ShardedCluster cluster)
                            || role != StoreRole.PARTITIONED
                            || cluster.view().isBalanced());
        });
        IntStream.range(0, 30).forEach(i -> read(newKey())); // so that the client has heard from each shard
    }

    @AfterAll
    public void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    protected static String newKey() {
        return UUID.randomUUID().toString();
    }

    protected static <T> CompletableFuture<T> inBackground(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
    }

    protected static void elsewhere(Runnable work) {
        CompletableFuture.runAsync(work, task -> new Thread(task).start()).join();
    }

    protected final Object read(Object key) {
        return read(key, MISS);
    }

    /** Calls the cached method outside any transaction, while the database has this row. */
    protected final Object read(Object key, Object row) {
        return inBackground(() -> methods.get(key, () -> row)).join();
    }

    protected final void rollBack(Runnable work) {
        assertThatThrownBy(() -> methods.newTransaction(() -> {
                    work.run();
                    throw new IllegalStateException("rollback");
                }))
                .hasMessage("rollback");
    }

    protected final boolean hasSoftLocks() {
        return role != StoreRole.LEVEL_2;
    }

    private List<BiFunction<Object, Supplier<Object>, Object>> readers() {
        return List.of(methods::get, methods::getOnce);
    }

    /** Returns the ways to change a key's row to "new" in a transaction with one annotated write. */
    protected Map<String, BiConsumer<String, Runnable>> writers() {
        Map<String, BiConsumer<String, Runnable>> plain = Map.of(
                "put",
                (key, body) -> methods.put(key, "new", body),
                "evict",
                methods::evict,
                "early evict",
                methods::evictEarly,
                "clear",
                (key, body) -> methods.clear(body));
        Map<String, BiConsumer<String, Runnable>> all = new TreeMap<>(Map.of(
                "transactional put", (key, body) -> methods.transactionalPut(key, "new", body),
                "transactional evict", methods::transactionalEvict,
                "transactional early evict", methods::transactionalEvictEarly,
                "transactional clear", (key, body) -> methods.transactionalClear(body),
                "transactional early clear", (key, body) -> methods.transactionalClearEarly(body)));
        plain.forEach((name, write) -> {
            all.put(name + " in a transaction", (key, body) -> methods.newTransaction(() -> write.accept(key, body)));
            all.put(
                    name + " around a transaction",
                    (key, body) -> write.accept(key, () -> methods.newTransaction(body)));
        });
        return all;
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

            assertThat(seen).as(name).containsExactly("old", "old", hasSoftLocks() ? "new" : "old", "new", "new");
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

    private List<BiConsumer<String, Object>> storingCalls() {
        manager.declareValueType("prices", CountedPart.Bean.class);
        manager.declareValueType("prices", CountedPart.class);
        return List.of(
                (key, value) -> methods.get(key, () -> value),
                (key, value) -> methods.getOnce(key, () -> value),
                (key, value) -> methods.put(key, value, NOTHING));
    }

    private static List<Object> countedValues() {
        return List.of(
                Map.of("part", new CountedPart()),
                Collections.unmodifiableList(new ArrayList<>(List.of(new CountedPart()))),
                new ArrayList<>(List.of(new CountedPart.Bean())));
    }

    @Test
    public void aResultIsSerializedOnce() {
        for (Consumer<Runnable> scope : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
            for (BiConsumer<String, Object> store : storingCalls()) {
                for (Object value : countedValues()) {
                    String key = newKey();
                    assertThat(CountedPart.during(() -> scope.accept(() -> store.accept(key, value)))
                                    .writes())
                            .isOne();
                }
            }
        }
    }

    @Test
    public void repeatedHitsOnAnOwnValueSerializeNothing() {
        for (BiConsumer<String, Object> store : storingCalls()) {
            for (Object value : countedValues()) {
                String key = newKey();
                Runnable hit = () -> assertThat(methods.get(key, () -> MISS)).hasSameClassAs(value);
                methods.newTransaction(() -> {
                    store.accept(key, value);
                    assertThat(CountedPart.during(hit).writes()).isZero();
                    assertThat(CountedPart.during(hit)).isEqualTo(new CountedPart.Counts(0, 0));
                });
                hit.run();
            }
        }
    }

    @Test
    public void anEditAfterOwnHitsIsDetected() {
        for (BiConsumer<String, Object> store : storingCalls()) {
            String key = newKey();
            CountedPart.Bean bean = new CountedPart.Bean();
            rollBack(() -> {
                store.accept(key, bean);
                for (int i = 0; i < 3; i++) {
                    assertThat(((CountedPart.Bean) methods.get(key, () -> MISS)).amount++)
                            .isZero();
                }
                bean.amount++;
                assertThat(methods.get(key, () -> MISS)).isEqualTo(MISS);
            });
        }
    }

    /** Takes the least of several counts, because lease renewals are commands too. Counts only those for the home shard. */
    private long commandsOf(Runnable before, Runnable work) {
        return LongStream.range(0, 5)
                .map(attempt -> {
                    before.run();
                    long start = manager.store().metrics().commit().commands();
                    work.run();
                    return manager.store().metrics().commit().commands() - start;
                })
                .min()
                .orElseThrow();
    }

    @Test
    public void oneAnnotatedWriteCostsTwoReplicatedWrites() {
        writers().forEach((name, write) -> {
            String key = newKey();
            int limit = name.equals("early evict around a transaction") ? 3 : 2; // one precedes the transaction

            assertThat(commandsOf(() -> read(key), () -> write.accept(key, NOTHING)))
                    .as(name)
                    .isLessThanOrEqualTo(hasSoftLocks() ? limit : limit + 1);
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

    /** An entity whose persistence context is not visible. */
    @Entity
    public static class Row implements Serializable {
        private static final long serialVersionUID = 1;

        @Version
        int version;

        String text = "returned";

        @Override
        public String toString() {
            return text + " " + version;
        }
    }

    private String afterPut(Consumer<List<Row>> caller) {
        String key = newKey();
        List<Row> rows = new ArrayList<>(List.of(new Row()));
        read(key, "old");
        methods.newTransaction(() -> {
            methods.put(key, rows, NOTHING);
            caller.accept(rows);
        });
        return read(key).toString();
    }

    @Test
    public void aPutStoresAnEntityAsItsFlushLeavesIt() {
        assertThat(afterPut(rows -> rows.get(0).version++)).isEqualTo("[returned 1]");
        assertThat(afterPut(rows -> {
                    rows.get(0).text = "edited";
                    methods.atCommit(() -> rows.get(0).version++);
                }))
                .isEqualTo("[edited 1]");
    }

    @Test
    public void aPutThatItsCallerChangesLeavesNoValue() {
        assertThat(afterPut(rows -> rows.get(0).text = "****")).isEqualTo(MISS);
        assertThat(afterPut(rows -> {
                    rows.add(new Row());
                    methods.atCommit(() -> rows.get(0).version++);
                }))
                .isEqualTo(MISS);

        String key = newKey();
        String[] card = {"4711"};
        methods.newTransaction(() -> {
            methods.put(key, card, NOTHING);
            card[0] = "****";
            assertThat(methods.get(key, () -> "4711")).isEqualTo("4711");
        });
        assertThat(read(key)).isEqualTo(MISS);
    }

    @Test
    public void aLoadIsCachedAsItsMethodReturnedIt() {
        for (var reader : readers()) {
            String key = newKey();
            AtomicInteger runs = new AtomicInteger();
            Runnable sorting = () -> {
                List<?> names = (List<?>) reader.apply(key, () -> {
                    runs.incrementAndGet();
                    return new ArrayList<>(List.of("b", "a"));
                });
                assertThat(names).isEqualTo(List.of("b", "a"));
                names.sort(null);
            };
            IntStream.range(0, 20)
                    .forEach(i -> methods.newTransaction(() -> {
                        sorting.run();
                        sorting.run();
                    }));
            assertThat(runs).hasValue(1);
        }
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
                    Stream.generate(TransactionRulesContract::newKey).limit(22).toList();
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

            assertThat(runs).hasValue(1);
            assertThat(keys.subList(0, 2))
                    .map(this::read)
                    .containsExactly(MISS, afterClear != early && hasSoftLocks() ? 1 : MISS);
            assertThat(keys.subList(2, 22)).map(this::read).containsOnly("new");
        }
    }

    @Test
    public void aRollbackLeavesNoUncommittedPut() {
        String key = newKey();
        rollBack(() -> methods.put(key, "uncommitted", NOTHING));

        assertThat(List.of(read(key, "old"), read(key))).containsOnly("old");
    }

    @Test
    public void aRefusedPutLeavesNoOldValue() {
        byte[] tooLarge = new byte[100_000];
        new Random(1).nextBytes(tooLarge);
        for (Object refused : List.of(tooLarge, new Object())) {
            for (Consumer<Runnable> context : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
                String key = newKey();
                String other = newKey();
                read(key, "old");
                context.accept(() -> {
                    var unused = catchThrowable(() -> methods.put(key, refused, NOTHING));
                    methods.put(other, "new", NOTHING);
                });

                assertThat(List.of(read(key, "new"), read(key), read(other))).containsOnly("new");
            }
        }
    }

    @Test
    public void anUnstorableKeyRunsUncached() {
        for (Object key : List.of(new Object(), "long".repeat(100_000))) {
            for (Consumer<Runnable> context : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
                context.accept(() -> {
                    methods.transactionalPut(key, "put", NOTHING);
                    methods.put(key, "put", NOTHING);
                    methods.evict(key, NOTHING);
                    readers()
                            .forEach(reader ->
                                    assertThat(reader.apply(key, () -> "first")).isEqualTo("first"));
                });

                assertThat(read(key)).isEqualTo(MISS);
            }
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
        var unused = methods.getOnceLater(key, () -> slow);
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

    @Test
    public void aTransactionReloadsAnObjectThatItHasEdited() {
        String key = newKey();
        methods.newTransaction(() -> {
            ((String[]) methods.get(key, () -> new String[] {"old"}))[0] = "saved";
            assertThat(methods.get(key, () -> "saved")).isEqualTo("saved");
        });
        assertThat(read(key)).isEqualTo("saved");
    }

    @Test
    public void aTransactionSeesItsChangeOfALoadedEntity() {
        String key = newKey();
        Row managed = new Row();
        methods.newTransaction(() -> {
            ((Row) methods.get(key, () -> managed)).text = "edited";

            assertThat(methods.get(key, () -> managed)).isSameAs(managed);
            methods.atCommit(() -> managed.version++);
        });
        assertThat(read(key, managed)).hasToString("edited 1");
    }

    @Test
    public void aRollbackWithoutAnExceptionLeavesNoUncommittedPut() {
        Map<String, BiConsumer<String, Runnable>> writers = writers();
        writers.put(
                "put between transactions",
                (key, body) ->
                        methods.newTransaction(() -> methods.put(key, "new", () -> methods.newTransaction(body))));
        writers.forEach((name, write) -> {
            String key = newKey();
            write.accept(key, methods::setRollbackOnly);

            assertThat(List.of(read(key, "old"), read(key))).as(name).containsOnly("old");
        });
    }

    protected static SQLException lostConnection() {
        return new SQLException("read timed out", "08006");
    }

    /** A reader loads the old row, and then the database commits. */
    protected final void assertIsLocked(String key, String description) {
        assertThat(List.of(read(key, "old"), read(key, "new")))
                .as(description)
                .containsExactly("old", hasSoftLocks() ? "new" : "old");
    }

    /** Ends a lock on the whole cache. */
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private void recreateCache() {
        CompleteConfiguration<Object, Object> configuration =
                manager.getCache("prices").getConfiguration(CompleteConfiguration.class);
        manager.destroyCache("prices");
        manager.createCache("prices", configuration);
        await().pollDelay(Duration.ZERO)
                .until(() -> Stream.generate(TransactionRulesContract::newKey)
                        .limit(role == StoreRole.PARTITIONED ? 30 : 1)
                        .allMatch(key -> read(key, "loaded").equals(read(key))));
    }

    @Test
    public void aCommitWithoutAnAnswerLeavesTheKeyLocked() {
        writers().forEach((name, write) -> {
            if (role == StoreRole.PARTITIONED && name.contains("clear")) {
                return; // a new cache would have to be balanced again
            }
            String key = newKey();
            read(key, "old");
            assertThatThrownBy(() -> write.accept(key, () -> methods.failCommit(lostConnection())))
                    .isNotNull();
            try {
                assertIsLocked(key, name);
            } finally {
                if (name.contains("clear")) {
                    recreateCache();
                }
            }
        });
    }

    @Test
    public void aMethodThatCatchesAnUnansweredCommitLeavesTheKeyLocked() {
        String key = newKey();
        methods.put(
                key,
                "in doubt",
                () -> assertThatThrownBy(() -> methods.newTransaction(() -> methods.failCommit(lostConnection())))
                        .isNotNull());
        assertIsLocked(key, "put");
    }

    private static Runnable throwing(SQLException cause) {
        return () -> {
            throw new IllegalStateException(cause);
        };
    }

    @Test
    public void anAutoCommitWithoutAnAnswerLeavesTheKeyLocked() {
        Map.<String, BiConsumer<String, Runnable>>of(
                        "evict",
                        methods::evict,
                        "early evict",
                        methods::evictEarly,
                        "put",
                        (key, body) -> methods.put(key, "new", body))
                .forEach((name, write) -> {
                    String key = newKey();
                    read(key, "old");
                    assertThatThrownBy(() -> write.accept(key, throwing(lostConnection())))
                            .hasCauseInstanceOf(SQLException.class);
                    assertIsLocked(key, name);
                });
    }

    @Test
    public void aRefusedCommitAndAFailedStatementReleaseTheKey() {
        for (Runnable failure : List.of(
                () -> methods.failCommit(new SQLException("could not serialize", "40001")),
                throwing(lostConnection()))) {
            writers().forEach((name, write) -> {
                String key = newKey();
                assertThatThrownBy(() -> write.accept(key, failure)).isNotNull();
                assertThat(List.of(read(key, "old"), read(key))).as(name).containsOnly("old");
            });
        }
    }

    @Test
    public void aStatementThatIsRefusedOrNeverSentEvictsNothing() {
        String key = newKey();
        read(key, "old");
        for (SQLException cause : List.of(
                new SQLException("duplicate key", "23505"),
                new SQLException("no server", "08000", new ConnectException()))) {
            assertThatThrownBy(() -> methods.evict(key, throwing(cause))).hasCause(cause);
            assertThat(read(key)).isEqualTo("old");
        }
    }

    /** The database keeps the change, as it does after DDL. */
    @Test
    public void aRollbackAfterAnImplicitCommitLeavesNoOldValue() {
        writers().forEach((name, write) -> {
            String key = newKey();
            read(key, "old");
            write.accept(key, () -> {
                read(key, "old");
                methods.setRollbackOnly();
            });
            assertThat(read(key, "truncated")).as(name).isEqualTo("truncated");
        });
    }

    @Test
    public void aMethodThatThrowsAfterItsRepositoryCommitsLeavesNoOldValue() {
        String key = newKey();
        read(key, "old");
        commitAndThrow(methods, methods::evict, key, NOTHING);
        assertThat(read(key, "new")).isEqualTo("new");
    }

    protected static void commitAndThrow(
            AnnotatedMethods bean, BiConsumer<String, Runnable> write, String key, Runnable afterCommit) {
        assertThatThrownBy(() -> write.accept(key, () -> {
                    bean.newTransaction(NOTHING);
                    afterCommit.run();
                    throw new IllegalStateException("no mail server");
                }))
                .hasMessage("no mail server");
    }

    protected static List<String> mutable(String element) {
        return new ArrayList<>(List.of(element));
    }

    @Test
    public void aKeyMayBeReusedBeforeTheCommit() {
        for (var reader : readers()) {
            String first = newKey();
            String second = newKey();
            methods.newTransaction(() -> {
                List<String> key = mutable(first);
                var unused = reader.apply(key, () -> "first");
                key.set(0, second);
            });
            assertThat(List.of(read(mutable(first)), read(mutable(second)))).containsExactly("first", MISS);
        }
    }

    @Test
    public void aHitOnAnUncommittedPutIsACopyUnlessImmutable() {
        String key = newKey();
        methods.newTransaction(() -> {
            List<String> value = mutable("put");
            methods.put(key, value, NOTHING);
            ((List<?>) methods.get(key, () -> MISS)).clear();
            assertThat(value).containsExactly("put");

            List<String> immutable = List.of("put");
            methods.put(key, immutable, NOTHING);
            assertThat(methods.get(key, () -> MISS)).isSameAs(immutable);
        });
    }

    @Test
    public void asynchronousWaitersGetCopiesOfAnUncachedResult() {
        String key = newKey();
        CompletableFuture<Object> slow = new CompletableFuture<>();
        List<CompletableFuture<Object>> calls = Stream.generate(() ->
                        methods.getOnceLater(key, () -> slow).<Object>thenApply(list -> ((List<?>) list).remove(0)))
                .limit(3)
                .toList();

        methods.evict(key, NOTHING);
        slow.complete(mutable("row"));

        assertThat(calls).map(CompletableFuture::join).containsOnly("row");
    }

    @Test
    public void aWaiterDoesNotShareAnUnstorableResult() {
        byte[] tooLarge = new byte[100_000];
        new Random(1).nextBytes(tooLarge);
        for (Supplier<Object> body : List.<Supplier<Object>>of(tooLarge::clone, () -> new Object[] {new Object()})) {
            String key = newKey();
            FutureTask<Object> second = new FutureTask<>(() -> methods.getOnce(key, body));
            Thread waiter = new Thread(second);
            Object first = methods.getOnce(key, () -> {
                waiter.start();
                await().until(() ->
                        Arrays.toString(waiter.getStackTrace()).matches(".*(Visit.enter|SingleFlight.run).*")
                                && waiter.getState() != Thread.State.RUNNABLE);
                return body.get();
            });
            assertThat(second).succeedsWithin(Duration.ofSeconds(30)).matches(own -> own != null && own != first);
        }
    }
}
