package io.concordcache.hibernate.change;

import io.concordcache.raft.access.RateLimitedLogger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that polls are behind, why, and that they have caught up. It works from samples, so it also reports a poll that hangs. Thread-safe. */
final class LagMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LagMonitor.class);
    private static final Duration REMINDER = Duration.ofMinutes(1);
    private static final int WARNINGS_PER_REMINDER = 3;

    /** What the poller is doing. */
    enum Activity {
        IDLE("this JVM was paused, or lacks CPU"),
        CONNECTION("they wait for a connection; enlarge the connection pool, or shorten its transactions"),
        QUERY("their queries are slow or blocked; check the database's load, and locks on concord_change"),
        BACKLOG("they work through a backlog of changes"),
        STORE("they wait for the store"),
        RETRY("they fail; see the earlier warning");

        private final String cause;

        Activity(String cause) {
            this.cause = cause;
        }
    }

    private final RateLimitedLogger limit = new RateLimitedLogger(LOG, WARNINGS_PER_REMINDER, REMINDER);
    private final Deque<Activity> recent = new ArrayDeque<>();
    private final long boundMillis;
    private final int samplesPerBound;
    private boolean hasWarned;
    private long warnedAtNanos;
    private long timelySamples;

    LagMonitor(Duration bound, int samplesPerBound) {
        boundMillis = bound.toMillis();
        this.samplesPerBound = samplesPerBound;
    }

    synchronized void sample(Activity activity, long lagMillis) {
        recent.addFirst(activity);
        if (recent.size() > samplesPerBound) {
            recent.removeLast();
        }
        timelySamples = lagMillis > boundMillis ? 0 : timelySamples + 1;
        if (timelySamples == 0) {
            if ((!hasWarned || System.nanoTime() - warnedAtNanos >= REMINDER.toNanos()) && limit.tryAcquire()) {
                hasWarned = true;
                warnedAtNanos = System.nanoTime();
                LOG.warn(
                        "Polls for changes by plain SQL are {} ms behind, over the max-staleness of {} ms, so the watched tables are read from the database: {}",
                        lagMillis,
                        boundMillis,
                        cause());
            }
        } else if (hasWarned && timelySamples > samplesPerBound) {
            hasWarned = false;
            LOG.info("Polls for changes by plain SQL have caught up; the watched tables are cached again");
        }
    }

    /** Describes what has recently taken most of the polls' time. */
    synchronized String cause() {
        return recent.stream()
                .max(Comparator.comparingInt(each -> Collections.frequency(recent, each)))
                .orElse(Activity.IDLE)
                .cause;
    }
}
