package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.ReadLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Soft locks keep refusing loads while a shard is added. */
class SoftLockedSlotsTest {
    private static final long TTL = 600_000;
    private static final LockId LOCK = new LockId(1, 1);
    private static final List<Bytes> KEYS = IntStream.range(0, 30)
            .mapToObj(i -> Bytes.wrap(new byte[] {(byte) i}))
            .toList();

    private final LocalShards shards = new LocalShards();
    private final RoutingStore client = shards.connect();
    private final long cache = client.execute(
                    new ControlCommand.CreateCache(CacheDefinition.named("c").withPartitioned(true)))
            .afterVersion();

    @AfterEach
    void close() {
        shards.close();
    }

    private long storedLoads() {
        shards.tick();
        var _ = client.getAll(cache, KEYS, ReadLevel.LINEARIZABLE);
        Condition guard = new Condition.AbsentSince(client.loadStamp(cache, 0));
        return KEYS.stream()
                .filter(key -> client.execute(
                                new Command.Write(cache, key, guard, new Mutation.Put(key, Expiry.BY_RULE)))
                        .held())
                .count();
    }

    private void unlock(boolean isWhole) {
        client.execute(new SoftLockCommand.EndUpdate(
                cache,
                LOCK,
                isWhole,
                KEYS.stream()
                        .map(key -> new Command.Write(cache, key, Condition.ANY, Mutation.REMOVE))
                        .toList()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockedSlotsMoveOnlyAfterTheGracePeriod(boolean isWhole) {
        client.execute(new SoftLockCommand.BeginUpdate(cache, LOCK, TTL, isWhole, KEYS));
        shards.add("b");
        for (int period = 0; period < 2; period++) {
            assertThat(shards.rebalance()).contains("soft lock");
            assertThat(storedLoads()).isZero();
            List.of("home", "b").forEach(name -> shards.shard(name).skewMillis.addAndGet(TTL + 1_000));
        }

        assertThat(shards.rebalance()).isEmpty();
        assertThat(storedLoads()).isEqualTo(KEYS.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockOfFrozenSlotsReachesTheirNewOwner(boolean isWhole) {
        assertThat(storedLoads()).isEqualTo(KEYS.size());
        List<CompletableFuture<List<Outcome>>> locking = new ArrayList<>();
        shards.beforeStep(step -> {
            if (step instanceof ShardCommand.Release && locking.isEmpty()) {
                locking.add(client.submit(new SoftLockCommand.BeginUpdate(cache, LOCK, TTL, isWhole, KEYS)));
            }
        });
        shards.add("b");

        assertThat(locking.get(0).join().get(0).beforeVersion()).isEqualTo(KEYS.size());
        assertThat(storedLoads()).isZero();
        unlock(isWhole);
        assertThat(storedLoads()).isEqualTo(KEYS.size());
    }
}
