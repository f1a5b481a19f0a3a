package io.concordcache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.ReadLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that bytes written by earlier releases stay readable. The files are append-only: changing a line changes the
 * format, which needs a new version.
 *
 * <p>{@code messages.txt} was written by 0.1.0. {@code messages-0.2.0.txt} holds the samples of {@link RpcCodecTest},
 * encoded by commit 09af6111, each request also with a trace context. Both releases write the same log entries and
 * snapshots. {@code messages-0.3.0.txt} and the log entries and snapshots of level 2 hold the bytes of commit e16e0ba6;
 * {@code messages-0.4.0.txt} and those of level 3 hold the bytes of commit 740286a3; {@code messages-0.5.0.txt} and those
 * of level 4 the bytes of commit ca1264cb; {@code messages-0.6.0.txt} those of commit 8cfa072e, which adds no level.
 * {@code messages-0.7.0.txt} holds the messages that 0.7.0 (commit eaa78c9f) adds.
 */
class GoldenBytesTest {
    static final List<String> SNAPSHOTS = List.of(
            "snapshot-1.hex",
            "snapshot-2.hex",
            "snapshot-2-shards.hex",
            "snapshot-2-locks.hex",
            "snapshot-3-shards.hex",
            "snapshot-4-epochs.hex",
            "snapshot-4-prefixes.hex",
            "snapshot-4-floors.hex",
            "snapshot-4-partition-expiry.hex",
            "snapshot-4-evictions.hex",
            "snapshot-5.hex");

    private static final String CLUSTER = "cluster";
    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    /** The tag of a request follows the version, the length of the cluster name, and the name. */
    private static final int REQUEST_TAG_OFFSET = 2 + CLUSTER.length();

    /** The tags of the requests that only releases before 0.7.0 send. */
    private static final Set<String> RETIRED_REQUESTS = Set.of("STATUS", "LEASE", "SHARD");

    /** The tags of the responses that only such releases send or ask for. */
    private static final Set<String> RETIRED_RESPONSES =
            Set.of("HERE", "HERE_WITH_CLIENTS", "HERE_WITH_REPLICAS", "KEPT", "KEPT_WITH_STAMP");

    /** What release 0.7.0 means by the tags that this release reads, but does not write. */
    private static final Map<String, Request> SYNONYMS = Map.of(
            "STATUS_WITH_CLIENTS",
            new StatusRequest.Status(),
            "READ_UNDER_LEASE",
            new Request.Read(7, List.of(Bytes.wrap(new byte[] {1, 2})), ReadLevel.LINEARIZABLE, 0));

