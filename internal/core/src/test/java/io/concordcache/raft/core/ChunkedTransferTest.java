package io.concordcache.raft.core;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.EncodedCommands;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A chunked command is applied atomically with its last chunk, or not at all. */
class ChunkedTransferTest {
    private final SingleClientDriver client = new SingleClientDriver();
    private long cache;
    private Command.Batch whole;
    private Bytes bytes;

    @BeforeEach
    void makeABatch() {
        cache = client.create(CacheDefinition.named("c"));
        whole = new Command.Batch(cache, List.of(put("a", "1"), put("b", "2")));
        bytes = EncodedCommands.of(whole);
        client.changes.clear();
    }

    private Command.Write put(String key, String value) {
        return new Command.Write(
                cache,
                SingleClientDriver.bytes(key),
                Condition.ANY,
                new Mutation.Put(SingleClientDriver.bytes(value), Expiry.ETERNAL));
    }

    private Command.Part part(long transfer, int index, int count) {
        int size = (bytes.length() + count - 1) / count;
        byte[] content = Arrays.copyOfRange(bytes.unwrap(), index * size, Math.min(bytes.length(), (index + 1) * size));
        return new Command.Part(transfer, index, count, Bytes.wrap(content));
    }

    @Test
    void theLastChunkAppliesTheWholeCommand() {
        long id = client.one(part(0, 0, 3)).afterVersion();
        assertThat(client.one(part(id, 1, 3)).held()).isTrue();
        assertThat(client.changes).isEmpty();
        assertThat(client.machine.state().size(cache)).isZero();

        List<Outcome> outcomes = client.apply(part(id, 2, 3)).outcomes().get(0);
        assertThat(outcomes).hasSize(2).allMatch(Outcome::held);
        assertThat(outcomes.stream().map(Outcome::afterVersion).distinct()).hasSize(1);
        assertThat(client.kinds()).containsExactly(Change.Kind.CREATED, Change.Kind.CREATED);
        assertThat(client.machine.state().size(cache)).isEqualTo(2);
    }

    @Test
    void anOutOfOrderChunkFailsAndTheTransferContinues() {
        long id = client.one(part(0, 0, 3)).afterVersion();
        assertThat(client.one(part(id, 2, 3)).status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(client.one(part(id, 1, 4)).status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(client.one(part(id + 1, 1, 3)).status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(client.one(part(id, 1, 3)).held()).isTrue();
        assertThat(client.one(part(id, 2, 3)).held()).isTrue();
        assertThat(client.machine.state().size(cache)).isEqualTo(2);
    }

    @Test
    void transfersDoNotMix() {
        long one = client.one(part(0, 0, 2)).afterVersion();
        long two = client.one(part(0, 0, 2)).afterVersion();
        assertThat(two).isNotEqualTo(one);
        assertThat(client.one(part(one, 1, 2)).held()).isTrue();
        assertThat(client.one(part(one, 1, 2)).status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(client.one(part(two, 1, 2)).held()).isTrue();
    }

    @Test
    void aTransferThatTakesTooLongIsDropped() {
        long id = client.one(part(0, 0, 2)).afterVersion();
        client.clock += CacheState.TRANSFER_MILLIS;
        assertThat(client.one(part(id, 1, 2)).status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(client.machine.state().transfers()).isEmpty();
        assertThat(client.machine.state().size(cache)).isZero();
    }

    @Test
    void aSnapshotIncludesReceivedChunks(@TempDir Path directory) throws IOException {
        long id = client.one(part(0, 0, 3)).afterVersion();
        client.one(part(id, 1, 3));
        Path file = directory.resolve("snapshot");
        try (StateView view = client.machine.view();
                OutputStream out = Files.newOutputStream(file)) {
            SnapshotCodec.write(view, "c", out);
        }
        CacheMachine resumed = SnapshotCodec.read(file, "c");
        assertThat(new SingleClientDriver(resumed)
                        .apply(part(id, 2, 3))
                        .outcomes()
                        .get(0))
                .hasSize(2);
        assertThat(resumed.state().size(cache)).isEqualTo(2);
    }

    @Test
    void theCommandIsKnownBeforeItsLastChunkIsApplied() {
        CacheState state = client.machine.state();
        assertThat(state.completedBy(new Command.Part(0, 0, 1, bytes))).isEqualTo(whole);
        long id = client.one(part(0, 0, 3)).afterVersion();
        assertThatThrownBy(() -> state.completedBy(part(id, 2, 3))).isInstanceOf(IllegalStateException.class);
        assertThat(client.one(part(id, 1, 3)).held()).isTrue();
        assertThat(state.completedBy(part(id, 2, 3))).isEqualTo(whole);
        Command.Part garbage = new Command.Part(id, 2, 3, SingleClientDriver.bytes("garbage"));
        assertThatThrownBy(() -> state.completedBy(garbage)).isInstanceOf(CorruptDataException.class);

        assertThat(client.apply(part(id, 2, 3)).outcomes().get(0)).allMatch(Outcome::held);
        // A duplicate: the transfer is complete, and its id is never reused.
        assertThat(state.completedBy(part(id, 2, 3))).isNull();
        // A transfer that may start before this chunk is applied.
        assertThatThrownBy(() -> state.completedBy(part(state.lastStamp() + 1, 2, 3)))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> state.completedBy(part(state.lastStamp(), 2, 3)))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aValidatedCommandIsNotDecodedAgain() {
        List<Bytes> read = new ArrayList<>();
        SingleClientDriver reading = new SingleClientDriver(new CacheMachine(content -> {
            read.add(content);
            return CommandCodec.decodeCommand(content);
        }));
        assertThat(reading.create(CacheDefinition.named("c"))).isEqualTo(cache);
        long id = reading.one(part(0, 0, 3)).afterVersion();
        assertThat(reading.one(part(id, 1, 3)).held()).isTrue();
        assertThat(reading.machine.state().completedBy(part(id, 2, 3))).isEqualTo(whole);
        assertThat(reading.apply(part(id, 2, 3)).outcomes().get(0)).allMatch(Outcome::held);
        assertThat(read).containsExactly(bytes);
        assertThat(reading.machine.state().size(cache)).isEqualTo(2);
    }

    @Test
    void aDifferentLastChunkIsDecodedAgain() {
        long id = client.one(part(0, 0, 2)).afterVersion();
        Bytes last = part(id, 1, 2).content();
        byte[] changed = last.unwrap().clone();
        int value = new String(changed, ISO_8859_1).lastIndexOf('2');
        changed[value] = '3';
        assertThat(client.machine.state().completedBy(new Command.Part(id, 1, 2, Bytes.wrap(changed))))
                .isNotEqualTo(whole);
        client.apply(part(id, 1, 2));
        assertThat(client.machine
                        .state()
                        .get(cache, SingleClientDriver.bytes("b"))
                        .value())
                .isEqualTo(SingleClientDriver.bytes("2"));
    }
}
