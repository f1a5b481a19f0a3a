package io.concordcache.raft.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.concordcache.raft.store.MemoryBudget.DataSize;
import io.concordcache.raft.store.memory.MemoryLimit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BufferPoolTest {
    private static final long MB = 1_000_000;

    private final MemoryBudget memory = MemoryBudget.ofMember(MemoryLimit.ofBytes(100 * MB));
    private final BufferPool pool = new BufferPool(memory);
    private final BufferPool.BorrowingAccount index = pool.borrowingAccount();

    @AfterEach
    void close() {
        memory.close();
    }

    @Test
    void theLimitOfABorrowerFallsAsTheDataGrows() {
        assertThat(index.limit()).isCloseTo(44_500_000, within(10L));
        memory.trackData(() -> new DataSize(65 * MB, 0, 0));
        assertThat(index.limit()).isCloseTo(12 * MB, within(10L));
        memory.trackData(() -> new DataSize(90 * MB, 0, 0));
        assertThat(index.limit()).isCloseTo(2 * MB, within(10L));
    }

    @Test
    void borrowedBytesComeFromTheNearCachesAndNotFromOtherAccounts() {
        BufferPool.Account streams = pool.account();
        index.add(30 * MB);
        assertThat(streams.limit()).isEqualTo(2 * MB);
        assertThat(memory.use().bufferBytes()).isEqualTo(30 * MB);
        assertThat(memory.nearCacheLimit()).isEqualTo(70 * MB);

        index.add(-29 * MB);
        assertThat(streams.limit()).isEqualTo(3 * MB);
        assertThat(memory.use().bufferBytes()).isEqualTo(MB);
    }

    @Test
    void closingReturnsBorrowedBytesOnce() {
        index.add(30 * MB);
        pool.close();
        index.add(-10 * MB);
        assertThat(memory.use().bufferBytes()).isZero();
    }
}
