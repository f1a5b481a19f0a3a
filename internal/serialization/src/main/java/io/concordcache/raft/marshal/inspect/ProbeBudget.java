package io.concordcache.raft.marshal.inspect;

/** Bounds one walk through the parts of a key, which may be wide and cyclic. It visits all parts near the key, and some deeper ones. Not thread-safe. */
final class ProbeBudget {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_DEEP_PARTS = 64;

    private final int completeDepth;
    private int deepParts;

    ProbeBudget(int completeDepth) {
        this.completeDepth = completeDepth;
    }

    /** Returns whether to visit a part, and counts it. */
    boolean allows(int depth) {
        return depth <= completeDepth || (depth <= MAX_DEPTH && deepParts++ < MAX_DEEP_PARTS);
    }
}
