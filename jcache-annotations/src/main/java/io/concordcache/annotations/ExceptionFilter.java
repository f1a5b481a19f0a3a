package io.concordcache.annotations;

import java.util.List;

/**
 * Matches exceptions against an annotation's include and exclude lists.
 *
 * @param included if not empty, only these match
 * @param excluded these never match
 * @param ifBothEmpty the result when both lists are empty
 */
record ExceptionFilter(
        List<Class<? extends Throwable>> included, List<Class<? extends Throwable>> excluded, boolean ifBothEmpty) {
    boolean accepts(Throwable exception) {
        if (included.isEmpty() && excluded.isEmpty()) {
            return ifBothEmpty;
        }
        return (included.isEmpty() || included.stream().anyMatch(each -> each.isInstance(exception)))
                && !excludes(exception);
    }

    boolean excludes(Throwable exception) {
        return excluded.stream().anyMatch(each -> each.isInstance(exception));
    }
}
