package io.concordcache.raft.near;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the client side with a Caffeine map; {@link SubLeaseSimulationTest} checks that it never serves stale data. */
class LeasedNearCacheTest {
    private static final long CACHE = 7;
    private static final long PATIENCE = 400;
    private static final long LEASE = 3_000;
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final Bytes OTHER = Bytes.wrap(new byte[] {2});

    private final Cache<Bytes, LeasedNearCache.CachedRead<String>> cache =
            Caffeine.newBuilder().maximumSize(10_000).build();
    private final LeasedNearCache leased = new LeasedNearCache(PATIENCE);
    private final LeasedNearCache.CacheView<String> copies = leased.open(CACHE, cache.asMap());

    private void grant(long lease, long now) {
        LeasedNearCache.LeaseRequest ask = leased.nextLeaseRequest(now);
        assertThat(ask).isNotNull();
        leased.granted(ask, lease, LEASE, now);
    }

    private void load(Bytes key, @Nullable String entry) {
        LeasedNearCache.Load load = copies.begin(key);
        assertThat(load).isNotNull();
        copies.loaded(load, entry);
    }

    private @Nullable String read(Bytes key, long now) {
        LeasedNearCache.CachedRead<String> copy = copies.get(key, now);
        return copy == null ? null : String.valueOf(copy.entry());
    }

    @Test
    void cachesHitsAndMisses() {
        assertThat(copies.begin(KEY)).isNull();
        grant(1, 0);
        load(KEY, "a");
        load(OTHER, null);
        assertThat(read(KEY, LEASE - 1)).isEqualTo("a");
        assertThat(read(OTHER, LEASE - 1)).isEqualTo("null");
        assertThat(read(KEY, LEASE)).isNull();
    }

    @Test
    void aReplacedLeaseLeavesItsEntriesUnverifiedAndNeedsNoRequest() {
        grant(1, 0);
        load(KEY, "a");
        LeasedNearCache.Load inFlight = copies.begin(OTHER);
        LeasedNearCache.LeaseRequest renewal = leased.nextLeaseRequest(LEASE / 2);

        assertThat(leased.replaceLease(1_000, 2, LEASE, 2_000)).isEqualTo(1);
        copies.loaded(inFlight, "b");
        leased.granted(renewal, 1, LEASE, 2_000);

        assertThat(leased.leaseNumber()).isEqualTo(2);
        assertThat(leased.nextLeaseRequest(2_000)).isNull();
        assertThat(read(KEY, 2_000)).isNull();
        assertThat(read(OTHER, 2_000)).isNull();
        assertThat(copies.nextUnverified(10, 100)).containsExactly(KEY);
        load(KEY, "a");
        assertThat(read(KEY, 1_000 + LEASE - 1)).isEqualTo("a");
        assertThat(read(KEY, 1_000 + LEASE)).isNull();
    }

    @Test
    void invalidatesAKeyACacheOrEverything() {
        grant(1, 0);
        load(KEY, "a");
        load(OTHER, "b");
        assertThat(read(KEY, 1)).isEqualTo("a");
        assertThat(leased.drop(new Invalidation("", 1, 1, List.of(new Slot(CACHE, KEY)), List.of(), false)))
                .isTrue();
        assertThat(read(KEY, 1)).isNull();
        assertThat(leased.drop(new Invalidation("", 1, 1, List.of(new Slot(CACHE, KEY)), List.of(), false)))
                .isFalse();
        assertThat(read(OTHER, 1)).isEqualTo("b");
        leased.drop(new Invalidation("", 1, 2, List.of(), List.of(CACHE), false));
        assertThat(read(OTHER, 1)).isNull();
        load(KEY, "c");
        leased.drop(new Invalidation("", 1, 3, List.of(), List.of(), true));
        assertThat(read(KEY, 1)).isNull();
        assertThat(copies.begin(KEY)).isNull();
        assertThat(leased.nextLeaseRequest(1)).isEqualTo(new LeasedNearCache.LeaseRequest(SubLeaseGrant.NO_LEASE, 1));
    }