    private static String resource(String name) throws IOException {
        try (InputStream in = GoldenBytesTest.class.getResourceAsStream("/golden/" + name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    static byte[] snapshot(String name) throws IOException {
        return HexFormat.of().parseHex(resource(name).strip());
    }

    static List<LogEntry> goldenEntries() throws IOException {
        return entries(resource("log-entries.txt").lines().toList());
    }

    private static List<LogEntry> entries(List<String> lines) {
        List<LogEntry> entries = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("#") || line.isBlank()) {
                continue;
            }
            byte[] bytes = HexFormat.of().parseHex(line.substring(line.indexOf(": ") + 2));
            LogEntry entry = CommandCodec.decode(ByteBuffer.wrap(bytes));
            assertThat(CommandCodecTest.array(CommandCodec.encode(entry)))
                    .as(line)
                    .isEqualTo(bytes);
            assertThat(entry.toString()).as(line).isNotEmpty();
            entries.add(entry);
        }
        return entries;
    }

    @Test
    void oldLogEntriesRoundTrip() throws IOException {
        Set<Class<?>> met = new HashSet<>();
        for (LogEntry entry : goldenEntries()) {
            for (Command command : entry.commands()) {
                met.add(command.getClass());
                List<Command.Write> writes = command instanceof Command.Batch batch
                        ? batch.writes()
                        : command instanceof Command.Write write ? List.of(write) : List.of();
                for (Command.Write write : writes) {
                    met.add(write.when().getClass());
                    met.add(write.then().getClass());
                }
            }
        }
        for (Class<?> sealed : List.of(Command.class, Condition.class, Mutation.class)) {
            assertThat(met).as("a golden line for each").containsAll(ShardSamples.casesOf(sealed));
        }
    }

    /** A member stops at an entry that it cannot read, so what 0.2.0 lacks must need a higher feature level. */
    @Test
    void level1HasOnlyItsOriginalCommands() throws IOException {
        List<String> lines = resource("log-entries.txt").lines().toList();
        int end = lines.indexOf("# So far 0.2.0 reads, too.");

        assertThat(entries(lines.subList(0, end)))
                .flatMap(LogEntry::commands)
                .allMatch(command -> command.level() == 1);
        assertThat(entries(lines.subList(end, lines.size())))
                .flatMap(LogEntry::commands)
                .isNotEmpty()
                .allMatch(command -> command.level() > 1 || command instanceof ControlCommand.SetLevel);
    }

    private static List<byte[]> messagesOfAllReleases(String kind) throws IOException {
        return Stream.of(
                        messages(kind, "messages.txt"),
                        messages(kind, "messages-0.2.0.txt"),
                        messages(kind, "messages-0.3.0.txt"),
                        messages(kind, "messages-0.4.0.txt"),
                        messages(kind, "messages-0.5.0.txt"),
                        messages(kind, "messages-0.6.0.txt"),
                        messages(kind, "messages-0.7.0.txt"))
                .flatMap(List::stream)
                .toList();
    }

    private static List<byte[]> messages(String kind, String file) throws IOException {
        return resource(file)
                .lines()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> HexFormat.of().parseHex(line.substring(line.indexOf(": ") + 2)))
                .toList();
    }

    private static List<String> tags(String tagEnum) throws ClassNotFoundException {
        return Stream.of(Class.forName(Request.class.getPackageName() + "." + tagEnum)
                        .getEnumConstants())
                .map(Object::toString)
                .toList();
    }

    private static void assertRetired(ThrowingCallable decoding) {
        assertThatThrownBy(decoding).isInstanceOf(CorruptDataException.class).hasMessageContaining("older than 0.7.0");
    }

    @Test
    void eachRequestRoundTripsOrIsRefusedAsRetired() throws Exception {
        List<String> tags = tags("RequestCodec$RequestTag");
        assertThat(messagesOfAllReleases("request")).isNotEmpty().allSatisfy(bytes -> {
            String tag = tags.get(bytes[REQUEST_TAG_OFFSET]);
            if (RETIRED_REQUESTS.contains(tag)) {
                assertRetired(() -> RequestCodec.decode(ByteBuffer.wrap(bytes)));
                return;
            }
            RequestCodec.DecodedRequest read = RequestCodec.decode(ByteBuffer.wrap(bytes));
            assertThat(read).isEqualTo(new RequestCodec.DecodedRequest(CLUSTER, read.request(), null, null));
            if (SYNONYMS.containsKey(tag)) {
                assertThat(read.request()).isEqualTo(SYNONYMS.get(tag));
            } else {
                assertThat(RpcCodecTest.requests()).contains(read.request());
                assertThat(CommandCodecTest.array(RequestCodec.encode(CLUSTER, read.request())))
                        .as("after the envelope")
                        .endsWith(bytes);
            }
        });
    }

