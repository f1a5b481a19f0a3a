package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.member.InterruptibleServer;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EventGaps;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ResumedSessionEventsTest {
    @Test
    void eventsResumeAfterADisconnectAndOnlyANewCacheIsAGap() throws IOException {
        List<String> heard = new CopyOnWriteArrayList<>();
        List<String> expected = new ArrayList<>();
        try (InterruptibleServer network = new InterruptibleServer();
                ConcordCachingProvider provider = new ConcordCachingProvider()) {
            CacheStore server = provider.getCacheManager(network.memberUri(), null)
                    .unwrap(StoreHolder.class)
                    .store();
            CacheStore client = provider.getCacheManager(network.clientUri(), null)
                    .unwrap(StoreHolder.class)
                    .store();
            try (ConcordSessionRepository other = Repositories.open(server, event -> {});
                    ConcordSessionRepository own = Repositories.open(
                            client, event -> heard.add(event.getClass().getSimpleName()))) {
                network.withoutClients(() -> {
                    for (int i = 0; i < 5; i++) {
                        ConcordSession session = other.createSession();
                        other.save(session);
                        other.deleteById(session.getId());
                        expected.addAll(List.of("SessionCreatedEvent", "SessionDeletedEvent"));
                    }
                });
                await().atMost(Duration.ofSeconds(20))
                        .untilAsserted(() -> assertThat(heard).isEqualTo(expected));
                assertThat(EventGaps.of(client).sum()).isZero();

                server.execute(new ControlCommand.DestroyCache(
                        server.cache(SessionSettings.DEFAULT_CACHE).id()));
                LocalCluster.awaitEndOfOutage(client);
                own.save(own.createSession());
                await().untilAsserted(() -> assertThat(heard).contains("SessionEventGapEvent"));
                assertThat(EventGaps.of(client).sum()).isPositive();
            }
        }
    }
}
