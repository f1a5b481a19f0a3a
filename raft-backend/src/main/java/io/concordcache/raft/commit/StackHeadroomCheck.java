package io.concordcache.raft.commit;

/**
 * Room on the stack of a caller, on whose thread a write may go all its way. An application that calls itself without end would
 * else be stopped in the middle of it, and leave a state that is neither the old nor the new one.
 */
final class StackHeadroomCheck {
    /** Some 50 kB. A write takes half of that where nothing is compiled yet. */
    private static final int CALLS = 600;

    private StackHeadroomCheck() {}

    /** Throws the {@link StackOverflowError} now, while nothing has been done, if there is not enough room. */
    static void require() {
        if (descend(CALLS, 1, 2, 3, 4, 5, 6) == 0) {
            throw new IllegalStateException("a sum of positive numbers is zero");
        }
    }

    private static long descend(int calls, long a, long b, long c, long d, long e, long f) {
        return calls == 0 ? a : (descend(calls - 1, b, c, d, e, f, a) | c) + 1;
    }
}
