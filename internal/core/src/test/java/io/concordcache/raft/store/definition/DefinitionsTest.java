package io.concordcache.raft.store.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests changing the definition of a cache that is in use. */
class DefinitionsTest {
    private static final String NAME = "orders";
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final long MINUTE = 60_000;

    private final LocalStore store = new LocalStore(() -> 1_000);
    private long id;

    @BeforeEach
    void create() {
        id = store.execute(new ControlCommand.CreateCache(definition(100, 30))).afterVersion();
    }

    private static CacheDefinition definition(long maxEntries, long minutes) {
        Expiry life = Expiry.after(minutes * MINUTE);
        return new CacheDefinition(
                NAME,
                new ExpiryRule(life, Expiry.UNCHANGED, life),
                maxEntries,
                CacheDefinition.UNBOUNDED,
                new TreeMap<>(Map.of("key-type", "K", "expiry", "by rule")));
    }

    private CacheInfo now() {
        return Objects.requireNonNull(store.cache(NAME));
    }

    private String request(long maxEntries, long minutes) {
        return Definitions.request(store, NAME, last -> definition(maxEntries, minutes), () -> "a node")
                .what();
    }

    private String change(UnaryOperator<CacheDefinition> change) {
        return Definitions.change(store, NAME, change, () -> "an operator").what();
    }

    @Test
    void aNewlyRequestedValueAppliesToAllNodes() {
        assertThat(request(100, 30)).isEmpty();
        assertThat(Amendment.isIn(now().definition())).isFalse();
        assertThat(request(500, 20)).isEqualTo("max-entries 100 -> 500, time-to-live 30m -> 20m");
        assertThat(now().id()).isEqualTo(id);
        assertThat(Amendment.plain(now().definition())).isEqualTo(definition(500, 20));
        assertThat(Amendment.by(now().definition())).isEqualTo("a node");
        assertThat(request(500, 20)).isEmpty();
        assertThat(request(100, 20)).isEqualTo("max-entries 500 -> 100");
        assertThat(store.caches()).containsExactly(now());
    }

    @Test
    void aManualChangeLastsUntilANewValueIsRequested() {
        assertThat(change(now -> definition(7, 30))).isEqualTo("max-entries 100 -> 7");
        assertThat(request(100, 30)).isEmpty();
        assertThat(now().definition().maxEntries()).isEqualTo(7);
        assertThat(request(100, 20)).isEqualTo("time-to-live 30m -> 20m");
        assertThat(now().definition().maxEntries()).isEqualTo(7);
        assertThat(request(8, 20)).isEqualTo("max-entries 7 -> 8");
        assertThat(change(now -> definition(9, 20))).isEqualTo("max-entries 8 -> 9");
        assertThat(request(9, 20)).isEmpty();
        assertThat(request(8, 20)).isEqualTo("max-entries 9 -> 8");
    }

    @Test
    void amendmentsAreDestroyedWithTheirCache() {
        request(500, 20);
        request(600, 20);
        change(now -> definition(700, 20));
        assertThat(Amendment.ids(now().definition())).hasSize(1);
        assertThat(Definitions.destroy(store, now()).held()).isTrue();
        assertThat(store.caches()).isEmpty();
        id = store.execute(new ControlCommand.CreateCache(definition(100, 30))).afterVersion();
        assertThat(now().definition()).isEqualTo(definition(100, 30));
        store.execute(new ControlCommand.DestroyCache(id));
        assertThatThrownBy(() -> request(1, 1))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("there is no cache 'orders'");
    }

    /** All replicas must agree, and older releases know only the original definition. */
    @Test
    void replicasUseTheOriginalRuleAndWritersSendTheNewTtl() {
        request(100, 20);
        Command.Write byRule = new Command.Write(id, KEY, Condition.ANY, new Mutation.Put(KEY, Expiry.BY_RULE));
        store.execute(byRule);
        assertThat(entry().expiresAtMillis()).isEqualTo(1_000 + 30 * MINUTE);
        store.execute(Definitions.resolveExpiry(now(), byRule));
        assertThat(entry().expiresAtMillis()).isEqualTo(1_000 + 20 * MINUTE);
    }

    /** Pins the format in logs and snapshots, which future releases must read. */
    @Test
    void anAmendmentIsStoredAsASeparateCache() {
        CacheDefinition change =
                Amendment.next(new CacheInfo(7, definition(100, 30)), definition(9, 20), definition(100, 30), "me");
        assertThat(change.name()).isEqualTo("orders (amendment 1 of 7)");
        assertThat(change.maxEntries()).isEqualTo(9);
        assertThat(change.attributes())
                .containsExactly(
                        Map.entry("amendment.asked", "100 9223372036854775807 1800000 -1 1800000"),
                        Map.entry("amendment.by", "me"),
                        Map.entry("amendment.cache", "orders"),
                        Map.entry("amendment.cache-id", "7"),
                        Map.entry("amendment.number", "1"),
                        Map.entry("expiry", "by rule"),
                        Map.entry("key-type", "K"));
    }

    private Entry entry() {
        return Objects.requireNonNull(store.get(id, KEY, ReadLevel.LINEARIZABLE));
    }
}
