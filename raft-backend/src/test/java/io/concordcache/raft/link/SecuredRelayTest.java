package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who may be relayed, where to, and with which roles. */
@Timeout(60)
@Tag("slow")
class SecuredRelayTest {
    private static final TestCa AUTHORITY = new TestCa("authority");
    private static final int RELAYS = 10;
    private static final Secret TOKEN = new Secret("the-token-of-a-reader");

    @TempDir
    private static Path directory;

    private static LocalCluster home;
    private static LocalCluster shard;
    private static TlsSettings withoutRoles;
    private static Tls tls;
    private static long cache;

    @BeforeAll
    static void start() throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(TOKEN.value().getBytes(StandardCharsets.UTF_8));
        Path access = Files.writeString(
                directory.resolve("access"),
                "token reader read *\nsha256 reader " + HexFormat.of().formatHex(hash) + "\n");
        SecuritySettings security = new SecuritySettings(
                AUTHORITY.write(directory.resolve("server"), AUTHORITY.issue("server", "127.0.0.1")),
                false,
                access,
                new SecuritySettings.Limits(100, 2 * RELAYS, 100));
        home = LocalCluster.start(LocalCluster.freeMembers("home1"), settings -> settings.with(security));
        shard = LocalCluster.start(LocalCluster.freeMembers("b1"), settings -> settings.with(security));
        Topology.Shard b = new Topology.Shard(1, "b", List.of(serverOf(shard).address()), Topology.State.ACTIVE);
        home.store("home1")
                .execute(new Command.Sharding(new ShardCommand.SetTopology(
                        Topology.INITIAL.next(List.of(Topology.INITIAL.shard(Topology.HOME), b)))));
        cache = shard.store("b1")
                .execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        withoutRoles = AUTHORITY.write(directory.resolve("client"), AUTHORITY.issue("client"));
        tls = Tls.open(withoutRoles);
    }

    @AfterAll
    static void stop() {
        tls.close();
        home.close();
        shard.close();
    }

    private static Member serverOf(LocalCluster group) {
        return group.members().get(0);
    }

    private static Tunnel tunnel(Secret token) {
        return new Tunnel(new Tunnel.Credentials("concord", tls, token));
    }

    private static void relay(Secret token, LocalCluster to) throws IOException {
        try (Tunnel tunnel = tunnel(token)) {
            tunnel.connect(serverOf(home), serverOf(to));
        }
    }

    @Test
    void needsARoleAndAServerOfAnAddedShard() {
        assertThatThrownBy(() -> relay(null, shard)).hasMessageContaining("has no role");
        assertThatThrownBy(() -> relay(TOKEN, home)).hasMessageContaining("only to the servers of its added shards");
    }

    @Test
    void connectionsAreLimitedUntilTheyClose() {
        List<Tunnel> open =
                Stream.generate(() -> tunnel(TOKEN)).limit(RELAYS + 1).toList();
        try {
            assertThatThrownBy(() -> {
                        for (Tunnel each : open) {
                            each.connect(serverOf(home), serverOf(shard));
                        }
                    })
                    .hasMessageContaining("already relays " + RELAYS);
        } finally {
            open.forEach(Tunnel::close);
        }

        await().ignoreExceptions().untilAsserted(() -> relay(TOKEN, shard));
    }

    @Test
    void theShardSeesTheClientsOwnRoles() {
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new Firewall());
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", home.members())
                        .with(withoutRoles)
                        .with(TOKEN));
                ClientStore relayed = client.connectShard("b", shard.members())) {
            assertThat(relayed.isRelayed()).isTrue();
            assertThat(relayed.keys(cache, ReadLevel.LINEARIZABLE)).isExhausted();
            assertThatThrownBy(() -> relayed.execute(new ControlCommand.DestroyCache(cache)))
                    .hasMessageContaining("token reader lacks role");
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    /** Lets only the request threads of servers connect to the added shard. */
    private static final class Firewall extends ProxySelector {
        @Override
        public List<Proxy> select(URI target) {
            if (target.getPort() == serverOf(shard).port()
                    && !Thread.currentThread().getName().equals("concord-call")) {
                throw new IllegalArgumentException("no route to " + target);
            }
            return List.of(Proxy.NO_PROXY);
        }

        @Override
        public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}
    }
}
