package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExactExpiryTest {
    private static final long TTL = 1_500_000;
    private static final CacheDefinition ACCESSED = new CacheDefinition(
            "c", new ExpiryRule(Expiry.after(TTL), Expiry.after(TTL), Expiry.UNCHANGED), 10, 1_000, new TreeMap<>());

    private final SingleClientDriver client = new SingleClientDriver();
    private long cache;
    private long version;

    private void putEntry(int level, CacheDefinition definition) {
        client.one(new ControlCommand.SetLevel(level));
        cache = client.create(definition);
        version = client.put(cache, "k", "read").afterVersion();
    }

    private void evict(String key) {
        client.write(cache, key, Condition.ANY, Mutation.EVICT);
    }

    private boolean extendsAfterAPut() {
        client.clock += 1_000;
        client.put(cache, "k", "later");
        Mutation extend = new Mutation.Extend(Expiry.BY_RULE, 1_000, 0);
        return client.write(cache, "k", new Condition.NotRemoved(version, 5_000), extend)
                .held();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60_000, WriteHistory.RETENTION_MILLIS - 1, TTL / 2, TTL})
    void anExtensionDoesNotSurviveEvictionOrExpiry(long age) {
        putEntry(4, ACCESSED);
        client.clock += age;
        evict("k");
        assertThat(extendsAfterAPut()).isFalse();
    }

    @Test
    void anExtensionSurvivesAnUpdateWhileOtherEntriesAreEvicted() {
        putEntry(4, ACCESSED);
        client.put(cache, "other", "v");
        client.clock += TTL / 2;
        evict("other");
        assertThat(extendsAfterAPut()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierLoadFenceNeitherIsNorHidesARemoval(boolean isEvicted) {
        putEntry(4, ACCESSED);
        client.one(new LoadCommand.FenceLoads(cache, List.of(bytes("k"))));
        client.clock += 60_000;
        evict(isEvicted ? "k" : "other");
        assertThat(extendsAfterAPut()).isEqualTo(!isEvicted);
    }

    @ParameterizedTest
    @CsvSource({"4, true, 1", "4, false, 0", "3, true, 0"})
    void anOldEntryIsRecordedOnlyIfNeededAndRefusesNoLoad(int level, boolean isAccessed, int generations) {
        putEntry(level, isAccessed ? ACCESSED : CacheDefinition.named("c"));
        client.clock += TTL / 2;
        evict("k");
        assertThat(client.machine.state().history().view()).hasSize(generations);
        Mutation load = new Mutation.Put(bytes("v"), Expiry.BY_RULE);
        assertThat(client.write(cache, "k", new Condition.AbsentSince(version), load)
                        .held())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void partitionsFollowAChangedRule(int level, @TempDir Path directory) throws IOException {
        client.one(new ControlCommand.SetLevel(4));
        cache = client.create(CacheDefinition.named("c").withPartitioned(true));
        long id = Partition.idOf(cache);
        SingleClientDriver added = new SingleClientDriver();
        added.apply(
                new ControlCommand.SetLevel(level),
                new Command.Sharding(new ShardCommand.Fence(1, Topology.HOME + 1, 1)));
        CacheState home = client.machine.state();
        for (CacheDefinition next : List.of(CacheDefinition.named("c"), ACCESSED, CacheDefinition.named("c"))) {
            client.create(Amendment.next(home.cache(cache), next, next, "a test"));
            CacheInfo info = home.shards().describe(0).partitions().get(0).info();
            added.one(new Command.Sharding(new ShardCommand.Define(1, info, 10, 1_000)));
            for (SingleClientDriver shard : List.of(client, added)) {
                CacheState restored =
                        GuardedLoadTest.copy(shard.machine, directory).state();
                assertThat(restored.cache(id)).isEqualTo(shard.machine.state().cache(id));
                assertThat(restored.cache(id).definition().expiry())
                        .isEqualTo(restored.level() == 4 ? next.expiry() : ExpiryRule.ETERNAL);
                assertThat(restored.data(id).info().definition().expiry()).isEqualTo(ExpiryRule.ETERNAL);
            }
            assertThat(info.definition().attributes().get("amendment.rule"))
                    .isEqualTo(next.equals(ACCESSED) ? "1500000 1500000 -1" : null);
        }
    }
}
