package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.member.StoreRole;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.Test;

/** The part of the {@link TransactionRulesContract} about the locks that a method takes before it runs. */
public abstract class LockAheadContract extends FailureRulesContract {
    protected static final Runnable FAIL = () -> {
        throw new IllegalStateException("no mail server");
    };

    protected LockAheadContract(StoreRole role) {
        super(role);
    }

    /** Returns the annotated methods without a transaction, whose statements commit at once. */
    protected Map<String, BiConsumer<String, Runnable>> autoCommitWriters() {
        return Map.of(
                "put",
                (key, body) -> methods.put(key, "new", body),
                "evict",
                methods::evict,
                "early evict",
                methods::evictEarly,
                "clear",
                (key, body) -> methods.clear(body));
    }

    protected final String cachedKey() {
        String key = newKey();
        assertThat(List.of(read(key, "old"), read(key))).containsOnly("old");
        return key;
    }

    /** Asserts that the next call misses, and the one after it hits. */
    protected final void assertIsReloaded(String key, String description) {
        assertThat(List.of(read(key, "new"), read(key))).as(description).containsOnly("new");
    }

    /** What others find while the method runs is what they would find after a crash. */
    @Test
    public void aKeyIsLockedWhileItsMethodRuns() {
        autoCommitWriters().forEach((name, write) -> {
            String key = cachedKey();
            write.accept(key, () -> assertIsLocked(key, name));
            assertIsReloaded(key, name);
        });
    }

    /** No rollback undoes a remote call, so a crash in the method must not leave the old value. */
    @Test
    public void aClearInATransactionLocksItsCacheWhileItsMethodRuns() {
        for (String name : List.of("transactional clear", "clear in a transaction")) {
            String key = cachedKey();
            writers().get(name).accept(key, () -> assertIsLocked(key, name));
            assertIsReloaded(key, name);
        }
    }

    @Test
    public void aClearingMethodThatThrowsDropsItsNestedPut() {
        String key = cachedKey();
        methods.newTransaction(() -> assertThatThrownBy(() -> methods.clear(() -> {
                    methods.put(key, "before the change", NOTHING);
                    FAIL.run();
                }))
                .hasMessage("no mail server"));
        assertIsReloaded(key, "the method may have changed the row again");
    }

    @Test
    public void aClearDeletesThroughTheWriterWhatItsLockHasRemoved() {
        List<Object> deleted = new CopyOnWriteArrayList<>();
        @SuppressWarnings("unchecked") // a class literal has no type arguments
        var writer = (CacheWriter<Object, Object>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheWriter.class}, (_, method, arguments) -> {
                    if (method.getName().equals("deleteAll") && arguments[0] instanceof Collection<?> keys) {
                        deleted.addAll(keys);
                        keys.clear();
                    }
                    return null;
                });
        var plain = configuration();
        recreateCache(new MutableConfiguration<>().setWriteThrough(true).setCacheWriterFactory(() -> writer));
        try {
            writers().forEach((name, write) -> {
                if (name.contains("clear") && !name.contains("key from the result")) {
                    methods.clear(NOTHING);
                    String key = cachedKey();
                    deleted.clear();
                    write.accept(key, NOTHING);
                    assertThat(deleted).as(name).hasSize(1);
                }
            });
        } finally {
            recreateCache(plain);
        }
    }

    @Test
    public void aMethodReadsItsOwnChange() {
        writers().forEach((name, write) -> {
            String key = cachedKey();
            write.accept(
                    key,
                    () -> assertThat(List.of(methods.get(key, () -> "old"), methods.get(key, () -> "new")))
                            .as(name)
                            .containsExactly("old", "new"));
        });
    }

    @Test
    public void aMethodThatThrowsAfterItsChangeLeavesNoOldValue() {
        Runnable error = () -> {
            throw new LinkageError("no mail server");
        };
        autoCommitWriters().forEach((name, write) -> {
            for (Consumer<Runnable> caller : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
                for (Runnable failure : List.of(FAIL, error)) {
                    String key = cachedKey();
                    caller.accept(() -> {
                        assertThatThrownBy(() -> write.accept(key, () -> {
                                    methods.get(key, () -> "old");
                                    failure.run();
                                }))
                                .hasMessage("no mail server");
                        assertThat(methods.get(key, () -> "new")).as(name).isEqualTo("new");
                    });
                    assertIsReloaded(key, name);
                }
            }
        });
    }

    @Test
    public void overlappingPutsLeaveNoWrongValue() {
        String key = cachedKey();
        methods.put(key, "written first", () -> elsewhere(() -> methods.put(key, "new", NOTHING)));
        assertIsReloaded(key, "overlapping");

        methods.put(key, "alone", NOTHING);
        assertThat(read(key)).isEqualTo("alone");
    }

    /** The change may survive the rollback, as a remote call does. */
    @Test
    public void theRollbackOfAMethodThatThrowsLeavesNoOldValue() {
        writers().forEach((name, write) -> {
            String key = cachedKey();
            assertThatThrownBy(() -> write.accept(key, FAIL)).hasMessage("no mail server");
            if (!name.contains("key from the result")) {
                assertIsReloaded(key, name);
            }
        });
    }

    @Test
    public void anEntrySurvivesAnExceptionOfNoEvictFor() {
        String key = cachedKey();
        assertThatThrownBy(() -> methods.evictUnlessForbidden(key, () -> {
                    assertIsLocked(key, "noEvictFor");
                    throw new SecurityException();
                }))
                .isInstanceOf(SecurityException.class);
        assertThat(read(key)).isEqualTo("old");

        assertThatThrownBy(() -> methods.evictUnlessForbidden(key, FAIL)).hasMessage("no mail server");
        assertIsReloaded(key, "another exception");
    }

    @Test
    public void aKeyIsLockedUntilItsFutureEnds() {
        for (Consumer<Runnable> caller : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
            for (Consumer<CompletableFuture<Object>> end : List.<Consumer<CompletableFuture<Object>>>of(
                    work -> work.complete("done"),
                    work -> work.completeExceptionally(new SQLException("duplicate key", "23505")))) {
                String key = cachedKey();
                CompletableFuture<Object> work = new CompletableFuture<>();
                caller.accept(() -> methods.evictLater(key, () -> work));
                assertIsLocked(key, "pending");

                end.accept(work);
                assertIsReloaded(key, "ended");
            }
        }
    }

    @Test
    public void aFutureThatEndsBeforeItsWorkLeavesTheKeyLocked() {
        for (Consumer<Runnable> caller : List.<Consumer<Runnable>>of(Runnable::run, methods::newTransaction)) {
            for (Exception end : List.of(new CancellationException(), new TimeoutException())) {
                String key = cachedKey();
                CompletableFuture<Object> work = new CompletableFuture<>();
                caller.accept(() -> methods.evictLater(key, () -> work));
                work.completeExceptionally(end);
                assertIsLocked(key, end.toString());
            }
        }
    }

    /** Takes the least of several counts, because lease renewals are commands too. Counts only those for the home shard. */
    protected final long commandsOf(Runnable before, Runnable work) {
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
    public void aChangeWithoutATransactionCostsTwoReplicatedWrites() {
        autoCommitWriters().forEach((name, write) -> {
            String key = newKey();
            assertThat(commandsOf(() -> read(key), () -> write.accept(key, NOTHING)))
                    .as(name)
                    .isLessThanOrEqualTo(2);
        });
    }
}
