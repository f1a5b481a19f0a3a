package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientCounters;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ClientSessionsTest extends ClusterSessionsContract {
    ClientSessionsTest() {
        super(StoreRole.CLIENT);
    }

    @Test
    void aSavedOrRenewedSessionIsFoundInTheNearCache() {
        ConcordSession session = found(saved());
        Instant earlier = Instant.now().minus(Duration.ofMinutes(20));
        session.setLastAccessedTime(earlier);
        repository.save(session);

        ConcordSession request = foundLocally(session, Duration.ZERO);
        request.setLastAccessedTime(Instant.now());
        repository.save(request);

        assertThat(foundLocally(session, Duration.ofMinutes(25)).getLastAccessedTime())
                .isAfter(earlier.plus(Duration.ofMinutes(19)));
    }

    /** Waits, without reading from a member, until the near cache has the session with at least this TTL. */
    private ConcordSession foundLocally(ConcordSession session, Duration ttl) {
        long cacheId = store().cache(SessionSettings.DEFAULT_CACHE).id();
        try (EntryReader near = store().reader(cacheId, Repositories.DEFAULTS.near())) {
            await().until(() -> {
                Entry copy = near.copy(SessionEntries.bytes(session.getId()), ReadLevel.LINEARIZABLE);
                return copy != null && copy.expiresAtMillis() - store().nowMillis() > ttl.toMillis();
            });
        }
        ClientCounters counters = ((ClientStore) ((RoutingStore) store()).home()).counters();
        long before = counters.remoteReads();
        ConcordSession found = found(session);
        assertThat(counters.remoteReads()).isEqualTo(before);
        return found;
    }
}
