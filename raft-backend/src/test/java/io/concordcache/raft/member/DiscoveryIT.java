package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Under TLS, members learn of others that neither their seed list nor their log names. */
@Timeout(60)
@Tag("slow")
class DiscoveryIT {
    private static final TestCa AUTHORITY = new TestCa("authority");
    private static final String HOST = "127.0.0.1";

    @TempDir
    private Path directory;

    private TlsSettings issuedTo(String subject, String... hosts) throws IOException {
        return AUTHORITY.write(directory.resolve(subject), AUTHORITY.issue(subject, hosts));
    }

    private static MemberSettings dynamic(Member self, List<Member> seeds, boolean joining) {
        return MemberSettings.memory().with(new ClusterSettings(self, seeds, joining, 3, ClusterSettings.DEFAULT_AWAY));
    }

    /** Probes a member with this subject's certificate, as a member of its cluster that listens on this socket. */
    private void introduce(Member to, ClusterId cluster, String subject, ServerSocket at) throws IOException {
        Member caller = new Member(subject, HOST, at.getLocalPort());
        Request probe = new PeerRequest.Probe(new PeerRequest.PeerIdentity(caller, 1, List.of(to, caller)));
        try (RawPeer peer = RawPeer.greeted(to, issuedTo(subject))) {
            peer.frame(Link.Kind.CALL, RawPeer.bytes(RequestCodec.encode("concord", new Envelope(cluster, ""), probe)));
            assertThat(peer.read().response()).isInstanceOf(Response.ProbeResult.class);
        }
    }

    /** A member trusts the responses of its contacts, such as that it was removed. */
    @Test
    void onlyACallerThatMayAddMembersBecomesAContact() throws Exception {
        Member self = LocalCluster.freeMember("m1", HOST);
        Path access = Files.write(
                directory.resolve("access"), List.of("certificate app read,write *", "certificate operator admin *"));
        MemberSettings settings = MemberSettings.memory()
                .with(new ClusterSettings(self, List.of(self), false))
                .with(SecuritySettings.of(issuedTo("m1", HOST)).withAccess(access));
        try (ServerSocket app = new ServerSocket(0, 10, InetAddress.getByName(HOST));
                ServerSocket operator = new ServerSocket(0, 10, InetAddress.getByName(HOST));
                MemberStore store = MemberStore.start(settings)) {
            ClusterId cluster = store.components().monitor.guard().clusterId();
            introduce(self, cluster, "app", app);
            introduce(self, cluster, "operator", operator);

            operator.setSoTimeout(20_000);
            operator.accept().close();
            operator.accept().close(); // a later round, so the first has reached all contacts
            app.setSoTimeout(1);
            assertThatThrownBy(() -> app.accept().close()).isInstanceOf(SocketTimeoutException.class);
        }
    }

    /** The seed learns of the leader only from the leader's probes, and must accept its log. */
    @Test
    void aSeedRejoinsAClusterThatItsListDoesNotName() throws Exception {
        List<Member> both = LocalCluster.freeMembers("seed", "other");
        Member seed = both.get(0);
        SecuritySettings ofSeed = SecuritySettings.of(issuedTo("seed", HOST));
        SecuritySettings ofOther = SecuritySettings.of(issuedTo("other", HOST));
        MemberStore first =
                MemberStore.start(dynamic(seed, List.of(seed), false).with(ofSeed));
        try (MemberStore other =
                MemberStore.start(dynamic(both.get(1), both, true).with(ofOther))) {
            TextCache.fill(other, 3);
            first.close();
            try (MemberStore again =
                    MemberStore.start(dynamic(seed, List.of(seed), true).with(ofSeed))) {
                TextCache.assertFilled(again, 3);
            }
        } finally {
            first.close();
        }
    }
}
