package io.concordcache.raft.client;

import static io.concordcache.raft.store.ReadLevel.LINEARIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseStream;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that cannot use the advertised addresses: a firewall in front of each admits only members. */
@Timeout(60)
@Tag("slow")
class MappedPortIT {
    private static final Bytes KEY = TextCache.bytes("k");
    private static final List<TcpProxy> FIREWALLS = new ArrayList<>();

    private static List<Member> advertised;
    private static List<Member> listening;
    private static LocalCluster cluster;
    private static long cache;

    private int leader;
    private int follower;
    private int otherFollower;

    @BeforeAll
    static void start() throws Exception {
        advertised = LocalCluster.freeMembers("m1", "m2", "m3");
        listening = LocalCluster.freeMembers("m1", "m2", "m3");
        for (int i = 0; i < 3; i++) {
            FIREWALLS.add(new TcpProxy(advertised.get(i).port(), listening.get(i)));
        }
        cluster = LocalCluster.start(
                advertised,
                settings -> listeningAt(
                        settings,
                        listening.get(advertised.indexOf(settings.cluster().self()))));
        cache = TextCache.create(cluster.store("m1"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        for (TcpProxy firewall : FIREWALLS) {
            firewall.close();
        }
    }

    @BeforeEach
    void blockClients() {
        FIREWALLS.forEach(TcpProxy::blockClients);
        leader = advertised.stream().map(Member::id).toList().indexOf(cluster.leader());
        follower = (leader + 1) % 3;
        otherFollower = (leader + 2) % 3;
    }

    private static MemberSettings listeningAt(MemberSettings settings, Member at) {
        return RecordCopier.with(settings, Map.of("listen", InetSocketAddress.createUnresolved(at.host(), at.port())));
    }

    private static ClientSettings settings(Member server) {
        return RecordCopier.with(
                ClientSettings.of(TcpProxy.CLIENT_CLUSTER, List.of(server)),
                Map.of("operationTimeout", Duration.ofSeconds(10)));
    }

    private static Command.Write putIfAbsent(String key) {
        return new Command.Write(cache, TextCache.bytes(key), Condition.ABSENT, new Mutation.Put(KEY, Expiry.BY_RULE));
    }

    @Test
    void aSingleServerWorksThroughAMappedPort() throws Exception {
        List<Member> ports = LocalCluster.freeMembers("closed", "open");
        try (LocalCluster single =
                        LocalCluster.start(ports.subList(0, 1), settings -> listeningAt(settings, ports.get(1)));
                TcpProxy port = new TcpProxy(ports.get(1));
                ClientStore client = ClientStore.connect(settings(port.address()))) {
            long created = TextCache.create(client);
            TextCache.put(client, created, "k", "v");
            assertThat(TextCache.get(single.store("closed"), created, "k", LINEARIZABLE))
                    .isEqualTo("v");
        }
    }

    @Test
    void aClientWorksThroughAFollower() throws Exception {
        List<Change> heard = new CopyOnWriteArrayList<>();
        try (TcpProxy port = new TcpProxy(listening.get(follower));
                ClientStore client = ClientStore.connect(settings(port.address()))) {
            try (CacheStore.Subscription unused = client.subscribe(cache, heard::add)) {
                TextCache.put(client, cache, "k", "v");
                assertThat(heard).hasSize(1);
            }
            assertThat(TextCache.get(client, cache, "k", LINEARIZABLE)).isEqualTo("v");
            assertThat(client.keys(cache, LINEARIZABLE)).toIterable().contains(KEY);
            TextCache.put(client, cache, "large", "x".repeat(3_000_000));
            assertThat(TextCache.get(client, cache, "large", LINEARIZABLE)).hasSize(3_000_000);
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            client.copyTo(backup);
            assertThat(backup.size()).isPositive();
        }
    }

    /** Together they exceed what a follower forwards at a time. */
    @Test
    void largeWritesOfSeveralClientsPassThroughAFollower() throws Exception {
        Mutation put = new Mutation.Put(Bytes.wrap(new byte[2_500_000]), Expiry.BY_RULE);
        List<ClientStore> clients = new ArrayList<>();
        try (TcpProxy port = new TcpProxy(listening.get(follower))) {
            for (int i = 0; i < 4; i++) {
                clients.add(ClientStore.connect(settings(port.address())));
            }
            var writes = clients.stream()
                    .map(client ->
                            client.submit(new Command.Write(cache, TextCache.bytes("large"), Condition.ANY, put)))
                    .toList();
            for (var write : writes) {
                assertThat(write.get().get(0).held()).isTrue();
            }
        } finally {
            clients.forEach(ClientStore::close);
        }
    }

    @Test
    void commandsWorkThroughAFollower() throws Exception {
        try (TcpProxy port = new TcpProxy(listening.get(follower));
                AdminClient client = AdminClient.connect(settings(port.address()))) {
            client.admin().finalizeUpgrade();
            String heir = advertised.get(otherFollower).id();
            client.admin().transferLeadership(heir);
            await().until(() -> heir.equals(client.admin().status().leaderName()));
        }
    }

    @Test
    void aClientWritesIfOnlyAFollowersAdvertisedAddressIsReachable() {
        FIREWALLS.get(follower).admitClients();
        try (ClientStore client = ClientStore.connect(settings(advertised.get(follower)))) {
            assertThat(client.execute(putIfAbsent("partial")).held()).isTrue();
        }
    }

    @Test
    void aClientThatReachesTheAdvertisedAddressesDoesNotDependOnTheMappedPort() throws Exception {
        FIREWALLS.forEach(TcpProxy::admitClients);
        ClientStore client;
        try (TcpProxy port = new TcpProxy(listening.get(follower))) {
            client = ClientStore.connect(settings(port.address()));
        }
        try (client) {
            assertThat(client.execute(putIfAbsent("direct")).held()).isTrue();
        }
    }

    @Test
    void aWriteIsAppliedOnceWhileTheBackendChanges() throws Exception {
        try (TcpProxy balancer = new TcpProxy(listening.get(follower));
                ClientStore client = ClientStore.connect(settings(balancer.address()))) {
            client.execute(putIfAbsent("connected"));
            int interrupted = 0;
            for (int i = 0; i < 30; i++) {
                // The connection closes after the entry is applied, and before the client has the response.
                CompletableFuture<Void> applied = new CompletableFuture<>();
                try (CacheStore.Subscription unused =
                        cluster.store(advertised.get(leader).id()).subscribe(cache, change -> applied.complete(null))) {
                    balancer.discardResponses();
                    var written = client.submit(putIfAbsent("once" + i));
                    applied.get();
                    interrupted += written.isDone() ? 0 : 1; // after a stall, the client has reconnected by itself
                    balancer.switchTo(listening.get(i % 3));
                    balancer.dropConnections();
                    assertThat(written.get().get(0).held()).isTrue();
                }
            }
            assertThat(interrupted).isPositive();
        }
    }

    @Test
    void leasesAndListenersFollowTheBackend() throws Exception {
        CacheStore writer = cluster.store(advertised.get(leader).id());
        List<Change> heard = new CopyOnWriteArrayList<>();
        try (TcpProxy balancer = new TcpProxy(listening.get(follower));
                ClientStore client = ClientStore.connect(settings(balancer.address()));
                EntryReader reader = client.reader(cache, new NearBounds(100, Duration.ofSeconds(1)));
                CacheStore.Subscription unused = client.subscribe(cache, heard::add)) {
            for (int next : List.of(otherFollower, leader, follower)) {
                String name = "leased" + next;
                Bytes key = TextCache.bytes(name);
                TextCache.put(client, cache, name, "old");
                long hits = reader.copyHits();
                await().until(() -> reader.get(key, LINEARIZABLE) != null && reader.copyHits() > hits);

                balancer.switchTo(listening.get(next));
                balancer.dropConnections();
                TextCache.put(writer, cache, name, "new");

                assertThat(reader.get(key, LINEARIZABLE).value()).isEqualTo(TextCache.bytes("new"));
                await().until(() -> {
                    heard.clear();
                    TextCache.put(client, cache, "k", "v");
                    return !heard.isEmpty();
                });
            }
        }
    }

    @Test
    void aRequestForProgressReachesTheBackendOfItsStream() throws Exception {
        List<Response> heard = new CopyOnWriteArrayList<>();
        try (TcpProxy balancer = new TcpProxy(listening.get(follower));
                MemberChannels channels =
                        new MemberChannels(TcpProxy.CLIENT_CLUSTER, LinkCompression.OFF, null, null, Traces.none())) {
            ResponseStream stream = channels.subscribe(
                    balancer.address(),
                    new StreamRequest.Subscribe(cache),
                    false,
                    new StreamFilter(7, Set.of(), false),
                    heard::add,
                    failure -> {});
            stream.request(2);
            await().until(() -> heard.size() == 1);
            balancer.switchTo(listening.get(leader));
            channels.reconnectStreams(balancer.address());

            stream.requestProgress(new StreamRequest.Progress(7, Long.MAX_VALUE, 0));
            TextCache.put(cluster.follower(), cache, "k", "v");

            await().until(() -> heard.size() == 2);
        }
    }

    @Test
    void aClientLeavesAPartitionedBackend() throws Exception {
        List<Member> ports = LocalCluster.freeMembers("a", "b", "c", "la", "lb", "lc");
        List<Member> members = ports.subList(0, 3);
        try (TcpProxy a = new TcpProxy(ports.get(0).port(), ports.get(3));
                TcpProxy b = new TcpProxy(ports.get(1).port(), ports.get(4));
                TcpProxy c = new TcpProxy(ports.get(2).port(), ports.get(5));
                LocalCluster own = LocalCluster.start(
                        members,
                        settings -> listeningAt(
                                settings,
                                ports.get(3 + members.indexOf(settings.cluster().self()))))) {
            List<TcpProxy> firewalls = List.of(a, b, c);
            firewalls.forEach(TcpProxy::blockClients);
            int leading = members.stream().map(Member::id).toList().indexOf(own.leader());
            int isolated = (leading + 1) % 3;
            try (TcpProxy balancer = new TcpProxy(ports.get(3 + isolated));
                    ClientStore client = ClientStore.connect(settings(balancer.address()))) {
                long created = TextCache.create(client);
                List<Change> heard = new CopyOnWriteArrayList<>();
                List<Change> unawaited = new CopyOnWriteArrayList<>();
                long other = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("other")))
                        .afterVersion();
                try (CacheStore.Subscription unused = client.subscribe(created, heard::add);
                        CacheStore.Subscription unusedToo = client.subscribe(other, unawaited::add)) {
                    firewalls.get(isolated).close();
                    balancer.switchTo(ports.get(3 + leading));

                    await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(() -> {
                        TextCache.put(client, created, "k", "v");
                        return !heard.isEmpty()
                                && TextCache.get(client, created, "k", LINEARIZABLE)
                                        .equals("v");
                    });
                    await("a feed that no write waits for").until(() -> {
                        TextCache.put(own.store(members.get(leading).id()), other, "k", "v");
                        return !unawaited.isEmpty();
                    });
                }
            }
        }
    }
}
