package io.concordcache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@net.jqwik.api.Tag("slow")
class CommandCodecTest {
    @Provide
    Arbitrary<LogEntry> entries() {
        return WireArbitraries.entries();
    }

    @Provide
    Arbitrary<Command> commands() {
        return WireArbitraries.command();
    }

    @Provide
    Arbitrary<CacheDefinition> definitions() {
        return WireArbitraries.definitions();
    }

    @Property(tries = 1_000)
    void anEntryRoundTrips(@ForAll("entries") LogEntry entry) {
        ByteBuffer bytes = CommandCodec.encode(entry);
        assertThat(CommandCodec.decode(bytes.duplicate())).isEqualTo(entry);
        assertThat(CommandCodec.decode(bytes.asReadOnlyBuffer())).isEqualTo(entry);
    }

    @Property(tries = 200)
    void theLeaderPrependsItsTimestamp(@ForAll("entries") LogEntry entry, @ForAll long millis) {
        ByteBuffer request = CommandCodec.encodeRequest(entry);
        ByteBuffer whole = ByteBuffer.allocate(Long.BYTES + request.remaining())
                .putLong(millis)
                .put(request)
                .flip();
        assertThat(whole).isEqualTo(CommandCodec.encode(entry.at(millis)));
        assertThat(CommandCodec.decode(whole)).isEqualTo(entry.at(millis));
    }

    @Property(tries = 500)
    void aDefinitionRoundTrips(@ForAll("definitions") CacheDefinition definition) {
        ByteWriter out = new ByteWriter(1);
        CoreValueCodec.writeDefinition(out, definition);
        ByteReader in = new ByteReader(ByteBuffer.wrap(out.array(), 0, out.length()));
        assertThat(CoreValueCodec.readDefinition(in)).isEqualTo(definition);
        in.expectEnd();
    }

    @Property(tries = 1_000)
    void noCommandIsLargerThanItsBound(@ForAll("commands") Command command) {
        ByteWriter out = new ByteWriter(1);
        CommandCodec.writeCommand(out, command);
        assertThat((long) out.length()).isLessThanOrEqualTo(CommandCodec.sizeBound(command));
    }

    @Property(tries = 500)
    void noEntryIsLargerThanItsCommandsAndTheOverhead(@ForAll("entries") LogEntry entry) {
        long bound = CommandCodec.OVERHEAD
                + entry.commands().stream().mapToLong(CommandCodec::sizeBound).sum();
        assertThat((long) CommandCodec.encode(entry).remaining()).isLessThanOrEqualTo(bound);
    }

    /** Ensures that the round-trip properties above cover every new command. */
    @Example
    void everyTypeHasAGenerator() {
        covers(Command.class, WireArbitraries.commands());
        covers(Condition.class, WireArbitraries.conditions());
        covers(Mutation.class, WireArbitraries.mutations());
    }

    private static <T> void covers(Class<T> sealed, Map<Class<?>, Arbitrary<? extends T>> byType) {
        assertThat(byType.keySet()).containsExactlyInAnyOrderElementsOf(ShardSamples.casesOf(sealed));
        byType.forEach((type, arbitrary) -> assertThat(arbitrary.sample()).isInstanceOf(type));
    }

    /** The codec must also be able to encode every new command. */
    @Example
    void everyCommandHasACodec() {
        for (Arbitrary<? extends Command> ofType : WireArbitraries.commands().values()) {
            LogEntry entry = entryOf(ofType.sample());
            assertThat(CommandCodec.decode(CommandCodec.encode(entry))).isEqualTo(entry);
        }
    }

    @Test
    void theLongestTtlsRoundTrip() {
        for (long millis = Expiry.NEVER - 5; millis > 0; millis++) {
            LogEntry entry =
                    entryOf(new Command.Write(1, Bytes.EMPTY, Condition.ANY, new Mutation.Touch(Expiry.after(millis))));
            assertThat(CommandCodec.decode(CommandCodec.encode(entry))).isEqualTo(entry);
        }
    }

    private static LogEntry entryOf(Command command) {
        return command instanceof ControlCommand.Register
                ? LogEntry.registration(1)
                : new LogEntry(1, new ClientId(1, 2), 1, 0, List.of(command));
    }

    @Property(tries = 20_000)
    void randomBytesAreReadOrRefused(@ForAll("hostile") byte[] bytes) {
        readOrRefuse(bytes);
    }

    @Provide
    Arbitrary<byte[]> hostile() {
        // A valid version byte and a small count let the decoder reach the commands.
        return Arbitraries.bytes()
                .array(byte[].class)
                .ofMinSize(0)
                .ofMaxSize(80)
                .map(bytes -> {
                    if (bytes.length > 28 && bytes[8] % 4 != 0) {
                        bytes[8] = CommandCodec.VERSION;
                        bytes[25] = 1;
                        bytes[26] = 0;
                        bytes[27] = 1;
                        bytes[28] &= 0x0f;
                    }
                    return bytes;
                });
    }

