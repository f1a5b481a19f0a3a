package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** The {@link SessionRepositoryContract} on running servers, with timeouts in real time. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClusterSessionsContract extends SessionRepositoryContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final StoreRole role;
    private SmallStores stores;

    ClusterSessionsContract(StoreRole role) {
        this.role = role;
    }

    @BeforeAll
    void startStores() throws IOException {
        stores = new SmallStores(role);
    }

    @AfterAll
    void stopStores() {
        stores.close();
    }

    @Override
    CacheStore store() {
        return stores.store();
    }

    @Override
    void cleanUp() {
        store().caches().forEach(cache -> {
            var _ = store().execute(new ControlCommand.DestroyCache(cache.id()));
        });
    }

    @Test
    void theTimeoutCountsFromALastAccessThatWasSet() {
        for (int minutes : List.of(-20, 20)) {
            ConcordSession session = found(saved());
            Instant accessed = Instant.now().plus(Duration.ofMinutes(minutes));
            session.setLastAccessedTime(accessed);
            repository.save(session);
            assertThat(found(session).getLastAccessedTime()).isCloseTo(accessed, within(5, ChronoUnit.SECONDS));
        }
    }

    @Test
    void aSaveWithoutAnAccessDoesNotRenew() {
        ConcordSession session = saved();
        session.setLastAccessedTime(Instant.now().minus(Duration.ofMinutes(20)));
        repository.save(session);
        ConcordSession job = found(session);
        Instant accessed = job.getLastAccessedTime();
        job.setAttribute("a", "1");
        repository.save(job);
        assertThat(found(job).getLastAccessedTime()).isEqualTo(accessed);
        job.setMaxInactiveInterval(Duration.ofMinutes(25));
        repository.save(job);
        // A new timeout is sent as a TTL, so the latency of the write shifts the last access.
        assertThat(found(job).getLastAccessedTime()).isCloseTo(accessed, within(5, ChronoUnit.SECONDS));
    }

    @Test
    void onlyAnIdleSessionExpires() throws Exception {
        repository.setDefaultMaxInactiveInterval(Duration.ofSeconds(-1));
        ConcordSession eternal = saved();
        repository.setDefaultMaxInactiveInterval(TIMEOUT);
        ConcordSession used = saved();
        ConcordSession idle = saved("a", "1");

        await().atMost(TIMEOUT.multipliedBy(10)).until(() -> {
            ConcordSession request = found(used);
            request.setLastAccessedTime(Instant.now());
            repository.save(request);
            return repository.findById(idle.getId()) == null;
        });

        assertThat(found(used).getLastAccessedTime()).isAfter(used.getLastAccessedTime());
        assertThat(found(eternal).isExpired()).isFalse();
        for (ConcordSession session : List.of(eternal, used, idle)) {
            assertThat(event(SessionCreatedEvent.class).getSessionId()).isEqualTo(session.getId());
        }
        ConcordSession expired = event(SessionExpiredEvent.class).getSession();
        assertThat(expired.getId()).isEqualTo(idle.getId());
        assertThat(expired.<String>getAttribute("a")).isEqualTo("1");
    }
}
