package io.concordcache.raft.marshal;

import java.util.concurrent.TimeUnit;

/** Resource limits for one key or value, checked on write and again on read; see also {@link DepthLimit}. */
public final class GraphLimits {
    /** The maximum number of references in a graph, also after its collections are expanded to a tree. */
    public static final int REFERENCES = 1_000_000;

    /**
     * The maximum number of elements visited while measuring a graph's collections on read. The writer counts the
     * elements of a view as references, so only a stream from another source can have many views of one large
     * collection.
     */
    static final int MEASURED = 4 * REFERENCES;

    /**
     * The maximum CPU time for reading one object. A collection used as a key in many others is hashed each time, which
     * no other limit prevents.
     */
    public static final long READING_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The maximum length of an array. */
    static final int ARRAY_LENGTH = 16 * 1024 * 1024;

    /**
     * The allowance for the initial capacity of empty JDK collections. Every other element takes at least one byte of
     * the stream.
     */
    static final int SPARE_ELEMENTS = 64;

    /** The maximum ratio of a hash table's capacity to its size, reached at the smallest load factor. */
    static final int TABLE_FACTOR = 8;

    static MarshalException exceeded(String what, long limit) {
        return MarshalException.tooLarge("the object graph has " + what + " than the " + limit
                + " allowed in one cache key or value; store it in smaller parts");
    }

    private GraphLimits() {}
}
