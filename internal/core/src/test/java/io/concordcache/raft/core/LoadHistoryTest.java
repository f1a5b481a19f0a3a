package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
    private static final Mutation PUT = new Mutation.Put(bytes("v"), Expiry.after(10));

    private final SingleClientDriver client = new SingleClientDriver();
    private final long cache = client.create(CacheDefinition.named("c"));

    @BeforeEach
    void raiseLevel() {
        client.one(new ControlCommand.SetLevel(FeatureLevel.LATEST));
    }

    private long now() {
        return client.machine.state().lastStamp();
    }

    private Command admit(Bytes key, Condition when) {
        Command load = when instanceof Condition.UnwrittenSince
                ? new Command.Write(cache, key, when, new Mutation.Touch(Expiry.UNCHANGED))
                : new Command.Write(cache, key, when, PUT, Command.Returning.NOTHING, Command.Write.LOAD);
        return client.machine
                .state()
                .loads()
                .skipEarlierLoads(new LogEntry(0, client.id, 1, 0, List.of(load)))
                .commands()
                .get(0);
    }

    /** Each step falls between the admission of a load and its turn in the log. */
    @Test
    void aLoadIsRefusedExactlyIfItsKeyHasChanged() {
        Random random = new Random(1);
        Bytes key = bytes("k");
        List<Long> stamps = new ArrayList<>(List.of(now()));
        long changed = now();
        for (int step = 0; step < 5000; step++) {
            long since = stamps.get(Math.max(0, step - random.nextInt(8)));
            boolean isRefresh = random.nextBoolean();
            Command load =
                    admit(key, isRefresh ? new Condition.UnwrittenSince(since) : new Condition.AbsentSince(since));
            LockId lock = new LockId(1, step + 1);
            int kind = random.nextInt(30);
            switch (kind) {
                case 0 -> client.write(cache, "k", Condition.ANY, PUT);
                case 1 -> client.write(cache, "k", Condition.ANY, Mutation.REMOVE);
                case 2 -> client.one(new Command.Clear(cache));
                case 3 -> client.one(new LoadCommand.FenceLoads(cache, List.of(key)));
                case 4 ->
                    client.apply(
                            new SoftLockCommand.BeginUpdate(cache, lock, 1000, true, List.of(key)),
                            new SoftLockCommand.EndUpdate(cache, lock, true, List.of()));
                case 5, 6, 7, 8 -> client.write(cache, "k", Condition.ANY, Mutation.EVICT);
                default -> client.clock += random.nextInt(20);
            }
            changed = kind <= 4 ? now() : changed;
            stamps.add(now());
            Outcome outcome = client.one(load);
            assertThat(outcome.held())
                    .as("step %d", step)
                    .isEqualTo(since >= changed && (isRefresh || !outcome.existed()));
        }
    }

    @Test
    void theOldestLoadsAreForgottenAndCountAsWrites() {
        Condition when = new Condition.AbsentSince(now());
        String padding = "x".repeat(LoadHistory.MAX_BYTES / 100);
        for (int i = 0; i <= 100; i++) {
            client.one(admit(bytes(i + padding), when));
        }
        client.clock += 10;
        assertThat(client.one(admit(bytes(0 + padding), when)).held()).isFalse();
        assertThat(client.one(admit(bytes(100 + padding), when)).held()).isTrue();
    }
}
