package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SoftLockTest {
    private static final LockId ONE = new LockId(1, 1);
    private static final LockId TWO = new LockId(1, 2);

    private final SingleClientDriver client = new SingleClientDriver();
    private long cache;
    private Slot slot;

    @BeforeEach
    void createCache() {
        cache = client.create(CacheDefinition.named("c"));
        slot = new Slot(cache, bytes("k"));
    }

    private Outcome lock(LockId id, Slot... slots) {
        return client.one(new SoftLockCommand.SoftLock(id, 100, List.of(slots), List.of()));
    }

    private Outcome unlock(LockId id, String value) {
        return client.one(
                new SoftLockCommand.SoftUnlock(id, List.of(new SoftLockCommand.Fill(slot, bytes(value))), List.of()));
    }

    private Outcome load(long began, String value) {
        return client.one(new LoadCommand.PutFromLoad(slot, began, bytes(value)));
    }

    private long now() {
        return client.machine.state().lastStamp() + 1;
    }

    private String value() {
        Entry entry = client.machine.state().get(cache, slot.key());
        return entry == null ? null : new String(entry.value().unwrap(), StandardCharsets.UTF_8);
    }

    @Test
    void hidesTheValueUntilTheNewOneIsStored() {
        assertThat(load(now(), "old").held()).isTrue();
        assertThat(value()).isEqualTo("old");
        assertThat(lock(ONE, slot).held()).isTrue();
        assertThat(value()).isNull();
        assertThat(load(now(), "old").status()).isEqualTo(Outcome.Status.LOCKED);
        assertThat(unlock(ONE, "new").held()).isTrue();
        assertThat(value()).isEqualTo("new");
    }

    @Test
    void refusesALoadThatStartedBeforeTheUnlock() {
        long before = now();
        lock(ONE, slot);
        long during = now();
        unlock(ONE, "new");
        client.write(cache, "k", Condition.ANY, Mutation.EVICT);
        assertThat(load(before, "old").status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(load(during, "old").status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(value()).isNull();
        assertThat(load(now(), "new").held()).isTrue();
    }

    @Test
    void concurrentWritersStoreNoValue() {
        lock(ONE, slot);
        lock(TWO, slot);
        unlock(ONE, "one");
        assertThat(value()).isNull();
        unlock(TWO, "two");
        assertThat(value()).isNull();
        assertThat(load(now(), "two").held()).isTrue();
    }

    @Test
    void aLockOfTheWholeCacheIsALockOfEachKey() {
        load(now(), "old");
        lock(TWO, slot);
        client.one(new SoftLockCommand.SoftLock(ONE, 100, List.of(), List.of(cache)));
        assertThat(load(now(), "old").status()).isEqualTo(Outcome.Status.LOCKED);
        client.one(new SoftLockCommand.SoftUnlock(ONE, List.of(), List.of()));
        unlock(TWO, "two");
        assertThat(value()).as("the whole cache was written meanwhile").isNull();
        assertThat(load(now(), "new").held()).isTrue();
    }

    @Test
    void anExpiredLockRefusesLoadsForAnotherTtl() {
        lock(ONE, slot);
        client.clock += 100;
        assertThat(client.machine.state().nextDeadline()).isEqualTo(client.clock);
        client.one(new ControlCommand.Tick());
        assertThat(unlock(ONE, "late").held()).isFalse();
        assertThat(load(now(), "old").status()).isEqualTo(Outcome.Status.FAILED);
        client.clock += 99;
        client.one(new ControlCommand.Tick());
        assertThat(load(now(), "old").status()).isEqualTo(Outcome.Status.FAILED);
        client.clock += 1;
        client.one(new ControlCommand.Tick());
        client.one(new ControlCommand.Tick());
        assertThat(load(now(), "new").held()).isTrue();
    }

    @Test
    void anEndedLockCannotBeReacquired() {
        lock(ONE, slot);
        client.clock += 100;
        assertThat(lock(ONE, slot).status()).as("timed out").isEqualTo(Outcome.Status.FAILED);
        assertThat(client.one(new SoftLockCommand.SoftUnlock(TWO, List.of(), List.of()))
                        .held())
                .isFalse();
        assertThat(lock(TWO, slot).status()).as("released before it came").isEqualTo(Outcome.Status.FAILED);
    }

    @Test
    void locksWithTheSameIdAccumulateAndRestartTheTtl() {
        Slot other = new Slot(cache, bytes("other"));
        lock(ONE, slot);
        client.clock += 60;
        lock(ONE, other);
        client.clock += 60;
        client.one(new ControlCommand.Tick());
        unlock(ONE, "new");
        assertThat(value()).isEqualTo("new");
        assertThat(client.one(new LoadCommand.PutFromLoad(other, now(), bytes("x")))
                        .held())
                .isTrue();
    }

    @Test
    void aMarkRecordsTheLastUpdateOfAQuerySpace() {
        lock(ONE, slot);
        lock(TWO, slot);
        client.one(new SoftLockCommand.SoftUnlock(ONE, List.of(), List.of(slot)));
        assertThat(value()).as("another writer is in it").isNull();
        Outcome last = client.one(new SoftLockCommand.SoftUnlock(TWO, List.of(), List.of(slot)));
        assertThat(client.machine.state().get(cache, slot.key()).version()).isEqualTo(last.afterVersion());
        assertThat(load(now(), "").held()).isTrue();
        assertThat(client.machine.state().get(cache, slot.key()).version())
                .as("looking does not change it")
                .isEqualTo(last.afterVersion());
    }

    /** Otherwise two values would share a version, and near caches tell values apart by version. */
    @Test
    void anUnlockRejectsDuplicateSlots() {
        SoftLockCommand.Fill fill = new SoftLockCommand.Fill(slot, bytes("v"));
        assertThatThrownBy(() -> new SoftLockCommand.SoftUnlock(ONE, List.of(fill), List.of(slot)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("duplicate slot");
        assertThatThrownBy(() -> new SoftLockCommand.SoftUnlock(ONE, List.of(fill, fill), List.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void refusesLoadsThatStartedBeforeACreateOrClear() {
        assertThat(load(cache, "old").status()).isEqualTo(Outcome.Status.FAILED);
        long before = now();
        client.one(new Command.Clear(cache));
        assertThat(load(before, "old").status()).isEqualTo(Outcome.Status.FAILED);
        assertThat(load(now(), "new").held()).isTrue();
    }

    @Test
    void anInvalidationRefusesEarlierLoadsAndFills() {
        long before = now();
        lock(ONE, slot);
        client.one(new LoadCommand.Invalidate(slot));
        unlock(ONE, "one");
        assertThat(value()).isNull();
        assertThat(load(before, "old").status()).isEqualTo(Outcome.Status.FAILED);
    }

    @Test
    void locksNothingIfACacheIsMissing() {
        load(now(), "old");
        assertThat(lock(ONE, slot, new Slot(5, bytes("k"))).status()).isEqualTo(Outcome.Status.NO_CACHE);
        assertThat(value()).isEqualTo("old");
        assertThat(client.one(new SoftLockCommand.SoftLock(ONE, 100, List.of(slot), List.of(5L)))
                        .status())
                .isEqualTo(Outcome.Status.NO_CACHE);
        assertThat(value()).isEqualTo("old");
    }

    @Test
    void forgottenWritesRaiseTheFloorForAllKeys() {
        PutFromLoadValidator guard = new PutFromLoadValidator(0, new Footprint(HeapLayout.COMPRESSED));
        for (int i = 1; i <= PutFromLoadValidator.LAST_WRITES + 1; i++) {
            guard.write(bytes("key " + i), i);
        }
        assertThat(guard.lastWrites()).hasSize(PutFromLoadValidator.LAST_WRITES);
        assertThat(guard.floor()).isEqualTo(1);
        assertThat(guard.isNewer(bytes("key 1"), 1)).isFalse();
        assertThat(guard.isNewer(bytes("never written"), 1)).isFalse();
        assertThat(guard.isNewer(bytes("key 1"), 2)).isTrue();
        assertThat(guard.isNewer(bytes("key 2"), 2)).isFalse();
    }
}