    @Property(tries = 150)
    void everyBitFlipAndTruncationIsDecodedOrRejected(@ForAll("entries") LogEntry entry) {
        byte[] good = array(CommandCodec.encode(entry));
        for (int bit = 0; bit < good.length * 8; bit++) {
            good[bit / 8] ^= (byte) (1 << bit % 8);
            readOrRefuse(good);
            good[bit / 8] ^= (byte) (1 << bit % 8);
        }
        for (int length = 0; length < good.length; length++) {
            byte[] cut = java.util.Arrays.copyOf(good, length);
            assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(cut)))
                    .isInstanceOf(CorruptDataException.class);
        }
    }

    /** Whatever decodes must also encode, and round-trip unchanged. */
    private static void readOrRefuse(byte[] bytes) {
        LogEntry entry;
        try {
            entry = CommandCodec.decode(ByteBuffer.wrap(bytes));
        } catch (CorruptDataException e) {
            assertThat(e.getMessage()).isNotBlank();
            return;
        }
        assertThat(CommandCodec.decode(CommandCodec.encode(entry))).isEqualTo(entry);
    }

    @Test
    void aDeclaredLengthAllocatesNothing() {
        byte[] good =
                array(CommandCodec.encode(entryOf(new Command.UnlockKey(1, Bytes.wrap(new byte[] {1, 2, 3}), 5))));
        int keyLength = 8 + 1 + 16 + 3 + 1 + 8;
        assertThat(good[keyLength]).isEqualTo((byte) 3);
        byte[] huge = {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 7};
        byte[] bad = ByteBuffer.allocate(good.length + 4)
                .put(good, 0, keyLength)
                .put(huge)
                .put(good, keyLength + 1, good.length - keyLength - 1)
                .array();
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(bad)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("2147483647");
    }

    @Test
    void anotherVersionAndAnUnknownTagAreNamed() {
        byte[] bytes = array(CommandCodec.encode(entryOf(new ControlCommand.Tick())));
        bytes[8] = 2;
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(bytes)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("version 2");
        bytes[8] = 1;
        bytes[bytes.length - 1] = 77;
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(bytes)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("command tag 77");
    }

    @Test
    void aRegistrationAmongOtherCommandsIsRefused() {
        byte[] bytes = array(CommandCodec.encode(LogEntry.registration(1)));
        bytes[bytes.length - 1] = (byte) 5; // a tick
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(bytes)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("Register is the only command allowed");
        byte[] ofASession = array(CommandCodec.encode(entryOf(new ControlCommand.Tick())));
        ofASession[ofASession.length - 1] = (byte) 9; // a registration
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(ofASession)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("Register is the only command allowed");
    }

    @Test
    void bytesAfterTheEndAreRefused() {
        byte[] bytes = array(CommandCodec.encode(entryOf(new ControlCommand.Tick())));
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(java.util.Arrays.copyOf(bytes, bytes.length + 1))))
                .isInstanceOf(CorruptDataException.class);
    }

    static byte[] array(ByteBuffer buffer) {
        byte[] array = new byte[buffer.remaining()];
        buffer.duplicate().get(array);
        return array;
    }

    @Test
    void theErrorForAnUnregisteredClientDoesNotEchoItsCommand() {
        Command create = new ControlCommand.CreateCache(CacheDefinition.named("forged\nlog line"));
        ClientId unregistered = LogEntry.registration(0).client();
        assertThatThrownBy(() -> new LogEntry(0, unregistered, 0, 0, List.of(create)))
                .hasMessageContaining("CreateCache")
                .hasMessageNotContaining("forged");
    }

    @Test
    void unversionedCommandsWithTheTagsOfLevel4AreRefused() {
        Bytes plain = EncodedCommands.of(new SoftLockCommand.SoftUnlock(new LockId(1, 1), List.of(), List.of()));
        byte[] unlock = java.util.Arrays.copyOf(plain.unwrap(), plain.length() + 1); // an empty list
        unlock[0] = 21;
        byte[] load = EncodedCommands.of(new LoadCommand.PutFromLoad(new Slot(1, plain), 1, plain, 0))
                .unwrap();
        ByteBuffer.wrap(load).putLong(load.length - Long.BYTES, LoadCommand.PutFromLoad.NO_VERSION);
        for (byte[] bytes : List.of(unlock, load)) {
            assertThatThrownBy(() -> CommandCodec.decodeCommand(Bytes.wrap(bytes)))
                    .isInstanceOf(CorruptDataException.class)
                    .hasMessageContaining("a versioned");
        }
    }

    @Test
    void aLevel1SoftLockWithTheTagOfLevel4IsRefused() {
        Bytes plain = EncodedCommands.of(new SoftLockCommand.SoftLock(new LockId(1, 1), 1, List.of(), List.of()));
        byte[] bytes = java.util.Arrays.copyOf(plain.unwrap(), plain.length() + 2); // two empty lists
        bytes[0] = 20;
        assertThatThrownBy(() -> CommandCodec.decodeCommand(Bytes.wrap(bytes)))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("needs a prefix or a check");
    }
}
