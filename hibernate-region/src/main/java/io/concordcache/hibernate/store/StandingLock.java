package io.concordcache.hibernate.store;

import io.concordcache.hibernate.store.SpaceMarkers.Marker;
import io.concordcache.hibernate.store.SpaceMarkers.State;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node's soft lock on one query space, which it keeps across transactions (ADR 56). It has no store, thread or clock of its own. A locked space has no
 * timestamp, so a commit that the lock outlasts need not tell the store anything. Thread-safe.
 *
 * <ol>
 * <li><b>Counting.</b> Commits take their own locks. Once they are sustained, the node announces itself by a marker.
 * <li><b>Announced.</b> The marker stays unqueried for {@link #NOTICE}, and the node then sends the lock.
 * <li><b>Standing.</b> Commits {@linkplain #claim claim} the lock, and the node renews it.
 * <li><b>Draining</b>, after the marker or the store has changed, the writes have paused, or a renewal was refused. The lock is neither claimed nor renewed.
 *     When the last claim has ended, the node unlocks and counts again.
 * </ol>
 */
final class StandingLock {
    /** How often {@link #next} must be called while the lock {@link #isActive}. */
    static final Duration TICK = Duration.ofMillis(200);

    /** The number of commits that are sustained writes, if no {@link #PAUSE} separates them. */
    static final int SUSTAINED_COMMITS = 10;

    static final Duration PAUSE = Duration.ofSeconds(2);

    /** The time in which a query can object to an announcement without losing a hit. */
    static final Duration NOTICE = Duration.ofSeconds(1);

    /** The lock's TTL exceeds {@code lock-timeout} by this time, for which commits may claim it after each renewal. */
    static final Duration LEAD = Duration.ofSeconds(3);

    private static final Duration RENEWAL = Duration.ofSeconds(1);

    /** How long the marker may be unknown. It may hide a query. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /**
     * What a node sees at one moment. The components must be read in this order.
     *
     * @param generation changes when the store may have lost locks
     * @param storeMillis the latest time of the replicated clock that the node has seen. Unlike {@code nanos}, it shows a suspended VM and a clock jump
     */
    record View(Marker marker, long generation, long storeMillis, long nanos) {}

    /** What the node must send. */
    sealed interface Step {
        record Announce() implements Step {}

        /** Its result goes to {@link #onResponse}. */
        record Lock(LockId id, long ttlMillis, long sentNanos) implements Step {}

        /**
         * Ends the lock.
         *
         * @param wasClaimed whether the space must be invalidated if the store turns out to have lost the lock
         * @param mayBeOvertaken whether a request for the lock may still reach the store after this
         */
        record Unlock(LockId id, boolean wasClaimed, boolean mayBeOvertaken) implements Step {}
    }

    /** A commit that relies on the lock. Compared by identity. */
    static final class Claim {
        private final long beganNanos;

        private Claim(long beganNanos) {
            this.beganNanos = beganNanos;
        }
    }

    /** The life of one lock id, in one store and under one marker. */
    private static final class Term {
        private final LockId id;
        private final View first;
        private final Set<Claim> claims = new LinkedHashSet<>();
        private boolean isDraining;
        private boolean isLost;
        private boolean wasClaimed;
        private boolean isAwaitingResponse;
        private boolean hasUnansweredRequest;
        private @Nullable Renewal renewal;

        private Term(LockId id, View first) {
            this.id = id;
            this.first = first;
        }
    }

    /** An acknowledged request. The TTL began after it was sent, and at {@code storeMillis}. */
    private record Renewal(long sentNanos, long storeMillis) {
        /** Allows for clocks whose rates differ. */
        boolean isYoungerThan(long millis, View now) {
            return now.nanos - sentNanos < Duration.ofMillis(millis).toNanos() / 100 * 97
                    && now.storeMillis - storeMillis < millis;
        }
    }

    private final long timeoutMillis;
    private final Supplier<LockId> ids;
    private int commits;
    private long lastCommitNanos;

    /** The first sight of the current announcement, and the last. */
    private @Nullable View announced;

    private long confirmedNanos;
    private @Nullable Term term;
    private boolean isClosed;

    StandingLock(long timeoutMillis, Supplier<LockId> ids) {
        this.timeoutMillis = timeoutMillis;
        this.ids = ids;
    }

    /** Counts a commit that changes nothing but query spaces. */
    synchronized void onCommit(long nanos) {
        commits = hasPaused(nanos) ? 1 : Math.min(commits + 1, SUSTAINED_COMMITS);
        lastCommitNanos = nanos;
    }

    private boolean hasPaused(long nanos) {
        return nanos - lastCommitNanos > PAUSE.toNanos();
    }

    synchronized boolean isActive() {
        return term != null || (commits == SUSTAINED_COMMITS && !isClosed);
    }

    /** Returns false if no view would allow a claim. */
    synchronized boolean isStanding() {
        return term != null && !term.isDraining && term.renewal != null;
    }

    /** Returns whether a commit may rely on the lock: the node has a read lease, and a whole lock timeout remains. */
    synchronized boolean covers(View now) {
        return isStanding() && isHeld(LEAD.toMillis(), now);
    }

    /** Returns null if the commit needs a lock of its own. */
    synchronized @Nullable Claim claim(View now) {
        if (term == null || !covers(now)) {
            return null;
        }
        Claim claim = new Claim(now.nanos);
        term.claims.add(claim);
        term.wasClaimed = true;
        return claim;
    }

    /**
     * Ends a claim. One whose commit has no known outcome must not be ended.
     *
     * @param now taken after the end of the database transaction
     * @return false if the space must be invalidated, because the lock may not have outlasted the commit
     */
    synchronized boolean end(Claim claim, View now) {
        return term != null && term.claims.remove(claim) && isHeld(ttlMillis(), now);
    }

    private boolean isHeld(long maxAgeMillis, View now) {
        return term != null
                && !term.isLost
                && term.renewal != null
                && term.renewal.isYoungerThan(maxAgeMillis, now)
                && isSameAnnouncement(term.first, now);
    }

    private static boolean isSameAnnouncement(View earlier, View now) {
        return now.marker.equals(earlier.marker) && now.generation == earlier.generation;
    }

    private long ttlMillis() {
        return timeoutMillis + LEAD.toMillis();
    }

    /** Returns what to send now, if anything. */
    synchronized @Nullable Step next(View now) {
        if (hasPaused(now.nanos)) {
            commits = 0;
        }
        observe(now);
        if (term != null) {
            return maintain(term, now);
        }
        if (announced == null) {
            return isActive() && now.marker.state() == State.ABSENT ? new Step.Announce() : null;
        }
        if (!isSameAnnouncement(announced, now) || now.nanos - announced.nanos < NOTICE.toNanos()) {
            return null;
        }
        term = new Term(ids.get(), now);
        return request(term, now);
    }

    private void observe(View now) {
        State state = now.marker.state();
        if (commits < SUSTAINED_COMMITS || isClosed) {
            announced = null;
        } else if (state == State.UNQUERIED) {
            announced = announced != null && isSameAnnouncement(announced, now) ? announced : now;
            confirmedNanos = now.nanos;
        } else if (state != State.UNKNOWN || now.nanos - confirmedNanos >= PATIENCE.toNanos()) {
            announced = null;
        }
    }

    private @Nullable Step maintain(Term current, View now) {
        // An ordinary lock would no longer protect these commits either.
        current.claims.removeIf(claim -> now.nanos - claim.beganNanos
                > Duration.ofMillis(2 * ttlMillis()).toNanos());
        current.isDraining |= announced == null || !isSameAnnouncement(current.first, announced);
        if (!current.isDraining) {
            boolean isDue = current.renewal == null || now.nanos - current.renewal.sentNanos >= RENEWAL.toNanos();
            return isDue && !current.isAwaitingResponse ? request(current, now) : null;
        }
        if (!current.claims.isEmpty()) {
            return null;
        }
        term = null;
        announced = null;
        return new Step.Unlock(
                current.id, current.wasClaimed, current.isAwaitingResponse || current.hasUnansweredRequest);
    }

    private Step request(Term current, View now) {
        current.isAwaitingResponse = true;
        return new Step.Lock(current.id, ttlMillis(), now.nanos);
    }

    /** @param outcome null if the store has not acknowledged the request */
    synchronized void onResponse(Step.Lock request, @Nullable Outcome outcome) {
        if (term == null || !term.id.equals(request.id)) {
            return;
        }
        term.isAwaitingResponse = false;
        if (outcome == null) {
            term.hasUnansweredRequest = true;
        } else if (outcome.held()) {
            term.renewal = new Renewal(request.sentNanos, Stamp.millis(outcome.afterVersion()));
        } else {
            term.isLost = true;
            term.isDraining = true;
        }
    }

    /** Admits no further claims. {@link #next} then unlocks, once the running ones have ended. */
    synchronized void close() {
        isClosed = true;
        if (term != null) {
            term.isDraining = true;
        }
    }
}
