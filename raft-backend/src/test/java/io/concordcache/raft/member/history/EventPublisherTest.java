package io.concordcache.raft.member.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.HeapLayout;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EventPublisherTest {
    private static final ClusterId ID = new ClusterId(1, 0);
    private static final long CACHE = 7;

    private final ChangeHistory history = new ChangeHistory(
            new BufferPool(MemoryBudget.unshared()).borrowingAccount(), HeapLayout.COMPRESSED, () -> ID, () -> 0);
    private final LocalListeners listeners = new LocalListeners();
    private final EventPublisher events = new EventPublisher(history, listeners, () -> {});
    private final List<Long> received = new ArrayList<>();

    @BeforeEach
    void listen() {
        events.applied(at(0), List.of());
        events.advanceStable(0);
        history.watch(CACHE);
        listeners.add(CACHE, change -> received.add(change.stamp()));
    }

    private static ChangeCursor at(long index) {
        return new ChangeCursor(ID, index, index + 1, 0);
    }

    private void remove(long index) {
        events.applied(at(index), List.of(new Change(Change.Kind.REMOVED, CACHE, Bytes.EMPTY, null, null, index)));
    }

    private List<Long> inHistory() {
        return history.read(CACHE, at(0), null).changes().stream()
                .map(Change::stamp)
                .toList();
    }

    @Test
    void listenersAndStreamsGetAChangeWhenItIsStable() {
        remove(1);
        remove(2);
        assertThat(received).isEmpty();
        assertThat(inHistory()).isEmpty();

        events.advanceStable(1);

        assertThat(received).containsExactly(1L);
        assertThat(inHistory()).containsExactly(1L);
    }

    @Test
    void aChangeThatIsAlreadyStableIsPublishedAtOnce() {
        events.advanceStable(1);

        remove(1);

        assertThat(received).containsExactly(1L);
    }

    @Test
    void aRestartOfTheRaftServerNeitherLosesNorRepeatsAWaitingChange() {
        remove(1);
        remove(2);

        assertThat(events.skipTo(at(1))).isFalse();
        remove(2);
        events.advanceStable(2);

        assertThat(received).containsExactly(1L, 2L);
    }

    @Test
    void aReaderCanWaitForTheAppliedChanges() throws InterruptedException {
        remove(1);
        List<Long> read = new ArrayList<>();
        Thread reader = new Thread(() -> {
            history.awaitStable();
            read.addAll(inHistory());
        });
        reader.start();
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> reader.getState() == Thread.State.TIMED_WAITING || !reader.isAlive());

        events.advanceStable(1);
        reader.join();

        assertThat(read).containsExactly(1L);
    }
}
