package io.concordcache.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.wire.CommandCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** A view stays consistent although the writer runs between any two visited items. */
class StateViewTest {
    @Provide
    Arbitrary<List<LogEntry>> logs() {
        return LogGenerator.logs(true);
    }

    /** Records the visited items, and lets the writer run after each. */
    private static final class Notes implements StateView.Visitor<RuntimeException> {
        private final List<String> lines = new ArrayList<>();
        private final Runnable writer;

        Notes(Runnable writer) {
            this.writer = writer;
        }

        private void note(Object... line) {
            lines.add(List.of(line).toString());
            writer.run();
        }

        @Override
        public void session(ClientId client, long acknowledged, long usedAtMillis) {
            note("session", client, acknowledged, usedAtMillis);
        }

        @Override
        public void outcomes(ClientId client, long sequence, List<List<Outcome>> outcomes) {
            note("outcomes", client, sequence, outcomes);
        }

        @Override
        public void lease(String holder, long millis) {
            note("lease", holder, millis);
        }

        @Override
        public void transferPart(long id, int count, long deadlineMillis, Bytes content) {
            throw new AssertionError("no transfer here");
        }

        @Override
        public void cache(CacheInfo info) {
            note("cache", info);
        }

        @Override
        public void lock(long cacheId, Bytes key, long token, long deadlineMillis) {
            note("lock", cacheId, key, token, deadlineMillis);
        }

        @Override
        public void entry(long cacheId, Bytes key, Entry entry) {
            note("entry", cacheId, key, entry);
        }

        @Override
        public void guard(long cacheId, long floor) {
            note("guard", cacheId, floor);
        }

        @Override
        public void lastWrite(long cacheId, Bytes key, long stamp) {
            note("last write", cacheId, key, stamp);
        }

        @Override
        public void versionFloor(long cacheId, Bytes key, long rowVersion, long deadlineMillis) {
            note("version floor", cacheId, key, rowVersion, deadlineMillis);
        }

        @Override
        public void softLock(LockId id, long deadlineMillis, long ttlMillis, List<Slot> slots, List<Long> caches) {
            note("soft lock", id, deadlineMillis, ttlMillis, slots, caches);
        }

        @Override
        public void contended(long cacheId, Bytes key) {
            note("contended", cacheId, key);
        }

        @Override
        public void endedLock(LockId id, long forgetAtMillis) {
            note("ended lock", id, forgetAtMillis);
        }
    }

    private static List<String> visit(StateView view, Runnable writer) {
        Notes notes = new Notes(writer);
        view.visit(notes);
        return notes.lines;
    }

    private static List<String> drain(StateView view, Runnable writer) {
        Notes notes = new Notes(writer);
        view.drain(notes);
        return notes.lines;
    }

    private static List<String> still(CacheMachine machine) {
        try (StateView view = machine.view()) {
            return visit(view, () -> {});
        }
    }

    @Property(tries = 1_000)
    void showsTheStateAtItsCreation(@ForAll("logs") List<LogEntry> log, @ForAll Random random) {
        int cut = random.nextInt(log.size());
        CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        log.subList(0, cut).forEach(machine::apply);
        List<String> expected = still(machine);
        long stamp = machine.state().lastStamp();
        int[] next = {cut};
        Runnable writer = () -> {
            for (int steps = random.nextInt(4); steps > 0 && next[0] < log.size(); steps--) {
                machine.apply(log.get(next[0]++));
            }
        };
        try (StateView view = machine.view()) {
            writer.run();
            assertThat(visit(view, writer)).isEqualTo(expected);
            assertThat(view.lastStamp()).isEqualTo(stamp);
            assertThat(visit(view, () -> {})).as("once more, later").isEqualTo(expected);
            assertThat(drain(view, writer)).as("for the last time").isEqualTo(expected);
        }
        while (next[0] < log.size()) {
            machine.apply(log.get(next[0]++));
        }
        CacheMachine undisturbed = new CacheMachine(CommandCodec::decodeCommand);
        log.forEach(undisturbed::apply);
        assertThat(still(machine)).isEqualTo(still(undisturbed));
    }

    private static SingleClientDriver full(long[] cache) {
        SingleClientDriver client = new SingleClientDriver();
        cache[0] = client.create(CacheDefinition.named("c"));
        for (int i = 0; i < 6; i++) {
            client.put(cache[0], "k" + i, "old", i < 3 ? 50 : Expiry.NEVER);
        }
        return client;
    }

    private interface Disturbance {
        void run(SingleClientDriver client, long cache);
    }

