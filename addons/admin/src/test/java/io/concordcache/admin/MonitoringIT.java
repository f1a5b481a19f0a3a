package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import io.concordcache.raft.store.metrics.StoreObserver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks that the metrics named by the dashboard, the alert rules and the manual are exported. */
@Timeout(180)
@Tag("slow")
class MonitoringIT {
    private static final Path DOCS = Path.of("..", "..", "docs");
    private static final Pattern METRIC = Pattern.compile("\\b(?:concord|jvm|process)_[a-z_]+\\b");

    private static Set<String> scraped;
    private static AdminPortFixture.Response ready;
    private static AdminPortFixture.Response live;

    @BeforeAll
    static void scrape() throws Exception {
        try (AdminPortFixture port = AdminPortFixture.start(null)) {
            var made = port.store().execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")));
            assertThat(made.held()).isTrue();
            var region = port.store().execute(new ControlCommand.CreateCache(CacheDefinition.named("hibernate:Item")));
            assertThat(region.held()).isTrue();
            var partitioned = port.store()
                    .execute(new ControlCommand.CreateCache(
                            CacheDefinition.named("pages").withPartitioned(true)));
            assertThat(partitioned.held()).isTrue();
            Topology first = Topology.INITIAL.next(Topology.INITIAL.shards());
            var home = port.store().execute(new Command.Sharding(new ShardCommand.SetTopology(first)));
            assertThat(home.held()).isTrue();
            for (StoreObserver.Use use : StoreObserver.Use.values()) {
                port.store().used("orders", use, 1_000_000);
            }
            RoleClears.of(port.store()).record("hibernate:Item", "Item", "bulk");
            var _ = StoreInstruments.of(port.store()).outboxLeases().add(() -> true);
            StoreInstruments.of(port.store())
                    .setCertificates(() -> List.of(new CertificateValidity(CertificateValidity.Kind.AUTHORITY, 0, 1)));
            useRole(port);
            var _ = port.store().sqlChanges().add(() -> new SqlChangeStatus(1500, 7, 1, "no trigger"));
            ready = await().until(
                            () -> port.get("/health/ready"), got -> got.body().contains("SQL changes: no trigger"));
            live = port.get("/health/live");
            System.gc(); // so that there is a GC pause to report
            // The JVM reports it on another thread.
            await().until(() -> port.get("/metrics").body().contains("jvm_gc_pause_seconds_sum"));
            scraped = port.get("/metrics")
                    .body()
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split("[{ ]", 2)[0])
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static void useRole(AdminPortFixture port) {
        List<RoleUse> roles = List.of(new RoleUse("hibernate:Item", "Item", 1, Map.of("absent", 1L), 1, 1));
        RoleUses.of(port.store()).add(() -> roles).close();
        Member member = port.store().admin().status().members().get(0).member();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(member)))) {
            RoleUses.of(client).add(() -> roles).close();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> port.get("/metrics").body().contains("concord_client_role_hits_total"));
        }
    }

    @AfterAll
    static void forget() {
        scraped = null;
    }

    private static Set<String> named(String text) {
        Set<String> names =
                METRIC.matcher(text).results().map(found -> found.group()).collect(Collectors.toSet());
        return new TreeSet<>(names);
    }

    @Test
    void aProblemWithSqlChangesFailsNoProbe() {
        assertThat(live.status()).isEqualTo(200);
        assertThat(ready.status()).isEqualTo(200);
        assertThat(ready.body()).contains("\"sqlChanges\":{\"backlog\":7,\"lagMillis\":1500,\"unwatchedTables\":1}");
    }

    @Test
    void theDashboardUsesExportedMetrics() throws Exception {
        JsonObject dashboard = JsonParser.parseString(Files.readString(DOCS.resolve("monitoring/grafana.json")))
                .getAsJsonObject();
        Set<String> names = new TreeSet<>();
        for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
            JsonElement targets = panel.getAsJsonObject().get("targets");
            if (targets != null) {
                targets.getAsJsonArray()
                        .forEach(target -> names.addAll(
                                named(target.getAsJsonObject().get("expr").getAsString())));
            }
        }
        assertThat(names).hasSizeGreaterThan(25);
        assertThat(scraped).containsAll(names);
    }

    @Test
    void theAlertsUseExportedMetrics() throws Exception {
        Object rules = new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(DOCS.resolve("monitoring/alerts.yml")));
        Map<?, ?> group = (Map<?, ?>) ((List<?>) ((Map<?, ?>) rules).get("groups")).get(0);
        Set<Object> alerts = new java.util.HashSet<>();
        for (Object each : (List<?>) group.get("rules")) {
            Map<?, ?> rule = (Map<?, ?>) each;
            assertThat(alerts.add(rule.get("alert"))).isTrue();
            Set<String> names = named((String) rule.get("expr"));
            assertThat(names).as(rule.toString()).isNotEmpty();
            assertThat(scraped).containsAll(names);
            assertThat(((Map<?, ?>) rule.get("annotations")).get("summary")).isNotNull();
        }
        assertThat(alerts).contains("ConcordElections", "ConcordLag", "ConcordSlowWrites", "ConcordAvailability");
    }

    @Test
    void theManualListsAllConcordMetrics() throws Exception {
        String manual = Files.readString(DOCS.resolve("admin.md"));
        Set<String> names = named(manual).stream()
                .filter(name -> !name.startsWith("concord_near_")) // only clients have these
                .filter(name -> name.startsWith("concord_"))
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> all = scraped.stream()
                .filter(name -> name.startsWith("concord_"))
                // the manual names a timer without its suffixes
                .map(name -> name.replaceAll("_seconds_(bucket|count|sum|max)$", "_seconds"))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(names).isEqualTo(all);
    }

    /** Prometheus scrapes {@code /metrics} by default. */
    @Test
    void theManualHasAJobThatPrometheusReads() throws Exception {
        Matcher block = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(DOCS.resolve("admin.md")));
        assertThat(block.find()).isTrue();
        Object config = new Load(LoadSettings.builder().build()).loadFromString(block.group(1));
        Map<?, ?> job = (Map<?, ?>) ((List<?>) ((Map<?, ?>) config).get("scrape_configs")).get(0);
        assertThat(Set.copyOf(job.keySet())).isEqualTo(Set.of("job_name", "scheme", "authorization", "static_configs"));
        assertThat(((Map<?, ?>) job.get("authorization")).get("credentials_file"))
                .isNotNull();
    }
}
