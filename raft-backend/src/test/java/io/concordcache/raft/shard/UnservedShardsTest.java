package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.ShardHealth;
import io.concordcache.raft.store.ShardHealth.Status;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What routers and health checks make of shards that are down, suspended or rolled back. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnservedShardsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final LocalShards shards = new LocalShards();
    private volatile UnaryOperator<ShardState> homeState = state -> state;
    private TestCache cache;
    private Bytes ofB;

    @BeforeEach
    void connect() {
        RoutingStore direct = shards.connect();
        TestCache.create(direct).putAll();
        shards.add("b");
        ofB = TestCache.keysOf(shards.view(), "b").get(0);
        shards.shard("home").operationTimeout = Duration.ofMillis(500);
        cache = TestCache.open(new RoutingStore(withHomeState(direct.home()), direct.connector()));
        refresh();
    }

    /** Returns a client of the home shard whose state and caches are those of {@link #homeState}. */
    private CacheStore withHomeState(CacheStore home) {
        return (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (self, method, arguments) -> {
                    ShardState state =
                            homeState.apply(shards.shard("home").store.shardState());
                    try {
                        return switch (method.getName()) {
                            case "shardState" -> state;
                            case "caches" -> state.partitions().isEmpty() ? List.of() : home.caches();
                            default -> method.invoke(home, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @AfterEach
    void close() {
        cache.store().close();
        shards.close();
    }

    private void refresh() {
        cache.store().directory().readAll(PATIENCE);
    }

    private void rollBackHome(long suspension) {
        homeState = now -> new ShardState(
                new ShardIdentity(now.identity().homeId(), Topology.HOME, 0, Topology.INITIAL, ""),
                List.of(),
                now.level(),
                0,
                now.stamp(),
                now.nowMillis(),
                new ShardState.Details(ShardRegistry.NONE, suspension, ShardGroup.UNKNOWN, 0));
        refresh();
    }

    private void assertHealth(Status... expected) {
        assertThat(cache.store().shardHealth(PATIENCE))
                .extracting(ShardHealth::status)
                .containsExactly(expected);
    }

    @Test
    void callsOnASuspendedShardSayWhatItWaitsFor() {
        CacheStore b = shards.shard("b").store;
        b.execute(new Command.Sharding(new RecoveryStep.Suspend()));

        assertHealth(Status.UP, Status.UNCONFIRMED);
        List<ThrowingCallable> calls = List.of(
                () -> cache.get(ofB),
                () -> cache.put(ofB),
                () -> cache.store().size(cache.id()),
                () -> cache.store().keys(cache.id(), ReadLevel.LINEARIZABLE).forEachRemaining(key -> {}));
        calls.forEach(call -> assertThatThrownBy(call)
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContainingAll("shard 'b'", "waits for confirmation", "concord shards list"));

        ShardState state = b.shardState();
        b.execute(new Command.Sharding(new RecoveryStep.Confirm(
                state.identity().epoch(), state.details().suspension())));
        assertHealth(Status.UP, Status.UP);
        assertThat(cache.get(ofB)).isNotNull();
    }

    @Test
    void whatASuspendedHomeLacksIsKept() {
        rollBackHome(1);

        assertThat(cache.get(ofB)).isNotNull();
        assertThat(cache.store().caches()).extracting(CacheInfo::id).containsExactly(cache.id());
        assertHealth(Status.UNCONFIRMED, Status.UP);
    }

    @Test
    void aReaderResumesWhenItsCacheReturns() {
        EntryReader reader = cache.store().reader(cache.id(), null);
        rollBackHome(0);
        TestCache.assertRejected(
                () -> reader.get(ofB, ReadLevel.LINEARIZABLE), RequestRejectedException.Reason.NO_SUCH_CACHE, "");
        assertThat(cache.store().caches()).isEmpty();

        homeState = state -> state;
        refresh();

        assertThat(reader.get(ofB, ReadLevel.LINEARIZABLE)).isNotNull();
    }

    @Test
    void healthTellsAnUnreachableShardFromSlotsWithoutOwner() {
        shards.shard("b").store.execute(new ControlCommand.DestroyCache(Partition.idOf(cache.id())));
        assertHealth(Status.UP, Status.INCOMPLETE);

        shards.shard("b").isDown = true;
        assertHealth(Status.UP, Status.UNREACHABLE);
    }
}
