package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.StoreRole;
import jakarta.persistence.Entity;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The part of the {@link TransactionRulesContract} about keys and values that are mutable or cannot be stored. */
public abstract class ValueRulesContract extends TransactionRulesFixture {
    protected ValueRulesContract(StoreRole role) {
        super(role);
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
    public void aRefusedPutLeavesNoOldValue() {
        byte[] tooLarge = new byte[100_000];
        new Random(1).nextBytes(tooLarge);
        for (Object refused : List.of(tooLarge, new Object())) {
            for (Consumer<Runnable> context : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
                String key = newKey();
                String other = newKey();
                read(key, "old");
                context.accept(() -> {
                    var _ = catchThrowable(() -> methods.put(key, refused, NOTHING));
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
                var _ = reader.apply(key, () -> "first");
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
