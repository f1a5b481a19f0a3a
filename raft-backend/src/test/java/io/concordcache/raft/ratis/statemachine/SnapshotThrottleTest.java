package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.StateView;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The budget is 100 values: 3 may be retained, more if the data leaves room, and 20 beyond that end the snapshot. */
class SnapshotThrottleTest {
    private static final int VALUE_BYTES = 1 << 20;
    private static final Mutation PUT = new Mutation.Put(Bytes.wrap(new byte[VALUE_BYTES]), Expiry.ETERNAL);

    private final MemoryBudget budget = MemoryBudget.ofMember(MemoryLimit.ofBytes(100L * VALUE_BYTES));
    private final CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
    private final AtomicLong nanos = new AtomicLong();
    private final SnapshotThrottle throttle = new SnapshotThrottle(budget, () -> nanos.addAndGet(10_000_000));
    private ClientId client = ClientId.NONE;
    private long sequence;
    private final long cache = createCache();

    private long createCache() {
        client = ClientId.of(apply(new ControlCommand.Register()));
        return apply(new ControlCommand.CreateCache(CacheDefinition.named("c")));
    }

    private long apply(Command command) {
        long version = machine.apply(new LogEntry(1_000, client, sequence++, 0, List.of(command)))
                .outcomes()
                .get(0)
                .get(0)
                .afterVersion();
        throttle.update();
        return version;
    }

    private void write(int keys) {
        for (int i = 0; i < keys; i++) {
            var _ = apply(new Command.Write(cache, Bytes.wrap(new byte[] {(byte) i}), Condition.ANY, PUT));
        }
    }

    private StateView snapshotOf(int keys) {
        budget.trackData(
                () -> new MemoryBudget.DataSize(machine.state().footprint().totalBytes(), 0, 0));
        write(keys);
        StateView view = machine.view();
        throttle.begin(view);
        return view;
    }

    @Test
    void retainedValuesAreCountedAndMayUseWhatTheDataLeaves() {
        var _ = snapshotOf(40);
        write(40);
        assertThat(budget.use().bufferBytes()).isBetween(40L * VALUE_BYTES, 41L * VALUE_BYTES);
        assertThat(throttle.isActive()).isFalse();
        throttle.end();
        assertThat(budget.use().bufferBytes()).isZero();
    }

    @Test
    void aFullStoreIsPacedWithBoundedPauses() {
        var _ = snapshotOf(85);
        write(12);
        assertThat(throttle.isActive()).isTrue();
        throttle.pause();
        assertThat(throttle.isActive()).as("the pause has ended all the same").isTrue();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        throttle.update();
        assertThat(throttle.isActive()).isFalse();
    }

    @Test
    void aSnapshotThatRetainsTooMuchIsAbandoned() {
        StateView view = snapshotOf(85);
        write(30);
        assertThat(view.retainedBytes()).isZero();
        assertThat(budget.use().bufferBytes()).isZero();
        assertThat(throttle.isActive()).isFalse();
        assertThatThrownBy(() -> SnapshotCodec.write(view, "c", OutputStream.nullOutputStream()))
                .hasMessageContaining("memory.max");
    }
}
