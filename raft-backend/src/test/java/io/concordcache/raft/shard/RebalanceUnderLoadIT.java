package io.concordcache.raft.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adds and removes a shard while one client writes, and another reads through its near cache and listens. */
@Tag("slow")
class RebalanceUnderLoadIT {
    private static final int KEYS = 2_000;

    @Test
    void noCallFailsAndEachKeyStaysInOrder() throws Exception {
        try (ShardedCluster cluster = ShardedCluster.start("b")) {
            RoutingStore writer = cluster.connect();
            RoutingStore other = cluster.connect();
            long id = writer.execute(new ControlCommand.CreateCache(
                            CacheDefinition.named("big").withPartitioned(true)))
                    .afterVersion();
            assertEquals(id, other.cache("big").id());
            Map<Bytes, Long> heard = new ConcurrentHashMap<>();
            List<String> problems = new CopyOnWriteArrayList<>();
            other.subscribe(id, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    if (change.after() != null) {
                        Long last = heard.put(change.key(), change.after().version());
                        if (!Objects.equals(
                                last,
                                change.before() == null ? null : change.before().version())) {
                            problems.add("out of order: " + change);
                        }
                    }
                }

                @Override
                public void missed() {
                    problems.add("missed");
                }
            });
            writer.executeAll(new Command.Batch(
                    id,
                    IntStream.range(0, KEYS)
                            .mapToObj(i -> put(id, i, Condition.ANY))
                            .toList()));
            AtomicBoolean done = new AtomicBoolean();
            EntryReader near = other.reader(id, new NearBounds(KEYS, Duration.ofSeconds(1)));
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        for (int i = 0; !done.get(); i = (i + 1) % 200) {
                            long version =
                                    near.get(key(i), ReadLevel.LINEARIZABLE).version();
                            Outcome outcome = writer.execute(put(id, i, new Condition.VersionIs(version)));
                            assertTrue(outcome.held() && outcome.afterVersion() > version, outcome::toString);
                            assertEquals(
                                    outcome.afterVersion(),
                                    near.get(key(i), ReadLevel.LINEARIZABLE).version());
                        }
                    },
                    task -> new Thread(task).start());

            ClusterView before = cluster.view();
            cluster.add("c");
            cluster.awaitBalanced();
            ClusterView after = cluster.view();
            long partition = Partition.idOf(id);
            before.states()
                    .keySet()
                    .forEach(shard -> assertEquals(
                            SlotSet.NONE, after.owned(shard, partition).minus(before.owned(shard, partition))));
            cluster.admin().remove("b");
            cluster.awaitBalanced();
            done.set(true);
            load.join();

            List<Bytes> keys = new ArrayList<>();
            writer.keys(id, ReadLevel.LINEARIZABLE).forEachRemaining(keys::add);
            assertEquals(KEYS, keys.size());
            assertEquals(KEYS, writer.size(id));
            List<Entry> entries = writer.getAll(id, keys, ReadLevel.LINEARIZABLE);
            await().until(() ->
                    IntStream.range(0, KEYS).allMatch(i -> entries.get(i).version() == heard.get(keys.get(i))));
            assertEquals(List.of(), problems);
            writer.execute(new Command.Clear(id));
            assertNull(near.get(key(1), ReadLevel.LINEARIZABLE));
            assertFalse(other.keys(id, ReadLevel.LINEARIZABLE).hasNext());
        }
    }

    private static Bytes key(int number) {
        return Bytes.wrap(("customer:" + number).getBytes(UTF_8));
    }

    private static Command.Write put(long cacheId, int key, Condition when) {
        return new Command.Write(
                cacheId, key(key), when, new Mutation.Put(Bytes.wrap(new byte[2_000]), Expiry.BY_RULE));
    }
}
