package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.ReadLevel;
import java.util.Map;
import javax.cache.expiry.EternalExpiryPolicy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that outlast the TTL of their lock. */
class CacheUpdateTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    private long millis = 1_000;
    private final LocalStore store = new LocalStore(() -> millis);
    private CacheClient client;
    private CacheUpdate update;

    @BeforeEach
    void begin() {

        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        client = new CacheClient(store, cache, "c", ReadLevel.LINEARIZABLE, null, () -> {});
        update = new CacheUpdate(
                client,
                ExpiryEvaluator.of(ExpiryRule.ETERNAL, new EternalExpiryPolicy()),
                () -> millis * 1_000_000,
                false);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            millis += 1_000;
            store.execute(new ControlCommand.Tick());
        }
    }

    private boolean storesALoad() {
        return client.write(KEY, new Condition.AbsentSince(client.loadStamp()), new Mutation.Put(KEY, Expiry.BY_RULE))
                .held();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenewedLockStillStoresItsValue(boolean isWhole) {
        long began = client.loadStamp();
        update.remove(isWhole ? null : KEY);
        for (int i = 0; i < 10; i++) {
            pass(20);
            update.renew();
            assertThat(storesALoad()).isFalse();
        }

        assertThat(update.end(Map.of(KEY, new CacheUpdate.Fill(KEY, began)), rejection -> {}))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExpiredLockIsTakenAgainBeforeTheCommit(boolean isWhole) {
        update.remove(isWhole ? null : KEY);
        pass(59);
        assertThat(storesALoad()).isFalse();
        pass(2);
        assertThat(storesALoad()).isTrue();

        update.renew();

        assertThat(client.getFromReplica(KEY)).isNull();
        assertThat(storesALoad()).isFalse();
        update.end(Map.of(), rejection -> {});
        assertThat(storesALoad()).isTrue();
    }
}