    @Test
    void tracedRequestsRoundTrip() throws Exception {
        List<String> tags = tags("RequestCodec$RequestTag");
        String file = "messages-0.2.0.txt";
        assertThat(messages("traced", file)).zipSatisfy(messages("request", file), (traced, plain) -> {
            assertThat(CommandCodecTest.array(RequestCodec.traced(ByteBuffer.wrap(plain), TRACE)))
                    .isEqualTo(traced);
            if (RETIRED_REQUESTS.contains(tags.get(plain[REQUEST_TAG_OFFSET]))) {
                assertRetired(() -> RequestCodec.decode(ByteBuffer.wrap(traced)));
            } else {
                Request request = RequestCodec.decode(ByteBuffer.wrap(plain)).request();
                assertThat(RequestCodec.decode(ByteBuffer.wrap(traced)))
                        .isEqualTo(new RequestCodec.DecodedRequest(CLUSTER, request, TRACE, null));
            }
        });
    }

    @Test
    void eachResponseRoundTripsOrIsRefusedAsRetired() throws Exception {
        List<String> tags = tags("ResponseCodec$ResponseTag");
        assertThat(messagesOfAllReleases("response")).isNotEmpty().allSatisfy(bytes -> {
            if (RETIRED_RESPONSES.contains(tags.get(bytes[0]))) {
                assertRetired(() -> ResponseCodec.decode(ByteBuffer.wrap(bytes)));
                return;
            }
            Response read = ResponseCodec.decode(ByteBuffer.wrap(bytes));
            assertThat(RpcCodecTest.responses()).contains(read);
            assertThat(CommandCodecTest.array(ResponseCodec.encode(read))).isEqualTo(bytes);
        });
    }

    @Test
    void envelopesRoundTrip() throws IOException {
        Envelope envelope = new Envelope(new ClusterId(0x0123456789abcdefL, 2), "m1");
        Request request = new PeerRequest.Position("m2");
        assertThat(messagesOfAllReleases("envelope")).singleElement().satisfies(bytes -> {
            assertThat(RequestCodec.decode(ByteBuffer.wrap(bytes)))
                    .isEqualTo(new RequestCodec.DecodedRequest(CLUSTER, request, null, envelope));
            assertThat(CommandCodecTest.array(RequestCodec.encode(CLUSTER, envelope, request)))
                    .isEqualTo(bytes);
        });
    }

    /** Put the lines of a new tag into a file for the release that adds it, and read it in {@link #messagesOfAllReleases} too. */
    @Test
    void everyTagHasAGoldenMessage() throws IOException, ClassNotFoundException {
        assertCovers("RequestCodec$RequestTag", messagesOfAllReleases("request"), REQUEST_TAG_OFFSET);
        assertCovers("ResponseCodec$ResponseTag", messagesOfAllReleases("response"), 0);
    }

    private static void assertCovers(String tagEnum, List<byte[]> messages, int offset) throws ClassNotFoundException {
        List<String> tags = tags(tagEnum);
        assertThat(messages.stream().map(bytes -> tags.get(bytes[offset])))
                .as("a golden line for each " + tagEnum)
                .containsAll(tags);
    }

    /** Compares the first lines with their expected decoded values. */
    @Test
    void oldLogEntriesDecodeToTheExpectedValues() throws IOException {
        assertThat(goldenEntries())
                .startsWith(GoldenSamples.ENTRIES.toArray(new LogEntry[0]))
                .containsSequence(GoldenSamples.LEVEL_4_ENTRIES);
    }

