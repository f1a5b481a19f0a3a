package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.shard.ShardedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Runs the application of the {@link TransactionRulesContract} on a store, and calls its annotated methods. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class TransactionRulesFixture {
    protected static final Runnable NOTHING = () -> {};
    protected static final String MISS = "miss";

    protected final Deque<AutoCloseable> opened = new ArrayDeque<>();
    protected ConcordCacheManager manager;
    protected AnnotatedMethods methods;
    final StoreRole role;

    protected TransactionRulesFixture(StoreRole role) {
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

    final List<BiFunction<Object, Supplier<Object>, Object>> readers() {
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
}
