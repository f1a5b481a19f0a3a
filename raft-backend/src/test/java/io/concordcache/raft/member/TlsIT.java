package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members, each on its own loopback address, which its certificate names; with trusted and untrusted clients. */
@Timeout(120)
@Tag("system")
class TlsIT {
    private static final TestCa AUTHORITY = new TestCa("authority");

    private static LocalCluster cluster;
    private static List<Member> members;

    @TempDir
    private Path own;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.secured(AUTHORITY, security -> security);
        members = cluster.members();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static MemberSettings settings(Path parent, Member self, List<Member> all, TlsSettings tls) {
        return MemberSettings.member(
                        Durability.DISK, parent.resolve("data-" + self.id()), new ClusterSettings(self, all, false))
                .with(SecuritySettings.of(tls));
    }

    private static ClientSettings client() {
        return client(members);
    }

    private static ClientSettings client(List<Member> servers) {
        return RecordCopier.with(
                ClientSettings.of("concord", servers), Map.of("operationTimeout", Duration.ofSeconds(20)));
    }

    private TlsSettings issuedTo(String subject, String... hosts) throws IOException {
        return AUTHORITY.write(own.resolve(subject), AUTHORITY.issue(subject, hosts));
    }

    private static void serves(CacheStore store) {
        CacheInfo info = store.cache("tls");
        long cache = info == null
                ? store.execute(new ControlCommand.CreateCache(CacheDefinition.named("tls")))
                        .afterVersion()
                : info.id();
        Bytes key = bytes("key");
        String value = String.valueOf(System.nanoTime());
        var _ = store.execute(
                new Command.Write(cache, key, Condition.ANY, new Mutation.Put(bytes(value), Expiry.BY_RULE)));
        assertThat(store.get(cache, key, ReadLevel.LINEARIZABLE).value()).isEqualTo(bytes(value));
    }

