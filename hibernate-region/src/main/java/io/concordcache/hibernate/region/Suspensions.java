package io.concordcache.hibernate.region;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The roles and query spaces that this node reads from the database, because the database has contradicted a hit (ADR 60). Thread-safe. */
public final class Suspensions {
    private static final Duration FIRST = Duration.ofSeconds(2);

    /** Also the time without a wrong hit after which the periods start again. */
    private static final Duration LONGEST = Duration.ofHours(1);

    private record Period(Duration length, long endNanos) {}

    private final LongSupplier nanoClock;
    private final Map<Object, Period> periods = new ConcurrentHashMap<>();

    public Suspensions(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Suspends a role or query space for twice its last period. Returns the new period, or null if one is running. */
    public synchronized @Nullable Duration begin(Object reader) {
        if (covers(reader)) {
            return null;
        }
        long now = nanoClock.getAsLong();
        Period last = periods.get(reader);
        Duration doubled =
                last == null || now - last.endNanos > LONGEST.toNanos() ? FIRST : last.length.multipliedBy(2);
        Duration length = doubled.compareTo(LONGEST) < 0 ? doubled : LONGEST;
        periods.put(reader, new Period(length, now + length.toNanos()));
        return length;
    }

    /** Returns whether a role or query space is suspended now. */
    public boolean covers(Object reader) {
        Period period = periods.isEmpty() ? null : periods.get(reader);
        return period != null && nanoClock.getAsLong() - period.endNanos < 0;
    }
}
