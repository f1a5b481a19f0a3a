package io.concordcache.raft.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.memory.DataBounds;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.wire.CommandCodec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final long HEAP = JvmHeap.maxBytes();

    @ParameterizedTest
    @ValueSource(ints = {8, 100, 1_000, 100_000})
    void theDefaultAdmitsEntriesWithATtlThatFollowTheSizingRule(int valueBytes) {
        CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        CacheMachine.Restore restore = machine.restore(1);
        restore.cache(new CacheInfo(1, CacheDefinition.named("unlimited")));
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        for (long i = 0; i < 1_000; i++) {
            restore.entry(1, Bytes.wrap(ByteBuffer.allocate(8).putLong(i).array()), Entry.of(value, 1, 1_000));
        }
        Footprint sample = machine.state().footprint();
        double scale = HEAP / 2.0 / (1_000 * (8 + valueBytes + 140));

        try (MemoryBudget budget = MemoryBudget.ofMember(MemoryLimit.AUTO)) {
            double ownShare = budget.maxBytes() / (0.65 * HEAP); // other tests may have stores open
            scale *= ownShare;
            assertThat(budget.dataBounds().limit((long) (sample.surplusBytes() * scale)))
                    .isGreaterThan((long) (sample.totalBytes() * scale));
        }
    }

    @Test
    void aConfiguredBudgetIsNeverStretchedAndNoPeakFillsTheHeap() {
        DataBounds bounds = MemoryBudget.ofMember(MemoryLimit.ofPercent(90)).dataBounds();
        assertThat(bounds.limit(HEAP)).isEqualTo(bounds.limit(0));
        assertThat(bounds.peakBytes()).isLessThan(HEAP * 86 / 100);
    }

    @Test
    void storesOfOneJvmShareTheDefaultButNearCachesDisplaceNoData() {
        try (MemoryBudget first = MemoryBudget.ofMember(MemoryLimit.AUTO);
                MemoryBudget second = MemoryBudget.ofMember(MemoryLimit.AUTO)) {
            long limit = first.dataLimit();
            long near = first.nearCacheLimit();
            second.nearCaches().add(HEAP / 10);
            assertThat(first.dataLimit()).isGreaterThan(limit - HEAP / 100);
            assertThat(first.nearCacheLimit()).isLessThan(near - HEAP / 20);

            second.trackData(() -> new MemoryBudget.DataSize(HEAP / 10, 0, 0));
            assertThat(first.dataLimit()).isLessThan(limit - HEAP / 20);
        }
    }

    @Test
    void theLimitOnEvictableDataSparesOtherDataAndAConfiguredBudget() {
        long heap = 100 << 20;
        MemoryBudget budget = new MemoryBudget(MemoryLimit.AUTO, true, heap);
        long pinned = heap / 3;
        budget.limitEvictableData();
        budget.trackData(() -> new MemoryBudget.DataSize(heap / 2, 0, heap / 2));
        assertThat(budget.maxBytes()).isLessThanOrEqualTo(heap / 5);

        MemoryBudget configured = new MemoryBudget(MemoryLimit.ofPercent(50), true, heap);
        configured.limitEvictableData();
        assertThat(configured.maxBytes()).isEqualTo(heap / 2);

        budget.trackData(() -> new MemoryBudget.DataSize(pinned, 0, 0));
        assertThat(budget.dataLimit()).isGreaterThan(pinned + heap / 10);
    }

    @Test
    void aShareBelowTheSmallestBudgetIsRefusedAtTheStart() {
        assertThatThrownBy(() -> new MemoryBudget(MemoryLimit.ofPercent(1), true, 192 << 20))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("memory.max", "4MB");
    }

    @Test
    void aBudgetBeyondTheHeapIsRefusedAtTheStart() {
        assertThatThrownBy(() -> MemoryBudget.ofMember(MemoryLimit.ofBytes(HEAP)))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("memory.max", "-Xmx");
    }
}
