package io.concordcache.benchmarks.member;

/** The operation that a worker thread repeats, on random keys unless noted otherwise. */
public enum OperationType {
    /** Gets an existing key. */
    GET,
    /** Like {@link #GET}, but always timed individually. */
    GET_ONE,
    /** Gets all keys in sequence, so that no key is read again for a long time. */
    GET_NEXT,
    /** 99 gets and a put. */
    MIXED,
    /** Puts an existing key. */
    PUT,
    /** Puts one of the last {@value #UNREAD} keys, which no workload reads, and occasionally gets another key. */
    PUT_UNREAD,
    /** Puts {@value #BATCH} keys at once. */
    PUT_ALL,
    /** Takes a token from one shared bucket that never runs out. */
    TAKE,
    /** Like {@link #TAKE}, with Bucket4j batching the waiting requests in each JVM. */
    TAKE_TOGETHER;

    /** The number of keys per {@link #PUT_ALL}, and of gets per timed batch. */
    public static final int BATCH = 1000;

    public static final int UNREAD = 10_000;
}
