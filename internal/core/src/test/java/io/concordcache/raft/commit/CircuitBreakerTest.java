package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** On a simulated clock; the probe runs on the thread that starts it. */
class CircuitBreakerTest {
    private long millis;
    private int probes;
    private LongPredicate hasQuorum = at -> false;
    private final List<String> changes = new ArrayList<>();
    private final CircuitBreaker breaker =
            new CircuitBreaker(null, Duration.ofSeconds(5), this::probe, Runnable::run, () -> nanos(millis));

    CircuitBreakerTest() {
        var _ = breaker.onChange(() -> changes.add((breaker.outage() == null ? "closed " : "open ") + millis));
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private CircuitBreaker.Probe probe() {
        probes++;
        return new CircuitBreaker.Probe() {
            @Override
            public boolean await(long nanos) {
                millis += TimeUnit.NANOSECONDS.toMillis(nanos);
                return hasQuorum.test(millis);
            }

            @Override
            public String failure() {
                return "m2 is silent";
            }
        };
    }

    private void callWaits(long began, long now) {
        millis = now;
        breaker.waitingSince(nanos(began));
    }

    @Test
    void aFastCallStartsNoProbe() {
        callWaits(0, 200);
        assertThat(probes).isZero();
    }

    @Test
    void anElectionDoesNotOpenIt() {
        hasQuorum = at -> at >= 4_950;
        callWaits(0, 250);
        assertThat(probes).isOne();
        assertThat(changes).isEmpty();
    }

    @Test
    void opensOneTimeoutAfterTheCallBeganAndClosesWithTheFirstSuccess() {
        hasQuorum = at -> {
            if (at == 8_000) {
                assertThatThrownBy(breaker::check)
                        .isInstanceOf(StoreUnavailableException.class)
                        .hasMessageContainingAll("5000 ms", "m2 is silent");
                breaker.waitingSince(0);
            }
            return at >= 9_000;
        };
        callWaits(0, 250);
        assertThat(changes).containsExactly("open 5000", "closed 9000");
        assertThat(probes).isOne();
        breaker.check();
    }

    @Test
    void aSlowCallCountsOnlySinceTheLastSuccess() {
        hasQuorum = at -> at <= 4_050 || at >= 8_000;
        callWaits(0, 4_000);
        callWaits(0, 4_500);
        assertThat(probes).isEqualTo(2);
        assertThat(changes).isEmpty();
    }

    @Test
    void aProcessPauseIsNotAnOutage() {
        hasQuorum = at -> {
            if (at == 1_000) {
                millis += 60_000;
            }
            return (at >= 63_000 && at < 100_000) || at >= 202_000;
        };
        callWaits(0, 250);
        callWaits(100_000, 200_000);
        assertThat(changes).isEmpty();
    }

    @Test
    void aProbeThatThrowsDoesNotLeaveItOpen() {
        hasQuorum = at -> {
            if (at >= 6_000) {
                throw new IllegalStateException("broken");
            }
            return false;
        };
        assertThatThrownBy(() -> callWaits(0, 250)).hasMessage("broken");
        assertThat(breaker.outage()).isNull();
    }
}
