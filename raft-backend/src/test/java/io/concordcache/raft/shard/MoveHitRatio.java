package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** Counts the near-cache hits of a client that reads all keys once after each move that it observes, so that idle time adds no hits. */
public final class MoveHitRatio {
    private static final int ENTRIES = 500;

    /** The last keys have no entry. */
    private static final List<Bytes> KEYS =
            IntStream.range(0, ENTRIES + 50).mapToObj(TestCache::key).toList();

    private final TestCache cache;
    private final EntryReader reader;
    private final ShardAdmin admin;
    private long missingSlots = -1;
    private long reads;

    /** Creates a partitioned cache, and fills the client's near cache. */
    public MoveHitRatio(RoutingStore client) {
        cache = TestCache.create(client);
        admin = new ShardAdmin(client);
        reader = client.reader(cache.id(), new NearBounds(10_000, Duration.ofSeconds(1)));
        patiently().until(() -> view().isBalanced());
        cache.fill(0, ENTRIES, 6_000);
        patiently()
                .until(() -> reader.getAll(KEYS, ReadLevel.LINEARIZABLE) != null
                        && KEYS.stream().allMatch(reader::isLocal));
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10));
    }

    private ClusterView view() {
        return admin.view(Duration.ofSeconds(5));
    }

    /** Returns the hit ratio until the current change of the shards has ended. */
    public double untilBalanced() {
        long hitsBefore = reader.copyHits();
        patiently().until(() -> {
            ClusterView view = view();
            boolean isDone = view.topology().isSettled();
            if (view.isComplete() && view.missingSlots() != missingSlots) {
                if (missingSlots >= 0 || view.missingSlots() == 0) {
                    readAll();
                }
                missingSlots = view.missingSlots();
            }
            return isDone && reads > 0;
        });
        long hits = reader.copyHits() - hitsBefore;
        System.out.println(hits + " near-cache hits in " + reads + " reads");
        return (double) hits / reads;
    }

    private void readAll() {
        for (int i = 0; i < KEYS.size(); i++) {
            assertThat(reader.get(KEYS.get(i), ReadLevel.LINEARIZABLE) != null).isEqualTo(i < ENTRIES);
            reads++;
        }
    }

    /** Checks that no cached entry or miss hides the writes of another client. */
    public void assertSeesWritesOf(RoutingStore other) {
        TestCache.open(other).fill(0, KEYS.size(), 1);
        assertThat(KEYS)
                .allSatisfy(key -> assertThat(
                                reader.get(key, ReadLevel.LINEARIZABLE).value().length())
                        .isOne());
    }
}
