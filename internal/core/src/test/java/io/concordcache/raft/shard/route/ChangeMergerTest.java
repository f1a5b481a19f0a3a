package io.concordcache.raft.shard.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.ChangeListener;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ChangeMergerTest {
    private static final long A = 0;
    private static final long B = 2;
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    private final List<String> delivered = new ArrayList<>();

    private ChangeMerger merger() {
        delivered.clear();
        return new ChangeMerger(7, new ChangeListener() {
            @Override
            public void changed(Change change) {
                assertThat(change.cacheId()).isEqualTo(7);
                delivered.add(change.kind() + " " + change.stamp());
            }

            @Override
            public void missed() {
                delivered.add("missed");
            }
        });
    }

    private static Change change(Change.Kind kind, long stamp) {
        return new Change(kind, -7, KEY, null, null, stamp);
    }

    private static Change update(long stamp) {
        return change(Change.Kind.UPDATED, stamp);
    }

    private static Change release(long stamp) {
        return change(Change.Kind.SLOTS_RELEASED, stamp);
    }

    private static Change arrival(long source, long released) {
        byte[] payload = ByteBuffer.allocate(2 * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(source)
                .putLong(released)
                .array();
        return new Change(Change.Kind.SLOTS_ACTIVATED, -7, Bytes.wrap(payload), null, null, released + 1);
    }

    /** Returns the distinct results of all interleavings of the streams of a key that moves from A to B and back. */
    private Set<List<String>> results(Predicate<Change> isSent) {
        List<Change> ofA = List.of(update(1), release(2), arrival(B, 5), update(7));
        List<Change> ofB = List.of(arrival(A, 2), update(4), release(5));
        int count = ofA.size() + ofB.size();
        Set<List<String>> results = new HashSet<>();
        for (int order = 0; order < 1 << count; order++) {
            if (Integer.bitCount(order) == ofA.size()) {
                ChangeMerger merger = merger();
                merger.start(A, 0);
                merger.start(B, 0);
                Iterator<Change> a = ofA.iterator();
                Iterator<Change> b = ofB.iterator();
                for (int i = 0; i < count; i++) {
                    boolean isA = (order >> i & 1) == 1;
                    Change next = (isA ? a : b).next();
                    if (isSent.test(next)) {
                        merger.changed(isA ? A : B, next);
                    }
                }
                results.add(List.copyOf(delivered));
            }
        }
        return results;
    }

    @Test
    void everyInterleavingKeepsTheOrderOfAKey() {
        assertThat(results(change -> true)).containsExactly(List.of("UPDATED 1", "UPDATED 4", "UPDATED 7"));
    }

    @Test
    void canaryWithoutArrivalsReordersTheKey() {
        assertThat(results(change -> change.kind() != Change.Kind.SLOTS_ACTIVATED))
                .hasSize(3);
    }

    @Test
    void aReleaseThatNeverArrivesIsReportedAsMissedAndLateChangesAreDropped() {
        ChangeMerger merger = merger();
        merger.start(A, 0);
        merger.start(B, 0);
        merger.changed(B, arrival(A, 2));
        merger.changed(B, update(4));
        assertThat(delivered).isEmpty();

        merger.skipAwaited();
        merger.changed(A, update(1));

        assertThat(delivered).containsExactly("missed", "UPDATED 4");
        assertThat(merger.firstHeld()).isNull();
    }

    @Test
    void aReleaseBeforeTheSubscriptionIsNotAwaited() {
        ChangeMerger merger = merger();
        merger.changed(A, update(1));
        merger.start(B, 0);
        merger.changed(B, arrival(A, 2));
        merger.changed(B, update(4));
        merger.start(A, 2);

        assertThat(delivered).containsExactly("UPDATED 4");
    }

    @Test
    void onlyTheHomeShardReportsTheDestruction() {
        ChangeMerger merger = merger();
        merger.start(A, 0);
        merger.start(B, 0);
        merger.changed(B, change(Change.Kind.SLOTS_CLEARED, 1));
        merger.changed(B, change(Change.Kind.DESTROYED, 2));
        merger.changed(A, change(Change.Kind.DESTROYED, 3));

        assertThat(delivered).containsExactly("CLEARED 1", "DESTROYED 3");
    }

    @Test
    void aReplacedLogMayHaveAnEarlierClock() {
        ChangeMerger merger = merger();
        merger.start(A, 100);
        merger.rolledBack(A);
        merger.changed(A, update(5));

        assertThat(delivered).containsExactly("UPDATED 5");
    }
}
