package io.concordcache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.memory.DataBounds;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.LeasedClients;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests and responses round-trip, and malformed bytes are rejected. */
class RpcCodecTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1, 2});
    private static final Entry ENTRY = Entry.of(Bytes.wrap(new byte[] {3}), 77, 99);
    private static final Member M = Member.parse("m=h:1");
    private static final Member N = Member.parse("[::1]:2");
    private static final MemberStatus STATUS =
            new MemberStatus(M, ClusterStatus.Role.FOLLOWER, 3, 4, -1, -1, 5, 6, null);

    private static final MemoryUse MEMORY = new MemoryUse(7, 6, 5, 4, 3, 2, 1, 0);

    private static final MemberStatus WITH_CLIENTS = STATUS.withClients(new LeasedClients(1, 2, 1L << 40, 0));

    private static final Response.Invalidate DROP =
            new Response.Invalidate(-3, 9, List.of(new Slot(7, KEY)), List.of(-8L), true);

    static Stream<Request> requests() {
        return Stream.of(
                new PeerRequest.Probe(null),
                new PeerRequest.Probe(new PeerRequest.PeerIdentity(M, -5, List.of(M, N))),
                new PeerRequest.Probe(null, true),
                new PeerRequest.Position("m"),
                new Request.Append(
                        new LogEntry(0, ClientId.of(9), 3, 2, List.of(new ControlCommand.Tick(), new Command.Clear(5))),
                        "m"),
                new Request.Append(LogEntry.registration(0), "m", true),
                new Request.Read(7, List.of(KEY, Bytes.EMPTY), ReadLevel.SESSION, 12),
                new Request.ResumableLease("client", -3, 500, new Request.AccessSample(Map.of(7L, List.of(KEY)))),
                new Request.ConditionalRead(7, List.of(KEY, Bytes.EMPTY), List.of(0L, 9L), 1, -3),
                new Request.AppendAndRead(
                        LogEntry.registration(0),
                        List.of(new Request.ConditionalRead(7, List.of(KEY), List.of(-1L), 0, -3))),
                new Request.InvalidationAck(-3, 9, true),
                new Request.AccessSample(Map.of(7L, List.of(KEY, Bytes.EMPTY, KEY), -8L, List.of())),
                new CatalogRequest.Caches(),
                new CatalogRequest.CachesProbe(-7),
                new Request.Relay("b:1"),
                new Request.Fence(),
                new StreamRequest.Keys(7, ReadLevel.EVENTUAL, 0),
                new StreamRequest.Subscribe(7),
                new StreamRequest.Resume(7, null),
                new StreamRequest.Resume(7, new ChangeCursor(new ClusterId(1, 2), 3, 4, 5)),
                new StreamRequest.Watch(List.of(7L)),
                new StreamRequest.ReadChanges(7, new ChangeCursor(new ClusterId(1, 2), 3, 4, 5), null),
                new StreamRequest.Progress(-7, 12, 1000),
                new StatusRequest.Status(),
                new StatusRequest.Activity(),
                new StatusRequest.Usage(),
                new PeerRequest.Readiness(7),
                new Request.PreferLeader(),
                new CatalogRequest.SomeCaches(List.of("a"), List.of(7L)),
                new CatalogRequest.SomeCachesProbe(List.of(7L), 1),
                new StatusRequest.Introduction(
                        "c", "0.7.0", List.of(new CertificateValidity(CertificateValidity.Kind.AUTHORITY, 1, 2))),
                new StatusRequest.Diagnostics(List.of("m")),
                new StatusRequest.AbsenceCause(7, Bytes.wrap(new byte[] {1})),
                new StatusRequest.Releases(List.of("m")),
                new StatusRequest.UsageReport(
                        Map.of(7L, new ReadCounts(1, 2)),
                        List.of(new RoleUse("r", "R", 1, Map.of("absent", 2L), 4, 3))),
                new StatusRequest.ReportingProbe(Map.of("r", new RegionUse(1, 2, 3, 4, 5))),
                new AdminRequest.AddMember(N),
                new AdminRequest.RemoveMember("m"),
                new AdminRequest.Transfer(""),
                new AdminRequest.RaiseLevel(2),
                new StatusRequest.Memory(),
                new CatalogRequest.ServerDefinition("c"),
                new Request.Forward(LogEntry.registration(0)),
                new CatalogRequest.Shard(),
                new AdminRequest.ChangeShards(new ShardChange(ShardChange.Kind.ADD, "b", List.of("h:1"), true)),
                new AdminRequest.Export(-7, 3, null),
                new AdminRequest.Export(-7, 3, KEY),
                new AdminRequest.Recover(),
                new StreamRequest.OpenStream(new StreamRequest.Backup(), true, null, 1),
                new StreamRequest.OpenStream(
                        new StreamRequest.Subscribe(3),
                        false,
                        new StreamFilter(7, Set.of(Change.Kind.CREATED), true),
                        1 << 20),
                new StreamRequest.StreamCredit(5),
                new StreamRequest.CancelStream(),
                new StreamRequest.WatchHistory(),
                new AdminRequest.PreviewRecovery(),
                new AdminRequest.PreviewRemoval("m"),
                new PeerRequest.Starting(new Member("m", "h", 1)),
                new AdminRequest.ReplaceVoter("m"),
                new AdminRequest.Snapshot("m"),
                new StreamRequest.Backup(),
                new PeerRequest.Fetch(5, -1, -1, 0),
                new PeerRequest.Fetch(5, 2, 7, 1 << 20),
                new Request.Token("0123456789abcdef"));
    }

    static Stream<Response> responses() {
        return Stream.of(
                new Response.Done(),
                new Response.Fragment(9, Bytes.wrap(new byte[] {1, 2})),
                new Response.Preview("x"),
                new Response.History(new ClusterId(1, 2), new Epochs(List.of(new Epochs.Epoch(3, 4, 5))), 6),
                new Response.NotLeader(null),
                new Response.NotLeader(N),
                new Response.Evicted(3, 77),
                new Response.ChangePage(
                        true,
                        List.of(new Change(Change.Kind.CLEARED, 7, Bytes.EMPTY, null, null, 4)),
                        new ChangeCursor(new ClusterId(1, 2), 3, 4, 5),
                        6),
                new Response.Watched(List.of(7L)),
                new Response.Readiness(true),
                new Response.AbsenceCause(Change.Kind.EVICTED),
                new Response.AbsenceCause(null),
                new Response.Releases(Map.of("m", "0.6.0")),
                new Response.Diagnostics(Map.of(
                        "m",
                        new MemberDiagnostics(
                                List.of(new MemberDiagnostics.Connection("c", null, "0.7.0", 3, List.of())),
                                4,
                                5,
                                List.of(new CertificateValidity(CertificateValidity.Kind.AUTHORITY, 1, 2))))),
                new Response.Usage(new MemberUsage(
                        Map.of("r", new ReadCounts(1, 2)),
                        List.of(new RoleUse("r", "R", 1, Map.of("absent", 2L), 4, 3)))),
                new Response.Failed(Response.Failed.Kind.REJECTED, "NO_SUCH_CACHE", "none"),
                new Response.ProbeResult(
                        WITH_CLIENTS,
                        1,
                        2,
                        true,
                        -1,
                        List.of(M),
                        "m",
                        List.of(N),
                        List.of(),
                        new Response.Details(ClusterId.NONE, 3)),
                new Response.ProbeResult(
                        WITH_CLIENTS,
                        1,
                        2,
                        true,
                        5,
                        List.of(M),
                        "m",
                        List.of(N),
                        List.of(N),
                        new Response.Details(new ClusterId(-7, 1), 3)),
                new Response.Status(new ClusterStatus("x", null, 2, List.of(STATUS), "0123456789abcdef")),
                new Response.Position(-1, 8),
                new Response.Memory(MEMORY, new DataBounds(8, 9, 10)),
                new Response.ServerDefinition(
                        CacheProperty.MAX_ENTRIES.withOrigin(CacheDefinition.named("c"), "server")),
                new Response.Status(new ClusterStatus("x", null, 2, List.of(STATUS.withMemory(MEMORY), STATUS))),
                new Response.Appended(
                        new Applied(
                                Applied.Result.REPEATED,
                                List.of(List.of(new Outcome(Outcome.Status.HELD, 1, KEY, 2))),
                                List.of()),
                        40,
                        0),
                new Response.Appended(new Applied(Applied.Result.APPLIED, List.of(), List.of()), 40, 3),
                new Response.Entries(Arrays.asList(ENTRY, null), 3, 4, 5),
                new Response.Entries(List.of(), 3, 4, 5, 6),
                new Response.Status(new ClusterStatus("x", null, 2, List.of(), "ab", 2)),
                new Response.ProbeResult(
                        STATUS,
                        1,
                        2,
                        true,
                        5,
                        List.of(),
                        null,
                        List.of(),
                        List.of(),
                        new Response.Details(new ClusterId(7, 1), 3, 2, 6)),
                new Response.LeaseGrant(-3, 1_000_000, null),
                new Response.ConditionalEntries(
                        new Response.Entries(Arrays.asList(ENTRY, null), 3, 4, 5, 6), List.of(true, false), -2),
                new Response.AppendedAndRead(
                        new Response.Appended(new Applied(Applied.Result.APPLIED, List.of(), List.of()), 3, 0),
                        List.of(new Response.ConditionalEntries(
                                new Response.Entries(List.of(ENTRY), 3, 4, 5, 6), List.of(true), -2))),
                new Response.LeaseGrant(0, 5, DROP),
                DROP,
                new Response.CacheList(
                        List.of(new Response.SizedCache(new CacheInfo(4, CacheDefinition.named("c")), 5)), 6, 7),
                new Response.Keys(List.of(KEY)),
                new Response.Changes(true, List.of(new Change(Change.Kind.UPDATED, 1, KEY, ENTRY, null, 5)), 6, 7),
                new Response.SnapshotChunk(2, 7, 1 << 30, KEY, Bytes.EMPTY),
                new Response.Status(new ClusterStatus("x", null, 2, List.of(STATUS))),
                new Response.Status(new ClusterStatus("x", null, 2, List.of(STATUS, WITH_CLIENTS))),
                new Response.Activity(
                        new ClientActivity(1, 2, 3, 4), Map.of("m", 5L), Map.of("r", new RegionUse(1, 2, 3, 4, 5))),
                new Response.Status(new ClusterStatus(
                        "x",
                        null,
                        2,
                        List.of(STATUS.withActivity(
                                new ClientActivity(1, 2, 3, 4), "slow", Map.of("r", new RegionUse(1, 2, 3, 4, 5)))))),
                new Response.BackupChunk(Bytes.wrap(new byte[] {1, 2})),
                new Response.Shard(ShardSamples.STATE, 16),
                new Response.Shard(ShardSamples.DETAILED_STATE, 16),
                new Response.ShardEffects(List.of("loses")),
                new Response.Exported(null),
                new Response.Exported(ShardSamples.CHUNK),
                new Response.Failed(Response.Failed.Kind.REJECTED, Reason.NOT_OWNER.name(), "moved"),
                new Response.Appended(
                        new Applied(
                                Applied.Result.APPLIED,
                                List.of(List.of(new Outcome(Outcome.Status.MOVED, 0, null, 0))),
                                List.of()),
                        40,
                        0),
                new Response.Changes(
                        false,
                        Stream.of(Change.Kind.SLOTS_RELEASED, Change.Kind.SLOTS_ACTIVATED, Change.Kind.SLOTS_CLEARED)
                                .map(kind -> new Change(kind, -7, KEY, null, null, 5))
                                .toList(),
                        6,
                        7));
    }

    private static final String CONTEXT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] array = new byte[buffer.remaining()];
        buffer.get(array);
        return array;
    }

    @ParameterizedTest
    @MethodSource("requests")
    void requestsRoundTrip(Request request) {
        assertThat(RequestCodec.decode(RequestCodec.encode("cluster", request)))
                .isEqualTo(new RequestCodec.DecodedRequest("cluster", request, null, Envelope.ANY));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void requestsCarryTheTraceContext(Request request) {
        ByteBuffer plain = RequestCodec.encode("cluster", request);
        assertThat(RequestCodec.decode(RequestCodec.traced(plain, CONTEXT)))
                .isEqualTo(new RequestCodec.DecodedRequest("cluster", request, CONTEXT, Envelope.ANY));
        assertThat(RequestCodec.decode(plain))
                .isEqualTo(new RequestCodec.DecodedRequest("cluster", request, null, Envelope.ANY));
    }

    @ParameterizedTest
    @MethodSource("responses")
    void responsesRoundTrip(Response response) {
        assertThat(ResponseCodec.decode(ResponseCodec.encode(response))).isEqualTo(response);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void rejectsTruncatedMessages(Request request) {
        byte[] whole = bytes(RequestCodec.encode("cluster", request));
        for (int length = 0; length < whole.length; length++) {
            ByteBuffer cut = ByteBuffer.wrap(Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> RequestCodec.decode(cut)).isInstanceOf(CorruptDataException.class);
        }
    }

    @Test
    void anOversizedUsageReportIsRefused() {
        List<RoleUse> roles =
                Collections.nCopies(StatusRequest.UsageReport.MAX_ITEMS + 1, new RoleUse("r", "R", 1, Map.of(), 0, 0));
        ByteBuffer bytes = RequestCodec.encode("cluster", new StatusRequest.UsageReport(Map.of(), roles));

        assertThatThrownBy(() -> RequestCodec.decode(bytes)).isInstanceOf(CorruptDataException.class);
    }

    @Test
    void anotherVersionIsNamed() {
        byte[] bytes = bytes(RequestCodec.encode("cluster", new StatusRequest.Status()));
        bytes[0] = 9;
        assertThatThrownBy(() -> RequestCodec.decode(ByteBuffer.wrap(bytes)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("version 9")
                .hasMessageContaining("version 1");
    }

    @Test
    @Tag("slow")
    void anyBytesAreReadOrRefused() {
        Random random = new Random(1);
        for (int i = 0; i < 200_000; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            if (bytes.length > 0 && i % 2 == 0) {
                bytes[0] = RequestCodec.VERSION;
            }
            try {
                var _ = i % 4 < 2
                        ? RequestCodec.decode(ByteBuffer.wrap(bytes))
                        : ResponseCodec.decode(ByteBuffer.wrap(bytes));
            } catch (CorruptDataException e) {
                assertThat(e).hasMessageContaining("");
            }
        }
    }

    @Test
    void aStatusKeepsItsRegionsWithoutClientActivity() {
        MemberStatus member = new MemberStatus(Member.parse("m=h:1"), Role.FOLLOWER, 3, 4, 4, 0, 1, 5, null)
                .withActivity(null, null, Map.of("r", new RegionUse(1, 2, 3, 4, 5)));
        Response status = new Response.Status(new ClusterStatus("x", null, 2, List.of(member)));

        assertThat(ResponseCodec.decode(ResponseCodec.encode(status))).isEqualTo(status);
    }
}