    /** It pins the hash of keys, too. */
    @Test
    void aLevel2SnapshotRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-2.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot-2.bin"), bytes), "cluster");
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(SnapshotCodecTest.sampleAtLevel2())).isEqualTo(bytes);
    }

    /** It pins the hash slots of keys, too. */
    @Test
    void aSnapshotOfAShardRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-2-shards.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), "cluster");
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(ShardSamples.machine())).isEqualTo(bytes);
        assertThat(read.state().shards().describe(0))
                .isEqualTo(ShardSamples.machine().state().shards().describe(0));
    }

    @Test
    void aSnapshotWithSoftLocksLeasesAndATransferRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-2-locks.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), "cluster");
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(GoldenSamples.machineWithLocks())).isEqualTo(bytes);
    }

    @Test
    void everyShardStepDecodesToItsSample() throws IOException {
        assertThat(goldenEntries())
                .flatMap(LogEntry::commands)
                .containsAll(
                        ShardSamples.STEPS.stream().map(Command.Sharding::new).toList());
        assertThat(ShardSamples.STEPS)
                .<Class<?>>map(Object::getClass)
                .containsExactlyInAnyOrderElementsOf(ShardSamples.casesOf(ShardCommand.class));
    }

    @Test
    void anOldSnapshotRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-1.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot-1.bin"), bytes), "cluster");
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(SnapshotCodecTest.sample())).isEqualTo(bytes);
    }

    @Test
    void aSnapshotOfASuspendedShardRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-3-shards.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), "cluster");
        assertThat(read.state().shards().isSuspended()).isTrue();
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(ShardSamples.suspendedMachine())).isEqualTo(bytes);
    }

    @Test
    void aSnapshotWithEpochsRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-4-epochs.hex");
        Path file = Files.write(directory.resolve("snapshot.bin"), bytes);
        Epochs epochs = SnapshotCodec.readEpochs(file);
        assertThat(epochs.all()).containsExactly(new Epochs.Epoch(3, 4, 5));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(SnapshotCodec.read(file, CLUSTER).view(), CLUSTER, epochs, written);
        assertThat(written.toByteArray()).isEqualTo(bytes);
    }

    @Test
    void aSnapshotWithVersionFloorsRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-4-floors.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), "cluster");
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(GoldenSamples.machineWithFloors())).isEqualTo(bytes);
    }

    @Test
    void aSnapshotKeepsLevel5(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-5.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), "cluster");
        assertThat(read.state().level()).isEqualTo(5);
        assertThat(SnapshotCodecTest.write(GoldenSamples.machineAtLevel5())).isEqualTo(bytes);
    }

    @Test
    void aSnapshotWithPrefixLocksRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-4-prefixes.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), "cluster");
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(GoldenSamples.machineWithPrefixes())).isEqualTo(bytes);
    }

    /** It has its own file, because the command is readable at level 2 and only its attributes need level 4. */
    @Test
    void aDefineWithAChangedExpiryRoundTrips() throws IOException {
        assertThat(entries(resource("log-entries-4-attributes.txt").lines().toList()))
                .containsExactly(GoldenSamples.DEFINE_WITH_CHANGED_EXPIRY);
    }

    @Test
    void aSnapshotWithThePartitionsChangedExpiryRoundTrips(@TempDir Path directory) throws IOException {
        byte[] bytes = snapshot("snapshot-4-partition-expiry.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), CLUSTER);
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(GoldenSamples.machineWithChangedExpiry()))
                .isEqualTo(bytes);
        CacheDefinition inForce = read.state().cache(GoldenSamples.PARTITION).definition();
        assertThat(inForce.expiry()).isEqualTo(GoldenSamples.ACCESSED);
        assertThat(inForce.attributes()).containsEntry("expiry", "by rule");
    }

    /** The eviction is ten seconds old, and rejects only the extension of an earlier read. */
    @ParameterizedTest
    @CsvSource({"15000, false", "5000, true"})
    void aSnapshotWithAnEvictionRoundTrips(long readAgoMillis, boolean isExtended, @TempDir Path directory)
            throws IOException {
        byte[] bytes = snapshot("snapshot-4-evictions.hex");
        CacheMachine read = SnapshotCodec.read(Files.write(directory.resolve("snapshot.bin"), bytes), CLUSTER);
        assertThat(SnapshotCodecTest.write(read)).isEqualTo(bytes);
        assertThat(SnapshotCodecTest.write(GoldenSamples.machineWithAnEviction()))
                .isEqualTo(bytes);
        assertThat(GoldenSamples.extendsAfterTheEviction(read, readAgoMillis)).isEqualTo(isExtended);
    }
}
