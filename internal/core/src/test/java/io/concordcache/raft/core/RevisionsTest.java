package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RevisionsTest {
    /** The revision turns odd before the new entry is visible, so a concurrent read is never reused. */
    @Test
    void aRevisionIsOddDuringAChange() {
        Revisions revisions = new Revisions();
        List<Long> meanwhile = new ArrayList<>();
        CacheData data = new CacheData(
                new CacheInfo(1, CacheDefinition.named("c")),
                new CacheData.Owner() {
                    @Override
                    public int holdsOf(LockId id, Bytes key) {
                        return 0;
                    }

                    @Override
                    public ExpiryRule expiryRule() {
                        return ExpiryRule.ETERNAL;
                    }

                    @Override
                    public void scheduleExpiry(long millis) {
                        meanwhile.add(revisions.of(bytes("k")));
                    }

                    @Override
                    public long lastAbsentWrite(Bytes key) {
                        return 0;
                    }

                    @Override
                    public void recordLoad(Bytes key, long lastWrite, long stamp) {}

                    @Override
                    public void recordAbsentWrite(Bytes key, long written) {}

                    @Override
                    public boolean isRecordedAfter(Bytes key, long stamp) {
                        return false;
                    }

                    @Override
                    public boolean isUnwrittenSince(Bytes key, long stamp) {
                        return false;
                    }
                },
                revisions,
                new Footprint(HeapLayout.COMPRESSED));
        List<Long> rests = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            rests.add(revisions.of(bytes("k")));
            data.restore(bytes("k"), Entry.of(bytes("v"), i, 1_000 + i));
        }
        rests.add(revisions.of(bytes("k")));

        assertThat(meanwhile).hasSize(3).allMatch(number -> number % 2 != 0).doesNotHaveDuplicates();
        assertThat(rests).allMatch(number -> number % 2 == 0).isSorted().doesNotHaveDuplicates();
        assertThat(meanwhile).doesNotContainAnyElementsOf(rests);
    }

    @Test
    void noRevisionRepeatsWhenTheStripesGrow() {
        Revisions revisions = new Revisions();
        Map<Bytes, Long> last = new HashMap<>();
        for (int keys = 1; keys < 20_000; keys++) {
            Bytes key = bytes("k" + keys % 50);
            long before = revisions.of(key);
            revisions.changing(key, keys);
            revisions.changed(key);
            assertThat(revisions.of(key)).isGreaterThan(before).isEven();
            last.merge(key, revisions.of(key), (one, two) -> {
                assertThat(two).isGreaterThan(one);
                return two;
            });
        }
        assertThat(last).hasSize(50);
    }
}
