package io.concordcache.hibernate.access;

/**
 * Limits how many rows of queries an automatically cached entity stores, so that one which nobody loads by id costs no puts. Thread-safe: a lost
 * update only changes what is cached.
 */
final class QueryRowCredit {
    private static final int MAX_ROWS = 1_000;
    private static final int ROWS_PER_LOOKUP = 16;

    private int rows = MAX_ROWS;

    boolean isLeft() {
        return rows > 0;
    }

    void onStored() {
        rows--;
    }

    void onLookup() {
        if (rows < MAX_ROWS) {
            rows += ROWS_PER_LOOKUP;
        }
    }
}
