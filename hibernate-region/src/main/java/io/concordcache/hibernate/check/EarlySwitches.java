package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.Baseline;
import io.concordcache.hibernate.database.RowVisibility;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The calls that may have switched a connection before the pool's defaults were known. No rows are shared until they have been judged. Thread-safe. */
final class EarlySwitches {
    private static final int MAX_CALLS = 1_000;

    private final RowVisibility visibility;
    private final Map<Object, Predicate<Baseline>> calls = new HashMap<>();
    private boolean hasOverflowed;

    EarlySwitches(RowVisibility visibility) {
        this.visibility = visibility;
    }

    /** @param call is equal for calls that have the same effect */
    synchronized void add(Object call, Predicate<Baseline> switches) {
        visibility.setInDoubt(true);
        if (calls.size() < MAX_CALLS) {
            calls.put(call, switches);
        } else {
            hasOverflowed = true;
        }
    }

    /** Returns whether one of the calls has switched. Otherwise rows are shared again. */
    synchronized boolean judge(Baseline baseline) {
        boolean hasSwitched = hasOverflowed || calls.values().stream().anyMatch(each -> each.test(baseline));
        if (!hasSwitched && !calls.isEmpty()) {
            calls.clear();
            visibility.setInDoubt(false);
        }
        return hasSwitched;
    }
}
