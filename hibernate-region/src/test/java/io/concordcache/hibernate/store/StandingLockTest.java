package io.concordcache.hibernate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.store.SpaceMarkers.Marker;
import io.concordcache.hibernate.store.SpaceMarkers.State;
import io.concordcache.hibernate.store.StandingLock.Claim;
import io.concordcache.hibernate.store.StandingLock.Step;
import io.concordcache.hibernate.store.StandingLock.View;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The times and transitions of a standing lock, on a simulated clock. */
class StandingLockTest {
    private static final long TIMEOUT = 60_000;
    private static final long TICK = StandingLock.TICK.toMillis();
    private static final Marker UNQUERIED = new Marker(State.UNQUERIED, 1);
    private static final Marker QUERIED = new Marker(State.QUERIED, 2);

    private final List<Step> steps = new ArrayList<>();
    private final StandingLock lock = new StandingLock(TIMEOUT, () -> new LockId(1, steps.size()));
    private Marker marker = Marker.ABSENT;
    private long generation;
    private long millis = 1_000_000;

    /** Null for no response. */
    private Outcome.Status response = Outcome.Status.HELD;

    private View view() {
        return new View(marker, generation, millis, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void tick() {
        millis += TICK;
        Step step = lock.next(view());
        if (step != null) {
            steps.add(step);
        }
        if (step instanceof Step.Announce) {
            marker = UNQUERIED;
        } else if (step instanceof Step.Lock request && response != null) {
            lock.onResponse(request, new Outcome(response, 0, null, Stamp.next(Stamp.ZERO, millis)));
        }
    }

    private void writeFor(long duration) {
        for (long end = millis + duration; millis < end; ) {
            lock.onCommit(view().nanos());
            tick();
        }
    }

    private void stand() {
        writeFor(4_000);
        assertThat(lock.covers(view())).isTrue();
        steps.clear();
    }

    private List<Step.Unlock> unlocks() {
        return steps.stream()
                .filter(Step.Unlock.class::isInstance)
                .map(Step.Unlock.class::cast)
                .toList();
    }

    @Test
    void occasionalWritesAndShortBurstsTakeNoLock() {
        for (int i = 0; i < 100; i++) {
            lock.onCommit(view().nanos());
            millis += StandingLock.PAUSE.toMillis();
            tick();
        }
        writeFor((StandingLock.SUSTAINED_COMMITS - 1) * TICK);
        assertThat(steps).isEmpty();
        assertThat(lock.isActive()).isFalse();
    }

    @Test
    void aQueryThatObjectsToTheAnnouncementPreventsTheLock() {
        writeFor(StandingLock.SUSTAINED_COMMITS * TICK + StandingLock.NOTICE.toMillis());
        marker = QUERIED;
        writeFor(10_000);
        assertThat(steps).containsExactly(new Step.Announce());
    }

    @Test
    void aClaimNeedsAWholeLockTimeout() {
        stand();
        writeFor(1_000);
        Step.Lock renewal = (Step.Lock) steps.get(0);
        long expiry = TimeUnit.NANOSECONDS.toMillis(renewal.sentNanos()) + renewal.ttlMillis();
        millis = expiry - TIMEOUT - 100;
        Claim claim = lock.claim(view());
        millis = expiry - TIMEOUT;
        assertThat(claim).isNotNull();
        assertThat(lock.claim(view())).isNull();
        millis = expiry;
        assertThat(lock.end(claim, view())).isFalse();
    }

    @Test
    void aClaimNeedsTheReadLeaseAndTheSameStoreAtBothEnds() {
        stand();
        List<Claim> claims = List.of(lock.claim(view()), lock.claim(view()), lock.claim(view()));
        marker = Marker.UNKNOWN;
        assertThat(lock.claim(view())).isNull();
        assertThat(lock.end(claims.get(0), view())).isFalse();
        marker = UNQUERIED;
        assertThat(lock.end(claims.get(1), view())).isTrue();
        generation++;
        assertThat(lock.claim(view())).isNull();
        assertThat(lock.end(claims.get(2), view())).isFalse();
    }

    @Test
    void aQueryEndsTheLockAtTheFirstTickAfterTheRunningCommits() {
        stand();
        Claim claim = lock.claim(view());
        marker = QUERIED;
        assertThat(lock.claim(view())).isNull();
        writeFor(5_000);
        assertThat(steps).as("neither renewals nor an unlock").isEmpty();
        lock.end(claim, view());
        tick();
        assertThat(unlocks()).singleElement().matches(Step.Unlock::wasClaimed);
    }

    @Test
    void anUnreadableMarkerEndsTheLockInTimeForAQuery() {
        stand();
        marker = Marker.UNKNOWN;
        writeFor(1_000);
        assertThat(unlocks()).hasSize(1);
    }

    @Test
    void aPauseEndsTheLock() {
        stand();
        for (long end = millis + StandingLock.PAUSE.toMillis(); millis < end; ) {
            tick();
        }
        assertThat(unlocks()).hasSize(1);
        assertThat(lock.isActive()).isFalse();
    }

    @Test
    void aCommitWithoutAnOutcomeKeepsTheLockOnlyAsLongAsAnyLockWouldProtectIt() {
        stand();
        Claim claim = lock.claim(view());
        writeFor(3 * TIMEOUT);
        marker = QUERIED;
        tick();
        assertThat(unlocks()).hasSize(1);
        assertThat(lock.end(claim, view())).isFalse();
    }

    @Test
    void aRefusedRenewalFailsTheRunningClaims() {
        stand();
        Claim claim = lock.claim(view());
        response = Outcome.Status.FAILED;
        writeFor(1_000);
        assertThat(lock.claim(view())).isNull();
        assertThat(lock.end(claim, view())).isFalse();
    }

    @Test
    void closingUnlocksAlsoWithARenewalInFlight() {
        stand();
        response = null;
        writeFor(1_000);
        lock.close();
        assertThat(lock.claim(view())).isNull();
        tick();
        assertThat(unlocks()).singleElement().matches(Step.Unlock::mayBeOvertaken);
        writeFor(10_000);
        assertThat(lock.isActive()).isFalse();
    }
}
