package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedLoadTest {
    private final SingleClientDriver client = new SingleClientDriver();
    private final long cache = client.create(CacheDefinition.named("c"));

    @BeforeEach
    void raiseLevel() {
        assertThat(client.one(new ControlCommand.SetLevel(2)).held()).isTrue();
    }

    private long now() {
        return client.machine.state().lastStamp();
    }

    private Command.Write load(String key, long began) {
        return new Command.Write(
                cache, bytes(key), new Condition.AbsentSince(began), new Mutation.Put(bytes("v"), Expiry.BY_RULE));
    }

    private boolean stores(String key, long began) {
        return client.one(load(key, began)).held();
    }

    private void removeOthers(int count) {
        for (int from = 0; from < count; from += 10_000) {
            client.apply(new Command.Batch(
                    cache,
                    IntStream.range(from, Math.min(count, from + 10_000))
                            .mapToObj(
                                    i -> new Command.Write(cache, bytes("other-" + i), Condition.ANY, Mutation.REMOVE))
                            .toList()));
        }
    }

    /** A load is stored if and only if a reference model has seen no write of its key since the load started. */
    @Test
    @Tag("sampled")
    void agreesWithAModelOverSnapshots(@TempDir Path directory) throws IOException {
        for (long seed = Seeds.of(0); seed < Seeds.of(20); seed++) {
            Random random = new Random(seed);
            SingleClientDriver subject = new SingleClientDriver();
            long id = subject.create(CacheDefinition.named("c"));
            subject.one(new ControlCommand.SetLevel(2));
            Map<String, Long> written = new HashMap<>();
            long cleared = subject.machine.state().lastStamp();
            List<Long> stamps = new ArrayList<>(List.of(cleared - 1));
            for (int step = 0; step < 500; step++) {
                String key = "k" + random.nextInt(4);
                subject.clock += random.nextInt(3);
                int action = random.nextInt(24);
                if (action < 4) {
                    subject.put(id, key, "put", random.nextInt(4));
                } else if (action < 7) {
                    subject.write(id, key, Condition.ANY, Mutation.REMOVE);
                } else if (action < 13) {
                    subject.write(
                            id, key, Condition.ANY, action < 11 ? Mutation.EVICT : new Mutation.Touch(Expiry.after(0)));
                } else if (action == 13) {
                    subject.one(random.nextBoolean() ? new Command.Clear(id) : new LoadCommand.FenceLoads(id));
                    cleared = subject.machine.state().lastStamp();
                } else if (step % 50 == 0) {
                    subject = restored(subject, directory);
                } else {
                    long began = stamps.get(Math.max(0, stamps.size() - 1 - random.nextInt(8)));
                    Outcome load = subject.write(
                            id, key, new Condition.AbsentSince(began), new Mutation.Put(bytes("l"), Expiry.after(2)));
                    assertThat(load.held())
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(!load.existed() && began >= Math.max(cleared, written.getOrDefault(key, 0L)));
                    action = load.held() ? 0 : action;
                }
                stamps.add(subject.machine.state().lastStamp());
                if (action < 7) {
                    written.put(key, subject.machine.state().lastStamp());
                }
            }
        }
    }

    private static byte[] snapshot(CacheMachine machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateView view = machine.view()) {
            assertThat(SnapshotCodec.write(view, "c", out)).isPositive();
        }
        return out.toByteArray();
    }

    static CacheMachine copy(CacheMachine machine, Path directory) throws IOException {
        return SnapshotCodec.read(Files.write(directory.resolve("snapshot"), snapshot(machine)), "c");
    }

    private static SingleClientDriver restored(SingleClientDriver from, Path directory) throws IOException {
        SingleClientDriver restored = new SingleClientDriver(copy(from.machine, directory));
        restored.clock = from.clock;
        return restored;
    }

    @Test
    void aSlowLoadIsStoredWhileManyOtherKeysAreRemoved() {
        client.write(cache, "kept", Condition.ANY, Mutation.REMOVE);
        long began = now();
        client.write(cache, "removed", Condition.ANY, Mutation.REMOVE);
        removeOthers(700_000);

        assertThat(stores("kept", began)).isTrue();
        assertThat(stores("removed", began)).isFalse();
    }

    @Test
    void discardedHistoryOnlyRefusesLoads() {
        long began = now();
        client.write(cache, "removed", Condition.ANY, Mutation.REMOVE);
        removeOthers((WriteHistory.MAX_GENERATIONS + 1) * WriteHistory.KEYS_PER_GENERATION);

        assertThat(client.machine.state().history().view()).hasSize(WriteHistory.MAX_GENERATIONS);
        assertThat(stores("removed", began)).isFalse();
        assertThat(stores("removed", now())).isTrue();
    }

    @Test
    void theHistoryIsFreedAfterItsRetentionTime() {
        long began = now();
        client.write(cache, "removed", Condition.ANY, Mutation.REMOVE);
        long idleSince = now();
        client.clock += WriteHistory.RETENTION_MILLIS + 1;

        assertThat(stores("removed", began)).isFalse();
        assertThat(client.machine.state().history().view()).isEmpty();
        assertThat(stores("removed", idleSince)).isTrue();
    }

    @Test
    void aReplicaFromASnapshotKeepsTheSameGenerations(@TempDir Path directory) throws IOException {
        removeOthers(2 * WriteHistory.KEYS_PER_GENERATION + 5);
        CacheMachine replica = copy(client.machine, directory);
        for (CacheMachine machine : List.of(client.machine, replica)) {
            new SingleClientDriver(machine).write(cache, "other-1", Condition.ANY, Mutation.REMOVE);
        }

        assertThat(snapshot(replica)).isEqualTo(snapshot(client.machine));
    }

    @Test
    void aKeyLockSurvivesAClearFromLevel2On() {
        SingleClientDriver old = new SingleClientDriver();
        long oldCache = old.create(CacheDefinition.named("c"));
        old.apply(new Command.LockKey(oldCache, bytes("k"), 1_000), new Command.Clear(oldCache));
        client.apply(new Command.LockKey(cache, bytes("k"), 1_000), new Command.Clear(cache));

        assertThat(old.put(oldCache, "k", "v").held()).isTrue();
        assertThat(client.put(cache, "k", "v").status()).isEqualTo(Outcome.Status.LOCKED);
    }

    @Test
    void raisingTheLevelAgainRefusesNoLoad() {
        long began = now();

        assertThat(client.one(new ControlCommand.SetLevel(2)).held()).isFalse();
        assertThat(stores("k", began)).isTrue();
    }
}
