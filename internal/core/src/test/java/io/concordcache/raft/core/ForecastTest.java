package io.concordcache.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.wire.CommandCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the leader resolves writes that depend on earlier commands of the same log entry. */
class ForecastTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final Bytes OTHER_KEY = Bytes.wrap(new byte[] {2});

    private final CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
    private final Forecast forecast = new Forecast();
    private final ClientId client;
    private final long cacheId;
    private long millis = 1_000;
    private long sequence;

    ForecastTest() {
        client = ClientId.of(append(LogEntry.registration(millis)).get(0).afterVersion());
        cacheId = write(new ControlCommand.CreateCache(CacheDefinition.named("cache")))
                .get(0)
                .afterVersion();
    }

    private List<Outcome> append(LogEntry entry) {
        LogEntry known = forecast.next(entry, machine.state().lastStamp());
        assertThat(CommandCodec.encode(known).remaining())
                .isEqualTo(CommandCodec.encode(entry).remaining());
        return machine.apply(known).outcomes().stream().flatMap(List::stream).toList();
    }

    private LogEntry entry(Command... commands) {
        sequence++;
        return new LogEntry(millis, client, sequence, sequence - 1, List.of(commands));
    }

    private List<Outcome> write(Command... commands) {
        return append(entry(commands));
    }

    private Command.Write put(Bytes key, Condition when, int value) {
        return new Command.Write(
                cacheId, key, when, new Mutation.Put(Bytes.wrap(new byte[] {(byte) value}), Expiry.ETERNAL));
    }

    private static Condition before(int places) {
        return Condition.VersionIs.ofCommandBefore(places);
    }

    private static List<Boolean> held(List<Outcome> outcomes) {
        return outcomes.stream().map(Outcome::held).toList();
    }

    @Test
    void aWriteFollowsOneOfTheSameEntry() {
        for (int i = 0; i < 3; i++) { // even in the same millisecond as the previous entry
            assertThat(held(write(
                            put(KEY, Condition.ANY, 1),
                            put(KEY, before(1), 2),
                            put(OTHER_KEY, Condition.ANY, 1),
                            put(KEY, before(2), 3))))
                    .containsExactly(true, true, true, true);
            assertThat(machine.state().get(cacheId, KEY))
                    .extracting(Entry::value)
                    .isEqualTo(Bytes.wrap(new byte[] {3}));
        }
    }

    @Test
    void aFailedWriteFailsItsSuccessors() {
        assertThat(held(write(put(KEY, Condition.PRESENT, 1), put(KEY, before(1), 2), put(KEY, before(1), 3))))
                .containsExactly(false, false, false);
        assertThat(held(write(put(KEY, Condition.ANY, 1), put(OTHER_KEY, Condition.ANY, 1), put(KEY, before(1), 2))))
                .containsExactly(true, true, false);
    }

    @Test
    void anUnresolvedPlaceholderFails() {
        assertThat(held(write(put(KEY, before(1), 1)))).containsExactly(false);
        LogEntry asSent = entry(put(KEY, Condition.ANY, 1), put(KEY, before(1), 2));
        List<Outcome> outcomes = new ArrayList<>();
        machine.apply(asSent).outcomes().forEach(outcomes::addAll);
        assertThat(held(outcomes)).containsExactly(true, false);
    }

    @Test
    void aDuplicateEntrySkewsPredictionsForAMillisecond() {
        LogEntry twice = entry(put(KEY, Condition.ANY, 1), put(KEY, Condition.ANY, 2));
        append(twice);
        append(twice);
        assertThat(held(write(put(KEY, Condition.ANY, 1), put(KEY, before(1), 2))))
                .containsExactly(true, false);
        millis++;
        assertThat(held(write(put(KEY, Condition.ANY, 1), put(KEY, before(1), 2))))
                .containsExactly(true, true);
    }

    /** The prediction is then too high, and would match the timestamp of the intervening command. */
    @Test
    void anInterveningWriteBreaksTheChain() {
        for (int ahead = 0; ahead < 5; ahead++) {
            LogEntry twice =
                    entry(Collections.nCopies(ahead, new ControlCommand.Tick()).toArray(Command[]::new));
            append(twice);
            append(twice);
            for (int between = 1; between < 8; between++) {
                List<Command> commands = new ArrayList<>(Collections.nCopies(9, put(OTHER_KEY, Condition.ANY, 0)));
                commands.set(0, put(KEY, Condition.ANY, 1));
                commands.set(between, put(KEY, Condition.ANY, 2));
                commands.set(8, put(KEY, before(8), 3));
                assertThat(held(write(commands.toArray(Command[]::new))))
                        .as("%d stamps ahead, replaced by the command %d", ahead + 1, between)
                        .last()
                        .isEqualTo(false);
            }
        }
    }

    /** The previous leader's clock was ahead. */
    @Test
    void aNewLeaderPredictsFromTheAppliedTimestamp() {
        millis += 1_000;
        var _ = write(put(KEY, Condition.ANY, 1));
        millis -= 1_000;
        Forecast next = new Forecast();
        LogEntry entry = entry(put(KEY, Condition.ANY, 2), put(KEY, before(1), 3));
        List<Outcome> outcomes = new ArrayList<>();
        machine.apply(next.next(entry, machine.state().lastStamp())).outcomes().forEach(outcomes::addAll);
        assertThat(held(outcomes)).containsExactly(true, true);
    }
}
