package io.concordcache.benchmarks.member;

/** What a thread does again and again, with keys at random. */
public enum Work {
    /** Gets a key that is there. */
    GET,
    /** The same, timed one by one however quick it is. */
    GET_ONE,
    /** Gets all keys in turn, so that none is read again for long. */
    GET_NEXT,
    /** 99 gets and a put. */
    MIXED,
    /** Puts a key that is there. */
    PUT,
    /** Puts a key of the last {@value #UNREAD}, which no other work reads; gets another one now and then, as applications do. */
    PUT_UNREAD,
    /** Puts {@value #BATCH} keys at once. */
    PUT_ALL,
    /** Takes a token of one bucket, the same for all, which does not become empty. */
    TAKE,
    /** The same, where Bucket4j joins the requests that wait in one JVM. */
    TAKE_TOGETHER;

    /** Keys of a {@link #PUT_ALL}, and gets of those too fast to be timed one by one. */
    public static final int BATCH = 1000;

    public static final int UNREAD = 10_000;
}
