package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.fuzz.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions, loads and plain removals race on a simulated database. */
class UpdateLockTest {
    private static final long TTL = 1_000;
    private static final int KEYS = 3;

    enum Canary {
        NONE,
        NO_LOCK,
        UNGUARDED_FILL
    }

    @TempDir
    Path directory;

    private SingleClientDriver store;
    private long cache;
    private int[] rows;
    private int hits;

    private long now() {
        return store.machine.state().lastStamp();
    }

    private Command.Write put(int row, int value, Condition when) {
        return new Command.Write(cache, bytes("k" + row), when, new Mutation.Put(bytes("v" + value), Expiry.BY_RULE));
    }

    /** Returns the steps of one caller. */
    private List<Runnable> newCaller(Random random, Canary canary) {
        int row = random.nextInt(KEYS);
        long began = now();
        int[] value = {rows[row]};
        int kind = random.nextInt(10);
        if (kind < 5) {
            return List.of(() -> store.one(put(row, value[0], new Condition.AbsentSince(began))));
        }
        if (kind == 5) {
            return List.of(() -> {
                rows[row]++;
                store.write(cache, "k" + row, Condition.ANY, Mutation.REMOVE);
            });
        }
        LockId id = new LockId(random.nextLong(), 0);
        boolean isWhole = kind == 6;
        boolean onlyReads = kind == 7;
        List<Runnable> steps = List.of(
                () -> store.one(new SoftLockCommand.BeginUpdate(
                        cache, id, canary == Canary.NO_LOCK ? 0 : TTL, isWhole, List.of(bytes("k" + row)))),
                () -> value[0] = onlyReads ? value[0] : ++rows[row],
                () -> store.one(new SoftLockCommand.EndUpdate(
                        cache,
                        id,
                        isWhole,
                        List.of(put(
                                row,
                                value[0],
                                canary == Canary.UNGUARDED_FILL
                                        ? Condition.ANY
                                        : new Condition.AbsentUnderSoftLock(began, id))))));
        boolean crashes = random.nextInt(20) == 0;
        return crashes ? steps.subList(0, 2) : steps;
    }

    private boolean findsStaleEntry(long seed, Canary canary) throws IOException {
        Random random = new Random(seed);
        store = new SingleClientDriver();
        store.one(new ControlCommand.SetLevel(FeatureLevel.ANNOTATION_LOCKS));
        cache = store.create(CacheDefinition.named("c"));
        rows = new int[KEYS];
        List<Iterator<Runnable>> callers = new ArrayList<>();
        for (int step = 0; step < 1_000; step++) {
            store.clock += callers.isEmpty() ? random.nextLong(TTL) : 1;
            if (random.nextInt(callers.size() + 1) == 0) {
                callers.add(newCaller(random, canary).iterator());
            } else {
                callers.get(random.nextInt(callers.size())).next().run();
                callers.removeIf(caller -> !caller.hasNext());
            }
            if (random.nextInt(200) == 0) {
                long clock = store.clock;
                store = new SingleClientDriver(GuardedLoadTest.copy(store.machine, directory));
                store.clock = clock;
            }
            for (int row = 0; row < KEYS; row++) {
                Entry entry = store.machine.state().get(cache, bytes("k" + row));
                if (entry != null && !entry.value().equals(bytes("v" + rows[row]))) {
                    return true;
                }
                hits += entry == null ? 0 : 1;
            }
        }
        return false;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("sampled")
    void anEntryAlwaysEqualsItsRow(Canary canary) throws IOException {
        List<Long> staleSeeds = new ArrayList<>();
        long first = canary == Canary.NONE ? Seeds.of(0) : 0;
        for (long seed = first; seed < first + 100; seed++) {
            if (findsStaleEntry(seed, canary)) {
                staleSeeds.add(seed);
            }
        }
        if (canary == Canary.NONE) {
            assertThat(staleSeeds).isEmpty();
            assertThat(hits).isGreaterThan(50_000);
        } else {
            assertThat(staleSeeds).isNotEmpty();
        }
    }
}
