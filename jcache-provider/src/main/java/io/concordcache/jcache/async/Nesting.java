package io.concordcache.jcache.async;

import org.jspecify.annotations.Nullable;

/** The place of a call below the unfinished calls whose user code has led to it, and so may be waiting for it. Thread-safe. */
final class Nesting {
    static final int MAX_DEPTH = 7;

    private volatile @Nullable Nesting outer;
    private volatile int depth;
    private volatile boolean isFinished;

    Nesting(@Nullable Nesting outer) {
        this.outer = outer;
        this.depth = currentDepth();
    }

    /** Returns a depth greater than that of each unfinished outer call, up to {@link #MAX_DEPTH}; 0 if there is none. */
    int currentDepth() {
        Nesting nearest = outer;
        while (nearest != null && (nearest.isFinished || nearest.depth == MAX_DEPTH)) {
            nearest = nearest.outer;
        }
        int current = nearest == null ? 0 : nearest.depth + 1;
        outer = nearest; // an endless chain of calls must not retain its past
        depth = current;
        return current;
    }

    /** Records that the dependent stages of the call have returned. */
    void finish() {
        isFinished = true;
    }
}
