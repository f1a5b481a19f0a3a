package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.shard.ShardedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract on clients of three shards, with all caches partitioned. */
@Tag("slow")
class PartitionedBehaviourTest extends BehaviourSuite {
    private final ShardedCluster cluster = ShardedCluster.start("b", "c");

    PartitionedBehaviourTest() throws IOException {}

    @Override
    Subject start() {
        return Subject.concord(List.of(
                "concord.servers=" + cluster.group("home").members().get(0).address(),
                "concord.caches.default.partitioned=true"));
    }

    @Override
    void stop() {
        cluster.close();
    }

    /** The new cache's slots move after the transaction began, so its loads are refused like any that overlap a move. */
    @Test
    @Override
    public void aCacheWorksInTheTransactionThatCreatesIt() {
        String name = newKey();
        new Entry(subject(), false)
                .commit(() ->
                        assertThat(methods().named(name, "key", () -> "first")).isEqualTo("first"));

        String cached = methods().named(name, "key", () -> "second");

        assertThat(methods().named(name, "key", () -> "third")).isEqualTo(cached);
    }

    @EnumSource
    void anEvictionByAnotherInstanceReachesTheNearCacheOnEveryShard(Style style) {
        for (int round = 0; round < 10; round++) {
            String key = newKey();
            for (int i = 0; i < 5; i++) {
                assertThat(application().read(style, key, "old" + i)).isEqualTo("old0");
            }

            subject().transactionAware().evict(style, key);

            assertThat(application().read(style, key, "new")).isEqualTo("new");
        }
        var cache = Objects.requireNonNull(application().store().cache(style.cacheName()));
        assertThat(cache.definition().isPartitioned()).isTrue();
    }
}
