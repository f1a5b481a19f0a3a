package io.concordcache.raft.store;

/**
 * The share of a member's buffer budget that is used for its clients: change streams, responses and the sub-lease
 * index. Each has an account and may use what the others leave free. The pool only counts; the owner of an account
 * enforces its limit. Thread-safe.
 */
public final class BufferPool implements AutoCloseable {
    private static final double SHARE_OF_BUFFERS = 0.4;

    /** Each account is guaranteed this fraction of the pool, so that none starves. */
    private static final int GUARANTEED_DIVISOR = 4;

    private final MemoryBudget memory;

    /** Guarded by this, like the next two fields. */
    private long total;

    private long borrowed;
    private boolean closed;

    /** Creates a pool that is charged to the given budget. The caller must close it. */
    public BufferPool(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Returns the size of the pool in bytes. */
    public long limit() {
        return (long) (memory.bufferLimit() * SHARE_OF_BUFFERS);
    }

    /** Returns the bytes used by all accounts. */
    public synchronized long bytes() {
        return total;
    }

    /** Opens an empty account. */
    public Account account() {
        return new Account();
    }

    /** Tracks the bytes used by one consumer of the pool. */
    public final class Account {
        private long bytes;

        private Account() {}

        /** Adds to the byte count; a negative delta releases bytes. */
        public void add(long delta) {
            synchronized (BufferPool.this) {
                bytes += delta;
                total += delta;
                if (!closed) {
                    memory.addBufferBytes(delta);
                }
            }
        }

        /** Returns the bytes in use. */
        public long bytes() {
            synchronized (BufferPool.this) {
                return bytes;
            }
        }

        /** Returns how many bytes this account may currently hold. */
        public long limit() {
            long pool = BufferPool.this.limit();
            synchronized (BufferPool.this) {
                return Math.max(pool / GUARANTEED_DIVISOR, pool - (total - bytes));
            }
        }

        /** Shrinks the near caches by the amount that buffers exceed their share. The caller must hold no lock. */
        public void makeRoom() {
            memory.trimNearCaches();
        }
    }

    /** Opens an empty account that can grow beyond the pool. */
    public BorrowingAccount borrowingAccount() {
        return new BorrowingAccount();
    }

    /**
     * The account of a consumer that can shrink on demand. It may use half of the pool plus half of the unused data
     * share. Borrowed bytes are taken from the near caches, not from the other accounts.
     */
    public final class BorrowingAccount {
        private final Account pooled = new Account();
        private long bytes;

        private BorrowingAccount() {}

        /** Adds to the byte count; a negative delta releases bytes. */
        public void add(long delta) {
            long share = BufferPool.this.limit() / 2;
            synchronized (BufferPool.this) {
                bytes += delta;
                long pooledDelta = Math.min(bytes, share) - pooled.bytes;
                pooled.add(pooledDelta);
                borrowed += delta - pooledDelta;
                if (!closed) {
                    memory.addBufferBytes(delta - pooledDelta);
                }
            }
        }

        /** Returns how many bytes this account may currently hold. The limit falls as the data grows. */
        public long limit() {
            return (BufferPool.this.limit() + memory.unusedDataBytes()) / 2;
        }

        /** Returns how many bytes it may hold briefly: all of the pool and of the unused data share that others leave free. */
        public long peakLimit() {
            long own = pooled.limit();
            long unusedData = memory.unusedDataBytes();
            synchronized (BufferPool.this) {
                long borrowedByOthers = borrowed - (bytes - pooled.bytes);
                return own + Math.max(0, unusedData - borrowedByOthers);
            }
        }
    }

    /** Returns all counted bytes to the budget, which may outlive the pool. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            memory.addBufferBytes(-total - borrowed);
        }
    }
}
