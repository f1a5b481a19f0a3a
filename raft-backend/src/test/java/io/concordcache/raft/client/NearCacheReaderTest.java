package io.concordcache.raft.client;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NearCacheReaderTest {
    @Test
    @Timeout(60)
    void theNearCacheFillsIfTheFirstReadFindsItsServerDown() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String leader = cluster.leader();
            long cache = TextCache.create(cluster.store(leader));
            TextCache.put(cluster.store(leader), cache, "key", "value");
            Member follower = cluster.members().stream()
                    .filter(member -> !member.id().equals(leader))
                    .findFirst()
                    .orElseThrow();
            try (ClientStore client =
                    ClientStore.connect(ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, List.of(follower)))) {
                EntryReader near = client.reader(cache, new NearBounds(10, Duration.ofHours(1)));

                cluster.stop(follower.id());

                await().atMost(Duration.ofSeconds(20))
                        .until(() ->
                                near.get(TextCache.bytes("key"), ReadLevel.SESSION) != null && near.copyHits() > 0);
            }
        }
    }
}
