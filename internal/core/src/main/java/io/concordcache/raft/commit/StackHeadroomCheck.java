package io.concordcache.raft.commit;

/**
 * Checks the stack headroom of a caller, on whose thread a write may be applied. Otherwise unbounded recursion in the
 * application could overflow the stack in the middle of a write and leave the state half updated.
 */
final class StackHeadroomCheck {
    /** About 50 kB. A write needs half of that before JIT compilation. */
    private static final int CALLS = 600;

    private StackHeadroomCheck() {}

    /** Throws {@link StackOverflowError} now, before anything has changed, if too little stack is left. */
    static void require() {
        if (descend(CALLS, 1, 2, 3, 4, 5, 6) == 0) {
            throw new IllegalStateException("a sum of positive numbers is zero");
        }
    }

    private static long descend(int calls, long a, long b, long c, long d, long e, long f) {
        return calls == 0 ? a : (descend(calls - 1, b, c, d, e, f, a) | c) + 1;
    }
}
