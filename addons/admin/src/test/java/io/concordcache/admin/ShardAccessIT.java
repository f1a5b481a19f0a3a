package io.concordcache.admin;

import static io.concordcache.admin.AdminIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.admin.AdminPortFixture.Response;
import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.ShardCoordinator;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Roles and auditing on two shards with TLS and one access file. The shards have different loopback addresses, so that neither's
 * certificate makes it a member of the other. The tests are the stages of one scenario.
 */
@Timeout(120)
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShardAccessIT {
    private static final TestCa AUTHORITY = new TestCa("authority");
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();
    private static final List<Bytes> KEYS = IntStream.range(0, 30)
            .mapToObj(i -> EntryText.key(EntryText.KeyType.STRING, "k" + i))
            .toList();

    @TempDir
    private static Path directory;

    private static LogLines audit;
    private static LocalCluster home;
    private static LocalCluster east;
    private static AdminPortFixture port;
    private static RoutingStore operator;
    private static ShardAdmin shards;
    private static long pages;

    @BeforeAll
    static void start() throws Exception {
        audit = opened(new LogLines(AuditLog.NAME));
        grant("");
        east = startShard("east1", "127.0.0.2");
        home = startShard("home1", "127.0.0.1");
        MemberStore member = home.store("home1");
        MemberSettings settings = home.settings(home.members().get(0), false);
        OPEN.push(ShardCoordinator.start(member, settings));
        RoutingStore router = opened(new RoutingStore(member, ShardClients.connectorOf(settings)));
        port = opened(AdminPortFixture.start(member, router, directory.resolve("access")));
        operator = connect("operator");
        shards = new ShardAdmin(operator);
        pages = operator.execute(new ControlCommand.CreateCache(
                        CacheDefinition.named("pages").withPartitioned(true)))
                .afterVersion();
        KEYS.forEach(key -> assertThat(operator.execute(put(key)).held()).isTrue());
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    private static <T extends AutoCloseable> T opened(T resource) {
        OPEN.push(resource);
        return resource;
    }

    private static LocalCluster startShard(String id, String host) throws IOException {
        Member self = new Member(id, host, LocalCluster.freeMembers(id).get(0).port());
        SecuritySettings security = SecuritySettings.of(
                        AUTHORITY.write(directory.resolve(id), AUTHORITY.issue(id, host)))
                .withAccess(directory.resolve("access"));
        return opened(LocalCluster.start(List.of(self), settings -> settings.with(security)));
    }

    private static RoutingStore connect(String name) throws IOException {
        RoutingStore client = opened(ShardClients.connect(ClientSettings.of("concord", home.members())
                .with(AUTHORITY.write(directory.resolve(name), AUTHORITY.issue(name)))));
        var _ = client.caches();
        return client;
    }

    /** Replaces the access file, with this line for the home shard's server. */
    private static void grant(String server) throws Exception {
        String others =
                """
                certificate operator read,write,admin *
                certificate reader read pages
                certificate writer write pages
                certificate unauthorized read,write,admin other
                certificate owner read,write *
                certificate owner admin pages
                """ + AdminPortFixture.grant("reader", "read pages") + AdminPortFixture.grant("writer", "write pages");
        Path next = Files.writeString(directory.resolve("access.new"), others + server);
        Files.move(next, directory.resolve("access"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Command.Write put(Bytes key) {
        return new Command.Write(pages, key, Condition.ANY, new Mutation.Put(EntryText.value("v"), Expiry.BY_RULE));
    }

    private static Response http(String holder, String method, String path, @Nullable String body) throws Exception {
        return port.call(method, path, body, "Authorization", "Bearer " + holder + "-token");
    }

    private static void assertForbidden(String words, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.FORBIDDEN))
                .hasMessageContaining(words);
    }

    private static void awaitProblem(String words) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Objects.requireNonNull(
                                        shards.view(PATIENCE).states().get(Topology.HOME))
                                .identity()
                                .problem())
                        .contains("shard 'east'", "CN=home1", words, "access.file"));
    }

    private static void awaitBalanced() {
        await().atMost(PATIENCE)
                .until(() -> shards.view(PATIENCE), view -> view.topology().isSettled() && view.isBalanced());
    }

    private static void assertAudited(String who, String what, String result) {
        assertThat(audit.all())
                .anySatisfy(line -> assertThat(line).contains("who=\"" + who, "what=\"" + what, "result=\"" + result));
    }

    @Test
    @Order(1)
    void aMissingGrantIsReportedUntilItIsAdded() throws Exception {
        shards.add("east", east.members());
        awaitProblem("has no role");
        await().untilAsserted(() -> assertThat(
                        http("reader", "GET", "/v1/shards", null).body())
                .contains("\"reachable\":false", "has no role"));

        grant("certificate 127.0.0.1 read,write *");
        awaitProblem("lacks role 'admin' on all caches");

        grant("certificate 127.0.0.1 read,write,admin *");
        awaitBalanced();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                http("reader", "GET", "/v1/shards", null).body())
                        .contains("east")
                        .doesNotContain("\"reachable\":false"));
        assertThat(shards.view(PATIENCE)
                        .owned(Topology.HOME, Partition.idOf(pages))
                        .size())
                .isLessThan(SlotSet.SLOTS);
        assertAudited("CN=operator", "set the shards to home, east (joining", "done");
        assertAudited("CN=home1", "join a cluster as shard", "failed");
        assertAudited("CN=home1", "join a cluster as shard", "done");
        assertAudited("CN=home1", "receive slots of cache pages", "done");
    }

    @Test
    @Order(2)
    void aListenerWarnsWhileItsRoleIsRevokedAndThenResumes() throws Exception {
        String server = "certificate 127.0.0.1 read,write,admin *\n";
        grant(server + "certificate unauthorized read pages");
        RoutingStore client = connect("unauthorized");
        Set<Bytes> changed = ConcurrentHashMap.newKeySet();
        try (LogLines log = new LogLines("io.concordcache.raft.client");
                var _ = await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> client.subscribe(pages, change -> changed.add(change.key())), Objects::nonNull)) {
            awaitChangesOfAllKeys(changed);

            grant(server);
            await().atMost(PATIENCE)
                    .until(() -> log.all().stream().anyMatch(line -> line.contains("receives no changes")));

            grant(server + "certificate unauthorized read pages");
            awaitChangesOfAllKeys(changed);
        } finally {
            grant(server);
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> KEYS.forEach(
                        key -> assertForbidden("'read'", () -> client.get(pages, key, ReadLevel.LINEARIZABLE))));
    }

    private static void awaitChangesOfAllKeys(Set<Bytes> changed) {
        changed.clear();
        await().atMost(PATIENCE).untilAsserted(() -> {
            KEYS.forEach(key -> assertThat(operator.execute(put(key)).held()).isTrue());
            assertThat(changed).containsAll(KEYS);
        });
    }

    @Test
    @Order(3)
    void rolesOnACacheHoldOnEveryShardAfterAMove() throws Exception {
        RoutingStore reader = connect("reader");
        RoutingStore writer = connect("writer");
        RoutingStore unauthorized = connect("unauthorized");
        for (Bytes key : KEYS) {
            assertThat(reader.get(pages, key, ReadLevel.LINEARIZABLE)).isNotNull();
            assertThat(writer.execute(put(key)).held()).isTrue();
            assertForbidden("'write' on cache 'pages'", () -> reader.execute(put(key)));
            assertForbidden("'read' on cache 'pages'", () -> writer.get(pages, key, ReadLevel.LINEARIZABLE));
            assertForbidden("'read' on cache 'pages'", () -> unauthorized.get(pages, key, ReadLevel.EVENTUAL));
            assertForbidden("'write' on cache 'pages'", () -> unauthorized.execute(put(key)));
        }
        assertForbidden("'write' on cache 'pages'", () -> reader.execute(new Command.Clear(pages)));
        assertAudited("CN=reader", "clear cache pages on this shard", "failed");
        assertThat(reader.size(pages)).isEqualTo(KEYS.size());
    }

    @Test
    @Order(4)
    void theAdminPortChecksItsCallerBeforeRouting() throws Exception {
        for (int i = 0; i < KEYS.size(); i++) {
            String entry = "/v1/caches/pages/entries/k" + i;
            assertThat(http("reader", "GET", entry, null).status()).isEqualTo(200);
            assertThat(http("writer", "PUT", entry, "1").status()).isEqualTo(200);
            assertProblem(http("reader", "DELETE", entry, null), 403, "forbidden");
            assertProblem(http("writer", "GET", entry, null), 403, "forbidden");
            assertProblem(port.get(entry), 401, "unauthenticated");
        }
    }

    @Test
    @Order(5)
    void onlyClusterAdministratorsSendTheStepsOfAMove() throws Exception {
        long partition = Partition.idOf(pages);
        List<ShardCommand> steps = List.of(
                new ShardCommand.SetTopology(Topology.INITIAL),
                new ShardCommand.BeginRound(),
                new ShardCommand.Report(""),
                new ShardCommand.Fence(1, 1, 1),
                new ShardCommand.Leave(1),
                new RecoveryStep.Suspend(),
                new ShardCommand.Trim(partition),
                new ShardCommand.Define(1, new CacheInfo(partition, CacheDefinition.named("pages")), 1, 1),
                new ShardCommand.Freeze(1, partition, 1, SlotSet.ALL, 1, 1),
                new ShardCommand.Import(1, partition, 0, SlotSet.ALL, 0, new SlotChunk(List.of(), List.of())),
                new ShardCommand.Release(1, partition, 1),
                new ShardCommand.Activate(1, partition, 1, 1),
                new ShardCommand.EndMove(1, partition, 1),
                new ShardCommand.Repair(1, partition, SlotSet.NONE, SlotSet.NONE, 1));
        assertThat(steps).as("all but ClearSlots").hasSize(ShardCommand.class.getPermittedSubclasses().length - 1);
        RoutingStore owner = connect("owner");
        assertThat(owner.directory().readAll(PATIENCE)).hasSize(2);
        for (ShardConnection shard : owner.directory().connections()) {
            CacheStore store = shard.store();
            steps.forEach(step -> assertForbidden("all caches (*)", () -> store.execute(new Command.Sharding(step))));
            assertForbidden("all caches (*)", () -> store.exportSlots(partition, 1, null));
        }
        RoutingStore writer = connect("writer");
        assertThat(writer.directory().readAll(PATIENCE)).hasSize(2);
        for (ShardConnection shard : writer.directory().connections()) {
            assertForbidden(
                    "'admin' on cache 'pages'",
                    () -> shard.store().execute(new ControlCommand.DestroyCache(partition)));
        }
        assertForbidden("all caches (*)", () -> new ShardAdmin(owner).remove("east"));
        assertAudited("CN=owner", "remove shard east", "failed");
    }

    @Test
    @Order(6)
    void clearingIsAuditedOnEveryShard() throws Exception {
        assertThat(connect("writer").execute(new Command.Clear(pages)).held()).isTrue();
        assertThat(audit.all())
                .filteredOn(line -> line.contains("CN=writer") && line.contains("clear cache pages on this shard"))
                .hasSize(2);
        assertThat(operator.size(pages)).isZero();

        assertThat(http("writer", "DELETE", "/v1/caches/pages/entries", null).status())
                .isEqualTo(204);
        assertAudited("token writer", "DELETE /v1/caches/pages/entries", "done");
        assertAudited("CN=home1", "clear cache pages on this shard", "done");
    }

    @Test
    @Order(7)
    void theCoordinatorDeletesThePartitionsOfADestroyedCache() throws Exception {
        assertThat(connect("owner")
                        .execute(new ControlCommand.DestroyCache(pages))
                        .held())
                .isTrue();
        await().atMost(PATIENCE)
                .until(() -> east.store("east1").shardState().partitions().isEmpty());
        assertAudited("CN=home1", "destroy cache pages", "done");

        shards.remove("east");
        awaitBalanced();
        assertAudited("CN=home1", "leave the cluster as a shard", "done");
    }
}
