package io.concordcache.transactions.differential;

import java.util.EnumMap;
import java.util.Map;

/** Counts what the programs did, so that a cache without hits, or one that refuses all writes, cannot pass. */
final class Tally {
    enum Event {
        LOAD,
        HIT,
        HIT_IN_TRANSACTION,

        /** The second of two equal loads of an audit. */
        REPEATED_LOAD,
        REPEATED_HIT,
        WRITE,
        EXCEPTION_AFTER_CHANGE,
        FAILURE_IN_OUTAGE,

        /** A timeout on a busy machine. */
        FAILURE_WITHOUT_OUTAGE,
        ABANDONED_REQUEST
    }

    private final Map<Event, Integer> counts = new EnumMap<>(Event.class);

    void add(Event event) {
        counts.merge(event, 1, Integer::sum);
    }

    int count(Event event) {
        return counts.getOrDefault(event, 0);
    }

    double share(Event part, Event whole) {
        return (double) count(part) / count(whole);
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
