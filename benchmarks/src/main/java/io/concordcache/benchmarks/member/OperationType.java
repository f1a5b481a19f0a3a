package io.concordcache.benchmarks.member;

/** The operation that a worker thread repeats, on random keys. */
public enum OperationType {
    /** Gets an existing key. */
    GET,
    /** 99 gets and a put. */
    MIXED,
    /** Puts an existing key. */
    PUT,
    /** Puts {@value #BATCH} keys at once. */
    PUT_ALL;

    /** The number of keys per {@link #PUT_ALL}, and of gets per timed batch. */
    public static final int BATCH = 1000;
}
