package io.concordcache.hibernate.verify;

import java.util.function.IntFunction;

/** The result of comparing cached state with loaded state, from best to worst. */
enum Match {
    SAME,
    /** They are not equal, but may stand for the same data. */
    UNKNOWN,
    DIFFERENT;

    static Match of(boolean isSame) {
        return isSame ? SAME : DIFFERENT;
    }

    Match and(Match other) {
        return compareTo(other) < 0 ? other : this;
    }

    /** Returns the worst result of the positions from 0 to {@code count - 1}. */
    static Match ofAll(int count, IntFunction<Match> position) {
        Match all = SAME;
        for (int i = 0; i < count && all != DIFFERENT; i++) {
            all = all.and(position.apply(i));
        }
        return all;
    }
}
