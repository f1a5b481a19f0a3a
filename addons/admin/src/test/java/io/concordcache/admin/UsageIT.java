package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.memory.NearBounds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The usage route and the meters count each read of members and clients once. */
@Timeout(120)
@Tag("slow")
class UsageIT {
    private static final String REGION = "hibernate:Item";
    private static final Bytes PRESENT = EntryText.key(EntryText.KeyType.STRING, "present");
    private static final Bytes ABSENT = EntryText.key(EntryText.KeyType.STRING, "absent");
    private static final RoleUse ROLE = new RoleUse(REGION, "Item", 3, Map.of("locked", 4L), 2, 1);

    private static long create(CacheStore store, String name) {
        long id = store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)))
                .afterVersion();
        var _ = store.execute(new Command.Write(id, PRESENT, Condition.ANY, new Mutation.Put(PRESENT, Expiry.ETERNAL)));
        return id;
    }

    private static void useRegion(CacheStore store) {
        store.countUse(REGION, () -> new CacheUse(new RegionUse(1, 2, 4, 0, 0))).close();
        RoleUses.of(store).add(() -> List.of(ROLE)).close();
    }

    /** Returns the number of rounds, each with two hits and a miss. */
    private static int readUntilNearCacheServes(CacheStore client, long cacheId) {
        try (EntryReader reader = client.reader(cacheId, new NearBounds(10, Duration.ofSeconds(1)))) {
            int rounds = 0;
            for (; reader.copyHits() < 30; rounds++) {
                for (Bytes key : List.of(PRESENT, PRESENT, ABSENT)) {
                    var _ = reader.get(key, ReadLevel.LINEARIZABLE);
                }
            }
            return rounds;
        }
    }

    private static void awaitUsage(AdminPortFixture port, int regionUsers, int hits, int misses) {
        String caches = "{'caches':[{'cache':'%s','hits':%s,'misses':%s},{'cache':'orders','hits':%s,'misses':%s}]"
                .formatted(REGION, 3 * regionUsers, 4 * regionUsers, hits, misses);
        String role = "'role':'Item','hits':%s,'misses':{'locked':%s},'verifiedHits':%s,'wrongHits':%s,'remedy':'"
                .formatted(3 * regionUsers, 4 * regionUsers, 2 * regionUsers, regionUsers);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(port.get("/v1/usage").body().replace('"', '\''))
                        .startsWith(caches)
                        .contains(role));
    }

    @Test
    void sumsMembersAndClientsAndLeavesOutAStoppedMember() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                AdminPortFixture first = AdminPortFixture.start(cluster.store("m1"), null);
                AdminPortFixture second = AdminPortFixture.start(cluster.store("m2"), null);
                ClientStore client = ClientStore.connect(
                        ClientSettings.of("concord", cluster.members().subList(0, 1)))) {
            int rounds = readUntilNearCacheServes(client, create(client, "orders"));
            assertThat(readUntilNearCacheServes(client, create(client, REGION))).isPositive();
            useRegion(client);
            useRegion(cluster.store("m3"));
            var _ = cluster.store("m3").countUse("orders", () -> new CacheUse(100, 10, 50, 0, 0));

            awaitUsage(second, 2, 2 * rounds + 100, rounds + 10);
            assertThat(first.get("/metrics").body())
                    .containsPattern("concord_client_role_wrong_hits_total.*role=\"Item\"} 1.0")
                    .containsPattern("concord_client_role_misses_total.*reason=\"locked\".*} 4.0");

            cluster.stop("m3");
            awaitUsage(second, 1, 2 * rounds, rounds);
            assertThat(second.get("/v1/usage").body()).contains("{\"id\":\"m3\",\"caches\":null}");
        }
    }

    @Test
    void aClientReportsWhenItCloses() throws Exception {
        try (AdminPortFixture port = AdminPortFixture.start(null)) {
            Member member = port.store().admin().status().members().get(0).member();
            int rounds;
            try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(member)))) {
                assertThat(create(client, REGION)).isPositive();
                rounds = readUntilNearCacheServes(client, create(client, "orders"));
                useRegion(client);
            }
            awaitUsage(port, 1, 2 * rounds, rounds);
        }
    }

    @Test
    void listsTheGreatestLossFirstAndNoRemedyForASmallOne() throws Exception {
        List<RoleUse> byLoss = List.of(
                new RoleUse(REGION, "Wrong", 10, Map.of(), 1, 1),
                new RoleUse(REGION, "Evicted", 10, Map.of("evicted", 500L), 0, 0),
                new RoleUse(REGION, "Cold", 10, Map.of("absent", 900L), 0, 0),
                new RoleUse(REGION, "Good", 99_500, Map.of("evicted", 500L), 0, 0),
                new RoleUse(REGION, "Archived", 0, Map.of(), 0, 0));
        try (AdminPortFixture port = AdminPortFixture.start(MemberStore.start(MemberSettings.memory()), null)) {
            assertThat(create(port.store(), REGION)).isPositive();
            RoleUses.of(port.store()).add(() -> byLoss).close();

            JsonObject usage =
                    JsonParser.parseString(port.get("/v1/usage").body()).getAsJsonObject();
            List<JsonObject> roles = usage.getAsJsonArray("roles").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .toList();
            assertThat(roles)
                    .map(role -> role.get("role").getAsString())
                    .containsExactly("Wrong", "Evicted", "Cold", "Good", "Archived");
            assertThat(roles)
                    .map(role -> !role.get("remedy").isJsonNull())
                    .containsExactly(true, true, false, false, false);
            assertThat(roles)
                    .allSatisfy(role -> assertThat(role.keySet())
                            .containsExactly("cache", "role", "hits", "misses", "verifiedHits", "wrongHits", "remedy"));
        }
    }

    @Test
    void aSingleNodeShowsOnlyTheCallersCaches(@TempDir Path directory) throws Exception {
        Path access = Files.writeString(
                directory.resolve("access"),
                AdminPortFixture.grant("item", "read " + REGION) + AdminPortFixture.grant("orders", "read orders"));
        try (AdminPortFixture port = AdminPortFixture.start(MemberStore.start(MemberSettings.memory()), access)) {
            assertThat(create(port.store(), REGION)).isPositive();
            assertThat(create(port.store(), "orders")).isPositive();
            useRegion(port.store());

            assertThat(port.get("/v1/usage").status()).isEqualTo(401);
            assertThat(port.get("/v1/usage", "Authorization", "Bearer item-token")
                            .body())
                    .contains("\"wrongHits\":1")
                    .doesNotContain("orders");
            assertThat(port.get("/v1/usage", "Authorization", "Bearer orders-token")
                            .body())
                    .contains("orders")
                    .doesNotContain("Item");
            assertThat(port.get("/metrics", "Authorization", "Bearer orders-token")
                            .body())
                    .as("metrics are not filtered")
                    .contains("role=\"Item\"");
        }
    }
}
