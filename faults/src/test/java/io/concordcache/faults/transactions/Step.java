package io.concordcache.faults.transactions;

import java.util.List;

/** Where a call has paused or ended, and what its cached methods have returned since its last pause. */
record Step(Point point, List<Result> results) {
    enum Point {
        /** A cached method has read its source. */
        LOADED,
        /** A transaction has read the row, and holds no lock. */
        READ,
        WRITTEN,
        /** The annotated method has returned to the outer transaction. */
        INNER_RETURNED,
        /** Just before the JDBC commit. */
        BEFORE_COMMIT,
        /** Just after the JDBC commit, and before any callback. */
        AFTER_COMMIT,
        RETURNED,
        PLANNED_FAILURE,
        VERSION_CONFLICT,
        UNEXPECTED_FAILURE;

        boolean isEnd() {
            return compareTo(RETURNED) >= 0;
        }
    }

    /** What a read may return. */
    enum Expected {
        COMMITTED,
        /** After the caller's write, but before the annotation that tells the cache about it. */
        COMMITTED_OR_OWN,
        OWN
    }

    /** @param version null for a page */
    record Result(Expected expected, int amount, Integer version, boolean isHit) {
        @Override
        public String toString() {
            return (isHit ? "hit " : "miss ") + (version == null ? "page " + amount : amount + " v" + version);
        }
    }
}
