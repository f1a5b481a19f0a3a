package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** The contract on a store in memory, and the timeouts that need a clock under the test's control. */
class SessionRepositoryTest extends SessionRepositoryContract {
    private final AtomicLong clock = new AtomicLong(System.currentTimeMillis());
    private final LocalStore store = new LocalStore(clock::get);

    @Override
    CacheStore store() {
        return store;
    }

    @Override
    void cleanUp() {
        store.close();
    }

    @Test
    void theTimeoutCountsFromALastAccessThatWasSet() {
        for (int minutes : List.of(-20, 20)) {
            ConcordSession session = found(saved());
            Instant expected = Instant.ofEpochMilli(clock.get()).plus(Duration.ofMinutes(minutes));
            session.setLastAccessedTime(Instant.now().plus(Duration.ofMinutes(minutes)));
            repository.save(session);
            assertThat(found(session).getLastAccessedTime())
                    .isBetween(expected.minusSeconds(30), expected.plusSeconds(1));
            clock.addAndGet(Duration.ofMinutes(minutes + 29).toMillis());
            assertThat(repository.findById(session.getId())).isNotNull();
            clock.addAndGet(Duration.ofMinutes(2).toMillis());
            assertThat(repository.findById(session.getId())).isNull();
        }
    }

    @Test
    void aSaveWithoutAnAccessDoesNotRenew() {
        ConcordSession session = saved();
        Instant accessed = found(session).getLastAccessedTime();
        clock.addAndGet(Duration.ofMinutes(20).toMillis());
        ConcordSession job = found(session);
        job.setAttribute("a", "1");
        repository.save(job);
        assertThat(found(session).getLastAccessedTime()).isEqualTo(accessed);
        job.setMaxInactiveInterval(Duration.ofMinutes(25));
        repository.save(job);
        assertThat(found(session).getLastAccessedTime()).isEqualTo(accessed);
        clock.addAndGet(Duration.ofMinutes(6).toMillis());
        assertThat(repository.findById(session.getId())).isNull();
    }

    @Test
    void aSessionDoesNotExpireDuringARequest() {
        ConcordSession session = saved();
        clock.addAndGet(Duration.ofMinutes(29).toMillis());
        ConcordSession request = found(session);
        request.setLastAccessedTime(Instant.now());
        clock.addAndGet(Duration.ofMinutes(5).toMillis());
        request.setAttribute("a", "1");
        repository.save(request);
        assertThat(found(session).<String>getAttribute("a")).isEqualTo("1");
    }

    @Test
    void anIdleSessionExpiresWithAnEvent() throws Exception {
        repository.setDefaultMaxInactiveInterval(Duration.ofMinutes(10));
        ConcordSession session = saved("a", "1");
        assertThat(event(SessionCreatedEvent.class).<ConcordSession>getSession().<String>getAttribute("a"))
                .isEqualTo("1");
        clock.addAndGet(Duration.ofMinutes(9).toMillis());
        ConcordSession used = found(session);
        used.setLastAccessedTime(Instant.now());
        repository.save(used);
        assertThat(found(session).getLastAccessedTime()).isEqualTo(Instant.ofEpochMilli(clock.get()));
        clock.addAndGet(Duration.ofMinutes(9).toMillis());
        assertThat(repository.findById(session.getId())).isNotNull();
        clock.addAndGet(Duration.ofMinutes(2).toMillis());
        assertThat(repository.findById(session.getId())).isNull();
        SessionExpiredEvent expired = event(SessionExpiredEvent.class);
        assertThat(expired.getSessionId()).isEqualTo(session.getId());
        assertThat(expired.<ConcordSession>getSession().<String>getAttribute("a"))
                .isEqualTo("1");
    }

    @Test
    void aSlowRequestDoesNotShortenTheExpirySetByALaterOne() {
        ConcordSession session = saved();
        ConcordSession slow = found(session);
        slow.setLastAccessedTime(Instant.now());
        clock.addAndGet(Duration.ofMinutes(20).toMillis());
        ConcordSession login = found(session);
        login.setMaxInactiveInterval(Duration.ofHours(8));
        repository.save(login);
        repository.save(slow);
        clock.addAndGet(Duration.ofHours(7).toMillis());
        assertThat(found(session).getMaxInactiveInterval()).isEqualTo(Duration.ofHours(8));
    }

    @Test
    void aNegativeIntervalMeansNoTimeout() {
        ConcordSession session = repository.createSession();
        session.setMaxInactiveInterval(Duration.ofSeconds(-1));
        repository.save(session);
        clock.addAndGet(Duration.ofDays(10_000).toMillis());
        ConcordSession found = found(session);
        assertThat(found.getMaxInactiveInterval()).isEqualTo(Duration.ofSeconds(-1));
        assertThat(found.isExpired()).isFalse();
        found.setMaxInactiveInterval(Duration.ZERO);
        repository.save(found);
        clock.incrementAndGet();
        assertThat(repository.findById(session.getId())).isNull();
    }

    @Test
    void aCacheThatAnotherApplicationHasRecreatedIsRefused() {
        SessionSettings office = new SessionSettings(SessionSettings.DEFAULT_CACHE, "back office", null);
        repository.save(repository.createSession());
        store.execute(
                new ControlCommand.DestroyCache(store.cache(office.cache()).id()));
        try (SessionEntries entries = new SessionEntries(() -> store, office, change -> {})) {
            entries.refresh();
            assertThatThrownBy(() -> repository.findById("any"))
                    .hasMessageContaining("belongs to the application 'back office'");
            assertThatThrownBy(() -> repository.save(repository.createSession()))
                    .hasMessageContaining("belongs to");
        }
    }
}
