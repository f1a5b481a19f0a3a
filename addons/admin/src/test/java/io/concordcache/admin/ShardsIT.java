package io.concordcache.admin;

import static io.concordcache.admin.AdminIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.concordcache.admin.AdminPortFixture.Response;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The admin ports of a cluster to which a shard is added, which then fails. The tests are the stages of this one scenario. */
@Timeout(120)
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShardsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String PAGES = "/v1/caches/pages";
    private static final int KEYS = 40;
    private static final List<RoutingStore> ROUTERS = new ArrayList<>();

    private static ShardedCluster cluster;
    private static AdminPortFixture home;
    private static AdminPortFixture east;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.start();
        home = openPort(cluster.group("home"));
        east = openPort(cluster.startGroup("east"));
    }

    private static AdminPortFixture openPort(LocalCluster group) {
        Member self = group.members().get(0);
        MemberStore member = group.store(self.id());
        RoutingStore router = new RoutingStore(member, ShardClients.connectorOf(group.settings(self, false)));
        ROUTERS.add(router);
        return AdminPortFixture.start(member, router, null);
    }

    @AfterAll
    static void stop() {
        home.server().close();
        east.server().close();
        cluster.close();
        ROUTERS.forEach(RoutingStore::close);
    }

    private static JsonObject json(Response got) {
        assertThat(got.status()).as(got.body()).isBetween(200, 201);
        return JsonParser.parseString(got.body()).getAsJsonObject();
    }

    private static JsonObject shard(JsonObject view, int index) {
        return view.getAsJsonArray("shards").get(index).getAsJsonObject();
    }

    /** Returns -1 if the metric is absent. */
    private static double metric(AdminPortFixture port, String name, String label) throws Exception {
        return port.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(-1);
    }

    private static Response create(String name) throws Exception {
        return home.call("POST", "/v1/caches", "{\"name\":\"" + name + "\",\"partitioned\":true}");
    }

    private static Response fill(String cache) throws Exception {
        String entries = IntStream.range(0, KEYS)
                .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":" + i + "}")
                .collect(Collectors.joining(","));
        return home.call("POST", cache + "/bulk/put", "{\"entries\":[" + entries + "]}");
    }

    private static List<String> keysOf(String shard) {
        long partition = Partition.idOf(
                Objects.requireNonNull(home.store().cache("pages")).id());
        ClusterView view = cluster.view();
        SlotSet owned =
                view.owned(Objects.requireNonNull(view.topology().shard(shard)).id(), partition);
        List<String> keys = IntStream.range(0, KEYS)
                .mapToObj(i -> "k" + i)
                .filter(key -> owned.containsKey(EntryText.key(EntryText.KeyType.STRING, key)))
                .toList();
        assertThat(keys).isNotEmpty();
        return keys;
    }

    @Test
    @Order(1)
    void withoutAddedShardsHomeOwnsAllSlots() throws Exception {
        assertThat(json(create("pages")).get("partitioned").getAsBoolean()).isTrue();
        assertThat(fill(PAGES).status()).isEqualTo(200);
        JsonObject ordinary = json(home.call("POST", "/v1/caches", "{\"name\":\"orders\"}"));
        assertThat(ordinary.get("partitioned").getAsBoolean()).isFalse();
        assertProblem(home.call("POST", "/v1/caches", "{\"name\":\"x\",\"partitioned\":\"yes\"}"), 400, "bad-request");
        assertProblem(create("flags"), 409, "partitioned");

        assertThat(json(home.get("/v1/status")).get("shard").isJsonNull()).isTrue();
        JsonObject view = json(home.get("/v1/shards"));
        assertThat(view.getAsJsonArray("shards")).hasSize(1);
        assertThat(shard(view, 0).get("slots").getAsInt()).isEqualTo(SlotSet.SLOTS);
        assertThat(shard(view, 0).getAsJsonArray("servers").get(0).getAsString())
                .isEqualTo(cluster.group("home").members().get(0).address());
        assertThat(metric(home, "concord_shards", "")).isEqualTo(-1);

        JsonObject described = json(home.get("/openapi.json"));
        for (String part : List.of("components", "schemas", "Shards", "properties")) {
            described = described.getAsJsonObject(part);
        }
        assertThat(view.keySet()).isEqualTo(described.keySet());
        for (String part : List.of("shards", "items", "properties")) {
            described = described.getAsJsonObject(part);
        }
        assertThat(shard(view, 0).keySet()).isEqualTo(described.keySet());
    }

    @Test
    @Order(2)
    void reportsARebalanceAndItsResult() throws Exception {
        cluster.admin().add("east", cluster.group("east").members());
        JsonObject joining = json(home.get("/v1/shards"));
        assertThat(shard(joining, 1).get("state").getAsString()).isEqualTo("joining");
        assertThat(joining.get("rebalancing").getAsBoolean()).isTrue();
        assertThat(metric(home, "concord_rebalance_running", "")).isEqualTo(1);
        JsonElement progress =
                await().until(() -> json(home.get("/v1/shards")).get("progress"), value -> !value.isJsonNull());
        assertThat(progress.getAsDouble()).isBetween(0.0, 1.0);

        cluster.awaitBalanced();
        JsonObject view = json(home.get("/v1/shards"));
        assertThat(view.get("rebalancing").getAsBoolean()).isFalse();
        assertThat(view.get("slotsToMove").getAsInt()).isZero();
        List<AdminPortFixture> ports = List.of(home, east);
        for (int i = 0; i < 2; i++) {
            JsonObject shard = shard(view, i);
            assertThat(shard.get("slots")).isEqualTo(shard.get("targetSlots"));
            assertThat(shard.get("entries").getAsInt())
                    .isEqualTo(keysOf(shard.get("name").getAsString()).size());
            assertThat(metric(ports.get(i), "concord_cache_slots", "pages"))
                    .isEqualTo(shard.get("slots").getAsDouble());
            assertThat(metric(ports.get(i), "concord_cache_entries", "pages"))
                    .isEqualTo(shard.get("entries").getAsDouble());
            assertThat(metric(ports.get(i), "concord_cache_moving", "pages")).isZero();
        }
        assertThat(metric(home, "concord_shards", "")).isEqualTo(2);
        assertThat(metric(home, "concord_rebalance_running", "")).isZero();
        assertThat(metric(east, "concord_shards", "")).isEqualTo(-1);
        JsonObject cache = json(home.get(PAGES));
        assertThat(cache.get("entries").getAsInt()).isEqualTo(KEYS);
        assertThat(cache.get("bytes").getAsLong())
                .isEqualTo(shard(view, 0).get("bytes").getAsLong()
                        + shard(view, 1).get("bytes").getAsLong());
    }

    @Test
    @Order(3)
    void entryRoutesReachEveryShard() throws Exception {
        assertThat(json(home.get(PAGES + "/entries")).getAsJsonArray("entries")).hasSize(KEYS);
        for (String key : List.of(keysOf("home").get(0), keysOf("east").get(0))) {
            String entry = PAGES + "/entries/" + key;
            String version = json(home.get(entry)).get("version").getAsString();
            assertThat(home.call("PUT", entry, "1", "If-Match", version).status())
                    .isEqualTo(200);
            assertProblem(home.call("PUT", entry, "2", "If-Match", version), 412, "version-differs");
            assertThat(json(home.call("PUT", entry + "/ttl?ttl=1h", null))
                            .get("ttlMillis")
                            .getAsLong())
                    .isBetween(3_500_000L, 3_700_000L);
            assertThat(home.get(entry + "?level=eventual").status()).isEqualTo(200);
            assertThat(home.call("DELETE", entry, null).status()).isEqualTo(204);
            assertProblem(home.get(entry), 404, "no-such-entry");
            assertThat(home.call("PUT", entry, "3").status()).isEqualTo(201);
        }
    }

    @Test
    @Order(4)
    void clearsAndDestroysOnEveryShard() throws Exception {
        String cache = "/v1/caches/drafts";
        assertThat(create("drafts").status()).isEqualTo(201);
        assertThat(fill(cache).status()).isEqualTo(200);
        await().until(() -> metric(east, "concord_cache_entries", "drafts") > 0);
        assertThat(home.call("DELETE", cache + "/entries", null).status()).isEqualTo(204);
        assertThat(json(home.get(cache)).get("entries").getAsInt()).isZero();
        assertThat(home.call("DELETE", cache, null).status()).isEqualTo(204);
        assertProblem(home.get(cache + "/entries/k1"), 404, "no-such-cache");
        await().until(() -> metric(east, "concord_cache_slots", "drafts") == -1);
    }

    @Test
    @Order(5)
    void anAddedShardSaysSoAndReportsNoMiss() throws Exception {
        assertThat(json(home.get("/v1/status")).get("shard").getAsString()).isEqualTo("home");
        assertThat(json(east.get("/v1/status")).get("shard").getAsString()).isEqualTo("added");
        assertThat(east.get("/health/ready").status()).isEqualTo(200);
        assertThat(json(east.get("/v1/caches")).getAsJsonArray("caches")).isEmpty();
        assertProblem(east.get("/v1/shards"), 409, "partitioned");
        assertProblem(east.get(PAGES + "/entries/k1"), 409, "partitioned");
        assertProblem(east.call("POST", "/v1/caches", "{\"name\":\"own\"}"), 409, "partitioned");
    }

    @Test
    @Order(6)
    void aShardThatIsDownFailsOnlyItsKeys() throws Exception {
        List<String> served = keysOf("home");
        String lost = PAGES + "/entries/" + keysOf("east").get(0);
        cluster.group("east").stop("east1");

        assertProblem(home.get(lost), 503, "unavailable");
        assertThat(home.get(lost).body()).contains("east");
        assertProblem(home.call("PUT", lost, "1"), 503, "unavailable");
        assertProblem(home.call("DELETE", lost, null), 503, "unavailable");
        assertProblem(home.get(PAGES + "/entries"), 503, "unavailable");
        assertProblem(fill(PAGES), 504, "outcome-unknown");
        for (String key : served) {
            assertThat(home.get(PAGES + "/entries/" + key).status()).isEqualTo(200);
            assertThat(home.call("PUT", PAGES + "/entries/" + key, "1").status())
                    .isEqualTo(200);
        }
        assertThat(home.get("/health/ready").status()).isEqualTo(200);
        assertThat(json(home.get("/v1/caches")).getAsJsonArray("caches")).hasSize(2);
        assertThat(json(home.get(PAGES)).get("entries").isJsonNull()).isTrue();
        JsonObject down = shard(json(home.get("/v1/shards")), 1);
        assertThat(down.get("reachable").getAsBoolean()).isFalse();
        assertThat(down.get("health").getAsString()).isEqualTo("unreachable");
        assertThat(json(home.get("/health/ready")).get("lastError").getAsString())
                .contains("shard 'east'");
        assertThat(down.get("problem").getAsString()).isNotBlank();
        await().atMost(PATIENCE).until(() -> metric(home, "concord_rebalance_blocked", "") == 1);
        assertThat(json(home.get("/v1/shards")).get("problem").getAsString()).contains("east");
    }

    @Test
    @Order(7)
    void anAddedShardIsReadyWithoutHome() throws Exception {
        LocalCluster group = cluster.group("east");
        var _ = group.startMember(group.members().get(0));
        await().atMost(PATIENCE).until(() -> metric(home, "concord_rebalance_blocked", "") == 0);
        await().atMost(PATIENCE).until(() -> home.get(PAGES + "/entries").status() == 200);

        cluster.group("home").stop("home1");
        east.server().close();
        east = openPort(group);
        assertThat(east.get("/health/ready").status()).isEqualTo(200);
        assertThat(json(east.get("/v1/status")).get("shard").getAsString()).isEqualTo("added");
    }
}
