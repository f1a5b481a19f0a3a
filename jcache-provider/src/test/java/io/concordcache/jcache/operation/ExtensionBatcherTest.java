package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import javax.cache.expiry.EternalExpiryPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExtensionBatcherTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final long TTL = 1_000;

    private long millis = 10_000;
    private final LocalStore store = new LocalStore(() -> millis);
    private final Queue<Runnable> background = new ConcurrentLinkedQueue<>();
    private final Queue<StoreException> failures = new ArrayDeque<>();
    private final ExpiryEvaluator expiry = ExpiryEvaluator.of(touched(TTL), new EternalExpiryPolicy());
    private CacheClient client;
    private ExtensionBatcher batcher;

    private static ExpiryRule touched(long ttl) {
        return new ExpiryRule(Expiry.after(ttl), Expiry.after(ttl), Expiry.after(ttl));
    }

    /** Leaves an entry that was written 100 ms ago. */
    private void open() {
        long cache = store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                        "c", touched(TTL), CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED, new TreeMap<>())))
                .afterVersion();
        CacheStore failing = (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CacheStore.class},
                (proxy, method, arguments) -> method.getName().equals("submit") && !failures.isEmpty()
                        ? CompletableFuture.failedFuture(failures.remove())
                        : method.invoke(store, arguments));
        client = new CacheClient(failing, cache, "c", ReadLevel.LINEARIZABLE, null, () -> {});
        batcher = new ExtensionBatcher(client, expiry, background::add, () -> millis * 1_000_000);

        client.write(KEY, Condition.ANY, new Mutation.Put(KEY, Expiry.BY_RULE));
        millis += 100;
    }

    private void runNextTask() {
        await().until(() -> !background.isEmpty());
        background.remove().run();
    }

    private boolean read(Bytes key) {
        Entry entry = client.get(KEY, null);
        return batcher.offer(key, entry.version(), entry.expiresAtMillis());
    }

    private long ttl() {
        return client.get(KEY, null).expiresAtMillis() - millis;
    }

    @Test
    void aRetriedExtensionCountsFromTheRead() {
        open();
        assertThat(read(KEY)).isTrue();
        failures.add(new StoreUnavailableException("down"));
        runNextTask();
        assertThat(ttl()).isEqualTo(TTL - 100);
        millis += 500;
        runNextTask();
        assertThat(ttl()).isBetween(TTL - 500, TTL - 499);
        assertThat(batcher.pending(KEY)).isNull();
    }

    @Test
    void closingExtendsALockedKey() {
        open();
        assertThat(read(KEY)).isTrue();
        client.lock(KEY);
        assertThat(batcher.close()).isCompleted();
        assertThat(ttl()).isEqualTo(TTL);
        assertThat(client.tryLock(KEY, 1).held()).isFalse();
    }

    @Test
    void aNewerValueKeepsItsOwnTtl() {
        open();
        assertThat(read(KEY)).isTrue();
        client.write(KEY, Condition.ANY, new Mutation.Put(KEY, Expiry.after(TTL - 50)));
        runNextTask();
        assertThat(ttl()).isEqualTo(TTL - 50);
    }

    @Test
    void anExpiredEntryIsNotRevived() {
        open();
        assertThat(read(KEY)).isTrue();
        millis += TTL - 50;
        runNextTask();
        assertThat(client.get(KEY, null)).isNull();
    }

    @Test
    void anAmendedTtlApplies() {
        open();
        expiry.overrideWith(touched(2 * TTL));
        assertThat(read(KEY)).isTrue();
        runNextTask();
        assertThat(ttl()).isEqualTo(2 * TTL);
    }

    @Test
    void aReaderThatMayNotStateATtlExtendsByTheFirstRule() {
        open();
        expiry.overrideWith(touched(2 * TTL));
        assertThat(read(KEY)).isTrue();
        failures.add(new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "read only"));
        runNextTask();
        runNextTask();
        assertThat(ttl()).isEqualTo(TTL);
    }

    @Test
    void aRefusedTtlIsStatedAgainLater() {
        Expiry ttl = Expiry.after(2 * TTL);
        expiry.overrideWith(touched(ttl.millis()));
        StoreException refusal = new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "no role");
        assertThat(expiry.fallBackToRule(ttl, refusal)).isTrue();
        await().until(() -> expiry.toExtendBy(ttl).equals(ttl));
    }

    @Test
    void aRefusalIsReported() {
        open();
        Queue<String> warnings = new ConcurrentLinkedQueue<>();
        Logger log = Logger.getLogger(ExtensionBatcher.class.getName());
        log.setFilter(line -> !warnings.add(line.getMessage()));
        try {
            assertThat(read(KEY)).isTrue();
            failures.add(new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "no role"));
            runNextTask();
        } finally {
            log.setFilter(null);
        }
        assertThat(warnings).singleElement().asString().contains("cache 'c' may expire", "no role");
    }

    @Test
    void pendingReadsAreBounded() {
        open();
        assertThat(IntStream.range(0, 1_000)
                        .filter(i -> read(Bytes.wrap(
                                ByteBuffer.allocate(16 << 10).putInt(i).array())))
                        .count())
                .isBetween(500L, 512L);
        runNextTask();
        assertThat(read(KEY)).isTrue();
    }
}