    /** Covers a read that was in flight when the cache was cleared or the client switched members. */
    @Test
    void discardsLoadsThatStartedBeforeAnInvalidation() {
        grant(1, 0);
        LeasedNearCache.Load load = copies.begin(KEY);
        assertThat(load).isNotNull();
        leased.drop(new Invalidation("", 1, 2, List.of(), List.of(CACHE), false));
        copies.loaded(load, "a");
        assertThat(read(KEY, 1)).isNull();

        load = copies.begin(KEY);
        assertThat(load).isNotNull();
        assertThat(leased.abandonLease()).isEqualTo(1);
        grant(2, 1);
        copies.loaded(load, "a");
        assertThat(read(KEY, 1)).isNull();
    }

    @Test
    void renewsThreeTimesPerLeasePeriod() {
        grant(1, 0);
        int asked = 0;
        for (long now = 1; now <= 10 * LEASE; now++) {
            LeasedNearCache.LeaseRequest ask = leased.nextLeaseRequest(now);
            if (ask != null) {
                assertThat(ask.lease()).isEqualTo(1);
                leased.granted(ask, 1, LEASE, now + 5);
                asked++;
            }
        }
        assertThat(asked).isBetween(28, 30);
    }

    @Test
    void entriesServeAgainOnlyUnderTheSameLease() {
        grant(1, 0);
        load(KEY, "a");
        assertThat(read(KEY, 10 * LEASE)).isNull();

        grant(1, 10 * LEASE);
        assertThat(read(KEY, 10 * LEASE)).isEqualTo("a");
        assertThat(copies.nextUnverified(10, 10)).isEmpty();

        grant(2, 20 * LEASE);
        assertThat(read(KEY, 20 * LEASE)).isNull();
        assertThat(copies.nextUnverified(10, 10)).containsExactly(KEY);
        assertThat(copies.nextUnverified(10, 10)).isEmpty();
    }

    @Test
    void ignoresAGrantFromThePreviousMember() {
        LeasedNearCache.LeaseRequest ask = leased.nextLeaseRequest(0);
        assertThat(ask).isNotNull();
        leased.abandonLease();
        leased.granted(ask, 1, LEASE, 1);
        assertThat(copies.begin(KEY)).isNull();
    }

    /** Races a load against an invalidation of the same key, in both orders. */
    @Test
    void aLoadRacingAnInvalidationLeavesNoStaleEntry() {
        Meeting map = new Meeting();
        LeasedNearCache.CacheView<String> meeting = leased.open(CACHE, map);
        grant(1, 0);
        Invalidation drop = new Invalidation("", 1, 1, List.of(new Slot(CACHE, KEY)), List.of(), false);

        LeasedNearCache.Load first = meeting.begin(KEY);
        assertThat(first).isNotNull();
        map.afterRemoval = () -> meeting.loaded(first, "old");
        leased.drop(drop);
        assertThat(meeting.get(KEY, 1)).isNull();

        map.afterRemoval = () -> {};
        LeasedNearCache.Load second = meeting.begin(KEY);
        assertThat(second).isNotNull();
        map.beforeComputing = () -> leased.drop(drop);
        meeting.loaded(second, "old");
        assertThat(meeting.get(KEY, 1)).isNull();
    }

    private static final class Meeting extends ConcurrentHashMap<Bytes, LeasedNearCache.CachedRead<String>> {
        private static final long serialVersionUID = 1;
        private transient Runnable afterRemoval = () -> {};
        private transient Runnable beforeComputing = () -> {};

        @Override
        public LeasedNearCache.@Nullable CachedRead<String> remove(Object key) {
            LeasedNearCache.CachedRead<String> removed = super.remove(key);
            afterRemoval.run();
            return removed;
        }

        @Override
        public LeasedNearCache.@Nullable CachedRead<String> compute(
                Bytes key,
                BiFunction<
                                ? super Bytes,
                                ? super LeasedNearCache.@Nullable CachedRead<String>,
                                ? extends LeasedNearCache.@Nullable CachedRead<String>>
                        function) {
            beforeComputing.run();
            return super.compute(key, function);
        }
    }
}
