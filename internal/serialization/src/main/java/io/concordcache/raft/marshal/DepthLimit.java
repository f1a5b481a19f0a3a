package io.concordcache.raft.marshal;

/**
 * The maximum nesting depth of a key or value.
 *
 * @param written the depth that a writer accepts
 */
public record DepthLimit(int written) {
    /** The limit of release 0.2.0, and of a marshaller created without one. */
    public static final DepthLimit CLASSIC = new DepthLimit(90);

    static final String STACK_OVERFLOW = "the object graph has more levels of nesting than fit on the stack of this"
            + " thread; store it in smaller parts, or raise the stack size (-Xss)";

    private static final int MIN_MARGIN = 10;

    public DepthLimit {
        if (written < 1) {
            throw new IllegalArgumentException("the depth must be 1 or more: " + written);
        }
    }

    /**
     * Returns the depth that a reader accepts. It is higher because a reader also counts class hierarchies, and a
     * writer checks only every {@link #stride} objects.
     */
    public int readLimit() {
        return (int) Math.min(Integer.MAX_VALUE, (long) written + Math.max(MIN_MARGIN, written / 9));
    }

    /** Returns the minimum number of objects between a writer's depth checks, each of which walks the stack. */
    int stride() {
        return Math.max(1, written / 50);
    }

    MarshalException exceeded() {
        return new MarshalException("the object graph has more levels of nesting than the " + written
                + " allowed in one cache key or value; store it in smaller parts, or raise the setting"
                + " concord.serialization.max-depth on all nodes");
    }
}
