package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.config.VerifySettings;
import io.concordcache.hibernate.region.FreshnessGate;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.RoleCounters;
import io.concordcache.raft.access.RateLimitedLogger;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts comparisons, and evicts and reports the entries that were wrong. Thread-safe. */
final class FindingReporter {
    private static final Logger LOG = LoggerFactory.getLogger(FindingReporter.class);
    private static final int MAX_POSTPONED = 100;

    private final RegionContext context;
    private final Quarantine quarantine;
    private final Semaphore postponed = new Semaphore(MAX_POSTPONED);

    /** One for each role, so that a busy one does not hide the others. */
    private final Map<RoleCounters, RateLimitedLogger> logs = new ConcurrentHashMap<>();

    FindingReporter(RegionContext context) {
        this.context = context;
        quarantine = new Quarantine(context);
    }

    /** Returns whether a difference may be a change by plain SQL that the next poll applies. */
    boolean isWatched(Sample sample) {
        return sample.subject().readers().stream().anyMatch(context.freshness()::isWatched);
    }

    void report(Sample sample, Finding finding, SessionSamples session) {
        if (finding.match() == Match.SAME) {
            sample.hit().counters().verifiedHit();
        } else if (finding.match() == Match.DIFFERENT) {
            if (isWatched(sample)) {
                postpone(sample, finding);
            } else if (context.settings().verify().onWrongHit() == VerifySettings.Reaction.THROW) {
                session.fail(evict(sample, finding));
            } else {
                log(sample, evict(sample, finding));
            }
        }
    }

    /** The entry is wrong only if it outlives a poll that began after the comparison. */
    private void postpone(Sample sample, Finding finding) {
        if (!postponed.tryAcquire()) {
            return;
        }
        FreshnessGate gate = context.freshness();
        Runnable check = () -> {
            postponed.release();
            if (sample.subject().readers().stream().filter(gate::isWatched).allMatch(gate::isFresh)
                    && sample.isCurrent()) {
                log(sample, evict(sample, finding));
            }
        };
        var _ = context.store()
                .runLater(check, context.settings().sqlChanges().maxStaleness().plusMillis(1));
    }

    /** Returns the message. */
    private String evict(Sample sample, Finding finding) {
        if (!context.isTrial()) { // a trial serves no hits, and must count all wrong ones
            Set<?> readers = sample.subject().readers();
            quarantine.suspend(readers);
            context.store().runLater(() -> quarantine.clear(readers));
        }
        sample.evict();
        sample.hit().counters().verifiedHit();
        sample.hit().counters().wrongHit();
        String remedy = sample.subject().readers().isEmpty()
                ? "Declare its tables with addSynchronizedEntityClass"
                : "Look for a writer that bypasses this cache";
        return "Wrong cache hit of " + sample.subject().describe(sample.hit().region()) + ": " + finding.difference()
                + ". The entry was evicted. " + remedy + " (see docs/verify.md)";
    }

    private void log(Sample sample, String message) {
        RateLimitedLogger limit = logs.computeIfAbsent(sample.hit().counters(), role -> new RateLimitedLogger(LOG));
        if (limit.tryAcquire()) {
            LOG.warn("{}{}", message, limit.suppressedSuffix());
        }
    }
}
