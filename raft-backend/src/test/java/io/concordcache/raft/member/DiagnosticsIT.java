package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.admin.ClusterDiagnostics;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the status knows about clients, elections, voters and certificates. */
@Timeout(120)
@Tag("slow")
class DiagnosticsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    @TempDir
    private Path directory;

    private static ClusterDiagnostics diagnostics(CacheStore store) {
        ClusterAdmin admin = store.admin();
        return ClusterDiagnostics.of(admin, admin.status());
    }

    private static long createCache(CacheStore store) {
        return store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
    }

    private static void write(CacheStore store, long cache) {
        var _ = store.execute(new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(KEY, Expiry.BY_RULE)));
    }

    @Test
    void twoVotersAndChangesOfTheLeaderAreCounted() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String leader = cluster.leader();
            MemberStore store = cluster.store(leader);
            String third = cluster.members().stream()
                    .map(Member::id)
                    .filter(id -> !id.equals(leader))
                    .findFirst()
                    .orElseThrow();
            store.admin().removeMember(third);
            long before = diagnostics(store).recentElections();
            store.admin().transferLeadership(null);
            await().atMost(PATIENCE).untilAsserted(() -> {
                ClusterDiagnostics now = diagnostics(store);
                assertThat(now.recentElections()).isGreaterThan(before);
                assertThat(now.members().values()).hasSize(2).allMatch(member -> member.twoVoterMillis() > 0);
                assertThat(now.warnings()).isEmpty();
            });
        }
    }

    private TlsSettings issue(TestCa authority, String name, String... hosts) {
        try {
            return authority.write(directory.resolve(name), authority.issue(name, Duration.ofDays(1), hosts));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ClientStore connect(List<Member> members, TlsSettings tls) {
        return ClientStore.connect(ClientSettings.of("concord", members).with(tls));
    }

    /** Follows docs/security.md. Afterwards no node trusts the old certificates, as if they had expired. */
    @Test
    void expiringCertificatesAreReportedAndRenewedWithoutAnOutage() throws Exception {
        TestCa old = new TestCa("authority", Duration.ofDays(1));
        TestCa next = new TestCa("authority");
        List<Member> members = LocalCluster.freeMembers(3);
        List<String> nodes = new ArrayList<>(members.stream().map(Member::id).toList());
        nodes.add("application");
        try (LocalCluster cluster = LocalCluster.start(members, settings -> {
                    Member self = settings.cluster().self();
                    return settings.with(SecuritySettings.of(issue(old, self.id(), self.host())));
                });
                ClientStore client = connect(members, issue(old, "application"))) {
            long cache = createCache(client);
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Long> load = LocalCluster.inBackground(() -> {
                long writes = 0;
                for (; !isDone.get(); writes++) {
                    write(client, cache);
                }
                return writes;
            });
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(diagnostics(client).warnings())
                            .anyMatch(warning -> warning.contains(
                                    "authority of member m1 and 3 more of the members and clients expires at"))
                            .anyMatch(warning -> warning.contains("certificate of member")));
            assertThat(Health.of(cluster.follower()).healthy()).isTrue();

            replaceFiles(nodes, node -> TestCa.trust(directory.resolve(node), old, next));
            replaceFiles(
                    nodes,
                    node -> TestCa.renew(
                            directory.resolve(node),
                            node.equals("application") ? next.issue(node) : next.issue(node, "127.0.0.1")));
            replaceFiles(nodes, node -> TestCa.trust(directory.resolve(node), next));
            await().atMost(PATIENCE).untilAsserted(() -> {
                ClusterDiagnostics now = diagnostics(client);
                assertThat(now.warnings()).isEmpty();
                assertThat(now.clients())
                        .singleElement()
                        .satisfies(each -> assertThat(each.certificates()).hasSize(2));
            });

            cluster.stop(cluster.leader());
            write(client, cache);
            isDone.set(true);
            assertThat(load.get()).isPositive();
        }
    }

    private interface FileChange {
        void apply(String node) throws IOException;
    }

    /** Returns when each node has reloaded its files. */
    private static void replaceFiles(List<String> nodes, FileChange change) throws IOException {
        try (LogLines log = new LogLines(Tls.class.getName())) {
            for (String node : nodes) {
                change.apply(node);
            }
            await().atMost(PATIENCE)
                    .until(() -> nodes.stream()
                            .allMatch(node -> log.all().stream()
                                    .anyMatch(line -> line.contains("reloaded")
                                            && line.contains(node + File.separator + "trust.pem"))));
        }
    }

    @Test
    void onlyAnAdministratorSeesTheAddressesOfClients() throws IOException {
        TestCa authority = new TestCa("authority");
        Path access = Files.writeString(
                directory.resolve("access"), "certificate ops admin,read,write *\ncertificate shop read *\n");
        List<Member> members = LocalCluster.freeMembers(1);
        TlsSettings own = issue(authority, "m1", "127.0.0.1");
        try (LocalCluster cluster = LocalCluster.start(
                        members,
                        settings -> settings.with(SecuritySettings.of(own).withAccess(access)));
                ClientStore ops = connect(members, issue(authority, "ops"));
                ClientStore shop = connect(members, issue(authority, "shop"))) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(diagnostics(ops).clients())
                            .hasSize(2)
                            .allMatch(client -> client.address().startsWith("127.0.0.1:"))
                            .allMatch(client -> ConcordRelease.VERSION.equals(client.release())));
            assertThat(diagnostics(shop).clients()).hasSize(2).allMatch(client -> client.address() == null);
        }
    }

    @Test
    void aClientThatHangsIsNamedAsDelayingWrites() throws IOException {
        Member backend = LocalCluster.freeMembers(1).get(0);
        try (TcpProxy proxy = new TcpProxy(backend);
                MemberStore server = MemberStore.start(RecordCopier.with(
                        MemberSettings.memory()
                                .with(new ClusterSettings(proxy.address(), List.of(proxy.address()), false)),
                        Map.of("listen", new InetSocketAddress(backend.host(), backend.port()))));
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(proxy.address())))) {
            long cache = createCache(server);
            write(server, cache);
            EntryReader reader = client.reader(cache, new NearBounds(100, Duration.ofSeconds(1)));
            await().atMost(PATIENCE)
                    .until(() -> reader.get(KEY, ReadLevel.LINEARIZABLE) != null
                            && server.admin()
                                            .status()
                                            .members()
                                            .get(0)
                                            .clients()
                                            .copies()
                                    > 0);
            assertThat(diagnostics(server).clients()).singleElement().matches(each -> !each.delaysWrites());

            proxy.pause();
            write(server, cache);
            assertThat(diagnostics(server).clients()).singleElement().matches(ClusterDiagnostics.Client::delaysWrites);
            proxy.resume();
        }
    }

    @Test
    void aMemberThatAnOperatorAddsLogsItsStart() throws IOException {
        List<Member> members = LocalCluster.freeMembers(2);
        List<Member> first = members.subList(0, 1);
        try (LogLines log = new LogLines(Log.STORES.getName());
                MemberStore server = MemberStore.start(
                        MemberSettings.memory().with(new ClusterSettings(members.get(0), first, false)));
                MemberStore joining = MemberStore.start(
                        MemberSettings.memory().with(new ClusterSettings(members.get(1), members, true)))) {
            server.admin().addMember(members.get(1));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(log.all())
                            .anyMatch(line ->
                                    line.contains("Concord started") && line.contains("member " + members.get(1))));
            assertThat(joining.admin().status().members()).hasSize(2);
        }
    }

    @Test
    void aClientNamesTheExpiredCertificateOfItsServer() throws IOException {
        TestCa authority = new TestCa("authority");
        List<Member> members = LocalCluster.freeMembers(1);
        TlsSettings expiring = authority.write(
                directory.resolve("server"),
                authority.issue("server", Duration.ofSeconds(4), members.get(0).host()));
        TlsSettings valid = issue(authority, "application");
        try (LocalCluster unused =
                LocalCluster.start(members, settings -> settings.with(SecuritySettings.of(expiring)))) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> connect(members, valid).close())
                            .hasMessageContaining("the member's certificate has expired (NotAfter"));
        }
    }
}
