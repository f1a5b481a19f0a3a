package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Routers find a shard by its identity when its addresses change. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShardAddressesTest {
    private final LocalShards shards = new LocalShards();
    private final TestCache cache = TestCache.create(shards.connect());
    private Bytes ofB;

    @BeforeEach
    void addShards() {
        shards.add("b");
        shards.add("c");
        cache.putAll();
        ofB = TestCache.keysOf(shards.view(), "b").get(0);
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private void setAddressOfB(String address) {
        CacheStore home = cache.store().home();
        Topology now = home.shardState().identity().topology();
        home.execute(new Command.Sharding(new ShardCommand.SetTopology(now.next(now.shards().stream()
                .map(each -> each.name().equals("b")
                        ? new Topology.Shard(each.id(), "b", List.of(address), each.state())
                        : each)
                .toList()))));
        cache.store().directory().readAll(Duration.ofSeconds(5));
    }

    private ShardConnection connectionOfB() {
        return cache.store().directory().connections().get(1);
    }

    @Test
    void readersAndListenersFollowANewAddress() {
        List<Bytes> heard = new CopyOnWriteArrayList<>();
        CountDownLatch missed = new CountDownLatch(1);
        cache.store().subscribe(cache.id(), new ChangeListener() {
            @Override
            public void changed(Change change) {
                heard.add(change.key());
            }

            @Override
            public void missed() {
                missed.countDown();
            }
        });
        EntryReader reader = cache.store().reader(cache.id(), null);
        assertThat(reader.get(ofB, ReadLevel.LINEARIZABLE)).isNotNull();
        connectionOfB().store().close();

        setAddressOfB("b:2");

        await().until(() -> missed.getCount() == 0);
        long version = cache.put(ofB).afterVersion();
        assertThat(reader.get(ofB, ReadLevel.LINEARIZABLE).version()).isEqualTo(version);
        assertThat(heard).containsExactly(ofB);
    }

    @Test
    void anotherShardAtTheAddressIsNotUsed() {
        setAddressOfB("c:2");

        assertThatThrownBy(() -> connectionOfB().store()).hasMessageContaining("belong to the shard 'c'");
        assertThat(shards.view().reachable()).extracting(Topology.Shard::name).containsExactly("home", "c");

        setAddressOfB("b:1");
        assertThat(cache.get(ofB)).isNotNull();
    }

    @Test
    void anUnclaimedGroupIsReachableUntilAnotherClusterClaimsIt() {
        shards.start("x");
        setAddressOfB("x:1");
        assertThat(connectionOfB().store().shardState().identity()).isEqualTo(ShardIdentity.NONE);

        long id = connectionOfB().shard().id();
        shards.shard("x").store.execute(new Command.Sharding(new ShardCommand.Fence(id, id, id)));

        assertThatThrownBy(() -> cache.store().size(cache.id())).hasMessageContaining("shard 'b'");
        await().untilAsserted(() ->
                assertThatThrownBy(() -> connectionOfB().store()).hasMessageContaining("belong to another cluster"));
    }
}
