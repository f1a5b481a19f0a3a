package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.EncodedCommands;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends invalid input to running members. Each gets a response or a disconnect within five seconds, and afterwards both
 * members still serve their data.
 */
@Timeout(120)
@Tag("slow")
class BadInputIT extends BadInputFixture {
    private static Request.Append append(long sequence, ClientId client, Command... commands) {
        return new Request.Append(new LogEntry(0, client, sequence, 0, List.of(commands)), "");
    }

    private static ClientId registered(RawPeer peer) throws IOException {
        Response response = peer.call(new Request.Append(LogEntry.registration(0), ""))
                .read()
                .response();
        return ClientId.of(((Response.Appended) response)
                .applied()
                .outcomes()
                .get(0)
                .get(0)
                .afterVersion());
    }

    @Test
    @DisplayName("random bytes")
    void randomBytes() throws Exception {
        Random random = new Random(1);
        try (LogLines lines = new LogLines("io.concordcache")) {
            for (int i = 0; i < 60; i++) {
                byte[] junk = new byte[1 + random.nextInt(2000)];
                random.nextBytes(junk);
                try (RawPeer peer = switch (i % 3) {
                    case 0 -> RawPeer.silent(plainMember);
                    case 1 -> RawPeer.greeted(plainMember);
                    default -> RawPeer.silent(securedMember);
                }) {
                    peer.write(junk).socket().shutdownOutput();
                    assertThat(peer.isCutOff()).as("junk %s", i).isTrue();
                }
            }
            try (RawPeer peer = RawPeer.silent(plainMember)) {
                byte[] junk = new byte[2000];
                random.nextBytes(junk);
                peer.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII))
                        .write(junk);
                assertThat(peer.isCutOff()).isTrue();
            }
            assertThat(lines.all()).as("one of each kind in ten seconds").hasSizeLessThan(15);
        }
    }

    @Test
    @DisplayName("plaintext to TLS, and TLS to plaintext")
    void plaintextToTls() throws Exception {
        try (RawPeer peer = RawPeer.greeted(securedMember)) {
            RawPeer.Frame answer = peer.read();
            assertThat(answer.kind()).isEqualTo(Link.Kind.FAILURE);
            assertThat(answer.text()).contains("accepts only TLS", "tls.enabled");
        }
        try (RawPeer peer = RawPeer.silent(securedMember)) {
            peer.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(peer.isCutOff()).isTrue();
        }
        try (RawPeer peer = RawPeer.silent(securedMember)) {
            peer.write(RawPeer.MAGIC_TLS).call(new CatalogRequest.Caches());
            assertThat(peer.isCutOff()).isTrue();
        }
        assertThatThrownBy(() -> RawPeer.greeted(plainMember, issuedTo("app")).close())
                .isInstanceOf(IOException.class);
    }

    @Test
    @DisplayName("a truncated frame")
    void truncatedFrame() throws Exception {
        for (boolean ends : new boolean[] {true, false}) {
            try (RawPeer half = RawPeer.greeted(plainMember);
                    RawPeer head = RawPeer.greeted(plainMember)) {
                half.head(1000, Link.Kind.CALL.ordinal()).write(new byte[500]);
                head.write((byte) 0, (byte) 0);
                if (ends) {
                    half.socket().shutdownOutput();
                    head.socket().shutdownOutput();
                }
                assertThat(half.isCutOff()).isTrue();
                assertThat(head.isCutOff()).isTrue();
            }
        }
    }

    @Test
    @DisplayName("a declared length of 2 GB, and many of 60 MB")
    void hugeLength() throws Exception {
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            RawPeer.Frame answer =
                    peer.head(Integer.MAX_VALUE, Link.Kind.CALL.ordinal()).read();
            assertThat(answer.kind()).isEqualTo(Link.Kind.FAILURE);
            assertThat(answer.text()).startsWith("TOO_LARGE: the frame announces 2147483647 bytes");
            assertThat(peer.isCutOff()).isTrue();
        }
        List<RawPeer> liars = new ArrayList<>();
        try {
            long enough = Runtime.getRuntime().maxMemory() / (60 << 20) + 10;
            for (int i = 0; i < enough; i++) {
                RawPeer liar = RawPeer.greeted(plainMember);
                liars.add(liar);
                liar.head(60 << 20, Link.Kind.CALL.ordinal()).write(new byte[1000]);
            }
            bothStillServeTheirData();
        } finally {
            for (RawPeer liar : liars) {
                liar.close();
            }
        }
    }

    @Test
    @DisplayName("unknown codes of a frame, a request and a command")
    void unknownCodes() throws Exception {
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            RawPeer.Frame answer = peer.head(9, 31).read();
            assertThat(answer.kind()).isEqualTo(Link.Kind.FAILURE);
            assertThat(answer.text()).startsWith("UNSUPPORTED: unknown frame kind 31");
            assertThat(peer.isCutOff()).isTrue();
        }
        byte[] request = RawPeer.bytes(RequestCodec.encode("concord", new Request.Fence()));
        request[request.length - 1] = 99;
        byte[] command =
                RawPeer.bytes(RequestCodec.encode("concord", append(1, new ClientId(1, 1), new ControlCommand.Tick())));
        command[command.length - 1] = 98;
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            Response.Failed refused = peer.frame(Link.Kind.CALL, request).refusal();
            assertThat(refused.reason()).isEqualTo("NOT_UNDERSTOOD");
            assertThat(refused.message()).contains("unknown request tag 99");
            assertThat(peer.frame(Link.Kind.CALL, command).refusal().message()).contains("unknown command tag 98");
            assertThat(peer.frame(Link.Kind.CALL, new byte[0]).refusal().message())
                    .contains("truncated");
        }
    }

    @Test
    @DisplayName("a newer protocol")
    void newerProtocol() throws Exception {
        byte[] request = RawPeer.bytes(RequestCodec.encode("concord", new Request.Fence()));
        request[0] = RequestCodec.VERSION + 1;
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            Response.Failed refused = peer.frame(Link.Kind.CALL, request).refusal();
            assertThat(refused.message())
                    .contains(
                            "protocol version " + (RequestCodec.VERSION + 1), "speaks version " + RequestCodec.VERSION);
        }
        try (RawPeer peer = RawPeer.silent(plainMember)) {
            peer.write((byte) 'C', (byte) 'N', (byte) 'C', (byte) 3);
            assertThat(peer.isCutOff()).isTrue();
        }
    }

    /** Returns a request of the cluster {@code concord} as it follows the envelope. */
    private static byte[] withoutEnvelope(Request request) {
        byte[] whole = RawPeer.bytes(RequestCodec.encode("concord", request));
        int versionAndNameLength = 2;
        int start = new String(whole, StandardCharsets.ISO_8859_1).indexOf("concord") - versionAndNameLength;
        return Arrays.copyOfRange(whole, start, whole.length);
    }

    @Test
    @DisplayName("an older release")
    void olderRelease() throws Exception {
        byte[] retired = RawPeer.bytes(RequestCodec.encode("concord", new StatusRequest.Status()));
        retired[retired.length - 1] = 6; // the status request of 0.1.0
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            for (byte[] request : List.of(retired, withoutEnvelope(new Request.Fence()))) {
                Response.Failed refused = peer.frame(Link.Kind.CALL, request).refusal();
                assertThat(refused.reason()).isEqualTo("NOT_UNDERSTOOD");
                assertThat(refused.message()).contains("older than 0.7.0");
            }
        }
    }

    @Test
    @DisplayName("the requests that 0.7.0 sends without an envelope")
    void requestsWithoutAnEnvelope() throws Exception {
        for (Request request : List.of(
                new Request.Token("0123456789abcdef"),
                new StatusRequest.Introduction("client", "0.7.0", List.of()),
                new StreamRequest.WatchHistory(),
                new PeerRequest.Probe(null))) {
            try (RawPeer peer = RawPeer.greeted(plainMember)) {
                assertThat(peer.frame(Link.Kind.CALL, withoutEnvelope(request))
                                .read()
                                .response())
                        .as("%s", request)
                        .isNotInstanceOf(Response.Failed.class);
            }
        }
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            byte[] relay = withoutEnvelope(new Request.Relay(plainMember.address()));
            assertThat(peer.frame(Link.Kind.CALL, relay).refusal().message()).contains("only the home shard relays");
        }
    }

    @Test
    @DisplayName("another cluster")
    void wrongGroup() throws Exception {
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            Response.Failed refused =
                    peer.call("other", new CatalogRequest.Caches()).refusal();
            assertThat(refused.reason()).isEqualTo("NO_CLUSTER");
            assertThat(refused.message()).contains("of cluster 'concord', not of 'other'");
            RawPeer.Frame answer = peer.frame(
                            Link.Kind.APPEND_ENTRIES, ForgedRequests.append("other", "p2", plainMember, 1_000_000))
                    .read();
            assertThat(answer.kind()).isEqualTo(Link.Kind.FAILURE);
        }
    }

    @Test
    @DisplayName("a forged member id")
    void forgedPeerId() throws Exception {
        for (String id : List.of("m1", "m2")) {
            try (RawPeer peer = RawPeer.greeted(securedMember, issuedTo("m2", "127.0.0.2"))) {
                RawPeer.Frame answer = peer.frame(
                                Link.Kind.APPEND_ENTRIES,
                                ForgedRequests.append("concord", id, securedMember, 1_000_000))
                        .read();
                assertThat(answer.kind()).isEqualTo(Link.Kind.FAILURE);
                assertThat(answer.text()).contains("FORBIDDEN", "is not for the member " + id);
            }
        }
    }

    @Test
    @DisplayName("vote, append and lease requests with a client certificate")
    void memberRequestsFromAClient() throws Exception {
        TlsSettings app = issuedTo("app");
        assertThat(ForgedRequests.vote(app, "m1", securedMember, 1_000_000).toString())
                .contains("FORBIDDEN");
        try (RawPeer peer = RawPeer.greeted(securedMember, app)) {
            RawPeer.Frame answer = peer.frame(
                            Link.Kind.APPEND_ENTRIES, ForgedRequests.append("concord", "m1", securedMember, 1_000_000))
                    .read();
            assertThat(answer.text()).contains("FORBIDDEN", "is not for the member m1");
            Response.Failed position = peer.call(new PeerRequest.Position("m1")).refusal();
            assertThat(position.reason()).isEqualTo("FORBIDDEN");
            ClientId client = registered(peer);
            Response.Failed lease = peer.call(append(1, client, new ControlCommand.RenewLease("x", 1, 3_600_000)))
                    .refusal();
            assertThat(lease.message()).contains("CN=app is not a member");
        }
    }

    @Test
    @DisplayName("a member whose id is in use")
    void idInUse() throws Exception {
        try (RawPeer peer = RawPeer.greeted(securedMember, issuedTo("boss"))) {
            for (Member twin : List.of(
                    new Member("m1", "127.0.0.1", 1), new Member("m2", securedMember.host(), securedMember.port()))) {
                Response.Failed refused =
                        peer.call(new AdminRequest.AddMember(twin)).refusal();
                assertThat(refused.message()).contains("there is already a member " + securedMember);
            }
        }
    }

    @Test
    @DisplayName("administration without the admin role")
    void administrationWithoutARole() throws Exception {
        try (LogLines audit = new LogLines(AuditLog.NAME);
                RawPeer app = RawPeer.greeted(securedMember, issuedTo("app"));
                RawPeer stranger = RawPeer.greeted(securedMember, issuedTo("stranger"))) {
            for (Request request : List.of(
                    new AdminRequest.AddMember(Member.parse("evil=127.0.0.9:1")),
                    new AdminRequest.RemoveMember("m1"),
                    new AdminRequest.Transfer("m1"),
                    new AdminRequest.Snapshot(""))) {
                Response.Failed refused = app.call(request).refusal();
                assertThat(refused.reason()).isEqualTo("FORBIDDEN");
                assertThat(refused.message()).contains("CN=app lacks role 'admin'");
            }
            Response shown = stranger.call(new Request.Token("a token that nobody knows"))
                    .read()
                    .response();
            assertThat(shown).isEqualTo(new Response.Done()); // authorization is checked per request
            Response.Failed unknown =
                    stranger.call(new AdminRequest.RemoveMember("m1")).refusal();
            assertThat(unknown.reason()).isEqualTo("UNAUTHENTICATED");
            ClientId client = registered(app);
            Command create = new ControlCommand.CreateCache(CacheDefinition.named("evil\r\nname"));
            assertThat(app.call(append(1, client, create)).refusal().reason()).isEqualTo("FORBIDDEN");

            assertThat(audit.all())
                    .hasSize(6)
                    .allMatch(line ->
                            line.contains("result=\"failed: ") && line.lines().count() == 1)
                    .anyMatch(line -> line.contains("what=\"add member evil=127.0.0.9:1\""))
                    .anyMatch(line -> line.contains("what=\"create cache evil\\u000D\\u000Aname\""));
        }
    }

    @Test
    @DisplayName("many idle connections, and slow ones")
    void idleAndSlow() throws Exception {
        Member member = LocalCluster.freeMember("x", "127.0.0.1");
        MemberSettings few = MemberSettings.member(
                        Durability.DISK, own.resolve("data"), new ClusterSettings(member, List.of(member), false))
                .with(SecuritySettings.LOOPBACK.with(new SecuritySettings.Limits(100, 50, 10)));
        List<RawPeer> peers = new ArrayList<>();
        try (MemberStore store = MemberStore.start(few);
                LogLines lines = new LogLines("io.concordcache")) {
            assertThat(store.components().replica.problem()).isNull();
            RawPeer idle = RawPeer.greeted(member);
            peers.add(idle);
            assertThat(idle.call(new CatalogRequest.Caches()).read().response()).isInstanceOf(Response.CacheList.class);
            List<RawPeer> slow = List.of(
                    RawPeer.silent(member),
                    RawPeer.silent(member).write(RawPeer.MAGIC[0]),
                    RawPeer.greeted(member).write((byte) 0),
                    RawPeer.greeted(member).head(100, Link.Kind.CALL.ordinal()),
                    RawPeer.silent(member).write("PRI * HTTP/2.0\r\n".getBytes(StandardCharsets.US_ASCII)));
            peers.addAll(slow);
            List<CompletableFuture<Boolean>> ended = slow.stream()
                    .map(peer -> CompletableFuture.supplyAsync(
                            () -> {
                                try {
                                    return peer.isCutOff();
                                } catch (IOException e) {
                                    throw new AssertionError(e);
                                }
                            },
                            task -> new Thread(task, "reader").start()))
                    .toList();
            for (int i = 0; i < ended.size(); i++) {
                assertThat(ended.get(i).get(20, TimeUnit.SECONDS))
                        .as("slow %s", i)
                        .isTrue();
            }
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
            int served = 1;
            while (served < 50 && System.nanoTime() - deadline < 0) { // closed slow connections are noticed gradually
                served += isServed(member, peers) ? 1 : 0;
            }
            assertThat(served).isEqualTo(50);
            for (int i = 0; i < 100; i++) {
                assertThat(isServed(member, peers)).as("one more: %s", i).isFalse();
            }
            assertThat(idle.call(new CatalogRequest.Caches()).read().response()).isInstanceOf(Response.CacheList.class);
            assertThat(lines.all()).as("one of each kind in ten seconds").hasSizeLessThan(15);
        } finally {
            for (RawPeer peer : peers) {
                peer.close();
            }
        }
    }

    /** Returns whether one more connection is accepted; if so, it stays open. */
    private static boolean isServed(Member member, List<RawPeer> peers) throws IOException {
        RawPeer peer = null;
        try {
            peer = RawPeer.greeted(member);
            peer.call(new CatalogRequest.Caches()).read();
            peers.add(peer);
            return true;
        } catch (EOFException | SocketException e) {
            if (peer != null) {
                peer.close();
            }
            return false;
        }
    }

    @Test
    @DisplayName("a large command whose chunks form no valid command")
    void chunksOfAnInvalidCommand() throws Exception {
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            ClientId client = registered(peer);
            Response.Failed refused = peer.call(append(1, client, new Command.Part(0, 0, 1, bytes("garbage"))))
                    .refusal();
            assertThat(refused.reason()).isEqualTo("NOT_UNDERSTOOD");
            Bytes nested = EncodedCommands.of(new Command.Part(0, 0, 1, bytes("x")));
            assertThat(peer.call(append(2, client, new Command.Part(0, 0, 1, nested)))
                            .refusal()
                            .message())
                    .contains("must not be chunked");
        }
    }

    @Test
    @DisplayName("an entry too large for the log")
    void tooLargeEntry() throws Exception {
        try (RawPeer peer = RawPeer.greeted(plainMember)) {
            ClientId client = registered(peer);
            Command large = new Command.Write(
                    1, KEY, Condition.ANY, new Mutation.Put(Bytes.wrap(new byte[8 << 20]), Expiry.BY_RULE));
            Response.Failed refused = peer.call(append(1, client, large)).refusal();
            assertThat(refused.reason()).isEqualTo("BATCH_TOO_LARGE");
            assertThat(refused.message()).contains("limits.log-entry");
        }
    }
}
