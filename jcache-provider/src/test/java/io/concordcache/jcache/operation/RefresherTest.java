package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import javax.cache.expiry.EternalExpiryPolicy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Refreshes from a lagging source. */
class RefresherTest {
    private static final Bytes KEY = bytes(1);

    private long millis = 1_000;
    private final LocalStore store = new LocalStore(() -> millis);
    private Runnable beforePut = () -> {};
    private CacheClient client;

    private static Bytes bytes(int value) {
        return Bytes.wrap(new byte[] {(byte) value});
    }

    @BeforeEach
    void open() {

        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        CacheStore pausing = (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    if (Arrays.toString(arguments).contains("Put[")) {
                        beforePut.run();
                    }
                    return method.invoke(store, arguments);
                });
        client = new CacheClient(pausing, cache, "c", ReadLevel.LINEARIZABLE, null, () -> {});
        millis += 120_000;
    }

    private long load(int value) {
        Mutation put = new Mutation.Put(bytes(value), Expiry.BY_RULE);
        return store.execute(new Command.Write(
                        client.cacheId(), KEY, Condition.ANY, put, Command.Returning.NOTHING, Command.Write.LOAD))
                .afterVersion();
    }

    private void refresh(long version, int value) {
        ExpiryEvaluator expiry = ExpiryEvaluator.of(ExpiryRule.ETERNAL, new EternalExpiryPolicy());
        try (var claim =
                new Refresher<>(client, null, expiry, Duration.ofSeconds(1), Runnable::run).claim(KEY, version)) {
            claim.store(bytes(value), client.backdated(client.loadStamp(), Duration.ofMinutes(1)));
        }
    }

    @Test
    void anEarlierLoadIsReplaced() {
        refresh(load(9), 10);
        assertThat(client.getFromReplica(KEY).value()).isEqualTo(bytes(10));
    }

    @Test
    void aLoadJustBeforeTheWriteIsKept() {
        beforePut = () -> load(12);
        refresh(load(9), 10);
        assertThat(client.getFromReplica(KEY).value()).isEqualTo(bytes(12));
    }

    @Test
    void aChangeWithinTheLagRefusesTheRefresh() {
        client.write(KEY, Condition.ANY, Mutation.REMOVE);
        refresh(load(12), 10);
        assertThat(client.getFromReplica(KEY).value()).isEqualTo(bytes(12));
        assertThat(client.loads().refused()).isOne();
    }
}
