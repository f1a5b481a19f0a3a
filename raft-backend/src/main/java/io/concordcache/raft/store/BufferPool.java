package io.concordcache.raft.store;

/**
 * The part of a member's buffer budget that it spends on its clients: change streams, replies and the sub-lease index. Each has an
 * account, and may use what the others leave. The pool only counts; the owner of an account enforces its limit. Internal.
 * Thread-safe.
 */
public final class BufferPool implements AutoCloseable {
    private static final double SHARE_OF_BUFFERS = 0.4;

    /** Each account may use this fraction of the pool in any case, so that none starves. */
    private static final int GUARANTEED_DIVISOR = 4;

    private final MemoryBudget memory;

    /** Guarded by this, as the next two. */
    private long total;

    private long borrowed;
    private boolean closed;

    /** Creates a pool that counts against this budget; to be closed. */
    public BufferPool(MemoryBudget memory) {
        this.memory = memory;
    }

    /** The size of the pool in bytes. */
    public long limit() {
        return (long) (memory.bufferLimit() * SHARE_OF_BUFFERS);
    }

    /** The bytes of all accounts. */
    public synchronized long bytes() {
        return total;
    }

    /** Opens an empty account. */
    public Account account() {
        return new Account();
    }

    /** The bytes of one user of the pool. */
    public final class Account {
        private long bytes;

        private Account() {}

        /** Counts bytes; negative for those that were freed. */
        public void add(long delta) {
            synchronized (BufferPool.this) {
                bytes += delta;
                total += delta;
                if (!closed) {
                    memory.addBufferBytes(delta);
                }
            }
        }

        /** The bytes that are counted. */
        public long bytes() {
            synchronized (BufferPool.this) {
                return bytes;
            }
        }

        /** How many bytes this account may hold now. */
        public long limit() {
            long pool = BufferPool.this.limit();
            synchronized (BufferPool.this) {
                return Math.max(pool / GUARANTEED_DIVISOR, pool - (total - bytes));
            }
        }

        /** Shrinks the near caches by what buffers take beyond their share; to be called without a lock. */
        public void makeRoom() {
            memory.trimNearCaches();
        }
    }

    /** Opens an empty account that can grow beyond the pool. */
    public BorrowingAccount borrowingAccount() {
        return new BorrowingAccount();
    }

    /**
     * The bytes of a user that can shrink on demand. It may take half of the pool, and half of what the data leaves of its share. What
     * it borrows is taken from the near caches, not from the other accounts.
     */
    public final class BorrowingAccount {
        private final Account pooled = new Account();
        private long bytes;

        private BorrowingAccount() {}

        /** Counts bytes; negative for those that were freed. */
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

        /** How many bytes this account may hold now. It falls as the data grows. */
        public long limit() {
            return (BufferPool.this.limit() + memory.unusedDataBytes()) / 2;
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
