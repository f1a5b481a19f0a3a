package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.RegionUse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The status and the metrics show the use of Hibernate regions. */
@Timeout(120)
@Tag("slow")
class RegionsIT {
    private static final String REGION = "hibernate:Item";
    private static final CacheUse USE = new CacheUse(new RegionUse(1, 2, 3, 4, 500_000_000));

    private static void create(CacheStore store, String name) {
        assertThat(store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)))
                        .held())
                .isTrue();
    }

    private static String regions(int times) {
        return "\"regions\":[{\"cache\":\"%s\",\"localHits\":%s,\"remoteHits\":%s,\"misses\":%s,\"waits\":%s,\"waitedMillis\":%s}]"
                .formatted(REGION, times, 2 * times, 3 * times, 4 * times, 500.0 * times);
    }

    private static void assertMeters(String scraped, String prefix) {
        assertThat(scraped)
                .containsPattern(prefix + "_gets_total.*Item.*local_hit\"} 1.0")
                .containsPattern(prefix + "_gets_total.*Item.*remote_hit\"} 2.0")
                .containsPattern(prefix + "_gets_total.*Item.*miss\"} 3.0")
                .containsPattern(prefix + "_wait_seconds_count.*Item.*} 4")
                .containsPattern(prefix + "_wait_seconds_sum.*Item.*} 0.5");
    }

    @Test
    void aSingleNodeShowsTheCallersRegionsAlsoAfterTheyClose(@TempDir Path directory) throws Exception {
        Path access = Files.writeString(directory.resolve("access"), AdminPortFixture.grant("item", "read " + REGION));
        String[] token = {"Authorization", "Bearer item-token"};
        try (AdminPortFixture port = AdminPortFixture.start(MemberStore.start(MemberSettings.memory()), access)) {
            create(port.store(), REGION);
            create(port.store(), "hibernate:Other");
            port.store().countUse(REGION, () -> USE).close();

            assertThat(port.get("/v1/status", token).body()).contains(regions(1));
            assertMeters(port.get("/metrics", token).body(), "concord_region");
        }
    }

    @Test
    void theStatusSumsMembersAndClients() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                AdminPortFixture first = AdminPortFixture.start(cluster.store("m1"), null);
                AdminPortFixture second = AdminPortFixture.start(cluster.store("m2"), null);
                ClientStore client = ClientStore.connect(
                        ClientSettings.of("concord", cluster.members().subList(0, 1)))) {
            create(client, REGION);
            assertThat(first.store().cache(REGION)).isNotNull();
            for (CacheStore store : new CacheStore[] {first.store(), second.store(), client}) {
                var _ = store.countUse(REGION, () -> USE);
            }
            var _ = client.countUse("hibernate:Destroyed", () -> USE);

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertThat(second.get("/v1/status").body()).contains(regions(3)));
            assertMeters(first.get("/metrics").body(), "concord_client_region");
        }
    }
}
