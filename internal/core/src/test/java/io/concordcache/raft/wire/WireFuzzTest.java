package io.concordcache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.fuzz.Fuzz;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Arbitrary bytes from the network or disk are decoded or rejected safely. */
@Tag("sampled")
@Tag("slow")
class WireFuzzTest {
    private static final int SAMPLES = 400;
    /** Fixes the generated samples, so that an input's number reproduces a failure. */
    private static final String SEED = "1";

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] array = new byte[buffer.remaining()];
        buffer.get(array);
        return array;
    }

    private static List<LogEntry> entries() {
        return WireArbitraries.entries().sampleStream().limit(SAMPLES).toList();
    }

    @Property(tries = 1, seed = SEED)
    void logEntries() throws Exception {
        List<byte[]> valid = entries().stream()
                .map(CommandCodec::encode)
                .map(WireFuzzTest::bytes)
                .toList();
        new Fuzz<>("log entries", valid, bytes -> CommandCodec.decode(ByteBuffer.wrap(bytes)))
                .refusing(CorruptDataException.class)
                .then(entry -> assertThat(CommandCodec.decode(CommandCodec.encode(entry)))
                        .isEqualTo(entry))
                .run();
    }

    @Property(tries = 1, seed = SEED)
    void chunkedCommands() throws Exception {
        List<byte[]> valid = WireArbitraries.command()
                .filter(command -> !(command instanceof Command.Part) && !(command instanceof ControlCommand.Register))
                .sampleStream()
                .limit(SAMPLES)
                .map(command -> EncodedCommands.of(command).unwrap())
                .toList();
        new Fuzz<>("commands that come in parts", valid, bytes -> CommandCodec.decodeCommand(Bytes.wrap(bytes)))
                .refusing(CorruptDataException.class)
                .then(command -> assertThat(CommandCodec.decodeCommand(EncodedCommands.of(command)))
                        .isEqualTo(command))
                .run();
    }

    @Property(tries = 1, seed = SEED)
    void requests() throws Exception {
        List<byte[]> valid = Stream.concat(
                        RpcCodecTest.requests(), entries().stream().map(entry -> new Request.Append(entry.at(0), "m")))
                .map(request -> RequestCodec.encode("cluster", request))
                .flatMap(request ->
                        Stream.of(bytes(request.duplicate()), bytes(RequestCodec.traced(request, "00-ab-01"))))
                .toList();
        new Fuzz<>("requests", valid, bytes -> RequestCodec.decode(ByteBuffer.wrap(bytes)))
                .refusing(CorruptDataException.class)
                .then(read -> assertThat(RequestCodec.decode(encode(read)))
                        .extracting("cluster", "request", "trace")
                        .containsExactly(read.cluster(), read.request(), read.trace()))
                .run();
    }

    private static ByteBuffer encode(RequestCodec.DecodedRequest read) {
        ByteBuffer request = RequestCodec.encode(read.cluster(), read.request());
        return read.trace() == null ? request : RequestCodec.traced(request, read.trace());
    }

    @Property(tries = 1, seed = SEED)
    void responses() throws Exception {
        List<byte[]> valid = RpcCodecTest.responses()
                .map(response -> bytes(ResponseCodec.encode(response)))
                .toList();
        new Fuzz<>("responses", valid, bytes -> ResponseCodec.decode(ByteBuffer.wrap(bytes)))
                .refusing(CorruptDataException.class)
                .then(response -> assertThat(ResponseCodec.decode(ResponseCodec.encode(response)))
                        .isEqualTo(response))
                .run();
    }

    private static byte[] encode(Outcome outcome) {
        ByteWriter out = new ByteWriter(64);
        OutcomeCodec.write(out, outcome);
        return bytes(out.written());
    }

    private static Outcome decode(byte[] bytes) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
        Outcome outcome = OutcomeCodec.read(in);
        in.expectEnd();
        return outcome;
    }

    @Property(tries = 1, seed = SEED)
    void outcomes() throws Exception {
        List<byte[]> valid = new ArrayList<>();
        for (Outcome.Status status : Outcome.Status.values()) {
            valid.add(encode(new Outcome(status, 0, null, 0)));
            valid.add(encode(new Outcome(status, 77, Bytes.wrap(new byte[] {1, 2, 3}), Long.MAX_VALUE)));
        }
        new Fuzz<>("outcomes", valid, WireFuzzTest::decode)
                .refusing(CorruptDataException.class)
                .then(outcome -> assertThat(decode(encode(outcome))).isEqualTo(outcome))
                .run();
    }

    /** Returns {@link SnapshotCodecTest#sample} plus the records that it lacks. */
    private static CacheMachine full() {
        CacheMachine machine = SnapshotCodecTest.sample();
        ClientId client = new ClientId(1, 2);
        long cache = machine.state().caches().get(0).id();
        Bytes key = Bytes.wrap(new byte[] {5});
        machine.apply(new LogEntry(
                1_003,
                client,
                3,
                1,
                List.of(
                        new ControlCommand.RenewLease("m1", 7, 1_000),
                        new SoftLockCommand.SoftLock(
                                new LockId(8, 1), 500, List.of(new Slot(cache, key)), List.of(cache)),
                        new LoadCommand.Invalidate(new Slot(cache, key)),
                        new SoftLockCommand.SoftUnlock(new LockId(8, 2), List.of(), List.of()),
                        new Command.Part(0, 0, 2, Bytes.wrap(new byte[] {1, 2, 3})))));
        return machine;
    }

    /** Uses a valid digest; other tests cover an invalid one. */
    @Property(tries = 1, seed = SEED)
    void snapshots() throws Exception {
        Path file = Files.createTempFile("concord-fuzz-", ".snapshot");
        try {
            List<byte[]> valid = List.of(
                    SnapshotCodecTest.write(full()),
                    SnapshotCodecTest.write(GoldenSamples.machineWithFloors()),
                    SnapshotCodecTest.write(ShardSamples.machine()),
                    SnapshotCodecTest.write(ShardSamples.suspendedMachine()),
                    SnapshotCodecTest.write(SnapshotCodecTest.sample()),
                    SnapshotCodecTest.write(new CacheMachine(CommandCodec::decodeCommand)));
            new Fuzz<>("snapshots", valid, bytes -> read(file, bytes))
                    .refusing(CorruptDataException.class)
                    .allocating(200, 1_000_000) // includes the file buffers
                    .then(machine -> {
                        byte[] again = SnapshotCodecTest.write(machine);
                        assertThat(SnapshotCodecTest.write(read(file, again))).isEqualTo(again);
                    })
                    .run();
        } finally {
            Files.delete(file);
        }
    }

    private static CacheMachine read(Path file, byte[] bytes) throws IOException {
        Files.write(file, bytes.length > SnapshotFiles.DIGEST_LENGTH ? SnapshotFiles.withDigest(bytes) : bytes);
        return SnapshotCodec.read(file, "cluster");
    }
}
