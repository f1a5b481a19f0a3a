package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Loads that start after the last write, so that only a {@link SoftLockCommand.VersionFloor} can refuse them. */
class VersionFloorTest {
    private static final long TTL = 100;
    private static final LockId FIRST = new LockId(1, 1);
    private static final LockId SECOND = new LockId(1, 2);

    private final SingleClientDriver client = new SingleClientDriver();
    private final CacheState state = client.machine.state();
    private long cache;

    @BeforeEach
    void commitVersion5() {
        client.one(new ControlCommand.SetLevel(FeatureLevel.VERSION_FLOORS));
        cache = client.create(CacheDefinition.named("region"));
        lock(FIRST);
        commit(FIRST, 5);
    }

    private Slot slot(String key) {
        return new Slot(cache, bytes(key));
    }

    private boolean load(long version) {
        return load("row", version);
    }

    private boolean load(String key, long version) {
        return client.one(new LoadCommand.PutFromLoad(slot(key), state.lastStamp() + 1, bytes("v" + version), version))
                .held();
    }

    private void lock(LockId id) {
        client.one(new SoftLockCommand.SoftLock(id, TTL, List.of(slot("row")), List.of()));
    }

    private void commit(LockId id, long version) {
        client.one(new SoftLockCommand.SoftUnlock(
                id, List.of(), List.of(), List.of(new SoftLockCommand.VersionFloor(slot("row"), version, TTL))));
    }

    private void unlock() {
        client.one(new SoftLockCommand.SoftUnlock(FIRST, List.of(), List.of()));
    }

    private void lockAndUnlockPrefix(String prefix, long since) {
        PrefixLock lock = new PrefixLock(cache, bytes(prefix), since, List.of(bytes("w")));
        client.one(new SoftLockCommand.SoftLock(FIRST, TTL, List.of(), List.of(), List.of(lock), List.of()));
        unlock();
    }

    @Test
    void refusesOlderVersionsDuringItsTtlAndWhileThereIsAnEntry() {
        assertThat(load(4)).isFalse();
        assertThat(load(5)).isTrue();
        client.clock += TTL;
        assertThat(load(4)).isFalse();
        assertThat(load(LoadCommand.PutFromLoad.NO_VERSION)).isTrue();
    }

    @Test
    void aResetRowStartsOverAfterTheTtl() {
        client.clock += TTL;
        assertThat(load(1)).isTrue();
        assertThat(load(0)).isFalse();
        assertThat(load(2)).isTrue();
    }

    @Test
    void aSoleHolderLowersIt() {
        lock(FIRST);
        commit(FIRST, 0);
        assertThat(load(0)).isTrue();
    }

    @Test
    void contendedUnlocksKeepTheHighestVersion() {
        lock(FIRST);
        lock(SECOND);
        commit(SECOND, 7);
        commit(FIRST, 6);
        assertThat(load(6)).isFalse();
        assertThat(load(7)).isTrue();
    }

    @Test
    void survivesRollbacksRepeatedUnlocksFencesAndPartialPrefixLocks() {
        lock(FIRST);
        unlock();
        lockAndUnlockPrefix("r", Long.MAX_VALUE);
        lockAndUnlockPrefix("other", 0);
        client.one(new LoadCommand.FenceLoads(cache));
        commit(FIRST, 0);
        assertThat(load(4)).isFalse();
    }

    @Test
    void explicitEvictionsDropIt() {
        List<Runnable> evictions = List.of(
                () -> client.one(new LoadCommand.Invalidate(slot("row"))),
                () -> client.one(new Command.Clear(cache)),
                () -> lockAndUnlockPrefix("r", 0),
                () -> {
                    client.one(new SoftLockCommand.SoftLock(FIRST, TTL, List.of(), List.of(cache)));
                    unlock();
                });
        for (Runnable eviction : evictions) {
            assertThat(load(5)).isTrue();
            assertThat(load(0)).isFalse();
            eviction.run();
            assertThat(load(0)).isTrue();
        }
    }

    @Test
    void onlyALoadThatReplacesAValueAddsAFloor() {
        long before = state.guardBytes(cache);
        load("other", 1);
        load("other", 1);
        assertThat(state.guardBytes(cache)).isEqualTo(before);
        assertThat(load("other", 2)).isTrue();
        assertThat(load("other", 1)).isFalse();
    }

    @Test
    void floorsAreBoundedAndCounted() {
        client.one(new LoadCommand.FenceLoads(cache));
        long bytesEach = state.guardBytes(cache);
        List<SoftLockCommand.VersionFloor> floors = IntStream.range(0, VersionFloors.CAPACITY)
                .mapToObj(i -> new SoftLockCommand.VersionFloor(slot(String.valueOf(i)), 5, TTL))
                .toList();
        client.one(new SoftLockCommand.SoftLock(FIRST, TTL, List.of(), List.of()));
        client.one(new SoftLockCommand.SoftUnlock(FIRST, List.of(), List.of(), floors));

        assertThat(state.guardBytes(cache)).isPositive().isEqualTo(VersionFloors.CAPACITY * bytesEach);
        assertThat(load("0", 4)).isFalse();
        assertThat(load(4)).isTrue();
        client.one(new Command.Clear(cache));
        assertThat(state.footprint().guardBytes()).isZero();
    }
}
