package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** One member without TLS and one with TLS and roles; after each test both must still serve their data. */
abstract class BadInputFixture {
    static final TestCa AUTHORITY = new TestCa("authority");
    static final Bytes KEY = bytes("key");

    @TempDir
    static Path shared;

    /** Without TLS. */
    static MemberStore plain;
    /** With TLS, and roles. */
    static MemberStore secured;

    static Member plainMember;
    static Member securedMember;
    static ClientStore plainClient;
    static ClientStore securedClient;
    static final List<Entry> STORED = new ArrayList<>();

    @TempDir
    Path own;

    @BeforeAll
    static void start() throws Exception {
        STORED.clear(); // of another class
        plainMember = LocalCluster.freeMember("p1", "127.0.0.1");
        plain = MemberStore.start(settings(plainMember).with(SecuritySettings.LOOPBACK));
        securedMember = LocalCluster.freeMember("m1", "127.0.0.1");
        Path access = shared.resolve("access");
        Files.write(access, List.of("certificate boss read,write,admin *", "certificate app read,write orders"));
        secured = MemberStore.start(settings(securedMember)
                .with(SecuritySettings.of(AUTHORITY.write(shared.resolve("m1"), AUTHORITY.issue("m1", "127.0.0.1")))
                        .withAccess(access)));
        plainClient = ClientStore.connect(ClientSettings.of("concord", List.of(plainMember)));
        securedClient = ClientStore.connect(
                ClientSettings.of("concord", List.of(securedMember)).with(shared("boss")));
        for (ClientStore client : List.of(plainClient, securedClient)) {
            long cache = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            var _ = client.execute(
                    new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(bytes("order"), Expiry.BY_RULE)));
            STORED.add(client.get(cache, KEY, ReadLevel.LINEARIZABLE));
        }
    }

    static TlsSettings shared(String subject) throws IOException {
        return AUTHORITY.write(shared.resolve(subject), AUTHORITY.issue(subject));
    }

    @AfterAll
    static void stop() {
        List<AutoCloseable> all = new ArrayList<>(Arrays.asList(plainClient, securedClient, plain, secured));
        all.forEach(each -> {
            try {
                if (each != null) {
                    each.close();
                }
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    /** Checks both an existing connection and a new one. */
    @AfterEach
    void bothStillServeTheirData() throws Exception {
        List<ClientStore> clients = List.of(plainClient, securedClient);
        for (int i = 0; i < clients.size(); i++) {
            List<CacheInfo> caches = clients.get(i).caches();
            assertThat(caches)
                    .singleElement()
                    .satisfies(cache -> assertThat(cache.definition().name()).isEqualTo("orders"));
            assertThat(clients.get(i).get(caches.get(0).id(), KEY, ReadLevel.LINEARIZABLE))
                    .isEqualTo(STORED.get(i));
            assertThat(clients.get(i).keys(caches.get(0).id(), ReadLevel.LINEARIZABLE))
                    .toIterable()
                    .containsExactly(KEY);
        }
        try (RawPeer fresh = RawPeer.greeted(plainMember)) {
            assertThat(fresh.call(new CatalogRequest.Caches()).read().response())
                    .isInstanceOf(Response.CacheList.class);
        }
        try (RawPeer fresh = RawPeer.greeted(securedMember, issuedTo("app"))) {
            assertThat(fresh.call(new CatalogRequest.Caches()).read().response())
                    .isInstanceOf(Response.CacheList.class);
        }
    }

    static MemberSettings settings(Member self) {
        return MemberSettings.member(
                Durability.DISK, shared.resolve("data-" + self.id()), new ClusterSettings(self, List.of(self), false));
    }

    TlsSettings issuedTo(String subject, String... hosts) throws IOException {
        return AUTHORITY.write(own.resolve(subject), AUTHORITY.issue(subject, hosts));
    }
}
