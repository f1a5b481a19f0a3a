package io.concordcache.spring.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.Health;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cached methods on partitioned caches while one of two shards is down, and after it returns with its data. */
@Tag("slow")
@Timeout(180)
class ShardOutageTest {
    private final List<String> keys =
            Stream.generate(Application::newKey).limit(30).toList();

    @Test
    void onlyItsKeysFallBackAndFailedEvictionsLeaveNothingStale() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start("b");
                Application application = new Application(List.of(
                        "concord.servers="
                                + cluster.group("home").members().get(0).address(),
                        "concord.caches.default.partitioned=true",
                        Cluster.SHORT_TIMEOUT))) {
            for (Style style : Style.values()) {
                application.awaitHit(style);
                cluster.awaitBalanced();
                keys.forEach(key -> application.read(style, style + key, "old"));
            }
            LocalCluster b = cluster.group("b");
            b.stop("b1");
            await().atMost(Duration.ofSeconds(30)).until(application.store()::isDegraded);
            assertThat(Health.of(application.store()).healthy()).isFalse();

            for (Style style : Style.values()) {
                int down = 0;
                for (String key : keys) {
                    boolean isDown =
                            application.read(style, style + key, "computed").equals("computed");
                    Throwable eviction = catchThrowable(() -> application.evict(style, style + key));
                    if (isDown) {
                        assertThat(eviction).as("%s", style).isInstanceOf(CacheUnavailableException.class);
                        down++;
                    } else {
                        assertThat(eviction).as("%s", style).isNull();
                        assertThat(application.read(style, style + key, "new")).isEqualTo("new");
                        assertThat(application.read(style, style + key, "miss")).isEqualTo("new");
                    }
                }
                assertThat(down).as("keys of %s on the stopped shard", style).isBetween(1, keys.size() - 1);
            }

            b.startMember(b.members().get(0));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> !application.store().isDegraded());
            for (Style style : Style.values()) {
                assertThat(keys)
                        .allMatch(key ->
                                application.read(style, style + key, "new").equals("new"));
            }
        }
    }
}
