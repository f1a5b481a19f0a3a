package io.concordcache.transactions.differential;

import io.concordcache.transactions.differential.Action.Isolation;
import java.util.HashMap;
import java.util.Map;

/** The source of truth: a revision for each row. Writers do not block each other, and the last commit wins. */
final class Source {
    private final long[] committed = new long[Key.ROWS];
    private long lastRevision;

    long newRevision() {
        return ++lastRevision;
    }

    long read(int row) {
        return committed[row];
    }

    void write(int row, long revision) {
        committed[row] = revision;
    }

    Transaction begin(Isolation isolation) {
        return new Transaction(isolation == Isolation.SNAPSHOT ? committed.clone() : committed);
    }

    /** A transaction that is never committed has rolled back. */
    final class Transaction {
        private final Map<Integer, Long> written = new HashMap<>();
        private final long[] visible;
        private boolean isRollbackOnly;

        private Transaction(long[] visible) {
            this.visible = visible;
        }

        long read(int row) {
            return written.getOrDefault(row, visible[row]);
        }

        /** Reads past the snapshot, as a hit may. */
        long readLatest(int row) {
            return written.getOrDefault(row, committed[row]);
        }

        void write(int row, long revision) {
            written.put(row, revision);
        }

        void setRollbackOnly() {
            isRollbackOnly = true;
        }

        boolean isRollbackOnly() {
            return isRollbackOnly;
        }

        void commit() {
            written.forEach(Source.this::write);
        }
    }
}