    private static void refused(ClientSettings settings, String... words) {
        long start = System.nanoTime();
        assertThatThrownBy(() -> ClientStore.connect(settings).close())
                .isInstanceOf(StartException.class)
                .message()
                .contains(words);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void membersServe() {
        cluster.stores().forEach(TlsIT::serves);
    }

    @Test
    void aClientWithACertificateIsServed() throws Exception {
        try (ClientStore store = ClientStore.connect(client().with(issuedTo("client")))) {
            serves(store);
        }
    }

    @Test
    void aClientWithoutTlsGetsAnExplanation() {
        refused(client(), "accepts only TLS", "tls.enabled");
    }

    @Test
    void aClientWithoutACertificateIsRefused() throws Exception {
        TlsSettings all = issuedTo("client");
        refused(
                client().with(new TlsSettings(null, null, null, null, null, all.trust(), true)),
                "TLS with 127.0.0.",
                "failed");
    }

    @Test
    void aClientOfAnotherCaIsRefused() throws Exception {
        TestCa other = new TestCa("other");
        TlsSettings foreign = other.write(own.resolve("foreign"), other.issue("client"));
        TlsSettings right = issuedTo("client");
        refused(
                client().with(TestCa.pemSettings(foreign.certificate(), foreign.key(), right.trust())),
                "TLS with 127.0.0.",
                "certificate");
    }

    /** Connects to a member through a socket that is slow to send, like that of a process without enough CPU. */
    private static Socket slowSocket(Member to, Duration perWrite) throws IOException {
        Socket socket = new Socket(to.host(), to.port()) {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int from, int length) throws IOException {
                        LockSupport.parkNanos(perWrite.toNanos());
                        out.write(bytes, from, length);
                    }
                };
            }
        };
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** The member rejects the certificate while the client has yet to send the rest of its handshake. */
    @Test
    void aSlowClientLearnsThatItsCertificateIsRefused() throws Exception {
        TestCa namesake = new TestCa("authority"); // a client presents only certificates of a requested issuer
        TlsSettings foreign = namesake.write(own.resolve("foreign"), namesake.issue("client"));
        Path trust = issuedTo("client").trust();
        Member to = members.get(0);
        try (Tls tls = Tls.open(TestCa.pemSettings(foreign.certificate(), foreign.key(), trust));
                Socket socket = slowSocket(to, Duration.ofMillis(100))) {
            socket.getOutputStream().write(RawPeer.MAGIC_TLS);

            assertThatThrownBy(() -> tls.connect(socket, to.host(), to.port())
                            .getInputStream()
                            .read())
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("Received fatal alert");
        }
    }

    @Test
    void aHandshakeMayTakeFourSeconds() throws Exception {
        try (RawPeer peer = RawPeer.silent(members.get(0))) {
            peer.socket().setSoTimeout(30_000);
            long start = System.nanoTime();

            peer.write(RawPeer.MAGIC_TLS);

            assertThat(peer.isCutOff()).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(4));
        }
    }

    @Test
    void aMemberOfAnotherCaIsNotTrusted() throws Exception {
        TestCa other = new TestCa("other");
        TlsSettings foreign = other.write(own.resolve("foreign"), other.issue("client"));
        TlsSettings right = issuedTo("client");
        refused(
                client().with(TestCa.pemSettings(right.certificate(), right.key(), foreign.trust())),
                "TLS with 127.0.0.",
                "tls.trust");
    }

    @Test
    void aTlsClientReportsAPlaintextMember() throws Exception {
        try (LocalCluster plain = LocalCluster.start(1)) {
            ClientSettings settings = ClientSettings.of("concord", plain.members());
            try (ClientStore store = ClientStore.connect(settings)) {
                serves(store);
            }
            refused(settings.with(issuedTo("client")), "TLS with 127.0.0.1", "both sides use TLS");
        }
    }

    private static RawPeer.Frame append(TlsSettings as, String requestor) throws IOException {
        Member to = members.get(0);
        try (RawPeer peer = RawPeer.greeted(to, as)) {
            return peer.frame(Link.Kind.APPEND_ENTRIES, ForgedRequests.append("concord", requestor, to, 0))
                    .read();
        }
    }

    @Test
    void onlyTheMemberItselfAppendsToTheLog() throws Exception {
        assertThat(append(issuedTo("m2", "127.0.0.2"), "m2").kind()).isEqualTo(Link.Kind.APPEND_ENTRIES_REPLY);

        for (TlsSettings other : List.of(issuedTo("client", "app.example"), issuedTo("m3", "127.0.0.3"))) {
            RawPeer.Frame refused = append(other, "m2");
            assertThat(refused.kind()).isEqualTo(Link.Kind.FAILURE);
            assertThat(refused.text()).contains("FORBIDDEN", "is not for the member m2");
        }
        assertThat(append(issuedTo("m9", "127.0.0.9"), "m9").text()).contains("FORBIDDEN", "is not for the member m9");
    }

    private static Status vote(TlsSettings as, String requestor) {
        return ForgedRequests.vote(as, requestor, members.get(0), 0);
    }

    @Test
    void onlyTheMemberItselfRequestsVotes() throws Exception {
        assertThat(vote(issuedTo("m2", "127.0.0.2"), "m2").isOk()).isTrue();
        assertThat(vote(issuedTo("client", "app.example"), "m2").toString()).contains("FORBIDDEN");
        assertThat(vote(issuedTo("m3", "127.0.0.3"), "m2").toString()).contains("FORBIDDEN");
    }

    /** Others may still know the previous member at that address for a while, so it could vote twice. */
    @Test
    void requestsForAnotherMemberAreRefused() throws Exception {
        Member here = members.get(0);
        Member before = new Member("m0", here.host(), here.port());
        TlsSettings other = issuedTo("m2", "127.0.0.2");
        assertThat(ForgedRequests.vote(other, "m2", before, 0).toString())
                .contains("this address belongs to member m1, not m0");
        try (RawPeer peer = RawPeer.greeted(here, other)) {
            RawPeer.Frame refused = peer.frame(
                            Link.Kind.APPEND_ENTRIES, ForgedRequests.append("concord", "m2", before, 0))
                    .read();
            assertThat(refused.kind()).isEqualTo(Link.Kind.FAILURE);
            assertThat(refused.text()).contains("this address belongs to member m1, not m0");
        }
    }

    @Test
    void aMemberWithoutItsDirectoryRejoins() throws Exception {
        cluster.stop("m3");
        Disks.delete(cluster.directory("m3"));
        serves(cluster.startMember(members.get(2)));
        cluster.stores().forEach(TlsIT::serves);
    }

    @Test
    void aMemberWithAnotherHostsCertificateIsUnreachable() throws Exception {
        List<Member> one = List.of(LocalCluster.freeMember("x", "127.0.0.5"));
        TlsSettings right = AUTHORITY.write(own.resolve("right"), AUTHORITY.issue("x", "127.0.0.5"));
        TlsSettings wrong = AUTHORITY.write(own.resolve("wrong"), AUTHORITY.issue("x", "elsewhere.example"));
        ClientSettings client = client(one).with(issuedTo("client"));
        try (MemberStore member = MemberStore.start(settings(own.resolve("a"), one.get(0), one, right));
                ClientStore store = ClientStore.connect(client)) {
            serves(member);
            serves(store);
        }
        try (MemberStore member = MemberStore.start(settings(own.resolve("b"), one.get(0), one, wrong))) {
            serves(member);
            refused(client, "TLS with 127.0.0.5", "No subject alternative names");
        }
    }

    @Test
    void anAddedMemberIsAcceptedAndALateOneDiscoversIt() throws Exception {
        Member fourth = LocalCluster.freeMember("m4", "127.0.0.4");
        TlsSettings tls = issuedTo("m4", "127.0.0.4");
        List<Member> list = new ArrayList<>(members);
        list.add(fourth);
        MemberSettings joining = MemberSettings.member(
                        Durability.DISK, own.resolve("data"), new ClusterSettings(fourth, list, true))
                .with(SecuritySettings.of(tls));
        assertThat(append(tls, "m4").text()).contains("FORBIDDEN");
        try (MemberStore store = MemberStore.start(joining)) {
            cluster.store("m1").admin().addMember(fourth);
            serves(store);
            assertThat(append(tls, "m4").kind()).isEqualTo(Link.Kind.APPEND_ENTRIES_REPLY);
            store.admin().removeMember("m4");
        }
    }

    @Test
    void reloadedFilesApplyToNewConnections() throws Exception {
        TestCa next = new TestCa("next");
        TlsSettings before = issuedTo("client");
        Member only = LocalCluster.freeMember("y", "127.0.0.6");
        Path files = own.resolve("y");
        TlsSettings tls = AUTHORITY.write(files, AUTHORITY.issue("y", only.host()));
        ClientSettings client = client(List.of(only)).with(before);
        TlsSettings after = next.write(own.resolve("after"), next.issue("client"));
        try (MemberStore member = MemberStore.start(settings(own, only, List.of(only), tls));
                ClientStore open = ClientStore.connect(client)) {
            serves(open);
            try (LogLines lines = new LogLines(Tls.class.getName())) {
                Files.writeString(files.resolve("key.pem"), "broken");
                await().atMost(20, TimeUnit.SECONDS)
                        .until(() ->
                                lines.all().stream().anyMatch(line -> line.contains("cannot load the changed files")));
            }
            ClientStore.connect(client).close();

            next.write(files, next.issue("y", only.host()));
            ClientSettings renewed = client.with(after);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
            while (true) {
                try {
                    ClientStore.connect(renewed).close();
                    break;
                } catch (StartException e) {
                    assertThat(System.nanoTime()).isLessThan(deadline);
                }
            }
            refused(client, "TLS with 127.0.0.6");
            serves(open); // existing connections keep working
        }
    }

    @Test
    void plaintextOnAReachableAddressRequiresOptIn() throws Exception {
        Member self = members.get(0);
        int port = LocalCluster.freeMember("any", "0.0.0.0").port();
        MemberSettings anywhere = RecordCopier.with(
                MemberSettings.member(
                        Durability.DISK, own.resolve("data"), new ClusterSettings(self, List.of(self), false)),
                Map.of("listen", new InetSocketAddress("0.0.0.0", port)));
        assertThatThrownBy(() -> MemberStore.start(anywhere).close())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("0.0.0.0:" + port)
                .hasMessageContaining("tls.enabled")
                .hasMessageContaining("plaintext: allowed");
        try (MemberStore store = MemberStore.start(anywhere.with(SecuritySettings.PLAINTEXT))) {
            serves(store);
        }
    }
}
