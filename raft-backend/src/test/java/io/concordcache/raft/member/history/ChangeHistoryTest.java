package io.concordcache.raft.member.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.HeapLayout;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeHistoryTest {
    private static final ClusterId ID = new ClusterId(1, 0);
    private static final int MB = 1 << 20;

    private final MemoryBudget memory = MemoryBudget.ofMember(MemoryLimit.ofBytes(20 * MB));
    private final AtomicLong nanos = new AtomicLong();
    private final ChangeHistory history =
            new ChangeHistory(new BufferPool(memory).borrowingAccount(), HeapLayout.COMPRESSED, () -> ID, nanos::get);

    private record StalledReader(long readIndex) implements ChangeHistory.Reader {
        @Override
        public void wake() {}
    }

    @BeforeEach
    void makeAllChangesStable() {
        history.advanceStable(Long.MAX_VALUE);
    }

    private static ChangeCursor at(long index) {
        return new ChangeCursor(ID, index, 10 * index, 0);
    }

    private List<Change> expire(long cacheId, long index, int count) {
        Entry old = Entry.of(Bytes.wrap(new byte[10_000]), 1, Expiry.NEVER);
        List<Change> changes = IntStream.range(0, count)
                .mapToObj(
                        i -> new Change(Change.Kind.EXPIRED, cacheId, TextCache.bytes("k" + i), old, null, 10 * index))
                .toList();
        history.append(index, 10 * index, changes);
        return changes;
    }

    @Test
    void anUnwatchedCacheTakesNoMemory() {
        history.watch(2);
        expire(1, 1, 10);

        assertThat(memory.use().bufferBytes()).isZero();
        assertThat(history.read(1, at(0), null)).isNull();
    }

    @Test
    void pagesResumeWithinALogEntry() {
        history.watch(1);
        List<Change> all = new ArrayList<>(expire(1, 1, 60));
        expire(2, 2, 1);
        all.addAll(expire(1, 3, 60));

        List<Change> read = new ArrayList<>();
        ChangeCursor cursor = at(0);
        while (history.end().isAfter(cursor)) {
            assertThat(history.isInLog(cursor)).isTrue();
            Response.ChangePage page = history.read(1, cursor, null);
            assertThat(page.changes()).hasSizeBetween(1, 26);
            read.addAll(page.changes());
            cursor = page.end();
        }
        assertThat(read).isEqualTo(all);
    }

    @Test
    void unreadChangesStayLongerButWithinTheBudget() {
        history.watch(2);
        var _ = history.add(1, new StalledReader(0));
        for (int index = 1; index <= 30; index++) {
            expire(1, index, 100);
            assertThat(memory.use().bufferBytes()).isLessThan(18 * MB);
            assertThat(history.read(1, at(0), null) != null).isEqualTo(index <= 18);
        }

        assertThat(history.read(2, at(0), null).end()).as("an idle cache").isEqualTo(at(30));
    }

    @Test
    void aWatchExpiresWithItsChanges() {
        history.watch(1);
        expire(1, 1, 1);

        nanos.set(ChangeHistory.MAX_AGE_NANOS + 1);
        history.expire();

        assertThat(history.watched()).isEmpty();
        assertThat(memory.use().bufferBytes()).isZero();
    }

    @Test
    void aCursorOfAnotherLogIsDetected() {
        history.append(1, 10, List.of());
        history.append(2, 10, List.of()); // a new term, after a rollback
        for (int index = 3; index < 9; index++) {
            history.append(index, 1000 + index, List.of());
        }

        assertThat(history.isInLog(at(1))).isTrue();
        assertThat(List.of(
                        at(2),
                        at(5),
                        at(200),
                        new ChangeCursor(ID.recovered(), 1, 10, 0),
                        new ChangeCursor(new ClusterId(2, 0), 1, 10, 0)))
                .noneMatch(history::isInLog);
    }

    @Test
    void localListenersSkipAReplayAndLearnOfRealGaps() {
        List<String> heard = new ArrayList<>();
        LocalListeners listeners = new LocalListeners();
        var _ = listeners.add(1, new ChangeListener() {
            @Override
            public void changed(Change change) {
                heard.add("at " + change.stamp());
            }

            @Override
            public void missed() {
                heard.add("gap");
            }
        });

        for (int index : new int[] {1, 2, 1, 2, 3}) {
            listeners.applied(at(index), expire(1, index, 1));
        }
        listeners.rejoined(() -> at(3));
        listeners.skipTo(at(5), request -> CompletableFuture.completedFuture(new Response.Done()));
        listeners.applied(new ChangeCursor(ID, 4, 90, 0), expire(1, 9, 1));

        assertThat(heard).containsExactly("at 10", "at 20", "at 30", "gap", "gap", "at 90");
    }
}