    /** Tries each kind of change at each point where the writer could interleave. */
    @Test
    void noLaterChangeIsVisible() {
        List<Disturbance> all = List.of(
                (client, cache) -> client.put(cache, "k4", "new"),
                (client, cache) -> client.put(cache, "k5", "new", 0),
                (client, cache) -> client.put(cache, "k45", "created"),
                (client, cache) -> client.write(cache, "k5", Condition.ANY, Mutation.REMOVE),
                (client, cache) -> client.write(cache, "k0", Condition.ANY, new Mutation.Touch(Expiry.after(9))),
                (client, cache) -> {
                    client.clock += 60;
                    client.one(new ControlCommand.Tick());
                },
                (client, cache) -> client.one(new Command.Clear(cache)),
                (client, cache) -> client.one(new ControlCommand.DestroyCache(cache)),
                (client, cache) -> client.one(new Command.LockKey(cache, SingleClientDriver.bytes("k1"), 10)),
                (client, cache) -> {
                    client.write(cache, "k5", Condition.ANY, Mutation.REMOVE);
                    client.put(cache, "k5", "again");
                    client.write(cache, "k5", Condition.ANY, Mutation.REMOVE);
                });
        for (Disturbance disturbance : all) {
            for (int place = 0; place < 9; place++) {
                long[] cache = new long[1];
                SingleClientDriver client = full(cache);
                List<String> expected = still(client.machine);
                int[] left = {place};
                Runnable writer = () -> {
                    if (left[0]-- == 0) {
                        disturbance.run(client, cache[0]);
                    }
                };
                try (StateView view = client.machine.view()) {
                    writer.run();
                    assertThat(drain(view, writer)).as("place %s", place).isEqualTo(expected);
                }
            }
        }
    }

    /** Shows that the test above can fail: without retained entries, the change is visible. */
    @Test
    void withoutRetentionAChangeWouldBeVisible() {
        long[] cache = new long[1];
        SingleClientDriver client = full(cache);
        List<String> expected = still(client.machine);
        try (StateView view = client.machine.view()) {
            client.machine.state().data(cache[0]).stopRetaining();
            client.put(cache[0], "k4", "new");
            assertThat(visit(view, () -> {})).isNotEqualTo(expected);
        }
    }

    @Test
    void aClosedViewRetainsNothing() {
        long[] cache = new long[1];
        SingleClientDriver client = full(cache);
        StateView view = client.machine.view();
        view.close();
        client.put(cache[0], "k4", "new");
        assertThat(view.retainedBytes()).isZero();
        assertThatThrownBy(() -> visit(view, () -> {})).isInstanceOf(CancellationException.class);
    }

    @Test
    void retainsOnlyWhatTheReaderStillNeeds() {
        long[] cache = new long[1];
        SingleClientDriver client = full(cache);
        StateView view = client.machine.view();
        client.put(cache[0], "created", "first");
        client.put(cache[0], "created", "second");
        assertThat(view.retainedBytes()).isZero();
        client.put(cache[0], "k3", "new");
        long one = view.retainedBytes();
        client.put(cache[0], "k3", "newer");
        assertThat(view.retainedBytes()).isPositive().isEqualTo(one);
        List<Long> retained = new ArrayList<>();
        var _ = drain(view, () -> {
            if (view.retainedBytes() == 0) { // k3 has been passed
                client.put(cache[0], "k2", "new");
                retained.add(view.retainedBytes());
            }
        });
        assertThat(retained).containsExactly(0L, 0L, 0L);
    }

    @Test
    void aClearedCacheCountsAsRetained() {
        long[] cache = new long[1];
        SingleClientDriver client = full(cache);
        try (StateView view = client.machine.view()) {
            client.one(new Command.Clear(cache[0]));
            assertThat(view.retainedBytes()).isGreaterThan(6 * 100);
        }
    }

    /** Its snapshot would have a valid digest and too few entries. */
    @Test
    void aViewOfAReleasedMachineFails() {
        SingleClientDriver client = full(new long[1]);
        StateView view = client.machine.view();
        assertThatThrownBy(() -> drain(view, client.machine::release)).isInstanceOf(CancellationException.class);
    }

    @Test
    void staysConsistentWithAConcurrentWriter() throws Exception {
        SingleClientDriver client = new SingleClientDriver();
        long cache = client.create(CacheDefinition.named("c"));
        Random random = new Random(1);
        Runnable change = () -> {
            String key = "k" + random.nextInt(500);
            switch (random.nextInt(4)) {
                case 0 -> client.write(cache, key, Condition.ANY, Mutation.REMOVE);
                case 1 ->
                    client.write(
                            cache, key, Condition.ANY, new Mutation.Touch(Expiry.after(random.nextInt(1_000_000))));
                default -> client.put(cache, key, "v");
            }
        };
        for (int round = 0; round < 30; round++) {
            List<String> expected = still(client.machine);
            StateView view = client.machine.view();
            CompletableFuture<List<String>> seen = CompletableFuture.supplyAsync(() -> drain(view, Thread::onSpinWait));
            for (int i = 0; i < 500 || !seen.isDone(); i++) {
                change.run();
            }
            assertThat(seen.get()).isEqualTo(expected);
        }
    }
}
