package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.ratis.log.LogMemoryBudget;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class DecodedEntryCacheTest {
    private static final LogEntry ENTRY = LogEntry.registration(1);

    private final MemoryBudget budget = MemoryBudget.ofMember(MemoryLimit.ofBytes(100 << 20));
    private final DecodedEntryCache incoming = new DecodedEntryCache(new LogMemoryBudget(budget));

    @Test
    void aFollowerThatLagsKeepsOnlyWhatFitsItsBudget() {
        assertThat(incoming.received(TermIndex.valueOf(3, 7), ENTRY, 3 << 20, 6))
                .isTrue();
        assertThat(incoming.received(TermIndex.valueOf(3, 7), ENTRY, 3 << 20, 6))
                .as("a second copy")
                .isFalse();
        assertThat(incoming.received(TermIndex.valueOf(3, 8), ENTRY, 3 << 20, 6))
                .isTrue();
        assertThat(incoming.received(TermIndex.valueOf(3, 9), ENTRY, 3 << 20, 6))
                .isFalse();
        assertThat(budget.use().bufferBytes()).isBetween(12L << 20, 13L << 20);

        assertThat(incoming.take(TermIndex.valueOf(3, 7))).isNotNull();
        assertThat(incoming.take(TermIndex.valueOf(3, 8))).isNotNull();
        assertThat(incoming.take(TermIndex.valueOf(3, 9))).isNull();
        assertThat(budget.use().bufferBytes()).isZero();
    }

    /** Happens if it is resent while being applied, or while a snapshot that covers it is loaded. */
    @Test
    void aSkippedEntryIsEvictedByALaterOne() {
        incoming.received(TermIndex.valueOf(3, 7), ENTRY, 3 << 20, 6);
        assertThat(incoming.take(TermIndex.valueOf(3, 8))).isNull();
        assertThat(budget.use().bufferBytes()).isZero();
    }

    @Test
    void anEntryIsTakenOnce() {
        incoming.received(TermIndex.valueOf(3, 7), ENTRY, 30, 6);
        assertThat(incoming.take(TermIndex.valueOf(3, 7))).isEqualTo(new DecodedEntryCache.Written(ENTRY, null));
        assertThat(incoming.take(TermIndex.valueOf(3, 7))).isNull();
    }

    @Test
    void anEntryOfAnotherTermIsNotReturned() {
        incoming.received(TermIndex.valueOf(3, 7), ENTRY, 30, 6);
        assertThat(incoming.take(TermIndex.valueOf(4, 7))).isNull();
        assertThat(incoming.take(TermIndex.valueOf(3, 7))).isNull();
    }

    /** A leader resends entries whose reply was lost. Caching them would leak memory. */
    @Test
    void anAppliedEntryIsNotCached() {
        for (long index = 6; index <= 8; index++) {
            incoming.received(TermIndex.valueOf(3, index), ENTRY, 30, 7);
        }
        assertThat(incoming.take(TermIndex.valueOf(3, 6))).isNull();
        assertThat(incoming.take(TermIndex.valueOf(3, 7))).isNull();
        assertThat(incoming.take(TermIndex.valueOf(3, 8))).isNotNull();
    }
}
