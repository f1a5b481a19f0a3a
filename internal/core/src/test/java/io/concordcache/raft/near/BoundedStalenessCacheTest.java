package io.concordcache.raft.near;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.memory.NearCachePool;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class BoundedStalenessCacheTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final long BOUND = 1_000_000_000;

    private final BoundedStalenessCache copies = new BoundedStalenessCache(
            new NearBounds(10, Duration.ofNanos(BOUND)), new NearCachePool(() -> Long.MAX_VALUE));

    private static Entry entry(long version) {
        return Entry.of(Bytes.wrap(new byte[] {(byte) version}), version, Expiry.NEVER);
    }

    private static Change put(Bytes key, long stamp) {
        return new Change(Change.Kind.UPDATED, 1, key, null, entry(stamp), stamp);
    }

    private void feed(long index, Change... changes) {
        copies.beginChanges(index);
        for (Change change : changes) {
            copies.changed(change);
        }
        copies.endChanges(index);
    }

    private void fence(long now, long index) {
        BoundedStalenessCache.Fence fence = copies.fence(now);
        assertThat(fence).isNotNull();
        copies.onFenceResponse(fence, index);
    }

    private Entry get() {
        return copies.get(KEY, 0, 0);
    }

    private void load(long version, long index) {
        copies.loaded(copies.begin(KEY), entry(version), index);
    }

    @Test
    void servesALoadedEntryUntilTheStalenessBound() {
        feed(5);
        fence(0, 5);
        assertThat(get()).isNull();
        load(3, 5);
        assertThat(get()).isEqualTo(entry(3));
        assertThat(copies.get(KEY, 5, BOUND)).isEqualTo(entry(3));
        assertThat(copies.get(KEY, 5, BOUND + 1)).isNull();
        fence(BOUND, 5);
        assertThat(copies.get(KEY, 5, 2 * BOUND)).isEqualTo(entry(3));
    }

    @Test
    void aFenceOfALostLogDoesNotBlockTheNext() {
        fence(0, 100);
        copies.missed();
        feed(5);
        fence(1, 5);
        load(3, 5);
        assertThat(get()).isEqualTo(entry(3));
    }

    @Test
    void aResponseThatArrivesAfterAnInterruptionDoesNotBlockTheNextFence() {
        BoundedStalenessCache.Fence late = copies.fence(0);
        copies.missed();
        copies.onFenceResponse(late, 100);
        fence(1, 5);
        feed(5);
        load(3, 5);

        assertThat(get()).isEqualTo(entry(3));
    }

    @Test
    void servesNothingBeforeAFeedAndAFence() {
        load(3, 5);
        feed(5);
        load(3, 5);
        assertThat(get()).isNull();
        fence(0, 6);
        assertThat(get()).as("the feed is behind the fence").isNull();
        feed(6);
        assertThat(get()).isEqualTo(entry(3));
    }

    @Test
    void aFailedFenceIsRetriedAfterAShortPause() {
        long pause = Duration.ofMillis(250).toNanos();
        feed(5);
        load(3, 5);
        BoundedStalenessCache.Fence failed = copies.fence(0);
        copies.onFenceFailure(failed);

        assertThat(copies.fence(pause - 1)).isNull();
        assertThat(copies.get(KEY, 5, pause)).isNull();
        BoundedStalenessCache.Fence retry = copies.fence(pause);
        assertThat(retry).isNotNull();
        copies.onFenceFailure(failed);
        assertThat(copies.fence(2 * pause)).as("the retry is still pending").isNull();
        copies.onFenceResponse(retry, 5);
        assertThat(copies.get(KEY, 5, 2 * pause)).isEqualTo(entry(3));
    }

    @Test
    void aFenceCountsFromWhenItWasSent() {
        feed(5);
        load(3, 5);
        BoundedStalenessCache.Fence fence = copies.fence(0);
        assertThat(copies.fence(1)).as("one at a time").isNull();
        assertThat(copies.fence(BOUND)).as("unless it is not answered").isNotNull();
        copies.onFenceResponse(fence, 5);
        assertThat(copies.get(KEY, 0, BOUND + 1)).isNull();
    }

    @Test
    void servesNothingOlderThanTheReaderHasSeen() {
        feed(5);
        fence(0, 5);
        load(3, 5);
        assertThat(copies.get(KEY, 6, 0)).isNull();
        assertThat(copies.get(KEY, -1, 0)).isEqualTo(entry(3));
        feed(6);
        assertThat(copies.get(KEY, 6, 0)).isEqualTo(entry(3));
    }

    @Test
    void aChangeInvalidatesAnEntry() {
        feed(5);
        fence(0, 5);
        for (Change.Kind kind :
                EnumSet.complementOf(EnumSet.of(Change.Kind.SLOTS_RELEASED, Change.Kind.SLOTS_ACTIVATED))) {
            load(3, 5);
            assertThat(get()).isEqualTo(entry(3));
            feed(5, new Change(kind, 1, KEY, null, null, 2));
            assertThat(get()).as("%s", kind).isNull();
        }
    }

    @Test
    void aReadOvertakenByAChangeIsNotCached() {
        feed(5);
        fence(0, 5);
        BoundedStalenessCache.Load load = copies.begin(KEY);
        feed(6, put(KEY, 4));
        copies.loaded(load, entry(3), 5);
        assertThat(get()).isNull();
    }

    /** The next member repeats the changes that a more advanced member has delivered. */
    @Test
    void aRedeliveredChangeAlsoOvertakesARead() {
        feed(6, put(KEY, 4));
        copies.missed();
        feed(5);
        fence(0, 6);
        BoundedStalenessCache.Load load = copies.begin(KEY);
        feed(6, put(KEY, 4));
        copies.loaded(load, entry(3), 5);
        assertThat(get()).isNull();
    }

    @Test
    void aResponseOlderThanTheFeedIsNotCached() {
        feed(6, put(KEY, 4));
        fence(0, 6);
        load(3, 5);
        assertThat(get()).isNull();
        copies.beginChanges(8);
        copies.changed(put(KEY, 5));
        BoundedStalenessCache.Load within = copies.begin(KEY);
        copies.endChanges(8);
        copies.loaded(within, entry(4), 7);
        assertThat(get())
                .as("it began when the change was told, and the index not yet")
                .isNull();
    }

    @Test
    void nothingIsKeptOverAGap() {
        feed(5);
        fence(0, 5);
        load(3, 5);
        BoundedStalenessCache.Load load = copies.begin(KEY);
        BoundedStalenessCache.Fence fence = copies.fence(BOUND);
        copies.missed();
        copies.loaded(load, entry(3), 5);
        feed(4); // from a lagging member
        load(3, 4);
        assertThat(get()).as("nothing is known of how fresh this feed is").isNull();
        copies.onFenceResponse(fence, 5);
        assertThat(copies.get(KEY, 0, BOUND)).isNull();
        feed(5);
        assertThat(copies.get(KEY, 0, BOUND)).isEqualTo(entry(3));
    }

    /** Whatever the staleness bound: otherwise nothing would be served for a third of it. */
    @Test
    void cachingResumesImmediatelyAfterAGap() {
        feed(5);
        fence(0, 5);
        copies.missed();
        fence(1, 6);
        feed(6);
        load(3, 6);
        assertThat(get()).isEqualTo(entry(3));
    }

    @Test
    void aLaggingFeedEventuallyCountsAsFresh() {
        feed(5);
        load(3, 5);
        fence(0, 7);
        fence(BOUND / 3, 9);
        feed(7);
        assertThat(copies.get(KEY, 0, BOUND)).isEqualTo(entry(3));
    }

    @Test
    void neverExceedsItsBound() {
        feed(5);
        for (int i = 0; i < 200; i++) {
            Bytes key = Bytes.wrap(new byte[] {2, (byte) i});
            copies.loaded(copies.begin(key), entry(3), 5);
            assertThat(copies.size()).isLessThanOrEqualTo(10);
        }
    }

    @Test
    void aMoveInvalidatesOnlyItsSlots() {
        SlotSet own = SlotSet.ofKeys(List.of(KEY));
        feed(5);
        fence(0, 5);
        load(3, 5);
        feed(
                6,
                release(SlotSet.ALL.minus(own).toBytes()),
                new Change(Change.Kind.SLOTS_ACTIVATED, 1, Bytes.EMPTY, null, null, 6));
        assertThat(get()).isEqualTo(entry(3));

        BoundedStalenessCache.Load overtaken = copies.begin(KEY);
        feed(7, release(own.toBytes()));
        copies.loaded(overtaken, entry(3), 6);
        assertThat(get()).isNull();

        load(4, 7);
        assertThat(get()).isEqualTo(entry(4));
    }

    private static Change release(Bytes slots) {
        return new Change(Change.Kind.SLOTS_RELEASED, 1, slots, null, null, 6);
    }
}
