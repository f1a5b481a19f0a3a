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
import java.util.List;
import javax.cache.expiry.EternalExpiryPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyPutsTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final long NOW = 10_000;

    /** Another client writes the key before each batch of corrections. A TTL of -1 keeps the deadline. */
    @ParameterizedTest
    @CsvSource({"-1, 500", "70, 70"})
    void aCorrectionReplacesOnlyTheProvisionalDeadline(long otherTtl, long expectedTtl) {
        LocalStore store = new LocalStore(() -> NOW);
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        Command other = new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(KEY, new Expiry(otherTtl)));
        CacheStore contended = (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("executeAll")) {
                        store.execute(other);
                    }
                    return method.invoke(store, arguments);
                });
        CacheClient client = new CacheClient(contended, cache, "c", ReadLevel.LINEARIZABLE, null, () -> {});
        ExpiryEvaluator expiry = ExpiryEvaluator.of(ExpiryRule.ETERNAL, new EternalExpiryPolicy());
        expiry.overrideWith(new ExpiryRule(Expiry.after(500), Expiry.UNCHANGED, Expiry.UNCHANGED));
        PolicyPuts puts = new PolicyPuts(client, expiry);
        Command.Write put = new Command.Write(
                cache, KEY, Condition.ANY, puts.expectingUpdate(new Mutation.Put(KEY, Expiry.UNCHANGED)));

        puts.correct(List.of(put), i -> true, List.of(store.execute(put)));

        assertThat(client.get(KEY, null).expiresAtMillis()).isEqualTo(NOW + expectedTtl);
        assertThat(store.execute(other).held()).as("the key is unlocked").isTrue();
    }
}
