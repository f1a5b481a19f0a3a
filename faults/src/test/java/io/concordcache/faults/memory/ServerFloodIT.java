package io.concordcache.faults.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.operator.DefaultSettingsCluster;
import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.spring.session.SessionRepositories;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

/** Ten times the heap is written into three servers with default settings, while the leader is killed and rejoins empty. */
@Tag("slow")
@Tag("long")
@Timeout(1800)
class ServerFloodIT {
    private static final long HEAP = 256L << 20;
    private static final int WRITERS = 4;
    private static final int SESSIONS_EACH_TIME = 300;

    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicInteger failedBatches = new AtomicInteger();
    private final List<String> sessionIds = new ArrayList<>();

    @Test
    void noServerRunsOutOfMemoryAndNoSessionIsLost() throws Exception {
        Path home = Path.of(System.getProperty("faults.server", "../server/target/concord"));
        try (DefaultSettingsCluster servers =
                new DefaultSettingsCluster(home, Path.of("target", "faults", "flood"), (HEAP >> 20) + "m")) {
            for (Member member : servers.members()) {
                servers.start(member);
            }
            await().until(() -> servers.members().stream().allMatch(servers::isReady));
            String addresses = servers.members().stream().map(Member::address).collect(Collectors.joining(","));
            try (CacheManager manager =
                    Caching.getCachingProvider().getCacheManager(URI.create("concord://" + addresses), null)) {
                flood(servers, manager);
            } finally {
                for (Member member : servers.members()) {
                    assertThat(servers.log(member)).doesNotContain("OutOfMemoryError");
                }
            }
        }
    }

    private void flood(DefaultSettingsCluster servers, CacheManager manager) throws Exception {
        CacheStore store = manager.unwrap(ConcordCacheManager.class).store();
        try (var sessions = SessionRepositories.of(store)) {
            long start = System.nanoTime();
            FloodWorkload flood = new FloodWorkload(manager);
            createSessions(sessions);
            CompletableFuture<Void> writers = CompletableFuture.allOf(IntStream.range(0, WRITERS)
                    .mapToObj(i ->
                            CompletableFuture.runAsync(() -> write(flood, store), task -> new Thread(task).start()))
                    .toArray(CompletableFuture[]::new));
            try {
                await().until(() -> flood.written() > 3 * HEAP || ended.get());
                createSessions(sessions);
                int failedBefore = failedBatches.get();
                ClusterStatus before = store.admin().status();
                Member leader = servers.members().stream()
                        .filter(member -> member.name().equals(before.leaderName()))
                        .findFirst()
                        .orElseThrow();
                servers.kill(leader);

                await().until(() -> flood.written() > 5 * HEAP || ended.get());
                servers.start(leader);
                await().until(() -> servers.isReady(leader) || ended.get());
                createSessions(sessions);
                long rejoined = flood.written();
                await().until(() -> flood.written() > Math.max(10 * HEAP, rejoined + HEAP) || ended.get());
                System.out.printf(
                        "%d MB in %d s; failed batches: %d before the kill, %d in all; term %d before the kill, %d at the end%n",
                        flood.written() >> 20,
                        Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                        failedBefore,
                        failedBatches.get(),
                        before.term(),
                        store.admin().status().term());
            } finally {
                ended.set(true);
                writers.join();
            }
            await().untilAsserted(() -> assertThat(store.admin().status().members())
                    .hasSize(3)
                    .allSatisfy(member -> assertThat(member.problem()).isNull()));
            assertThat(sessionIds).allSatisfy(id -> {
                Session session = sessions.findById(id);
                assertThat(session.<String>getAttribute("cart")).isEqualTo(cart(id));
            });
        }
    }

    /** A refusal ends the test: there is always something to evict. */
    private void write(FloodWorkload flood, CacheStore store) {
        try {
            while (!ended.get()) {
                try {
                    flood.writeBatch();
                } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
                    failedBatches.incrementAndGet();
                    System.out.println(e.getMessage());
                    await().until(() -> store.outage() == null);
                }
            }
        } finally {
            ended.set(true);
        }
    }

    private <S extends Session> void createSessions(SessionRepository<S> sessions) {
        for (int i = 0; i < SESSIONS_EACH_TIME; i++) {
            S session = sessions.createSession();
            session.setAttribute("cart", cart(session.getId()));
            sessions.save(session);
            sessionIds.add(session.getId());
        }
    }

    private static String cart(String id) {
        return id.repeat(50);
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(10))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }
}
