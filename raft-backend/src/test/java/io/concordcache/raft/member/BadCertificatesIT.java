package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.link.RefusedLinkException;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Wrong, missing, corrupt or replaced certificates: the peer is refused, and the member keeps serving. */
@Timeout(120)
@Tag("slow")
class BadCertificatesIT extends BadInputFixture {
    /** Presents certificates that a member would refuse to use, and trusts every peer. */
    private static SSLContext context(TestCa.Issued issued) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, new char[0]);
        if (issued != null) {
            Certificate certificate = CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(issued.certificate()));
            store.setKeyEntry("own", issued.key(), new char[0], new Certificate[] {certificate});
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {new TrustAllManager()}, null);
        return context;
    }

    @SuppressWarnings("CustomX509TrustManager") // the peer does not matter
    private static final class TrustAllManager implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** Tries the handshake both as a link and as HTTP/2. */
    private static void assertHandshakeFails(TestCa.Issued issued, String... protocols) throws Exception {
        SSLContext context = context(issued);
        for (boolean link : new boolean[] {true, false}) {
            try (RawPeer peer = RawPeer.silent(securedMember)) {
                if (link) {
                    peer.write(RawPeer.MAGIC_TLS);
                }
                SSLSocket socket = (SSLSocket) context.getSocketFactory()
                        .createSocket(peer.socket(), securedMember.host(), securedMember.port(), true);
                socket.setEnabledProtocols(protocols);
                // With TLS 1.3 the client finishes the handshake before the server has checked its certificate.
                assertThatThrownBy(() -> {
                            socket.startHandshake();
                            int first = socket.getInputStream().read();
                            if (first < 0) {
                                throw new SSLException("ended");
                            }
                        })
                        .isInstanceOfAny(SSLException.class, java.net.SocketException.class);
            }
        }
    }

    @Test
    @DisplayName("an expired certificate")
    void expiredCertificate() throws Exception {
        TestCa.Issued expired = AUTHORITY.expired("boss", Duration.ofHours(1));
        assertHandshakeFails(expired, "TLSv1.3");
        TlsSettings files = AUTHORITY.write(own.resolve("expired"), expired);
        assertThatThrownBy(() -> Tls.open(files).close())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("expired at");
    }

    @Test
    @DisplayName("a certificate from another CA")
    void wrongCa() throws Exception {
        assertHandshakeFails(new TestCa("other").issue("boss"), "TLSv1.3");
    }

    @Test
    @DisplayName("a certificate for another host")
    void wrongHost() {
        assertThatThrownBy(() -> {
                    try (Tls tls = Tls.open(issuedTo("boss"))) {
                        Link.connect(
                                        InetSocketAddress.createUnresolved("localhost", securedMember.port()),
                                        "test",
                                        TIMER,
                                        LinkCompression.OFF,
                                        tls,
                                        new Link.Receiver() {
                                            @Override
                                            public void received(Link.Kind kind, long id, java.nio.ByteBuffer body) {}

                                            @Override
                                            public void closed() {}
                                        })
                                .close();
                    }
                })
                .isInstanceOf(RefusedLinkException.class)
                .hasMessageContaining("No name matching localhost");
    }

    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, StoreThreads.daemon("test-timer"));

    /** Starts a separate member, whose files the test may corrupt. */
    private MemberStore spoilt(Member member) throws Exception {
        return MemberStore.start(MemberSettings.member(
                        Durability.DISK, own.resolve("data"), new ClusterSettings(member, List.of(member), false))
                .with(SecuritySettings.of(AUTHORITY.write(own.resolve("tls"), AUTHORITY.issue("x", member.host())))));
    }

    private static boolean serves(Member member, TlsSettings as) {
        try (RawPeer peer = RawPeer.greeted(member, as)) {
            return peer.call(new CatalogRequest.Caches()).read().response() instanceof Response.CacheList;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    @DisplayName("a CA that is replaced while the member runs")
    void replacedCa() throws Exception {
        Member member = LocalCluster.freeMember("x", "127.0.0.1");
        TestCa next = new TestCa("next");
        TlsSettings before = issuedTo("before");
        TlsSettings after = next.write(own.resolve("after"), next.issue("after"));
        try (MemberStore store = spoilt(member)) {
            assertThat(store.components().replica.problem()).isNull();
            assertThat(serves(member, before)).isTrue();
            assertThat(serves(member, after)).isFalse();
            next.write(own.resolve("tls"), next.issue("x", member.host()));
            await().atMost(20, TimeUnit.SECONDS).until(() -> serves(member, after));
            assertThat(serves(member, before)).isFalse();
        }
    }

    @Test
    @DisplayName("an invalid replacement certificate file")
    void brokenCertificateFile() throws Exception {
        Member member = LocalCluster.freeMember("x", "127.0.0.1");
        TlsSettings client = issuedTo("client");
        try (MemberStore store = spoilt(member);
                LogLines lines = new LogLines("io.concordcache.raft.tls")) {
            assertThat(store.components().replica.problem()).isNull();
            Files.writeString(own.resolve("tls").resolve("certificate.pem"), "-----BEGIN nonsense");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> lines.all().stream().anyMatch(line -> line.contains("cannot load the changed files")));
            assertThat(serves(member, client)).isTrue();
            assertThat(lines.all()).hasSize(1);
        }
    }

    @Test
    @DisplayName("an outdated TLS version")
    void oldTls() throws Exception {
        assertHandshakeFails(AUTHORITY.issue("boss"), "TLSv1.2");
    }

    @Test
    @DisplayName("no certificate")
    void noCertificate() throws Exception {
        assertHandshakeFails(null, "TLSv1.3");
    }
}
